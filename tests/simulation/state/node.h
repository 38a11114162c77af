#pragma once

#include "goakt/actor/ask_future.h"
#include "goakt/actor/pid.h"
#include "tests/simulation/state/database.h"
#include "tests/simulation/state/scene.h"
#include "tests/simulation/world.h"

#include <array>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace sim::state {

// A process with a seeded actor system.
//
// Calls that block run the world while they wait, so an event of the world must not make them.
class Node final : public Machine {
 public:
  using Wake = std::function<void(std::string_view id)>;

  // `process` differs from that of all other nodes of the run.
  Node(Scene& scene, Database& database, MachineId machine, Id process, Wake wake_remote);
  ~Node() override;

  // These block.
  void spawn(ActorIndex actor);
  void stop();
  // From now on nothing of the process reaches the database, and no response reaches the process.
  void crash();

  void freeze(Duration how_long);

  bool is_frozen() const { return scene_.world.now() < frozen_until_; }

  // Begins a live move, which may fail. After a success the actor is left to the next spawn.
  void move(ActorIndex actor);

  // Returns true until the last freeze and the last move have ended.
  bool is_disturbed() const { return is_frozen() || moves_ != 0; }

  // Returns true if the actor has not stopped. It may be restarting.
  bool has(ActorIndex actor) const;

  // Returns true if the actor is never passivated.
  bool is_long_lived(ActorIndex actor) const { return is_long_lived_[actor]; }

  const goakt::Pid& pid(ActorIndex actor) const { return actors_[actor]; }

  void ask(ActorIndex actor);
  void tell(ActorIndex actor);
  void wake(std::string_view id);

  // Returns true if no ask is open, and no change is uncommitted.
  bool is_idle() const;

  // Returns true if the last ask of that actor has succeeded.
  bool has_replied(ActorIndex actor) const { return has_replied_[actor]; }

  void start(TimePoint now) override;
  std::optional<TimePoint> wakeup() const override;
  void advance(TimePoint now) override;
  void run(TimePoint now, const std::function<void()>& task) override;

  void packet_received(TimePoint, MachineId, std::string_view) override {}

  StreamId stream_accepted(TimePoint, MachineId, Port) override { return 0; }

  void stream_opened(TimePoint, StreamId) override {}

  void stream_received(TimePoint, StreamId, std::string_view) override {}

  void stream_closed(TimePoint, StreamId, const std::string&) override {}

 private:
  class Clock;

  struct Ask {
    Id letter;
    goakt::AskFuture reply;
    TimePoint expiry;
  };

  Id add_letter(Letter::Kind kind, ActorIndex actor);
  void sleep(Duration duration);
  void end_blocking();
  void end_move(ActorIndex actor, const goakt::Pid& pid);
  void collect_replies();
  void log(const std::string& text);

  Scene& scene_;
  Database& database_;
  const MachineId machine_;
  const Id process_;
  const Wake wake_remote_;
  const std::shared_ptr<db::Pool> pool_;
  std::unique_ptr<goakt::ActorSystem> system_;
  goakt::Pid observer_;
  std::array<goakt::Pid, kMaxActors> actors_;
  std::array<bool, kMaxActors> is_long_lived_{};
  std::array<bool, kMaxActors> has_replied_{};
  std::list<Ask> asks_;
  std::optional<TimePoint> next_turn_;
  TimePoint frozen_until_{};
  int moves_ = 0;  // that have not ended
  // Set by a crash. The system then stops in a time of its own.
  std::optional<Duration> since_crash_;
};

}  // namespace sim::state
