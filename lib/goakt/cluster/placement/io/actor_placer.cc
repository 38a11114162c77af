#include "goakt/cluster/placement/io/actor_placer.h"

#include "goakt/actor/system.h"
#include "goakt/base/backoff.h"
#include "goakt/base/errors.h"
#include "goakt/base/hash.h"
#include "goakt/base/pending_call.h"
#include "goakt/base/random.h"
#include "goakt/base/type_names.h"
#include "goakt/cluster/members/io/member_states.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/names/registry.h"
#include "goakt/cluster/placement/choose_node.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/cluster/placement/singleton.h"
#include "goakt/cluster/store/cluster_name.h"
#include "goakt/cluster/store/store.h"
#include "goakt/cluster/timing.h"
#include "goakt/remoting/client.h"
#include "goakt/remoting/peer.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace goakt::cluster {

namespace {

using remoting::Peer;

constexpr std::string_view kCounterPrefix = "goaktd.round-robin::";

// A member that may run the actor.
struct Candidate {
  NodeMeta node;
  bool is_self = false;
  Host host = {};
};

// The members that may run the actor, in the order in which they should be tried.
struct Choice {
  std::vector<Candidate> members;
  // The number of members at the front whose order is left to the round-robin counter.
  std::size_t rotating = 0;
};

Peer peer_of(const Candidate& member, remoting::Client& client, Duration timeout) {
  return Peer(client, member.node.host, member.node.remoting_port, timeout);
}

// Returns the members that are present and may run the actor, the oldest first. Without those that
// would refuse, because they cannot register names now, unless there are no others.
std::vector<Candidate> find_candidates(const ActorPlacer::Cluster& cluster,
                                       const SpawnOnOptions& options) {
  std::vector<Candidate> candidates;
  const std::vector<MemberInfo> members = cluster.membership->members();
  const StoreUsers users = find_store_users(members);
  for (const MemberInfo& member : members) {
    if (!member.is_present() || !member.node || std::ranges::count(users.another, member.id) != 0 ||
        !has_role(member.node->roles, options.actor.role))
      continue;
    const bool is_wanted = options.actor.singleton ? true
                           : !options.node.empty()
                               ? options.node == member.node->remoting_address().text() ||
                                     options.node == member.node->peers_address()
                               : options.placement != Placement::local || member.self;
    if (!is_wanted) continue;
    const MemberStatus status =
        cluster.states ? cluster.states->of(member) : MemberStatus{member.id};
    candidates.push_back({*member.node, member.self, {status, member.node->roles}});
  }
  const auto would_refuse = [&](const Candidate& member) {
    return std::ranges::count(users.none, member.node.peers_address()) != 0;
  };
  if (!std::ranges::all_of(candidates, would_refuse)) std::erase_if(candidates, would_refuse);
  return candidates;
}

Error no_candidate(const SpawnOnOptions& options) {
  const std::string& role = options.actor.role;
  const std::string with_role = role.empty() ? std::string() : " with role " + role;
  if (!options.node.empty())
    return Error(ErrorCode::peer_not_found,
                 "no node " + options.node + with_role + " found in the cluster");
  if (options.placement == Placement::local)
    return Error(ErrorCode::peer_not_found, "this node does not have the role " + role)
        .with_hint("use another placement, which chooses among the nodes that have it");
  return Error(ErrorCode::peer_not_found, "no nodes" + with_role + " found in the cluster");
}

// As find_candidates(), without the members that are out of service. Errors: peer_not_found,
// no_eligible_node.
Result<std::vector<Candidate>> find_active(const ActorPlacer::Cluster& cluster,
                                           const SpawnOnOptions& options) {
  std::vector<Candidate> candidates = find_candidates(cluster, options);
  if (candidates.empty()) return unexpected(no_candidate(options));
  // All members, also those of GoAkt, must choose the same node for a singleton.
  if (options.actor.singleton) return candidates;
  const MemberStatus first = candidates.front().host.status;
  std::erase_if(candidates, [](const Candidate& member) { return !member.host.is_active(); });
  if (!candidates.empty()) return candidates;
  const std::string example = first.id + " is " + std::string(to_string(first.state));
  return unexpected(Error(ErrorCode::no_eligible_node, "no active node can be chosen: " + example)
                        .with_hint("goaktctl members"));
}

// Each kind and role has its own round-robin counter. With a single one, as in GoAkt, spawns that
// alternate between two of them would get every other number, and thus skip half of the members.
std::string counter_of(std::string_view kind, const std::string& role) {
  return std::string(kCounterPrefix) + names::normalize_type(kind) + "/" + role;
}

std::size_t find_least_loaded(std::span<const Candidate> candidates, bool is_weighted,
                              const ActorPlacer::Cluster& cluster) {
  std::vector<std::future<Result<std::uint64_t>>> loads;
  for (const Candidate& member : candidates)
    loads.push_back(begin_call<std::uint64_t>(
        [&](auto done) { peer_of(member, *cluster.client, kLoadTimeout).load(done); }));
  std::vector<double> ranks(loads.size(), std::numeric_limits<double>::infinity());
  for (std::size_t i = 0; i < loads.size(); ++i)
    if (const auto actors = loads[i].get())
      ranks[i] =
          is_weighted ? candidates[i].host.load_with(*actors + 1) : static_cast<double>(*actors);
  return static_cast<std::size_t>(std::ranges::min_element(ranks) - ranks.begin());
}

// A policy replaces only the default placement.
Strategy strategy_of(Placement placement, const PlacementPolicy* policy) {
  if (placement == Placement::random) return Strategy::random;
  if (placement == Placement::least_load) return Strategy::least_load;
  return policy != nullptr ? policy->strategy : Strategy::round_robin;
}

std::size_t apply_strategy(Strategy strategy, std::span<const Candidate> candidates,
                           const ActorPlacer::Cluster& cluster) {
  if (strategy == Strategy::random) return Rng::local()() % candidates.size();
  for (std::size_t i = 0; i < candidates.size(); ++i)
    if (strategy == Strategy::local && candidates[i].is_self) return i;
  return find_least_loaded(candidates, strategy == Strategy::weighted, cluster);
}

// Errors: as find_active().
Result<Choice> choose(const ActorPlacer::Cluster& cluster, std::string_view name,
                      std::string_view kind, const SpawnOnOptions& options) {
  GOAKT_TRY(auto candidates, find_active(cluster, options));
  const bool is_singleton = options.actor.singleton.has_value();
  if (!is_singleton && (!options.node.empty() || options.placement == Placement::local))
    return Choice{std::move(candidates)};

  const auto rules =
      cluster.rules ? cluster.rules->cached() : std::make_shared<const PlacementRules>();
  const PlacedActor actor{
      .name = std::string(name), .kind = std::string(kind), .is_singleton = is_singleton};
  std::vector<Host> hosts;
  // Members are not asked for their kinds: one that lacks the kind refuses, and the next is tried.
  for (const Candidate& member : candidates) hosts.emplace_back(member.host).kinds = {actor.kind};
  const NodeChoice nodes = choose_node(actor, hosts, *rules);
  if (nodes.eligible.empty())
    return unexpected(Error(ErrorCode::no_eligible_node,
                            "all active nodes have the weight 0, or the policy excludes them")
                          .with_hint("goaktctl placement get"));

  std::vector<Candidate> members;
  for (const std::size_t index : nodes.eligible) members.push_back(std::move(candidates[index]));
  if (is_singleton || nodes.preferred == 1) return Choice{std::move(members)};
  const Strategy strategy = strategy_of(options.placement, rules->policy_of(kind));
  if (strategy == Strategy::round_robin) return Choice{std::move(members), nodes.preferred};
  const std::span best(members.data(), nodes.preferred);
  std::ranges::rotate(best, best.subspan(apply_strategy(strategy, best, cluster)).begin());
  return Choice{std::move(members)};
}

// Returns true if the member has certainly not started the actor, and another one might.
// `remote_send_failure` is the answer of a member that cannot register names at the moment.
bool may_try_next(const Error& error) {
  return error.is(ErrorCode::type_not_registered) || error.is(ErrorCode::unreachable) ||
         error.is(ErrorCode::cluster_quorum) || error.is(ErrorCode::remote_send_failure);
}

// Returns the singleton that has the name. Error: actor_already_exists if it is another actor.
Result<Pid> find_singleton(const ActorPlacer::Cluster& cluster, const std::string& name,
                           const std::string& kind, const std::string& role) {
  auto found = begin_call<std::optional<StoreEntry>>(
      [&](auto done) { cluster.store->get(std::string(kActorPrefix) + name, std::move(done)); });
  GOAKT_TRY(const auto entry, found.get());
  const auto record = entry ? ActorRecord::decode(entry->value) : std::nullopt;
  if (!record) return unexpected(errors::actor_not_found(name));  // it has just stopped
  GOAKT_TRY(const Address address, accept_singleton(*record, kind, role));
  return cluster.client->pid_of(address);
}

Result<Pid> spawn_remotely(const Candidate& member, remoting::Client& client,
                           remoting::RemoteSpawn actor) {
  const Peer peer = peer_of(member, client, kRemoteSpawnTimeout);
  actor.unique = true;
  // A Go node would return its running actor of that name.
  if (!member.node.goaktd && peer.find(actor.name))
    return unexpected(errors::actor_already_exists(actor.name));
  GOAKT_TRY(const Address address, peer.spawn(actor));
  return client.pid_of(address);
}

}  // namespace

