#include "goakt/cluster/placement/io/grain_placer.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/system.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/backoff.h"
#include "goakt/base/host_port.h"
#include "goakt/base/thread_role.h"
#include "goakt/cluster/datacenter/grain_router.h"
#include "goakt/cluster/go/go_records.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/names/address_cache.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/cluster/placement/io/grain_hand_over.h"
#include "goakt/cluster/placement/io/placed_grain.h"
#include "goakt/cluster/placement/less_busy_node.h"
#include "goakt/cluster/placement/spawn.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/grain_calls.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/grain_message.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

namespace goakt::cluster {

namespace {

// After a claim has lost against another one, the grain is about to run, and a lookup will find it.
// A slow store may have used up kGrainWait by then, and may still be writing the other claim.
constexpr Duration kContestedGrainWait = std::chrono::seconds(10);

Error grains_not_joined() {
  return Error(ErrorCode::cluster_quorum, "this node has not joined the cluster");
}

// Returns true for the errors of a cluster that is changing. An activation that has failed may wrap
// any error, so only the outermost counts.
bool is_transient(const Error& error) {
  using enum ErrorCode;
  if (error.code() == write_quorum && error.is(invalid_argument)) return false;  // a full store
  constexpr std::array kCodes = {actor_already_exists,
                                 relocation_in_progress,
                                 no_eligible_node,
                                 request_timeout,
                                 unreachable,
                                 connection_lost,
                                 remote_send_failure,
                                 remoting_disabled,
                                 system_shutting_down,
                                 cluster_quorum,
                                 read_quorum,
                                 write_quorum,
                                 internal};
  return std::ranges::count(kCodes, error.code()) != 0;
}

Result<Pid> unless_ending(const Pid& grain) {
  if (grain.is_stopping()) return fail(ErrorCode::relocation_in_progress);
  return grain;
}

// The steps are short, and their callbacks share a queue as those of the registry do.
Executor grain_executor(const RemoteAccess& runtime) {
  const auto post = [runtime](Duration delay, std::function<void()> task) {
    if (delay == Duration::zero())
      runtime.tasks().run_in(ThreadPool::delivery, std::move(task));
    else
      runtime.tasks().after(delay, std::move(task));
  };
  return Executor(post).inlined(ThreadRole::control);
}

// Returns true if the grain is refused after a crash, or for its name.
bool is_refused_everywhere(const Error& error) {
  return error.code() == ErrorCode::held_off || error.code() == ErrorCode::quarantined ||
         error.code() == ErrorCode::invalid_argument;
}

bool lacks_kind(const Error& error) {
  return error.code() == ErrorCode::type_not_registered ||
         error.code() == ErrorCode::grain_not_registered;
}

// Returns true if a peer with a newer version of the application is active or cordoned, and handles
// the type; see MemberStatus::handles.
bool newer_peer_handles(const CurrentView& current, std::string_view kind, std::string_view type) {
  if (!current.may_be_outdated()) return false;
  const ClusterView view = current.get();
  const MemberStatus& own = view.self().status;
  return view.any_peer([&](const MemberStatus& other) {
    return other.state < NodeState::draining && own.is_outdated_by(other) &&
           other.handles(kind, type);
  });
}

}  // namespace

// Locates and activates grains for the GrainPlacer. It exists only while this node is a member of a
// cluster. All coroutines for a grain run one at a time, on the strand that strand_of() returns.
class GrainPlacer::Protocol : public std::enable_shared_from_this<Protocol> {
 public:
  explicit Protocol(PlacementDependencies given)
      : cluster(std::move(given)),
        runtime_(cluster.client->runtime()),
        grains_(runtime_.system()),
        store_(*cluster.store),
        go_route_(remote::make_go_grain_route(cluster.client)) {
    const ClusterView view = cluster.view->get();
    self_ = view.self();
    self_.status.weight = 1;  // is_allowed() checks the current weight itself.
    Rng seeds(Rng::local()());
    for (Shard& shard : shards_)
      shard = {std::make_shared<coro::Strand>(runtime_.clock(), grain_executor(runtime_)),
               Rng(seeds())};
  }

