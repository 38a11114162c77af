#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/log.h"
#include "goakt/cluster/go/departed_go_nodes.h"
#include "goakt/cluster/members/node_names.h"
#include "goakt/cluster/placement/io/plan_executor.h"
#include "goakt/cluster/placement/io/reconcile_loop.h"
#include "goakt/cluster/placement/known_singletons.h"
#include "goakt/cluster/placement/load_query.h"
#include "goakt/cluster/placement/missing_grains.h"
#include "goakt/cluster/placement/orphaned_grains.h"
#include "goakt/cluster/placement/partition_recovery.h"
#include "goakt/cluster/placement/relocation.h"
#include "goakt/cluster/placement/singleton_reporter.h"
#include "goakt/cluster/store/store.h"
#include "goakt/remote/wire/member_requests.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

namespace goakt::cluster {

class StoredActors;

// Tells operators which actors are still waiting to be relocated, and why. Only the member that
// coordinates relocation has the full picture; every other member reports only the eager grains
// that it has tried and failed to reactivate.
struct RelocatorStatus {
  // The number of actors and eager grains without a node, and some of them, each with the reason.
  std::size_t waiting = 0;
  std::vector<wire::NotRelocated> examples = {};
  // The names of the nodes that have a session but are not present. Their actors can neither be
  // reached nor relocated.
  std::vector<std::string> absent = {};
  // The same for nodes that are present again, while their previous process still has a session.
  std::vector<std::string> restarted = {};
  // Why the last read of the store has failed; empty if it has not.
  std::string error = {};
};

// The dependencies and options of a Relocator. The callbacks in this struct are called on the
// Relocator's executor.
struct RelocatorOptions {
  std::function<ClusterView()> view;
  std::function<std::shared_ptr<const PlacementRules>()> rules;
  // See Authority::trusts_gossip. If it is set, the session of a member that is gone is ended.
  // Otherwise only its lease decides: even a refused connection may be a firewall.
  bool trusts_gossip = false;
  // Has what GoAkt nodes have sent before they left.
  std::shared_ptr<DepartedGoNodes> departed_go_nodes = std::make_shared<DepartedGoNodes>();
  // For a store that can lose partitions.
  std::shared_ptr<KnownSingletons> singletons = std::make_shared<KnownSingletons>();
  std::shared_ptr<MissingGrains> missing_grains = std::make_shared<MissingGrains>();
  // Asks a grain, wherever it is. Succeeds when it has started, and ends within a bounded time. If
  // it is empty, the records of the grains of failed nodes are not cleared.
  std::function<void(const GrainId&, Callback<void>)> activate_grain = {};
  // Returns Session::store_identity(), or an empty text if the members may disagree about it.
  std::function<std::string()> store_identity = [] { return std::string(); };
  // Null if no actors are stored. It must exist until close().
  StoredActors* stored = nullptr;
  RestartCheck check_restart = always_restart;
  Logger log = {};
  NameOf name_of = unnamed;

  std::function<void(const MemberId& departed, std::size_t actors)> on_begun = [](const MemberId&,
                                                                                  std::size_t) {};
  std::function<void(const std::string& name, const MemberId& target)> on_relocated =
      [](const std::string&, const MemberId&) {};
  // So many actors have not started for kStartFailureReportDelay. They are tried again.
  std::function<void(std::size_t actors)> on_failed = [](std::size_t) {};
  std::function<void(const MemberId& departed, const Relocation::Summary&)> on_finished =
      [](const MemberId&, const Relocation::Summary&) {};
  // So many partitions have lost all their copies.
  std::function<void(std::size_t partitions)> on_partitions_lost = [](std::size_t) {};
};

// Restarts relocatable actors, singletons and eager grains on other members when their node has
// left or failed. It also frees the other names that a failed node held in the registry.
//
// Every node has a Relocator, but normally only the oldest eligible member, the coordinator,
// relocates actors, and only while the cluster has its quorum. If the leader is a GoAkt (Go) node,
// that node relocates the actors of other Go nodes, and this class takes over whatever is left
// after a minute. After a network partition, a Go node and a goaktd may each run an actor with the
// same name. Since the Go node would neither stop its actor nor register it again, this class
// registers the name for the Go node, and the goaktd then stops its own actor.
//
// If some of the coordinator's network links are broken, it may be unable to start an actor, and no
// other member would notice. With etcd as the registry, the other members therefore act as a
// fallback. Each reads the registry periodically (see standby_delay()), and starts the missing
// actors if two successive reads have found the same ones. Such a member reports only the actors
// that it has started. With the distributed map, no fallback is needed, because a member with
// broken links withdraws from the cluster by muting its gossip.
//
// On every node, this class also activates the eager grains that are waiting for a node
// (MissingGrains), and reports the node's singletons to the other members.
//
// Each step of the loop reads the registry and passes the records to Relocation. After each read
// that finds missing actors, execute() plans and starts them, so the attempts end only with the
// last record. These tasks can take long if there are many records. The member functions are
// thread-safe.
class Relocator final : private PlanObserver {
 public:
  // `store`, `peers` and `placement` must exist until close().
  Relocator(std::shared_ptr<ReconcileLoop> loop, Store& store, wire::RpcClient& peers,
            PlacementService& placement, RelocatorOptions options);
  // Calls close().
  ~Relocator() override;
  Relocator(const Relocator&) = delete;
  Relocator& operator=(const Relocator&) = delete;

  // Looks for missing actors at once, because the members have changed.
  void wake();
  // Ends the loop, and waits for the running task. Requests that have been sent remain valid.
  void close();
  // Names at most `examples` actors. Waits for the running task.
  RelocatorStatus status(std::size_t examples) const;

