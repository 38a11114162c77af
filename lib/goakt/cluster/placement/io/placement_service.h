#pragma once

#include "goakt/base/async/completion.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/placement/known_singletons.h"
#include "goakt/cluster/placement/move_progress.h"
#include "goakt/cluster/placement/planner.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/remote/placement_handler.h"

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

namespace goakt {
class Directory;
}

namespace goakt::remote {
class Client;
}

namespace goakt::cluster {

class ActorMover;
class GrainHandOver;
struct PlacementDependencies;
class CurrentRules;
class Store;

// A record, and the member that runs its actor.
struct HostedRecord {
  // That in the record may be ambiguous: GoAkt 4.6 registers children as PARENT/NAME.
  std::string name;
  ActorRecord record;
  MemberId member;  // empty if the owner is gone, or is not present
};

// Connects the planning and execution of actor moves, as in a drain or a rebalance, to the cluster.
// It collects from the members the data that a plan needs, sends them the planned batches of moves,
// and answers the same requests from other members.
//
// Remoting needs this object before the node has joined the cluster. Before open() and after
// close(), it reports no members, and calls fail with system_shutting_down. It is thread-safe, and
// its coroutines may run on any strand.
class GOAKT_INTERNAL_API PlacementService final : public remote::PlacementHandler {
 public:
  // The cluster components that PlacementService uses. All of them must exist until close().
  struct Cluster {
    const CurrentView& view;
    remote::Client& client;
    Store& store;
    const CurrentRules& rules;
    Directory& directory;
    ActorMover& mover;
    GrainHandOver& hand_over;
    bool balances_work;  // as in PlacementDependencies
  };

  explicit PlacementService(std::shared_ptr<MemberStates> states) : states_(std::move(states)) {}

  // Keeps references to the objects of `dependencies`, and to the mover.
  void open(const PlacementDependencies& dependencies, ActorMover& mover);
  // Waits for calls that are in progress. Actors that have not yet stopped for a move stay.
  void close();

  const std::shared_ptr<MemberStates>& states() const { return states_; }

  const std::shared_ptr<KnownSingletons>& singletons() const { return singletons_; }

  // Returns null unless the service is open. close() waits until the result has been released.
  std::shared_ptr<Store> store() const;

  // See MemberStates::exchange.
  std::string exchange_status(const std::string& status);
  // Sends the status of this node to the other members, and waits for a second at most.
  coro::Task<> announce();
  // Returns the current view, which has no members unless the service is open.
  ClusterView view() const;
  // As CurrentView::name_of(), but also for a ForeignMember.
  std::string name_of(const MemberId& id) const;
  // Returns CurrentRules::cached(), or no rules unless the service is open.
  std::shared_ptr<const PlacementRules> rules() const;

  // Returns the inventory for a Vacate of these actors, or of the grains of this node. The members
  // are asked only if there are actors. Does not fail.
  coro::Task<Result<Inventory>> take_inventory(std::vector<PlacedActor> actors) const;
  // Returns each kind of grain of this node, with `active`, `is_durable` and `state`.
  std::vector<wire::GrainLoad> own_grains() const;
  // Asks the members in service for their kinds and loads, and returns those that respond, the
  // oldest first. Takes two seconds at most.
  coro::Task<std::vector<Host>> query_targets() const;
  // The same for all members that are present, whatever their state. One that does not respond
  // has only the kinds of grains that it has reported.
  coro::Task<Result<std::vector<Host>>> query_members() const;
  // Returns the actors of all present members according to the store; with a name, only that one,
  // which may be the GrainId::text() of a grain. Errors: those of the store.
  coro::Task<Result<std::vector<PlacedActor>>> find_actors(std::string name = {}) const;
  // The same for the active grains of a kind, which is in lower case.
  coro::Task<Result<std::vector<PlacedActor>>> find_grains(std::string kind) const;
  // Returns the actors that run or wait for their relocation, by name. With a name, it returns only
  // that one. Errors: those of the store.
  coro::Task<Result<std::map<std::string, HostedRecord>>> locate_actors(
      std::string name = {}) const;
  // Asks the `hosts` that can move actors which of their `actors` are outside the limits, and
  // returns the names. Errors: those of remoting.
  coro::Task<Result<std::set<std::string>>> find_exempt(const std::vector<PlacedActor>& actors,
                                                        const std::vector<Host>& hosts,
                                                        remote::SpareLimits limits) const;
  // Returns the trees of these top-level actors, which are listed by their members. Those of a
  // member that cannot tell, or does not respond within two seconds, are missing.
  coro::Task<std::map<std::string, wire::TreeSummary>> describe_trees(
      const std::map<MemberId, std::vector<std::string>>& names) const;
  // Moves actors and grains of any member, and returns a result for each. Those of a GoAkt (Go)
  // node are stopped and started, which loses their waiting messages. `stop` applies to the actors
  // of this node: see MoveOptions::is_cancelled. If the source can move actors, their target may be
  // a ForeignMember. The losses, and `accepted`, concern actors, not grains. A source
  // in Go is asked only if all losses are accepted.
  coro::Task<std::vector<MoveResult>> move(const MoveBatch& batch, Duration grace,
                                           std::stop_token stop, AcceptedLosses accepted);