  const PlacementDependencies cluster;

  // The functions before the first coroutine are thread-safe.
  coro::Strand& strand_of(const GrainId& id) { return *shard_of(id).strand; }

  void close() {
    for (const Shard& shard : shards_) shard.strand->close();
  }

  bool is_here(const Address& grain) const { return grain.host_port() == self_.address().text(); }

  // Returns false if the grain runs in another datacenter.
  bool is_local(const GrainId& id) const { return !cluster.router || cluster.router->is_local(id); }

  bool is_eligible(const GrainId& id) const {
    const MemberStatus own = cluster.states->own_condition();
    return is_allowed(own, id, *cluster.rules->cached()) || is_last_resort(id, Rivals::all);
  }

  void release(const GrainId& id, GrainEnd end, bool has_leftovers) const {
    const bool is_kept = end != GrainEnd::deactivated && must_run(id) && is_local(id);
    const bool is_displaced = end == GrainEnd::displaced;
    Claims::Reason reason = Claims::Reason::stopped;
    if (is_kept) reason = is_displaced ? Claims::Reason::offered : Claims::Reason::start_failed;
    const bool leaves_record = has_leftovers && may_leave_record(id) && is_local(id);
    const std::shared_ptr<GrainHandOver>& hand_over = cluster.hand_over;
    hand_over->begin_release();
    const auto on_released = [hand_over](const Status&) { hand_over->end_release(); };
    cluster.registry->serve(on_released,
                            leaves_record ? &Claims::release_with_leftovers : &Claims::release,
                            id.path(), reason);
    if (!is_kept) return;
    using Cause = MissingGrains::Cause;
    hand_over->missing()->add(id, is_displaced ? Cause::displaced : Cause::start_failed,
                              cluster.client->runtime().clock().now());
  }

  Result<RemoteActor> remote_grain(const Address& grain) const {
    if (wire::is_go_grain(grain)) return RemoteActor{grain, go_route_};
    return cluster.client->remote_actor(grain);
  }

  // The datacenter of a grain can change while it is being located.
  coro::Task<Result<Owner>> locate_in_any_datacenter(GrainId id, ActivationCause cause,
                                                     MemberId destination) {
    coro::Strand& strand = strand_of(id);
    const Backoff backoff{kMinLookupInterval, kMaxLookupInterval};
    const TimePoint began = strand.now();
    for (unsigned attempt = 1;; ++attempt) {
      if (is_local(id)) {
        Result<Owner> owner = co_await locate(id, cause, destination);
        if (owner || is_local(id)) co_return std::move(owner);
      }
      if (Owner grain = cluster.router->find(id)) co_return std::move(grain);
      GOAKT_CO_CHECK(cluster.router->check_wait(id, strand.now() - began));
      co_await strand.sleep(backoff.after(attempt));
    }
  }

  // `destination` is empty unless the grain is being handed over to that member.
  coro::Task<Result<Owner>> locate(GrainId id, ActivationCause cause, MemberId destination) {
    coro::Strand& strand = strand_of(id);
    const TimePoint deadline = strand.now() + kGrainWait;
    std::optional<TimePoint> first_contest;
    std::string go_record;
    bool claims_first = destination.empty() && may_claim_first(id, cause);
    const Backoff backoff{kMinLookupInterval, kMaxLookupInterval};
    for (unsigned attempt = 1;; ++attempt) {
      Result<Owner> owner =
          co_await find_or_activate(id, cause, destination, go_record, claims_first);
      if (owner || !is_transient(owner.error()) || !is_local(id)) co_return std::move(owner);
      const bool is_contested = owner.error().code() == ErrorCode::actor_already_exists;
      if (is_contested && !first_contest) first_contest = strand.now();
      if (!claims_first &&
          strand.now() >= (is_contested ? *first_contest + kContestedGrainWait : deadline))
        co_return unexpected(explain(std::move(owner).error()));
      // The next attempt reads first, which may work while writes do not.
      claims_first = false;
      co_await strand.sleep(backoff.after(attempt));
    }
  }