 private:
  // A member's response to a request to restart actors of a departed node. It lists the actors that
  // could not be started.
  struct Response {
    Relocation::Batch batch;
    std::vector<wire::NotRelocated> failures;
  };

  coro::Task<TimePoint> take_turn();
  // Returns the time until the next step.
  coro::Task<Duration> step();

  // Returns nothing if this node is neither the coordinator nor stands by.
  std::optional<Duration> find_delay() const;

  bool is_coordinator() const { return delay_ == Duration::zero(); }

  std::vector<NodeAddress> present_nodes() const;
  std::vector<NodeAddress> possible_owners() const;
  bool is_self(const NodeAddress& node) const;
  bool claims_names(const NodeAddress& node) const;
  std::vector<NodeAddress> present_go_nodes() const;
  MemberId id_of(const NodeAddress& node) const;

  std::string name_of(const NodeAddress& node) const {
    return options_.name_of(id_of(node).text());
  }

  // Lets the records be read at once, and at short intervals again.
  void note_change();
  // Returns when the records must be read again although the sessions and members are the same.
  TimePoint next_read() const;
  // Returns when the sessions may be read again.
  TimePoint next_look() const;
  // Reads the sessions and, if that is due, the records.
  coro::Task<Status> look();
  // Removes the sessions that have ended according to gossip, from the store and from `sessions`.
  coro::Task<> end_sessions(std::vector<StoreEntry>& sessions);
  // Replaces `sessions_`. Returns true if one of them has ended.
  bool set_sessions(std::vector<StoreEntry> sessions);
  coro::Task<Status> read_records();
  // The store may omit the records of `sessions_`, unless GoAkt nodes are involved.
  coro::Task<Result<std::vector<StoreEntry>>> list_actors();
  void report_missing(const std::map<NodeAddress, std::size_t>& departed);
  // Lets the actors of GoAkt nodes that have left be relocated like all others, and begins to
  // activate their eager grains.
  coro::Task<Status> adopt_go_actors(std::vector<StoreEntry>& records);
  // Each controller of a reliable flow has a new name, so no later claim replaces its record.
  coro::Task<> remove_ended_controllers(const std::vector<StoreEntry>& records);
  coro::Task<> activate_go_grains(std::vector<StoreEntry> grains,
                                  std::vector<NodeAddress> go_nodes);
  // Gives the names of actors that run on GoAkt nodes to these.
  coro::Task<Status> register_go_actors(std::vector<StoreEntry>& records);

  // Gives the stored actors of ended processes records, which the next read finds.
  coro::Task<> offer_stored();

  // Begins a job for the actors that are due. Does not wait for it.
  coro::Task<> start_missing();
  coro::Task<> run_job(std::vector<Host> targets);
  coro::Task<Result<Inventory>> take_inventory(std::vector<Host> targets);

  void on_starts(const Plan& plan) override { relocation_.block(plan.blocked, strand_->now()); }

  coro::Task<> send(MoveBatch planned);
  // These return the actors that the target has not started. The second is for a target that
  // does not claim names, and writes the records for it.
  coro::Task<std::vector<wire::NotRelocated>> send_batch(const Relocation::Batch& batch,
                                                         bool overrides_cordon);
  coro::Task<std::vector<wire::NotRelocated>> send_one_by_one(const Relocation::Batch& batch);
  // Begins the attempts that are due. Does not wait for them.
  void start_missing_grains();
  coro::Task<> start_grain(MissingGrains::Attempt attempt);
  // Succeeds if the grain runs, or no longer has to.
  coro::Task<Status> activate(const MissingGrains::Attempt& attempt);
  coro::Task<Result<bool>> is_still_missing(const MissingGrains::Attempt& attempt);
  void take_responses();
  void report();
  void report_loss(std::size_t partitions);

  const std::shared_ptr<ReconcileLoop> loop_;
  const std::shared_ptr<coro::Strand> strand_;
  Store& store_;
  wire::RpcClient& peers_;
  PlacementService& placement_;
  const RelocatorOptions options_;

  SingletonReporter reporter_;
  PartitionRecovery recovery_;
  Relocation relocation_;
  // Keeps the last job from sending further batches.
  std::stop_source job_stop_;
  OrphanedGrains grains_;
  // Of the current step.
  ClusterView view_;
  std::optional<Duration> delay_;
  ReconcileLoop::Input input_{std::bind_front(&Relocator::take_turn, this)};
  TimePoint next_step_{};
  bool have_members_changed_ = false;
  std::size_t open_requests_ = 0;
  std::size_t open_grain_reads_ = 0;
  coro::Signal grain_reads_ended_;
  bool is_activating_go_grains_ = false;
  bool is_offering_ = false;
  // `ended_at_` and StoredActors::offer_requests() when the last successful offer began.
  std::pair<TimePoint, std::uint64_t> offered_for_ = {};
  // They wait for the next step, because records that are being read may be older than they are.
  std::vector<Response> responses_;

  // The sessions and the remoting addresses of the members at the last look, and when that was.
  std::vector<StoreEntry> sessions_;
  std::vector<NodeAddress> present_;
  TimePoint looked_at_;
  // Why that look has failed; empty if it has not.
  std::string look_error_;
  // When these have changed last.
  TimePoint changed_at_{};
  // When a session has ended last, or may have.
  TimePoint ended_at_{};
  // When the records were read. Empty if that was before the last change.
  std::optional<TimePoint> read_at_;
  // The numbers of records that this read has returned.
  std::ptrdiff_t record_count_ = 0;
  std::ptrdiff_t grain_count_ = 0;
};

}  // namespace goakt::cluster
