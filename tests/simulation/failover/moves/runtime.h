#pragma once

#include "goakt/cluster/names/actor_locator.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/placement/known_singletons.h"
#include "goakt/cluster/placement/move_progress.h"
#include "goakt/cluster/placement/mover.h"
#include "goakt/remote/wire/member_requests.h"
#include "tests/simulation/failover/moves/ledger.h"
#include "tests/simulation/pause.h"
#include "tests/simulation/world.h"

#include <cstdint>
#include <deque>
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
// The registry, the mover, the routes, the search of forwarders for their actors, the plans and
// their course are those of goaktd. Mailboxes and connections are a model (messages.cc).
class Runtime final : public goakt::wire::RpcClient {
 public:
  template <class T>
  using Callback = goakt::Callback<T>;

  enum class Phase : std::uint8_t { starting, running, moving };

  class Route;

  // What a Pid of this node refers to. It outlasts the actor.
  struct Handle {
    // Set when the actor has moved away, or has failed to move here.
    std::shared_ptr<Route> forwarder = {};
    Ledger::Life life = 0;
    bool has_stopped = false;
    // They wait for the end of a move.
    std::vector<Callback<void>> flushes = {};
  };

  using HandlePtr = std::shared_ptr<Handle>;

  struct Actor {
    Phase phase = Phase::starting;
    // Not set until a spawn has got its name.
    std::optional<Ledger::Life> life = {};
    std::uint64_t count = 0;  // its state
    std::vector<Ledger::Message> mailbox = {};
    // It stops instead of running on this node.
    bool must_stop = false;
    HandlePtr handle = std::make_shared<Handle>();
  };

  using Planner = std::function<goakt::cluster::MovePlan(const goakt::cluster::MoveProgress&)>;

  // Creates the registry, and sets the callbacks of its options.
  Runtime(Workload& workload, MachineId id, goakt::cluster::Store& store, goakt::Clock& clock,
          goakt::cluster::RegistryOptions options, goakt::cluster::ActorLocator::Members members);
  // Call it before the store is closed.
  void close();

  goakt::cluster::Registry& registry() { return *registry_; }

  const std::shared_ptr<goakt::cluster::KnownSingletons>& singletons() const { return singletons_; }

  // Returns true if the current report of that node's singletons has arrived here.
  bool has_report_of(const Runtime& other) const;

  // Starts an actor without state, if the name is free.
  void spawn(
      const std::string& name, Callback<void> done = [](const auto&) {});
  // The same on that node, as a request.
  void spawn_on(MachineId node, const std::string& name, Callback<void> done);
  void tell(const std::string& name);
  // Runs a drain, a rebalance or a move, unless one is running.
  void operate(Planner planner);

  void set_resolver_deadline(TimePoint deadline);
  // As node::obey_resolver does.
  void give_up_actors();

  // Refuses further actors.
  void cordon() { is_cordoned_ = true; }

  // Stops the actors because the node leaves. Requires is_idle().
  void hand_over_actors();

  const std::map<std::string, Actor>& actors() const { return actors_; }

  bool runs(const std::string& name) const;

  bool forwards(const std::string& name) const { return forwarders_.contains(name); }

  bool is_paused() const { return pause_.has_begun(); }

  bool is_cordoned() const { return is_cordoned_; }

  // Returns true if there is no operation, and no actor starts or moves.
  bool is_idle() const;

  // Runs the task in this process.
  void after(Duration delay, std::function<void()> task);

  void begin(const goakt::HostPort& node, std::shared_ptr<goakt::wire::AnyCall> open,
             Duration timeout) override;

 private:
  class Movable;

  using MovingName = goakt::cluster::MovingName;

  goakt::cluster::RegistryOptions with_callbacks(goakt::cluster::RegistryOptions options);
  goakt::cluster::ActorRecord new_record(const std::string& name);
  void report_failure();
  void run(const std::string& name);
  void stop(const std::string& name);
  // Removes the actor, and refuses the messages in its mailbox.
  void discard(const std::string& name);

  // messages.cc
  // Lets the mailbox of the actor, and all later messages, go to wherever the actor is.
  void make_forwarder(const std::string& name, const Actor& actor, MachineId expected);
  void has_actor(const goakt::Address& actor, goakt::Callback<bool> done);
  // Returns null unless the actor has started here.
  HandlePtr find_started(const std::string& name) const;
  // Returns what gets the messages of other nodes, or null.
  HandlePtr find_receiver(const std::string& name) const;
  void deliver(const std::string& name, const HandlePtr& handle, Ledger::Message message);
  void flush(const std::string& name, const HandlePtr& handle, Callback<void> done);
  // As send(), on the connection of tells, which keeps the order.
  void send_in_order(MachineId to, std::function<void(Runtime&)> task);
  void handle_mailbox(const std::string& name);
  void handle_mailboxes();

  void continue_operation();
  goakt::cluster::Mover::Node mover_node();
  // On the target of a move.
  void arrive(const goakt::wire::TakeOver::Actor& arriving, const Callback<void>& done);
  void abandon_arrival(const std::string& name, const MovingName& moving);
  void finish_move(const std::string& name, MachineId target);

  // On the target of a request.
  void relocate(const std::vector<std::string>& records,
                const Callback<std::vector<goakt::wire::NotRelocated>>& respond);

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
  const Ledger::Sender sender_;
  Pause pause_;
  const std::shared_ptr<goakt::cluster::KnownSingletons> singletons_ =
      std::make_shared<goakt::cluster::KnownSingletons>();
  // The last report from each machine.
  std::map<MachineId, std::string> reports_;
  std::shared_ptr<goakt::cluster::Registry> registry_;
  std::shared_ptr<const goakt::cluster::ActorLocator::Environment> locator_environment_;
  bool is_cordoned_ = false;
  bool is_suspended_ = false;  // between the loss of a session and the next one
  bool is_closed_ = false;
  std::map<std::string, Actor> actors_;
  std::map<std::string, HandlePtr> forwarders_;
  std::map<std::string, std::shared_ptr<Route>> routes_;
  // What is on its way to this process, by sender.
  std::map<MachineId, std::deque<std::function<void(Runtime&)>>> connections_;
  // All forwarders. Their routes may refer to each other, so close() must end them.
  std::vector<HandlePtr> all_forwarders_;
  std::optional<goakt::cluster::MoveProgress> progress_;
  Planner planner_;
  goakt::cluster::Mover mover_;
};

}  // namespace sim::moves