  coro::Task<Result<Pid>> activate_here(GrainId id, ActivationCause cause) {
    if (const Pid existing = grains_.find(id)) co_return unless_ending(existing);
    GOAKT_CO_CHECK(check_can_run(id, cause));
    if (!cluster.view->get().has_quorum())
      co_return fail(ErrorCode::cluster_quorum,
                     "fewer members are present than cluster.minimum-peers-quorum");
    auto claim = cluster.registry->call(&Claims::claim, record_of(id));
    GOAKT_CO_CHECK(co_await claim);
    auto start = start_claimed(id, cause);
    co_return co_await start;
  }

 private:
  struct Shard {
    std::shared_ptr<coro::Strand> strand;
    Rng random{0};
  };

  // The members with which is_last_resort() compares this one.
  enum class Rivals { all, not_older };

  // The results of the members that were asked to activate a grain.
  struct Attempts {
    Owner owner = {};
    // Says more than that the last member lacks the kind.
    std::optional<Error> refusal = {};
  };

  Shard& shard_of(const GrainId& id) { return shards_[id.hash() % shards_.size()]; }

  bool must_run(const GrainId& id) const {
    return grains_.options_of(id.kind())->eager && may_leave_record(id);
  }

  // GoAkt (Go) nodes never replace a record, so none is left in their way unless another member
  // can.
  bool may_leave_record(const GrainId& id) const {
    const auto claims_names = [](const Member& peer) { return peer.abilities.claims_names; };
    const auto can_take = [&](const MemberStatus& other) {
      return other.state == NodeState::active && other.has_grain_kind(id.kind());
    };
    const ClusterView view = cluster.view->get();
    return view.any_peer(can_take) || std::ranges::all_of(view.peers(), claims_names);
  }

  coro::Pending<Result<Pid>> start_claimed(const GrainId& id, const ActivationCause& cause) {
    return strand_of(id).call<Pid>([this, id = id, cause = cause](Callback<Pid> done) mutable {
      grains_.post(id,
                   [weak = weak_from_this(), id, cause = std::move(cause), done = std::move(done)] {
                     if (const auto self = weak.lock()) done(self->activate_claimed(id, cause));
                   });
    });
  }

  // Runs on a worker, outside the strand.
  Result<Pid> activate_claimed(const GrainId& id, const ActivationCause& cause) const {
    // The loss of a name stops only a grain that exists. It can happen during the wait for the
    // worker, and during the constructor.
    const std::string name = id.path();
    const auto is_held = [&] { return cluster.registry->use_of(name, 0) == NameUse::held; };
    if (!is_held()) return fail(ErrorCode::relocation_in_progress);
    // During the claim, a drain may have begun, or an earlier claim may have been used and lost.
    const Pid existing = grains_.find(id);
    std::optional<Address> predecessor = cluster.registry->predecessor_of(name);
    if (predecessor && is_here(*predecessor)) predecessor.reset();
    Result<Pid> grain = existing ? unless_ending(existing) : check_can_run(id, cause).and_then([&] {
      return grains_.activate(id, cause, predecessor);
    });
    // The next claim must find the predecessor, too.
    if (!grain && predecessor && !must_run(id))
      cluster.registry->serve(nullptr, &Claims::release, name, Claims::Reason::start_failed);
    else if (!grain)
      release(id, GrainEnd::start_failed, /*has_leftovers=*/false);
    else if (!is_held())
      grains_.give_up(id);
    return grain;
  }

