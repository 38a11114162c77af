#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/async/executor.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/placement/io/placement_dependencies.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/config/settings.h"
#include "goakt/config/topology.h"
#include "goakt/node/stages.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/plugin/kinds.h"
#include "goakt/remote/service.h"

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {
class ActorMover;
class ActorPlacer;
class Authority;
class ClusterWatch;
class GrainHandOver;
class GrainPlacer;
struct LeaseStatus;
struct MembershipEvent;
class MemberStates;
class PlacementService;
class ReconcileLoop;
class Reconciler;
class RelocationService;
class StoredActors;
}  // namespace goakt::cluster

namespace goakt::datacenter {
class GrainRouter;
}

namespace goakt::records {
class Records;
}

namespace goakt::node {

class ActorPause;

// Polled by each step of a node's start that blocks, with what the step waits for. Operators read
// that text after "waits for". Returns false if the start has been cancelled.
using KeepWaiting = std::function<bool(std::string awaited)>;

// Returns the ports that the actor system of a ClusterServices must have.
GOAKT_INTERNAL_API ClusterPorts cluster_ports(const config::Topology& topology, const Kinds& kinds);

// Publishes the event on the system's stream. Watchers of a departed node's actors get Terminated,
// and open calls to a failed one fail.
GOAKT_INTERNAL_API void report_membership(ActorSystem& system,
                                          const cluster::MembershipEvent& event);
// Lets the topics of the client's system reach the peers of the view, and no others.
GOAKT_INTERNAL_API void report_peers(remote::Client& client, const cluster::ClusterView& view,
                                     const Logger& log);

// Creates, connects and stops the components with which a node takes part in placing actors in the
// cluster. These components register actors in the actor registry and look them up, choose the
// members for new actors and grains, move running actors, relocate the actors of lost nodes, and
// balance grains between the members.
//
// This class has no threads or sockets, and waits only on the clock of the actor system, so goaktd
// and the simulated nodes of a TestCluster can both run it. One thread must call open(),
// start_placement() and start_moves(), in this order; afterwards, the class is thread-safe. These
// functions add shutdown steps to `stages`, the node's list of startup and shutdown steps. Stop
// that list before this object is destroyed.
class GOAKT_INTERNAL_API ClusterServices {
 public:
  // The dependencies of ClusterServices that differ between a real node and a simulated one.
  struct Environment {
    std::shared_ptr<cluster::Authority> authority;  // publishes view()
    std::shared_ptr<remote::Client> client;
    // The rest is for a topology with a registry.
    std::shared_ptr<cluster::Store> store = {};
    // For how long the names of a node that has failed remain taken.
    Duration session_ttl{};
    // The executors of docs/internals/architecture.md#threads. Stop them after the stages, and
    // before this object is destroyed.
    Executor control = {};
    Executor bulk = {};
    KeepWaiting keep_waiting = [](const auto&) { return true; };
    // Polled while open() waits for the store. Fails if that is in vain.
    std::function<Status()> check_store = [] { return Status(); };
    // See cluster::RegistryOptions.
    std::function<void(const cluster::ActorRecord&, Callback<cluster::Takeovers>)> take_over = {};
    // Set in each mode if the state database has a lease. It must not report the lease as held
    // before the requests of the node carry its pass.
    std::function<cluster::LeaseStatus()> store_lease = {};
    // Set if the cluster is one of several datacenters.
    std::shared_ptr<datacenter::GrainRouter> router = {};
    // See cluster::AppBuild::generation.
    std::function<int()> app_generation = [] { return 0; };
  };

  // `system` has the cluster_ports(). It and `kinds` must outlive this object.
  ClusterServices(ActorSystem& system, const Kinds& kinds, config::Settings settings,
                  WallTime birthdate, Logger log, telemetry::AddEvent add_event);
  ~ClusterServices();
  ClusterServices(const ClusterServices&) = delete;
  ClusterServices& operator=(const ClusterServices&) = delete;

  // Returns the options with which remoting serves the kinds and these components. They lack a
  // client.
  remote::ServiceOptions service_options() const;

  // Starts what other members expect of this one. Call it when the system runs, before it joins.
  void prepare_join(const std::shared_ptr<remote::Client>& client);
  // Acquires the lease, so that actors can claim names and move. Call it when the system runs and
  // the node is a member. Blocks. Errors: those of cluster::Registry::start, system_shutting_down
  // (cancelled), invalid_argument (the other members use another store).
  //
  // The stop releases all names and ends the lease, so that other nodes can start the actors again.
  // It waits a few seconds for the store; the remaining names become free when the lease expires.
  [[nodiscard]] Status open(Environment environment, Stages& stages);
  // Takes the place of open() on a standalone node, which has only the records. Stop the executor
  // after the stages.
  [[nodiscard]] Status open_alone(Executor bulk, KeepWaiting keep_waiting, Stages& stages);
  // From now on, this node chooses the members for new actors and grains. Read the rules and the
  // states of the members first. Stop the actor system before these stages.
  [[nodiscard]] Status start_placement(Stages& stages);
  // From now on, it also moves grains, starts the actors of departed nodes, and reports its status.
  [[nodiscard]] Status start_moves(Stages& stages);