  // Asks the members that share grains for their Host::grain_loads, and returns those that respond
  // within two seconds.
  coro::Task<std::vector<Host>> query_grain_loads() const;
  // The same with their Host::work too.
  coro::Task<std::vector<Host>> query_work() const;
  // Asks the source to hand the grains over, and returns how many have moved. Errors: those of
  // remoting; request_canceled after a stop.
  coro::Task<Result<std::uint64_t>> transfer(const GrainTransfer& batch,
                                             std::stop_token stop) const;
  // See GrainHandOver::evacuate_some.
  void evacuate_some(std::string_view kind, Duration grace) const;
  // See MissingGrains::is_handing_over.
  bool is_handing_over_grains(unsigned attempts) const;
  // Returns the eager grains that have left this node and have not been seen on another one, each
  // with the reason.
  std::map<std::string, std::string> unplaced_grains() const;

  // From now on, move() does not wait for other members, whose moves continue. For a node that
  // stops.
  void abandon_delegated_moves() { abandons_delegated_.request_stop(); }

  // Returns true while requests of other nodes start actors here.
  bool is_starting_actors() const { return start_token_.use_count() > 1; }

  // Returns true if an actor has moved away from this node, which then forwards its messages.
  bool is_forwarding() const { return is_forwarding_; }

  // The grains that this node, as the coordinator, has moved away from saturated members.
  std::uint64_t shed_grains() const { return shed_grains_; }

  void count_shed_grain() { ++shed_grains_; }

  // Why no member sheds work at present, as a clause for people, or null. The Reconciler of each
  // member sets it, to a literal. Only that of the coordinator knows of a spread that has begun.
  const char* shed_pause() const { return shed_pause_; }

  void set_shed_pause(const char* reason) { shed_pause_ = reason; }

  bool accepts_actors() const override;
  bool accepts_singletons() const override;
  bool is_in_service() const override;

  std::shared_ptr<void> track_start() override { return start_token_; }

  std::optional<remote::Substitute> find_substitute(const remote::RedirectedActor& actor) override;
  std::optional<Address> find_same(const remote::RedirectedActor& actor) override;
  void mark_singleton(const Address& actor, const std::string& spec) override;
  void take_singletons(const std::string& report) override;
  std::vector<MoveResult> move_away(const remote::MoveRequest& request) override;
  void hand_over_grains(const wire::HandOverGrains& request,
                        std::function<void(std::uint64_t)> done) override;

 private:
  template <class Request, class Store>  // void(Host&, Request::Response)
  coro::Task<std::vector<Host>> query_sharing_members(Request request, Store store) const;
  std::shared_ptr<const Cluster> cluster() const;
  // Moves actors and grains of this node.
  coro::Task<Result<std::vector<MoveResult>>> move_own(const MoveBatch& batch, const Member& to,
                                                       Duration grace, std::stop_token stop,
                                                       AcceptedLosses accepted);
  coro::Task<Result<std::vector<MoveResult>>> try_move(const MoveBatch& batch, Duration grace,
                                                       std::stop_token stop,
                                                       AcceptedLosses accepted);

  const std::shared_ptr<MemberStates> states_;
  const std::shared_ptr<KnownSingletons> singletons_ = std::make_shared<KnownSingletons>();
  const std::shared_ptr<void> start_token_ = std::make_shared<char>();
  std::atomic<bool> is_forwarding_{false};
  std::atomic<std::uint64_t> shed_grains_{0};
  std::atomic<const char*> shed_pause_{nullptr};
  std::stop_source abandons_delegated_;

  mutable Mutex mutex_;
  std::shared_ptr<const Cluster> cluster_ GOAKT_GUARDED_BY(mutex_);
  // Finished when the last copy of `cluster_` is gone.
  std::shared_ptr<Completion<>> released_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