  // Returns the address of the grain, or nothing if its name was free and has been claimed.
  coro::Task<Result<std::optional<Address>>> claim_or_find(const GrainId& id, bool claims_first) {
    if (claims_first) {
      auto claim = cluster.registry->call(&Lookup::claim_or_resolve, record_of(id));
      Result<std::optional<Address>> other = co_await claim;
      // Another error, such as that of a full store, must not hide a grain that is active.
      if (other || is_transient(other.error()) || other.error().is(ErrorCode::actor_not_found))
        co_return std::move(other);
    }
    auto lookup = strand_of(id).call<Address>(
        std::bind_front(&Registry::resolve, cluster.registry, id.path()));
    GOAKT_CO_TRY(Address address, co_await lookup);
    co_return std::optional(std::move(address));
  }

  // `go_record` keeps the record with which a Go node has chosen this one in vain. It has the
  // options for the member that activates the grain instead.
  coro::Task<Result<Owner>> find_or_activate(const GrainId& id, ActivationCause cause,
                                             MemberId destination, std::string& go_record,
                                             bool claims_first) {
    Result<std::optional<Address>> found = co_await claim_or_find(id, claims_first);
    if (found && !*found) {
      auto start = start_claimed(id, cause);
      GOAKT_CO_CHECK(co_await start);
      co_return Owner();
    }
    const Result<Address> known =
        std::move(found).map([](auto address) { return *std::move(address); });
    if (!known && !known.error().is(ErrorCode::actor_not_found))
      co_return unexpected(known.error().clone());
    if (known && !is_here(*known))
      co_return remote_grain(*known).map([](RemoteActor grain) { return Owner(std::move(grain)); });

    const ClusterView view = cluster.view->get();
    Status admitted = check_can_run(id, cause);
    const bool is_unhandled = !admitted && admitted.error().code() == ErrorCode::unhandled;
    // Each attempt asks again. If the newer members have gone, this node gives the honest error.
    cause.needs_newer = (cause.needs_newer || is_unhandled) &&
                        newer_peer_handles(*cluster.view, id.kind(), cause.message_type);
    // A record that names this node is being released, or a Go node has chosen this one with it.
    const bool belongs_here = admitted && !cause.needs_newer && destination.empty() &&
                              is_first_choice(view, id, known.has_value());
    if (belongs_here && !known) destination = yield_to(view, id);
    if (grains_.find(id) || (belongs_here && destination.empty())) {
      GOAKT_CO_CHECK(co_await activate_here(id, cause));
      co_return Owner();
    }
    // Other members would refuse it for the same reason.
    if ((is_unhandled && !cause.needs_newer) ||
        (!admitted && is_refused_everywhere(admitted.error())))
      co_return unexpected(std::move(admitted).error());
    if (known) {
      GOAKT_CO_TRY(std::string removed, co_await remove_go_grain(store_, *known));
      if (!removed.empty()) go_record = std::move(removed);
    }
    Result<Owner> owner =
        co_await place(id, cause, destination, go_record, view, /*claims_names=*/true);
    // A Go node is asked only for a kind that no goaktd has, because it gets the record first.
    if (!owner && lacks_kind(owner.error()) &&
        std::ranges::any_of(view.present(),
                            [](const Member& one) { return !one.abilities.claims_names; }))
      owner = co_await place(id, cause, destination, go_record, view, /*claims_names=*/false);
    if (owner || !lacks_kind(owner.error())) co_return std::move(owner);
    co_return unexpected(
        Error(ErrorCode::grain_not_registered).with_hint("no member has the kind " + id.kind()));
  }