ActorPlacer::ActorPlacer(SpawnHere spawn_here) : spawn_here_(std::move(spawn_here)) {}

ActorPlacer::~ActorPlacer() = default;

void ActorPlacer::open(Cluster cluster) {
  MutexLock lock(mutex_);
  cluster_ = std::make_shared<const Cluster>(std::move(cluster));
}

void ActorPlacer::close() {
  std::shared_ptr<const Cluster> closed;  // destroyed without the mutex
  MutexLock lock(mutex_);
  closed = std::exchange(cluster_, nullptr);
  closed_.notify_all();
}

bool ActorPlacer::wait(Duration duration) {
  const auto until = std::chrono::steady_clock::now() + duration;
  MutexLock lock(mutex_);
  while (cluster_ && std::chrono::steady_clock::now() < until) closed_.wait_until(lock, until);
  return cluster_ != nullptr;
}

std::uint64_t ActorPlacer::next_turn(Store*& store, const std::string& counter) {
  // Otherwise the first actor of each kind would run on the oldest member.
  const auto first = static_cast<std::uint32_t>(stable_hash(counter));
  if (store != nullptr) {
    const auto counted = begin_call<std::uint64_t>([&](auto done) {
                           store->increment(counter, std::move(done));
                         }).get();
    if (counted) return first + *counted;
    store = nullptr;
  }
  MutexLock lock(mutex_);
  return first + ++own_counters_[counter];
}

