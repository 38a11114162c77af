#pragma once

#include "goakt/cluster/names/actor_locator.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/placement/move_progress.h"
#include "goakt/cluster/placement/mover.h"
#include "tests/simulation/moves/ledger.h"
#include "tests/simulation/world.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace sim::moves {

using goakt::cluster::NodeAddress;

class Workload;

// The actors of one node, which count their messages and can move, and its requests to other nodes.
// The registry, the mover, the search of forwarders for their actors, the plans and their course
// are those of goaktd. Mailboxes and routes are a model, which has no flushes and does not keep the
// order of messages; their own code is tested in tests/unit/cluster.
class Runtime final : public goakt::cluster::Peers {
 public:
  enum class Phase : std::uint8_t { starting, running, moving };

  struct Actor {
    Phase phase = Phase::starting;
    // Not set until a spawn has got its name.
    std::optional<Ledger::Life> life = {};
    std::uint64_t count = 0;  // its state
    std::vector<Ledger::Message> mailbox = {};
    // It stops instead of running on this node.
    bool must_stop = false;
  };

  using Planner = std::function<goakt::cluster::MovePlan(const goakt::cluster::MoveProgress&)>;

  // Creates the registry, and sets the callbacks of its options.
  Runtime(Workload& workload, MachineId id, goakt::cluster::Store& store, goakt::Clock& clock,
          goakt::cluster::RegistryOptions options, goakt::cluster::ActorLocator::Members members);
  // Call it before the store is closed.
  void close();

  goakt::cluster::Registry& registry() { return *registry_; }

  // Starts an actor without state, if the name is free.
  void spawn(
      const std::string& name, Callback<void> done = [](const auto&) {});
  void tell(const std::string& name);
  // Runs a drain, a rebalance or a move, unless one is running.
  void operate(Planner planner);

  // As node::obey_resolver does.
  void set_split_off(bool is_split_off);
  void give_up_actors();

  // Refuses further actors.
  void cordon() { is_cordoned_ = true; }

  // Stops the actors because the node leaves. Requires is_idle().
  void hand_over_actors();

  const std::map<std::string, Actor>& actors() const { return actors_; }

  bool runs(const std::string& name) const;

  bool forwards(const std::string& name) const { return forwarders_.contains(name); }

  bool is_paused() const { return is_suspended_ || is_split_off_; }

  bool is_cordoned() const { return is_cordoned_; }

  // Returns true if there is no operation, and no actor starts or moves.
  bool is_idle() const;

  // Runs the task in this process.
  void after(Duration delay, std::function<void()> task);

  void load(const NodeAddress& node, Duration timeout, Callback<std::uint64_t> done) override;
  void kinds(const NodeAddress& node, Duration timeout,
             Callback<std::vector<std::string>> done) override;
  void relocate(const NodeAddress& node, const NodeAddress& departed,
                const std::vector<std::string>& records, Duration timeout,
                Callback<std::vector<Failure>> done) override;
  void take_over(const NodeAddress& node, const std::vector<MovingActor>& actors, Duration timeout,
                 Callback<std::vector<goakt::Status>> done) override;
  void forget_names(const NodeAddress& node, const std::vector<std::string>& names,
                    Duration timeout, Callback<void> done) override;
  void spawn_on_go_node(const NodeAddress& node, const std::string& record, bool may_run_elsewhere,
                        Duration timeout, Callback<void> done) override;

 private:
  class Movable;

  using MovingName = goakt::cluster::MovingName;

  struct Forwarder {
    Ledger::Life life = 0;
    std::shared_ptr<goakt::cluster::ActorLocator> locator;
    // The messages that wait for the locator.
    std::vector<Ledger::Message> waiting = {};
  };

  using ForwarderPtr = std::shared_ptr<Forwarder>;

  goakt::cluster::RegistryOptions with_callbacks(goakt::cluster::RegistryOptions options);
  goakt::cluster::ActorRecord new_record(const std::string& name);
  void report_failure();
  void run(const std::string& name);
  void stop(const std::string& name);
  // Removes the actor, and refuses the messages in its mailbox.
  void discard(const std::string& name);

  ForwarderPtr new_forwarder(const std::string& name, Ledger::Life life, MachineId expected);
  void forward(const std::string& name, const ForwarderPtr& forwarder, Ledger::Message message);
  void has_actor(const goakt::Address& actor, goakt::cluster::Registry::Callback<bool> done);
  // Repeats the lookup for `time_left` while the actor is being relocated, and without a limit
  // while it starts on this node.
  void route(const std::string& name, Ledger::Message message, Duration time_left);
  void transmit(const std::string& name, Ledger::Message message, MachineId to);
  void receive(const std::string& name, Ledger::Message message);
  void handle_mailbox(const std::string& name);
  void handle_mailboxes();

  void continue_operation();
  goakt::cluster::Mover::Node mover_node();
  // On the target of a move.
  void arrive(const MovingActor& moving, const Callback<void>& done);
  void abandon_arrival(const std::string& name, const MovingName& moving);
  void finish_move(const std::string& name, MachineId target);

  void send(MachineId to, std::function<void(Runtime&)> task);
  // A request that may be handled late and whose response may be lost. The other node calls
  // handler(its runtime, Callback<T>).
  template <class T, class Handler>
  void call(MachineId to, Duration timeout, Handler handler, Callback<T> done);
  void log(const std::string& text);

  Workload& workload_;
  World& world_;
  Ledger& ledger_;
  const MachineId id_;
  std::shared_ptr<goakt::cluster::Registry> registry_;
  std::shared_ptr<const goakt::cluster::ActorLocator::Environment> locator_environment_;
  bool is_suspended_ = false;
  bool is_split_off_ = false;
  bool is_cordoned_ = false;
  bool is_closed_ = false;
  std::map<std::string, Actor> actors_;
  std::map<std::string, ForwarderPtr> forwarders_;
  std::optional<goakt::cluster::MoveProgress> progress_;
  Planner planner_;
  goakt::cluster::Mover mover_;
};

}  // namespace sim::moves