  // Chooses among the members whose Abilities::claims_names has the given value.
  coro::Task<Result<Owner>> place(const GrainId& id, const ActivationCause& cause,
                                  const MemberId& destination, const std::string& go_record,
                                  const ClusterView& view, bool claims_names) {
    const auto is_candidate = [claims_names](const Member& member) {
      return member.abilities.claims_names == claims_names;
    };
    NewActor grain{placed_grain(id, grains_)};
    grain.destination = destination;
    grain.message_type = cause.message_type;
    if (cause.needs_newer) grain.newer_than = std::make_shared<MemberStatus>(view.self().status);
    grain.placement = strategy_of_grains(grain.kind, grains_, *cluster.rules->cached());
    if (grain.placement == Strategy::local) grain.placement = Strategy::random;
    if (const auto chosen = ActorRecord::decode(go_record); chosen && grain.role.empty())
      grain.role = chosen->role.value_or("");
    const auto attempts = std::make_shared<Attempts>();
    SpawnEnvironment environment{
        .store = cluster.store.get(),
        .peers = *cluster.client,
        .random = shard_of(id).random,
        .recent_starts = recent_starts_,
        .members = [&view, is_candidate] { return hosts_of(view, is_candidate); },
        .rules = std::bind_front(&CurrentRules::cached, cluster.rules),
        .count_here = [this](const std::string&) { return ++own_count_; },
        .start =
            [this, id, cause, go_record, attempts](const Member& member, Callback<void> done) {
              strand_of(id).serve<void>(std::move(done), [&] {
                return try_member(id, cause, go_record, member, attempts);
              });
            },
        .use_existing = nullptr,
        .wait = nullptr};
    Status placed = co_await spawn_actor(std::move(environment), std::move(grain));
    // Members that are out of service refuse in any case, but their errors tell whether the kind
    // exists.
    for (const Member& member : view.members())
      if (!placed && lacks_kind(placed.error()) && member.is_present() && is_candidate(member) &&
          !is_in_service(member))
        placed = co_await try_member(id, cause, go_record, member, attempts);
    if (placed) co_return attempts->owner;
    if (lacks_kind(placed.error()) && attempts->refusal)
      co_return unexpected(std::move(*attempts->refusal));
    co_return unexpected(std::move(placed).error());
  }

  coro::Task<Status> try_member(GrainId id, ActivationCause cause, std::string go_record,
                                Member member, std::shared_ptr<Attempts> attempts) {
    const HostPort node = parse_host_port(member.address().text()).value_or(HostPort());
    const std::string system = member.abilities.claims_names ? runtime_.system().name() : "";
    const Address grain = wire::grain_address(id, system, node.host, node.port);
    const std::string record = wire::encode_grain_like(grain, go_record);
    const std::function<void(Callback<void>)> request = [this, grain, record,
                                                         cause](Callback<void> done) {
      remote::request_activation(*cluster.client, grain, record, cause, kRemoteActivationTimeout,
                                 std::move(done));
    };
    Status started;
    if (member.is_self) {
      Result<Pid> here = co_await activate_here(id, cause);
      if (!here) started = unexpected(std::move(here).error());
    } else if (member.abilities.claims_names) {
      auto response = strand_of(id).call<void>(request);
      started = co_await response;
      if (started) remember(id, grain);
    } else {
      started = co_await activate_on_go_node(store_, grain, record, request);
    }
    if (started) {
      if (!member.is_self) {
        GOAKT_CO_TRY(attempts->owner, remote_grain(grain));
      }
      co_return Status();
    }
    if (!lacks_kind(started.error())) attempts->refusal = started.error().clone();
    // With this error, spawn_actor() tries the next member.
    if (lacks_kind(started.error()) || started.error().code() == ErrorCode::no_eligible_node ||
        started.error().code() == ErrorCode::overloaded)
      co_return fail(ErrorCode::type_not_registered);
    co_return std::move(started);
  }

  void remember(const GrainId& id, const Address& grain) const {
    coro::Strand::current().output([registry = cluster.registry, name = id.path(), grain] {
      registry->run(&Lookup::remember, name, grain);
    });
  }

