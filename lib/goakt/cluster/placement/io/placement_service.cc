#include "goakt/cluster/placement/io/placement_service.h"

#include "goakt/actor/ports/directory.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/async/cancellation.h"
#include "goakt/base/errors.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/names.h"
#include "goakt/cluster/go/go_records.h"
#include "goakt/cluster/go/go_requests.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/names/owners.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/placement/choose_node.h"
#include "goakt/cluster/placement/foreign_member.h"
#include "goakt/cluster/placement/io/actor_mover.h"
#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/cluster/placement/io/grain_hand_over.h"
#include "goakt/cluster/placement/io/placed_grain.h"
#include "goakt/cluster/placement/io/placement_dependencies.h"
#include "goakt/cluster/placement/load_query.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/actor_calls.h"
#include "goakt/remote/peer_client.h"

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <utility>

namespace goakt::cluster {

namespace {

Result<Member> find_present(const ClusterView& view, const MemberId& id, const CurrentView& names) {
  const Member* const member = view.find(id);
  if (member == nullptr || !member->is_present())
    return fail(ErrorCode::peer_not_found, names.name_of(id) + " is no longer a member");
  return *member;
}

bool is_grain_name(const std::string& name) {
  return GrainId::from_text(name).has_value();
}

// Divides names into requests of at most `max_names`.
std::vector<std::vector<std::string>> split_names(const std::vector<std::string>& names,
                                                  std::size_t max_names) {
  std::vector<std::vector<std::string>> chunks;
  for (const std::string& name : names) {
    if (chunks.empty() || chunks.back().size() == max_names) chunks.emplace_back();
    chunks.back().push_back(name);
  }
  return chunks;
}

// Returns the records of all actors or, with a name, at most one.
coro::Task<Result<std::vector<StoreEntry>>> read_actor_entries(Store& store, std::string name) {
  const auto grain = GrainId::from_text(name);
  const std::string key = actor_key(grain ? grain->path() : name);
  if (name.empty()) co_return co_await store.list(key);
  GOAKT_CO_TRY(const auto entry, co_await store.get(key));
  std::vector<StoreEntry> entries;
  if (entry) entries.push_back(*entry);
  co_return std::move(entries);
}

// Returns HostedRecord::member.
coro::Task<Result<MemberId>> member_of_owner(Store& store, const NodeSession& owner,
                                             const ClusterView& view) {
  const auto member = std::ranges::find_if(view.members(), [&](const Member& one) {
    return one.is_present() && one.address() == owner.node &&
           (!owner.is_goaktd() || WallTime(Duration(owner.birthdate)) == one.birthdate);
  });
  if (member == view.members().end()) co_return MemberId();
  if (!owner.is_goaktd()) co_return member->id;
  GOAKT_CO_TRY(const bool has_ended, co_await has_session_ended(store, owner));
  co_return has_ended ? MemberId() : member->id;
}

coro::Task<Result<std::vector<HostedRecord>>> hosted_records(
    const std::vector<StoreEntry>& entries, const PlacementService::Cluster& cluster) {
  const ClusterView view = cluster.view.get();
  std::map<std::string, MemberId> ids;  // by session
  std::vector<HostedRecord> records;
  for (const StoreEntry& entry : entries) {
    auto record = ActorRecord::decode(entry.value);
    if (!record) continue;
    const std::string session = record->owner.to_string();
    if (!ids.contains(session)) {
      GOAKT_CO_TRY(MemberId id, co_await member_of_owner(cluster.store, record->owner, view));
      ids.emplace(session, std::move(id));
    }
    records.push_back({entry.key.substr(kActorPrefix.size()), *std::move(record), ids.at(session)});
  }
  co_return std::move(records);
}

coro::Task<Result<std::vector<PlacedActor>>> placed_actors_in(
    const std::vector<StoreEntry>& entries, const PlacementService::Cluster& cluster) {
  GOAKT_CO_TRY(const auto records, co_await hosted_records(entries, cluster));
  const GrainAccess grains(cluster.client.runtime().system());
  std::vector<PlacedActor> actors;
  for (const auto& [name, record, member] : records) {
    if (member.empty()) continue;
    if (const auto id = GrainId::from_path(record.name())) {
      PlacedActor& grain = actors.emplace_back(placed_grain(*id, grains));
      grain.node = member;
      grain.is_relocatable = record.owner.is_goaktd();
      grain.stays_because = "GoAkt (Go) cannot hand over a grain";
    } else if (!names::is_reserved(record.address.name())) {
      actors.push_back({.name = name,
                        .kind = record.kind,
                        .node = member,
                        .role = record.role.value_or(""),
                        .is_relocatable = record.relocatable,
                        .is_singleton = record.is_singleton,
                        .needs_go = record.needs_go});
    }
  }
  co_return std::move(actors);
}

// Moves an actor of a GoAkt (Go) node, which has no request for that.
coro::Task<Status> stop_and_start(const std::string& name, const Member& from, const Member& to,
                                  const PlacementService::Cluster& cluster) {
  coro::Strand& strand = coro::Strand::current();
  GOAKT_CO_TRY(const auto entries, co_await read_actor_entries(cluster.store, name));
  const auto record = entries.empty() ? std::nullopt : ActorRecord::decode(entries[0].value);
  if (!record || record->owner.node != from.address())
    co_return unexpected(errors::actor_not_found(name));
  const remote::CommandActor stop{remote::CommandActor::Verb::stop, name};
  auto stopping = cluster.client.call(from.address(), stop, kDelegationTimeout).on(strand);
  Status stopped = co_await stopping;
  if (!stopped && !stopped.error().is(ErrorCode::address_not_found)) co_return std::move(stopped);

  // GoAkt removes the record later, and by name. It would remove that of the new actor as well.
  const TimePoint deadline = strand.now() + kGoRecordRemovalTimeout;
  while (strand.now() < deadline) {
    const auto left = co_await read_actor_entries(cluster.store, name);
    if (left && left->empty()) break;
    co_await strand.sleep(kGoRecordInterval);
  }
  cluster.directory.forget_node(from.address().text());

  const auto spawn_on = [&](const Member& node) {
    return spawn_on_go_node(cluster.client, node.address(), entries[0].value,
                            /*may_run_elsewhere=*/false, kDelegationTimeout);
  };
  Status started = co_await spawn_on(to);
  if (started) co_return Status();
  const Status restored = co_await spawn_on(from);
  if (restored) co_return std::move(started);
  // With a session that has ended, the record lets the coordinator try again.
  if (record->relocatable) {
    auto release = write_changes(cluster.store,
                                 {DepartedGoNodes::release({entries[0].key, entries[0].value, 0})});
    GOAKT_CO_CHECK(co_await release);
  }
  co_return unexpected(std::move(started).error().while_doing(
      "the actor of kind " + record->kind + " was stopped, and neither node could start it"));
}

// Returns a result for each of the `count` actors of a batch, also if it has failed as a whole.
std::vector<MoveResult> results_by_actor(Result<std::vector<MoveResult>> tried, std::size_t count,
                                         bool is_cancelled) {
  std::vector<MoveResult> results;
  if (tried) results = *std::move(tried);
  while (!tried && results.size() < count) results.emplace_back(unexpected(tried.error().clone()));
  for (auto& [status, losses] : results) {
    // Only a cancellation by the caller does not count as an attempt (MoveProgress::finish).
    if (!status && status.error().is(ErrorCode::request_canceled) && !is_cancelled)
      status = fail(ErrorCode::system_shutting_down);
  }
  return results;
}

}  // namespace

void PlacementService::open(const PlacementDependencies& dependencies, ActorMover& mover) {
  const Cluster cluster{*dependencies.view,      *dependencies.client,      *dependencies.store,
                        *dependencies.rules,     *dependencies.directory,   mover,
                        *dependencies.hand_over, dependencies.balances_work};
  const auto released = std::make_shared<Completion<>>();
  MutexLock lock(mutex_);
  released_ = released;
  cluster_.reset(new Cluster(cluster), [released](const Cluster* unused) {
    delete unused;
    released->finish({});
  });
}

void PlacementService::close() {
  abandon_delegated_moves();
  MutexLock lock(mutex_);
  cluster_.reset();
  const auto released = released_;
  lock.unlock();
  if (released) static_cast<void>(released->wait());
}

std::shared_ptr<const PlacementService::Cluster> PlacementService::cluster() const {
  MutexLock lock(mutex_);
  return cluster_;
}

std::shared_ptr<Store> PlacementService::store() const {
  const auto cluster = this->cluster();
  return cluster ? std::shared_ptr<Store>(cluster, &cluster->store) : nullptr;
}

coro::Task<> PlacementService::announce() {
  const auto open = cluster();
  if (!open) co_return;
  std::stop_source answered;
  states_->begin_announcing(open->client, [answered]() mutable { answered.request_stop(); });
  // The timeouts of the requests do not suffice: they never fire after the actor system has
  // stopped.
  co_await coro::sleep_unless_stopped(answered.get_token(), kStatusExchangeTimeout);
}

ClusterView PlacementService::view() const {
  const auto open = cluster();
  return open ? open->view.get() : ClusterView();
}

std::string PlacementService::name_of(const MemberId& id) const {
  if (const auto foreign = ForeignMember::from_id(id)) return foreign->name();
  const auto open = cluster();
  return open ? open->view.name_of(id) : id.text();
}

std::shared_ptr<const PlacementRules> PlacementService::rules() const {
  const auto open = cluster();
  return open ? open->rules.cached() : std::make_shared<const PlacementRules>();
}

coro::Task<Result<Inventory>> PlacementService::take_inventory(
    std::vector<PlacedActor> actors) const {
  std::vector<Host> hosts;
  if (!actors.empty()) hosts = co_await query_targets();
  for (Host& other : hosts_of(view()))
    if (std::ranges::count(hosts, other.id, &Host::id) == 0)
      hosts.emplace_back(std::move(other)).responds = actors.empty();
  Inventory inventory{std::move(hosts), std::move(actors), own_grains()};
  co_return std::move(inventory);
}

std::vector<wire::GrainLoad> PlacementService::own_grains() const {
  std::vector<wire::GrainLoad> loads;
  const auto open = cluster();
  if (!open) return loads;
  const GrainAccess grains(open->client.runtime().system());
  for (const GrainKindMetric& kind : grains.metrics())
    loads.push_back({.kind = kind.kind,
                     .active = kind.active,
                     .is_durable = grains.is_durable(kind.kind),
                     .state = grains.state_in_move(kind.kind)});
  return loads;
}

coro::Task<std::vector<Host>> PlacementService::query_targets() const {
  const auto open = cluster();
  if (!open) co_return std::vector<Host>();
  auto query =
      goakt::cluster::query_targets(open->client, hosts_of(open->view.get()), kLoadQueryTimeout);
  auto hosts = co_await query;
  co_return std::move(*hosts);
}

coro::Task<Result<std::vector<Host>>> PlacementService::query_members() const {
  const auto open = cluster();
  if (!open) co_return fail(ErrorCode::system_shutting_down);
  auto query = query_hosts(open->client, hosts_of(open->view.get()), kLoadQueryTimeout);
  co_return co_await query;
}

coro::Task<std::vector<Host>> PlacementService::query_grain_loads() const {
  return query_sharing_members(wire::GetGrainLoads(),
                               [](Host& host, auto loads) { host.grain_loads = std::move(loads); });
}

coro::Task<std::vector<Host>> PlacementService::query_work() const {
  return query_sharing_members(wire::GetWork(), [](Host& host, auto response) {
    host.grain_loads = std::move(response.grain_loads);
    host.work = std::move(response.work);
  });
}

template <class Request, class Store>
coro::Task<std::vector<Host>> PlacementService::query_sharing_members(Request request,
                                                                      Store store) const {
  const auto open = cluster();
  if (!open) co_return std::vector<Host>();
  std::vector<Host> members = hosts_of(open->view.get(), shares_grains);
  std::vector<coro::Pending<Result<typename Request::Response>>> responses;
  for (const Member& member : members)
    responses.push_back(open->client.call(member.address(), request, kLoadQueryTimeout)
                            .on(coro::Strand::current()));
  std::vector<Host> hosts;
  for (std::size_t i = 0; i < members.size(); ++i) {
    auto& response = responses[i];
    auto result = co_await response;
    if (result) store(hosts.emplace_back(std::move(members[i])), *std::move(result));
  }
  co_return std::move(hosts);
}

coro::Task<Result<std::uint64_t>> PlacementService::transfer(const GrainTransfer& batch,
                                                             std::stop_token stop) const {
  const auto open = cluster();
  if (!open) co_return fail(ErrorCode::system_shutting_down);
  auto response = coro::unless_stopped(
      stop, open->client.call(batch.from.remoting, batch.request, kHandOverTimeout)
                .on(coro::Strand::current()));
  Result<std::uint64_t> moved = co_await response;
  if (moved) co_return std::min(*moved, batch.request.count);
  // Only the caller cancels.
  if (moved.error().is(ErrorCode::request_canceled) && !stop.stop_requested())
    co_return fail(ErrorCode::system_shutting_down);
  co_return std::move(moved);
}

void PlacementService::evacuate_some(std::string_view kind, Duration grace) const {
  if (const auto open = cluster()) open->hand_over.evacuate_some(kind, grace);
}

bool PlacementService::is_handing_over_grains(unsigned attempts) const {
  const auto open = cluster();
  return open && open->hand_over.missing()->is_handing_over(attempts);
}

std::map<std::string, std::string> PlacementService::unplaced_grains() const {
  std::map<std::string, std::string> reasons;
  if (const auto open = cluster())
    for (const MissingGrains::Grain& grain : open->hand_over.missing()->list())
      if (grain.has_left_here) reasons.emplace(grain.id.text(), grain.reason);
  return reasons;
}

void PlacementService::hand_over_grains(const wire::HandOverGrains& request,
                                        std::function<void(std::uint64_t)> done) {
  const auto open = cluster();
  if (!open) return done(0);
  // A move by count must not undo the balancing of work. Without that balancing, it is the only way
  // in which a new member gets busy grains.
  const bool keeps_busiest = open->balances_work && !is_mixed(open->view.get());
  open->hand_over.transfer(request, open->rules.cached(), keeps_busiest, std::move(done));
}

coro::Task<Result<std::vector<PlacedActor>>> PlacementService::find_actors(std::string name) const {
  const auto cluster = this->cluster();
  if (!cluster) co_return fail(ErrorCode::system_shutting_down);
  GOAKT_CO_TRY(const auto entries, co_await read_actor_entries(cluster->store, name));
  co_return co_await placed_actors_in(entries, *cluster);
}

coro::Task<Result<std::vector<PlacedActor>>> PlacementService::find_grains(std::string kind) const {
  const auto cluster = this->cluster();
  if (!cluster) co_return fail(ErrorCode::system_shutting_down);
  const std::string prefix = std::string(kGrainPrefix) + kind + "/";
  GOAKT_CO_TRY(const auto entries, co_await cluster->store.list(prefix));
  co_return co_await placed_actors_in(entries, *cluster);
}

coro::Task<Result<std::map<std::string, HostedRecord>>> PlacementService::locate_actors(
    std::string name) const {
  const auto cluster = this->cluster();
  if (!cluster) co_return fail(ErrorCode::system_shutting_down);
  GOAKT_CO_TRY(const auto entries, co_await read_actor_entries(cluster->store, name));
  GOAKT_CO_TRY(const auto records, co_await hosted_records(entries, *cluster));
  std::map<std::string, HostedRecord> found;
  for (const HostedRecord& hosted : records)
    if (!hosted.member.empty() || hosted.record.relocatable) found.emplace(hosted.name, hosted);
  co_return std::move(found);
}

coro::Task<Result<std::set<std::string>>> PlacementService::find_exempt(
    const std::vector<PlacedActor>& actors, const std::vector<Host>& hosts,
    remote::SpareLimits limits) const {
  const auto cluster = this->cluster();
  if (!cluster) co_return fail(ErrorCode::system_shutting_down);
  std::map<MemberId, std::vector<std::string>> names;
  for (const PlacedActor& actor : actors) names[actor.node].push_back(actor.name);
  std::set<std::string> exempt;
  for (const Host& host : hosts) {
    if (!host.abilities.moves_actors) continue;
    for (auto& chunk : split_names(names[host.id], remote::FindExempt::kMaxNames)) {
      const remote::FindExempt request{limits, std::move(chunk)};
      auto response = cluster->client.call(host.address(), request, kLoadQueryTimeout)
                          .on(coro::Strand::current());
      GOAKT_CO_TRY(const auto found, co_await response);
      exempt.insert(found.begin(), found.end());
    }
  }
  co_return std::move(exempt);
}

coro::Task<std::map<std::string, wire::TreeSummary>> PlacementService::describe_trees(
    const std::map<MemberId, std::vector<std::string>>& names) const {
  std::map<std::string, wire::TreeSummary> trees;
  const auto open = cluster();
  if (!open) co_return std::move(trees);
  const ClusterView view = open->view.get();
  for (const Member& member : view.members()) {
    const auto listed = names.find(member.id);
    if (listed == names.end()) continue;
    const std::vector<std::string>& own = listed->second;
    if (member.is_self) {
      const LocalActors actors(open->client.runtime().system());
      for (const std::string& name : own)
        trees.emplace(name, remote::summarize_tree(actors.find({}, name)));
      continue;
    }
    if (!member.is_present() || !member.abilities.moves_actors) continue;
    for (auto& chunk : split_names(own, remote::DescribeTrees::kMaxNames)) {
      const remote::DescribeTrees request{std::move(chunk)};
      auto response = open->client.call(member.address(), request, kLoadQueryTimeout)
                          .on(coro::Strand::current());
      auto described = co_await response;
      if (!described) break;
      for (std::size_t i = 0; i < described->size(); ++i)
        trees.emplace(request.names[i], std::move((*described)[i]));
    }
  }
  co_return std::move(trees);
}

coro::Task<Result<std::vector<MoveResult>>> PlacementService::move_own(const MoveBatch& batch,
                                                                       const Member& to,
                                                                       Duration grace,
                                                                       std::stop_token stop,
                                                                       AcceptedLosses accepted) {
  coro::Strand& strand = coro::Strand::current();
  const auto open = cluster();
  if (!open) co_return fail(ErrorCode::system_shutting_down);
  if (!GrainId::from_text(batch.names.empty() ? std::string() : batch.names.front())) {
    const MoveOptions options{
        .grace = grace,
        .is_cancelled = [this, stop] { return stop.stop_requested() || !cluster(); },
        .overrides_cordon = batch.overrides_cordon,
        .accepts_losses = accepted == AcceptedLosses::all,
        .requires_lossless = accepted == AcceptedLosses::none,
        .may_lose_children = batch.may_lose_children};
    auto moving = strand.call<std::vector<MoveResult>>(
        std::bind_front(&ActorMover::begin_move, &open->mover, batch.names, to, options));
    co_return co_await moving;
  }
  std::vector<coro::Pending<Status>> arrivals;
  for (const std::string& name : batch.names)
    arrivals.push_back(strand.call<void>(
        std::bind_front(&GrainHandOver::move, open->hand_over.shared_from_this(),
                        GrainId::from_text(name).value_or(GrainId()), to, grace)));
  std::vector<MoveResult> results;
  for (auto& arrival : arrivals) {
    // A grain may take its whole grace period, for which a node that stops must not wait.
    auto waiting = coro::unless_stopped(abandons_delegated_.get_token(), std::move(arrival));
    Status arrived = co_await waiting;
    results.emplace_back(std::move(arrived), std::vector<Loss>());
  }
  co_return std::move(results);
}

coro::Task<Result<std::vector<MoveResult>>> PlacementService::try_move(const MoveBatch& batch,
                                                                       Duration grace,
                                                                       std::stop_token stop,
                                                                       AcceptedLosses accepted) {
  coro::Strand& strand = coro::Strand::current();
  const auto open = cluster();
  if (!open) co_return fail(ErrorCode::system_shutting_down);
  if (batch.from == batch.to)
    co_return fail(ErrorCode::invalid_argument, "source and target are the same");
  const ClusterView view = open->view.get();
  GOAKT_CO_TRY(const Member from, find_present(view, batch.from, open->view));
  const auto foreign = ForeignMember::from_id(batch.to);
  const bool is_foreign =
      foreign && from.abilities.moves_actors && std::ranges::none_of(batch.names, is_grain_name);
  GOAKT_CO_TRY(const Member to, is_foreign ? Result<Member>(foreign->as_member())
                                           : find_present(view, batch.to, open->view));
  if (accepted != AcceptedLosses::all && !from.abilities.moves_actors &&
      std::ranges::none_of(batch.names, is_grain_name))
    co_return fail(ErrorCode::invalid_argument, from.name + " cannot tell what a move would lose");
  std::vector<MoveResult> results;
  if (from.is_self) {
    auto moving = move_own(batch, to, grace, stop, accepted);
    GOAKT_CO_TRY(results, co_await moving);
    if (std::ranges::any_of(results, &Status::has_value, &MoveResult::status))
      is_forwarding_ = true;
  } else if (from.abilities.moves_actors) {
    const remote::MoveRequest request{batch.names, batch.to.text(), grace,
                                      accepted == AcceptedLosses::none,
                                      accepted == AcceptedLosses::all};
    auto moving = coro::unless_stopped(
        abandons_delegated_.get_token(),
        open->client.call(from.address(), request, grace + kDelegationTimeout).on(strand));
    auto moved = co_await moving;
    if (moved || !abandons_delegated_.stop_requested()) co_return std::move(moved);
    co_return fail(ErrorCode::system_shutting_down,
                   "this node stops, and does not wait for the result");
  } else {
    for (const std::string& name : batch.names) {
      Status moved = co_await stop_and_start(name, from, to, *open);
      std::vector<Loss> losses;
      if (moved)
        losses.push_back(
            {name, Loss::Kind::state, "it was stopped and started, without its children"});
      results.emplace_back(std::move(moved), std::move(losses));
    }
  }
  co_return std::move(results);
}

coro::Task<std::vector<MoveResult>> PlacementService::move(const MoveBatch& batch, Duration grace,
                                                           std::stop_token stop,
                                                           AcceptedLosses accepted) {
  auto tried = co_await try_move(batch, grace, stop, accepted);
  co_return results_by_actor(std::move(tried), batch.names.size(), stop.stop_requested());
}

bool PlacementService::accepts_actors() const {
  return states_->own().state == NodeState::active;
}

bool PlacementService::accepts_singletons() const {
  return is_in_service() || is_mixed(view());
}

bool PlacementService::is_in_service() const {
  return goakt::cluster::is_in_service({.status = states_->own_condition()});
}

std::optional<remote::Substitute> PlacementService::find_substitute(
    const remote::RedirectedActor& actor) {
  const auto cluster = this->cluster();
  if (!cluster) return std::nullopt;
  const ClusterView view = cluster->view.get();
  const PlacedActor placed{.name = actor.name,
                           .kind = actor.kind,
                           .role = actor.role,
                           .is_singleton = actor.is_singleton,
                           .needs_go = actor.needs_go};
  const std::vector<Host> hosts = *coro::block_on([&] {
    return goakt::cluster::query_targets(cluster->client, hosts_of(view), kLoadQueryTimeout);
  });
  const auto host = choose_substitute(placed, view.self(), hosts, *cluster->rules.cached());
  const auto address = host ? parse_host_port(host->address().text()) : std::nullopt;
  if (!address) return std::nullopt;
  return remote::Substitute{*address, host->abilities.claims_names};
}

std::optional<Address> PlacementService::find_same(const remote::RedirectedActor& actor) {
  const auto cluster = this->cluster();
  if (!cluster) return std::nullopt;
  const auto entries =
      coro::block_on([&] { return read_actor_entries(cluster->store, actor.name); });
  if (!entries || entries->empty()) return std::nullopt;
  const auto record = ActorRecord::decode(entries->front().value);
  if (!record || !names::is_same_type(record->kind, actor.kind) ||
      record->role.value_or("") != actor.role)
    return std::nullopt;
  return record->address;
}

void PlacementService::mark_singleton(const Address& actor, const std::string& spec) {
  const auto cluster = this->cluster();
  if (!cluster) return;
  // The actor runs anyway, and GoAkt can remove the mark at any time.
  static_cast<void>(coro::block_on([&] { return mark_go_singleton(cluster->store, actor, spec); }));
}

std::string PlacementService::exchange_status(const std::string& status) {
  std::string ours = states_->exchange(status);
  // The member will not pass on the messages of its former grains for much longer.
  const auto other = MemberStatus::decode(status);
  if (const auto open = cluster(); open && other && other->state == NodeState::leaving)
    open->directory.forget_node(other->remoting.text());
  return ours;
}

void PlacementService::take_singletons(const std::string& report) {
  singletons_->receive(report);
}

std::vector<MoveResult> PlacementService::move_away(const remote::MoveRequest& request) {
  const MoveBatch batch{states_->own().id, MemberId(request.target), request.names};
  const AcceptedLosses accepted = request.requires_lossless ? AcceptedLosses::none
                                  : request.accepts_losses  ? AcceptedLosses::all
                                                            : AcceptedLosses::minor;
  // In a test cluster, the other nodes run while this one waits.
  const auto prepare_wait = [open = cluster()](const std::function<bool()>& is_ready) {
    return !open || open->client.prepare_wait(is_ready, Duration::max());
  };
  auto tried = coro::block_on([&] { return try_move(batch, request.grace, {}, accepted); }, {},
                              SystemClock::instance(), prepare_wait);
  return results_by_actor(std::move(tried), batch.names.size(), /*is_cancelled=*/false);
}

}  // namespace goakt::cluster
