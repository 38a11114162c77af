#pragma once

#include "goakt/cluster/core/move_progress.h"
#include "goakt/cluster/core/registry.h"
#include "tests/simulation/names/store.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sim::moves {

using goakt::Address;
using goakt::Status;
using goakt::cluster::MovingName;

class Cluster;

// A node whose actors count their messages and can move. The registry, the settling of uncertain
// moves, the plans and their course are those of goaktd. Mailboxes and forwarding are a model of
// the runtime, whose own code is tested in tests/unit/cluster.
class Node final : public Machine {
 public:
  struct Actor {
    std::uint64_t count = 0;  // its state
    std::uint64_t mailbox = 0;
    bool is_moving = false;
  };

  Node(Cluster& cluster, MachineId id);
  ~Node() override;

  static std::string address_of(MachineId id);
  static MachineId machine_of(std::string_view address);

  // Starts an actor without state, if the name is free.
  void spawn(const std::string& name);
  // Sends messages by name.
  void tell(const std::string& name, std::uint64_t messages);

  using Planner = std::function<goakt::cluster::MovePlan(const goakt::cluster::MoveProgress&)>;
  // Runs a drain, a rebalance or a move. One at a time.
  void operate(Planner planner);

  bool is_operating() const { return progress_.has_value(); }

  const std::map<std::string, Actor>& actors() const { return actors_; }

  bool handles_messages(const std::string& name) const;

  void start(TimePoint now) override;
  void packet_received(TimePoint now, MachineId from, std::string_view bytes) override;

  StreamId stream_accepted(TimePoint, MachineId, Port) override { return 0; }

  void stream_opened(TimePoint now, StreamId stream) override;
  void stream_received(TimePoint now, StreamId stream, std::string_view bytes) override;
  void stream_closed(TimePoint now, StreamId stream, const std::string& why) override;

  std::optional<TimePoint> wakeup() const override { return timers_.begin()->first; }

  void advance(TimePoint now) override;

 private:
  using Done = std::function<void(bool)>;

  void after(Duration delay, std::function<void()> task);
  void tick();
  void start_registry();
  void send(MachineId to, std::function<void(Node&)> packet);
  // A request that may be handled late and whose response may be lost. False after the timeout.
  void call(MachineId to, Duration timeout, std::function<void(Node&, Done)> handler, Done done);
  goakt::cluster::ActorRecord new_record(const std::string& name);

  void receive(const std::string& name, std::uint64_t messages);
  void handle_mailbox(const std::string& name);

  void continue_operation();
  void move(const std::string& name, MachineId target, const Done& done);
  void take_over(const std::string& name, const MovingName& moving, std::uint64_t snapshot,
                 const Done& done);
  void settle(const std::string& name, const MovingName& moving, const Done& done);
  void finish_move(const std::string& name, MachineId target);
  void announce(const std::string& name);

  Cluster& cluster_;
  World& world_;
  const MachineId id_;
  MachineClock clock_;
  names::StoreClient store_;
  std::shared_ptr<goakt::cluster::Registry> registry_;
  std::multimap<TimePoint, std::function<void()>> timers_;
  bool is_suspended_ = false;
  bool is_closed_ = false;
  std::map<std::string, Actor> actors_;
  // The number of starts in progress by name.
  std::map<std::string, int> starting_;
  // Where the actors have gone whose messages this node forwards.
  std::map<std::string, MachineId> moved_;
  std::optional<goakt::cluster::MoveProgress> progress_;
  Planner planner_;
};

}  // namespace sim::moves