  Status check_can_run(const GrainId& id, const ActivationCause& cause) const {
    const GrainOptions* const options = grains_.options_of(id.kind());
    if (options == nullptr || !has_role(self_.node.roles, options->actor.role))
      return fail(ErrorCode::type_not_registered);
    if (!is_local(id))
      return fail(ErrorCode::no_eligible_node, "the grain belongs to another datacenter");
    // Only an older member knows whether it can read the message and the state. It asks a cordoned
    // one last, so its request shows that it cannot take the grain.
    if (const NodeState state = cluster.states->own_condition().state;
        state != NodeState::active &&
        (state != NodeState::cordoned || !is_last_resort(id, Rivals::not_older)))
      return fail(ErrorCode::no_eligible_node, self_.name + " is " + std::string(to_string(state)));
    return grains_.admit(id, cause);
  }

  // Returns true if this node would activate the grain unless it is active, and a claim does not
  // have to wait for a fence or for other members.
  bool may_claim_first(const GrainId& id, const ActivationCause& cause) {
    const ClusterView view = cluster.view->get();
    return !cause.needs_newer && cluster.authority->admits_at_once() &&
           grains_.options_of(id.kind()) != nullptr && is_first_choice(view, id, false) &&
           !grains_.is_overloaded() && !grains_.find(id) && view.has_quorum() &&
           check_can_run(id, cause).has_value() && yield_to(view, id).empty();
  }

  // Returns the member that gets the grain although this node is_first_choice(), or an empty id.
  // Requires the strand of the grain.
  MemberId yield_to(const ClusterView& view, const GrainId& id) {
    if (!cluster.balances_work || !view.self().status.work.is_saturated()) return {};
    const Rebalancing rebalancing = grains_.options_of(id.kind())->rebalancing;
    if (rebalancing == Rebalancing::never ||
        (rebalancing == Rebalancing::if_durable && !grains_.is_durable(id.kind())))
      return {};
    return choose_less_busy_node(placed_grain(id, grains_), view, *cluster.rules->cached(),
                                 shard_of(id).random);
  }

  // Returns true if choose_node() would prefer no other member to this one, which is the obvious
  // place of the grain. That spares most activations the list of members. Requires the kind.
  bool is_first_choice(const ClusterView& view, const GrainId& id, bool has_record) const {
    const MemberStatus own = cluster.states->own_condition();
    const bool is_durable = own.lacks_database && grains_.is_durable(id.kind());
    const auto is_better = [&](const MemberStatus& other) {
      // The lack of the database outweighs a cordon, but an overload does not.
      const bool is_open =
          other.state == NodeState::active || (is_durable && other.state == NodeState::cordoned);
      return is_open && other.has_grain_kind(id.kind()) && !other.is_impaired(is_durable);
    };
    if (own.is_impaired(is_durable) && view.any_peer(is_better)) return false;
    if (has_record) return own.state == NodeState::active;
    if (grains_.options_of(id.kind())->eager && newer_peer_handles(*cluster.view, id.kind(), {}))
      return false;
    const auto rules = cluster.rules->cached();
    if (own.is_unproven || is_unproven(self_, *rules)) return false;
    return strategy_of_grains(id.kind(), grains_, *rules) == Strategy::local &&
           !rules->zones_of(id.kind()).spreads && is_allowed(own, id, *rules);
  }

  // Returns true if this node is active, and no preference keeps the grain from it.
  bool is_allowed(const MemberStatus& own, const GrainId& id, const PlacementRules& rules) const {
    if (own.state != NodeState::active || own.weight == 0) return false;
    return (rules.policies.empty() && rules.pins.empty()) ||
           !broken_preference(placed_grain(id, grains_), self_, rules);
  }

  // Returns true if this node can run the grain, and no rival satisfies the preferences better.
  bool is_last_resort(const GrainId& id, Rivals rivals) const {
    const ClusterView view = cluster.view->get();
    const std::vector<Host> hosts = hosts_of(view, [&](const Member& member) {
      return member.is_working() &&
             (rivals == Rivals::all || !member.status.is_outdated_by(view.self().status));
    });
    const NodeChoice choice = choose_node(placed_grain(id, grains_), hosts,
                                          *cluster.rules->cached(), {UseExcluded::if_no_other});
    return std::ranges::any_of(choice.eligible, [&](std::size_t i) { return hosts[i].is_self; });
  }

