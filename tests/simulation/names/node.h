#pragma once

#include "goakt/cluster/names/registry.h"
#include "tests/simulation/membership/member_machine.h"
#include "tests/simulation/names/store.h"
#include "tests/simulation/pause.h"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sim::names {

using goakt::Address;

// A node: a member of the gossip that runs actors under the names that it has claimed.
class Node final : public Machine {
 public:
  struct Options {
    MachineId store = 0;
    // Of the node's session.
    Duration ttl = std::chrono::seconds(10);
    std::vector<MachineId> seeds = {};
    std::uint64_t random_seed = 0;
    // The store reports changes. Otherwise cached names are read again after a while.
    bool can_watch = true;
    // The other members that are present.
    std::function<std::vector<MachineId>()> members;
  };

  struct Actor {
    Address address;
    // When the node learned that the name belongs to the actor.
    TimePoint since;
  };

  Node(World& world, MachineId id, Disk& disk, Options options);
  ~Node() override;

  void spawn(const std::string& name);
  void stop_actor(const std::string& name);
  void resolve(const std::string& name, std::function<void(Result<Address>)> done);

  bool has_started() const { return has_started_; }

  const std::map<std::string, Actor>& actors() const { return actors_; }

  // When the node has continued after its last suspension.
  TimePoint resumed_at() const { return resumed_at_; }

  bool handles_messages(const std::string& name) const {
    return !pause_.has_begun() && actors_.contains(name);
  }

  // Returns, once, an actor that was stopped although its name cannot have been taken over.
  std::optional<std::string> take_forgotten() { return std::exchange(forgotten_, std::nullopt); }

  void start(TimePoint now) override;
  void packet_received(TimePoint now, MachineId from, std::string_view bytes) override;
  StreamId stream_accepted(TimePoint now, MachineId from, Port port) override;
  void stream_opened(TimePoint now, StreamId stream) override;
  void stream_received(TimePoint now, StreamId stream, std::string_view bytes) override;
  void stream_closed(TimePoint now, StreamId stream, const std::string& why) override;
  std::optional<TimePoint> wakeup() const override;
  void advance(TimePoint now) override;

 private:
  void start_registry();
  void set_deadline(TimePoint deadline);
  // The timers of a process run concurrently with its other threads. So after a pause, they run
  // before any input.
  void run_timers(TimePoint now);
  void follow_members();

  World& world_;
  const MachineId id_;
  const Options options_;
  MachineClock clock_;
  Pause pause_{clock_};
  membership::MemberMachine member_;
  StoreClient store_;
  std::shared_ptr<goakt::cluster::Registry> registry_;
  TimePoint next_tick_;
  bool has_started_ = false;
  TimePoint resumed_at_{};
  // According to the node's clock, which may be slow: no other node can have taken over its names
  // before.
  TimePoint safe_until_{};
  std::map<std::string, Actor> actors_;
  std::optional<std::string> forgotten_;
};

}  // namespace sim::names