std::shared_ptr<const ActorPlacer::Cluster> ActorPlacer::cluster() {
  MutexLock lock(mutex_);
  return cluster_;
}

Status ActorPlacer::check(const SpawnOnOptions& options) {
  const auto cluster = this->cluster();
  if (cluster) GOAKT_CHECK(find_active(*cluster, options));
  return {};
}

Result<Pid> ActorPlacer::spawn(std::string_view name, std::string_view kind,
                               const SpawnOnOptions& options) {
  const auto cluster = this->cluster();
  // Another member would report an internal error, and one of GoAkt would accept the name.
  if (cluster && cluster->store) GOAKT_CHECK(check_cluster_name(name));
  if (options.actor.singleton) {
    if (!cluster || !cluster->store)
      return fail(ErrorCode::cluster_disabled, "singletons need a cluster with an actor registry");
    return spawn_singleton(*cluster, std::string(name), std::string(kind), options);
  }
  if (!cluster) return spawn_here_(name, kind, options.actor);
  return spawn_on_first(*cluster, name, kind, options);
}

Result<Pid> ActorPlacer::spawn_singleton(const Cluster& cluster, const std::string& name,
                                         const std::string& kind, const SpawnOnOptions& options) {
  const Singleton& limits = *options.actor.singleton;
  const RetryBackoff backoff{limits.wait_interval, limits.spawn_timeout};
  const auto deadline = std::chrono::steady_clock::now() + limits.spawn_timeout;
  for (int attempt = 1;; ++attempt) {
    auto pid = spawn_on_first(cluster, name, kind, options);
    if (!pid && pid.error().is(ErrorCode::actor_already_exists))
      pid = find_singleton(cluster, name, kind, options.actor.role);
    if (pid || !is_worth_retrying(pid.error()) || attempt > limits.max_retries) return pid;
    const Duration delay = backoff.after(static_cast<unsigned>(attempt), Rng::local());
    if (std::chrono::steady_clock::now() + delay > deadline || !wait(delay)) return pid;
  }
}

Result<Pid> ActorPlacer::spawn_on_first(const Cluster& cluster, std::string_view name,
                                        std::string_view kind, const SpawnOnOptions& options) {
  Error error = no_candidate(options);
  GOAKT_TRY(const Choice choice, choose(cluster, name, kind, options));
  Store* store = cluster.store.get();
  std::vector<bool> was_tried(choice.members.size());
  for (std::size_t attempt = 0; attempt < choice.members.size(); ++attempt) {
    std::size_t index = attempt;
    if (attempt < choice.rotating) {
      // Each attempt takes a turn, so the successor of a member that refuses gets no double share.
      index = next_turn(store, counter_of(kind, options.actor.role)) % choice.rotating;
      // Concurrent spawns may have taken the turns of all others.
      while (was_tried[index]) index = Rng::local()() % choice.rotating;
    }
    was_tried[index] = true;
    const Candidate& member = choice.members[index];
    auto pid = member.is_self
                   ? spawn_here_(name, kind, options.actor)
                   : spawn_remotely(member, *cluster.client,
                                    {std::string(name), std::string(kind), {}, options.actor});
    if (pid || !may_try_next(pid.error())) return pid;
    // A singleton waits for the oldest member, unless that one does not know the kind.
    if (options.actor.singleton && !pid.error().is(ErrorCode::type_not_registered)) return pid;
    error = std::move(pid).error();
  }
  return unexpected(std::move(error));
}

}  // namespace goakt::cluster