  ActorRecord record_of(const GrainId& id) {
    const GrainOptions& options = *grains_.options_of(id.kind());
    const SystemOptions& node = runtime_.options();
    ActorRecord record;
    record.address = wire::grain_address(id, runtime_.system().name(), node.host, node.port)
                         .with_incarnation(Uuid::random(shard_of(id).random));
    record.kind = id.kind();
    if (!options.actor.role.empty()) record.role = options.actor.role;
    record.is_eager = options.eager;
    return record;
  }

  // The result must not look like that of a message which may have arrived.
  Error explain(Error last) const {
    if (last.code() == ErrorCode::no_eligible_node) return last;
    if (!cluster.view->get().has_quorum())
      return Error(ErrorCode::grain_activation_barrier_timeout)
          .with_hint("fewer members are present than cluster.minimum-peers-quorum");
    return Error(ErrorCode::cluster_quorum,
                 "the grain could not be found or activated: " + last.message())
        .with_hint(
            "goaktctl cluster check shows whether the members and the actor registry respond");
  }

  const RemoteAccess runtime_;
  const GrainAccess grains_;
  Store& store_;
  const std::shared_ptr<RemoteRoute> go_route_;
  Member self_;  // constant after the constructor, so its state and weight do not apply
  std::array<Shard, 16> shards_;
  RecentStarts recent_starts_;
  std::atomic<std::uint64_t> own_count_{0};
};

GrainPlacer::GrainPlacer() = default;
GrainPlacer::~GrainPlacer() = default;

void GrainPlacer::open(PlacementDependencies cluster) {
  auto opened = std::make_shared<Protocol>(std::move(cluster));
  MutexLock lock(mutex_);
  owned_view_ = opened->cluster.view;
  view_ = owned_view_.get();
  owned_cache_ = opened->cluster.registry->cache();
  cache_ = owned_cache_.get();
  owned_router_ = opened->cluster.router;
  router_ = owned_router_.get();
  protocol_ = std::move(opened);
}

void GrainPlacer::close() {
  cache_ = nullptr;
  MutexLock lock(mutex_);
  const std::shared_ptr<Protocol> closed = std::exchange(protocol_, nullptr);
  lock.unlock();
  if (closed) closed->close();
}

std::shared_ptr<GrainPlacer::Protocol> GrainPlacer::protocol() {
  MutexLock lock(mutex_);
  return protocol_;
}

Result<GrainId> GrainPlacer::resolve_datacenter(const GrainId& id) {
  if (const datacenter::GrainRouter* const router = router_) return router->resolve(id);
  if (!protocol()) return unexpected(grains_not_joined());
  return GrainDirectory::resolve_datacenter(id);
}

CachedActor GrainPlacer::cached(const GrainId& id) {
  AddressCache* const cache = cache_;
  if (cache == nullptr) return {};
  if (datacenter::GrainRouter* const router = router_; router != nullptr && !router->is_local(id)) {
    std::optional<RemoteActor> grain = router->find(id);
    return grain ? CachedActor{std::make_shared<RemoteActor>(*std::move(grain)), true}
                 : CachedActor();
  }
  // GrainId::path() would allocate.
  std::array<char, GrainId::kPathPrefix.size() + GrainId::kMaxSize> path;
  std::size_t size = GrainId::kPathPrefix.copy(path.data(), path.size());
  size += id.escaped().copy(path.data() + size, GrainId::kMaxSize);
  CachedActor grain = cache->find({path.data(), size});
  if (grain.actor && !grain.actor->route) return {};  // It is on this node.
  return grain;
}

void GrainPlacer::forget(const GrainId& id) {
  if (const auto open = protocol()) open->cluster.registry->run(&Lookup::forget_name, id.path());
}

Pid GrainPlacer::former_handle(const Address& grain) {
  const auto open = protocol();
  if (!open || wire::is_go_grain(grain)) return {};
  const PlacementDependencies& cluster = open->cluster;
  const auto names = cluster.directory->locator_environment();
  const bool is_present = cluster.registry->is_member(NodeAddress::of(grain)) ||
                          (names && names->others && names->others->has_node(grain.host_port()));
  return is_present ? cluster.client->pid_of(grain).value_or(Pid()) : Pid();
}

std::function<bool(const Address&)> GrainPlacer::mark_tells() {
  const auto open = protocol();
  return open ? open->cluster.client->mark_all_tells() : GrainDirectory::mark_tells();
}

bool GrainPlacer::is_eligible(const GrainId& id) {
  const auto open = protocol();
  return open && open->is_eligible(id);
}

void GrainPlacer::is_active(const GrainId& id, std::function<void(Result<bool>)> done) {
  const auto open = protocol();
  if (!open) return done(fail(ErrorCode::system_shutting_down));
  if (!open->is_local(id))
    return done(fail(ErrorCode::state_unavailable, "the grain belongs to another datacenter"));
  open->cluster.registry->resolve(id.path(),
                                  [done = std::move(done)](const Result<Address>& found) {
                                    if (found || found.error().is(ErrorCode::actor_not_found))
                                      return done(found.has_value());
                                    done(unexpected(found.error().clone()));
                                  });
}

bool GrainPlacer::has_newer_member(std::string_view kind, std::string_view type) {
  const CurrentView* const current = view_;
  return current != nullptr && newer_peer_handles(*current, kind, type);
}

bool GrainPlacer::has_ready_newer_member(std::string_view kind, std::string_view type,
                                         bool is_durable) {
  const CurrentView* const current = view_;
  if (current == nullptr || !current->may_be_outdated()) return false;
  const ClusterView view = current->get();
  const auto is_able = [&, &own = view.self().status](const MemberStatus& other, NodeState state) {
    return other.state == state && own.is_outdated_by(other) && other.handles(kind, type) &&
           !(is_durable && other.lacks_database);
  };
  // A cordoned member does not stand in for one that is merely overloaded.
  const bool has_active =
      view.any_peer([&](const MemberStatus& other) { return is_able(other, NodeState::active); });
  const NodeState wanted = has_active ? NodeState::active : NodeState::cordoned;
  return view.any_peer(
      [&](const MemberStatus& other) { return is_able(other, wanted) && !other.is_overloaded; });
}

void GrainPlacer::locate(const GrainId& id, const ActivationCause& cause,
                         std::function<void(Result<Owner>)> done) {
  const auto open = protocol();
  if (!open) return done(unexpected(grains_not_joined()));
  MemberId destination;
  if (const auto batch = open->cluster.hand_over->take_batch(id)) {
    destination = batch->target();
    done = [batch, located = std::move(done)](Result<Owner> owner) {
      if (owner && *owner) batch->count_arrival((*owner)->address.host_port());
      located(std::move(owner));
    };
  }
  open->strand_of(id).serve<Owner>(std::move(done), [&] {
    return open->cluster.router ? open->locate_in_any_datacenter(id, cause, destination)
                                : open->locate(id, cause, destination);
  });
}

void GrainPlacer::activate_here(const GrainId& id, const ActivationCause& cause,
                                std::function<void(Result<Pid>)> done) {
  const auto open = protocol();
  if (!open) return done(unexpected(grains_not_joined()));
  open->strand_of(id).serve<Pid>(std::move(done), [&] { return open->activate_here(id, cause); });
}

void GrainPlacer::release(const GrainId& id, GrainEnd end, bool has_leftovers) {
  if (const auto open = protocol()) open->release(id, end, has_leftovers);
}

}  // namespace goakt::cluster