  // See cluster::Reconciler::reconcile. Call it only after start_moves().
  void reconcile();
  // Passes on what others must know or run before the actors stop. Requires a registry, whose moves
  // have stopped. Blocks, and must not be called on a seeded system.
  void hand_over();
  // Pauses the actors for good, whatever becomes of the lease. The stop no longer waits for the
  // store.
  void halt();

  // What other members learn about this one.
  const cluster::NodeMeta& self() const { return self_; }

  // Until the node has joined a cluster, it is the only member.
  const std::shared_ptr<cluster::CurrentView>& view() const { return view_; }

  // Without a cluster, it spawns all actors here.
  const std::shared_ptr<cluster::ActorPlacer>& placer() const { return placer_; }

  // What the members report to each other.
  const std::shared_ptr<cluster::MemberStates>& states() const { return states_; }

  // Requires a topology with a registry.
  cluster::PlacementService& placement() const { return *placement_; }

  // These require that open() has succeeded.
  cluster::ActorDirectory& directory() const { return *directory_; }

  const std::shared_ptr<records::Records>& records() const { return records_; }

  cluster::CurrentRules& rules() const { return *rules_; }

  cluster::ActorMover& mover() const { return *mover_; }

  cluster::StoredActors& stored() const;

  // Null before start_moves() or open_alone().
  const std::shared_ptr<cluster::ReconcileLoop>& loop() const { return loop_; }

  // Null before start_moves().
  cluster::RelocationService* relocator() const { return relocator_.get(); }

  // Returns how many actors were stopped because another node had their name.
  const std::atomic<std::uint64_t>& stopped_duplicates() const { return stopped_duplicates_; }

 private:
  void create_registry();
  Status await_acceptance();
  Status await_lease();
  Status await_same_store();
  Status await_store_lease();
  Status open_records();
  void adopt_rules();
  void open_stored_actors();
  void open_directory();
  void open_placement_service();
  void close_registry();
  void relay_events();
  void start_relocator();
  void start_reconciler();
  void start_reports();
  cluster::PlacementDependencies placement_dependencies() const;
  void announce_store();
  // Returns true if the store is spread over the members, which can lose partitions of it.
  bool has_partitions() const;
  // Updates the fields of this node's MemberStatus that no operator sets.
  void update_status();
  // Updates and announces the status, and shows the members to the application and the reconciler.
  void report_status();
  // Calls `check` until it returns true or fails, and reports `reason` meanwhile.
  Status await(const std::string& what,
               const std::function<Result<bool>(std::string& reason)>& check);

  ActorSystem& system_;
  Clock& clock_;
  const Kinds& kinds_;
  const config::Settings settings_;
  const cluster::NodeMeta self_;
  const WallTime birthdate_;
  const Logger log_;
  const telemetry::AddEvent add_event_;
  const std::shared_ptr<cluster::CurrentView> view_;
  const std::shared_ptr<cluster::MemberStates> states_;
  const std::shared_ptr<ActorPause> pause_;
  const std::shared_ptr<cluster::ActorPlacer> placer_;
  const std::shared_ptr<cluster::ClusterWatch> watch_;
  // These five are null on a standalone node.
  const std::shared_ptr<cluster::ActorDirectory> directory_;
  const std::shared_ptr<cluster::GrainPlacer> grains_;
  std::shared_ptr<cluster::PlacementService> placement_;
  std::shared_ptr<cluster::GrainHandOver> grain_hand_over_;
  std::shared_ptr<cluster::DepartedGoNodes> departed_go_nodes_;

  Environment environment_;
  std::atomic<bool> has_announced_store_{false};
  std::atomic<std::uint64_t> stopped_duplicates_{0};
  std::atomic<bool> is_halted_{false};
  std::shared_ptr<cluster::Registry> registry_;
  std::shared_ptr<records::Records> records_;
  std::shared_ptr<cluster::CurrentRules> rules_;
  std::unique_ptr<cluster::ActorMover> mover_;
  std::shared_ptr<cluster::ReconcileLoop> loop_;
  std::unique_ptr<cluster::RelocationService> relocator_;
  std::unique_ptr<cluster::Reconciler> reconciler_;
};

}  // namespace goakt::node
