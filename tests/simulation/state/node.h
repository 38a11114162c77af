#pragma once

#include "goakt/actor/event_stream.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/pid.h"
#include "tests/simulation/state/database.h"
#include "tests/simulation/state/scene.h"
#include "tests/simulation/world.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sim::state {

// A process with a seeded actor system.
//
// Calls that block run the world while they wait, so an event of the world must not make them.
class Node final : public Machine {
 public:
  // Passes a wake-up on to an owner of the actor, which answers the ask of that origin.
  using PassOn = std::function<void(ActorIndex, std::uint64_t origin, const std::string& prefetch)>;
  using MayActivate = std::function<bool(ActorIndex)>;

  // `process` differs from that of all other nodes of the run.
  Node(Scene& scene, Database& database, MachineId machine, Id process, PassOn pass_on,
       MayActivate may_activate);
  ~Node() override;

  // These block.
  void stop();
  // From now on nothing of the process reaches the database, and no response reaches the process.
  void crash();

  void freeze(Duration how_long);

  bool is_frozen() const { return scene_.world.now() < frozen_until_; }

  // Returns an empty handle unless the actor is active. It may be starting or stopping.
  goakt::Pid pid(ActorIndex actor) const;

  // As a drain does.
  void deactivate(ActorIndex actor);
  // Likewise. With `crashes`, it restarts instead, and loses what it has not committed.
  void end_projection(bool crashes);
  void ask(ActorIndex actor);
  // The handler of this ask sends these durable letters, and no others.
  void order(ActorIndex actor, std::vector<Id> sends);
  void tell(ActorIndex actor);
  void wake(ActorIndex actor);

  // Queries the kind of that actor.
  void query(ActorIndex actor) { scene_.queries.send(*system_, actor); }

  bool has_index(ActorIndex actor) const { return Queries::has_index(*system_, actor); }

  // Takes a wake-up that another node has passed on. `done` gets its error, if it has one.
  void receive_wake_up(ActorIndex actor, std::string prefetch,
                       std::function<void(std::optional<ErrorCode>)> done);

  bool has_open_ask(ActorIndex actor) const;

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
  class Directory;
  class Route;

  // The latest activation of an actor.
  struct Activation {
    std::size_t position = 0;  // Ledger::position when it began
    TimePoint began{};
    std::optional<TimePoint> database_up_from = {};  // as it was then; reset when it has started
  };

  struct Ask {
    Id letter;
    // Dropping the slot ends the ask, as the timeout of a blocked thread does.
    std::unique_ptr<goakt::internal::ReplySlot, void (*)(goakt::internal::ReplySlot*)> slot;
    TimePoint expiry;
    std::size_t position;  // Ledger::position, from which on its activation may have loaded
  };

  Id add_letter(Letter::Kind kind, ActorIndex actor);
  void send_ask(Id letter);
  void sleep(Duration duration);
  void end_blocking();
  void register_kinds();
  Status activate(ActorIndex actor);
  void on_event(const goakt::Event& event);
  void check_activations();
  void collect_replies();
  void log(const std::string& text);

  Scene& scene_;
  Database& database_;
  const MachineId machine_;
  const Id process_;
  const PassOn pass_on_;
  const MayActivate may_activate_;
  const std::shared_ptr<db::Pool> pool_;
  std::unique_ptr<goakt::ActorSystem> system_;
  goakt::Pid observer_;
  std::array<Activation, kMaxActors> activations_;
  std::array<bool, kMaxActors> has_replied_{};
  std::array<bool, kMaxActors> has_tells_{};  // that may wait for its current or next activation
  std::list<Ask> asks_;
  std::optional<TimePoint> next_turn_;
  TimePoint frozen_until_{};
  // Set by a crash. The system then stops in a time of its own.
  std::optional<Duration> since_crash_;
};

}  // namespace sim::state
