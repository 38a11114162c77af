#include "goakt/cluster/placement/io/actor_placer.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/errors.h"
#include "goakt/base/host_port.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/cluster/placement/spawn.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/actor_calls.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/member_requests.h"

#include <chrono>
#include <functional>
#include <optional>
#include <utility>

namespace goakt::cluster {

namespace {

NewActor new_actor(std::string_view name, std::string_view kind, const SpawnOnOptions& options) {
  NewActor actor;
  actor.name = name;
  actor.kind = kind;
  actor.role = options.actor.role;
  actor.target = canonical_host_port(options.node);
  if (options.placement == Placement::random) actor.placement = Strategy::random;
  if (options.placement == Placement::local) actor.placement = Strategy::local;
  if (options.placement == Placement::least_load) actor.placement = Strategy::least_load;
  if (options.placement == Placement::hash) actor.placement = Strategy::hash;
  if (const auto& limits = options.singleton) {
    actor.is_singleton = true;
    actor.retry = {limits->wait_interval, limits->spawn_timeout};
    actor.max_retries = limits->max_retries;
  }
  return actor;
}

Result<Pid> spawn_remotely(const Member& member, remote::Client& client,
                           const remote::RemoteSpawn& actor) {
  const HostPort node = member.address();
  // A Go node would return its running actor of that name.
  if (!member.abilities.claims_names &&
      client.call(node, wire::FindActor{actor.name}, kRemoteSpawnTimeout).get())
    return unexpected(errors::actor_already_exists(actor.name));
  GOAKT_TRY(const Address address, client.call(node, actor, kRemoteSpawnTimeout).get());
  return client.pid_of(address);
}

std::shared_ptr<const PlacementRules> rules_of(const PlacementDependencies& cluster) {
  return cluster.rules ? cluster.rules->cached() : std::make_shared<const PlacementRules>();
}

template <class Begin>
Status run_spawn(const RemoteAccess& runtime, const Begin& begin) {
  return coro::block_on(begin, {}, runtime.clock(), [&](const std::function<bool()>& has_task) {
    bool has_stopped = false;
    const auto is_ready = [&] {
      has_stopped = !runtime.system().is_running();
      return has_stopped || has_task();
    };
    return runtime.tasks().prepare_wait(is_ready, Duration::max()) && !has_stopped;
  });
}

}  // namespace

ActorPlacer::ActorPlacer(SpawnHere spawn_here) : spawn_here_(std::move(spawn_here)) {}

ActorPlacer::~ActorPlacer() = default;

void ActorPlacer::open(PlacementDependencies cluster) {
  MutexLock lock(mutex_);
  cluster_ = std::make_shared<const PlacementDependencies>(std::move(cluster));
}

void ActorPlacer::close() {
  std::shared_ptr<const PlacementDependencies> closed;  // destroyed without the mutex
  MutexLock lock(mutex_);
  closed = std::exchange(cluster_, nullptr);
  closed_.notify_all();
}

Status ActorPlacer::wait(Duration duration) {
  const auto is_closed = [this] { return !cluster(); };
  if (const auto open = cluster();
      open && !open->client->runtime().tasks().prepare_wait(is_closed, duration))
    return {};
  const auto until = std::chrono::steady_clock::now() + duration;
  MutexLock lock(mutex_);
  while (cluster_ && std::chrono::steady_clock::now() < until) closed_.wait_until(lock, until);
  if (!cluster_) return fail(ErrorCode::system_shutting_down);
  return {};
}

std::uint64_t ActorPlacer::count_here(const std::string& counter) {
  MutexLock lock(mutex_);
  return ++own_counters_[counter];
}

std::shared_ptr<const PlacementDependencies> ActorPlacer::cluster() {
  MutexLock lock(mutex_);
  return cluster_;
}

Status ActorPlacer::check(std::string_view name, std::string_view kind,
                          const SpawnOnOptions& options) {
  const auto cluster = this->cluster();
  if (!cluster) return {};
  GOAKT_CHECK(find_candidates(hosts_of(cluster->view->get()), new_actor(name, kind, options),
                              *rules_of(*cluster)));
  return {};
}

Result<Pid> ActorPlacer::spawn(std::string_view name, std::string_view kind,
                               const SpawnOnOptions& options) {
  const auto cluster = this->cluster();
  // Another member would report an internal error, and one of GoAkt would accept the name.
  if (cluster && cluster->store) GOAKT_CHECK(check_cluster_name(name));
  if (options.singleton && (!cluster || !cluster->store))
    return fail(ErrorCode::cluster_disabled, "singletons need a cluster with an actor registry");
  if (!cluster) return spawn_here_(name, kind, options);

  Pid result;
  const auto keep = [&](Result<Pid> pid) -> Status {
    GOAKT_TRY(result, std::move(pid));
    return {};
  };
  remote::Client& client = *cluster->client;
  // All of these run on this thread, and so does the pre_start of an actor on this node.
  const auto start = [&](const Member& member, const Callback<void>& done) {
    if (member.is_self) return done(keep(spawn_here_(name, kind, options)));
    remote::RemoteSpawn actor{.name = std::string(name),
                              .kind = std::string(kind),
                              .options = options.actor,
                              .singleton = options.singleton};
    actor.options.unique = true;
    done(keep(spawn_remotely(member, client, actor)));
  };
  const SpawnEnvironment environment{
      .store = cluster->store.get(),
      .peers = client,
      .random = Rng::local(),
      .recent_starts = recent_starts_,
      .members = [&] { return hosts_of(cluster->view->get()); },
      .rules = [&] { return rules_of(*cluster); },
      .count_here = std::bind_front(&ActorPlacer::count_here, this),
      .start = start,
      .use_existing = [&](const Address& address) { return keep(client.pid_of(address)); },
      .wait = [this](Duration delay, const Callback<void>& done) { done(wait(delay)); }};
  GOAKT_CHECK(run_spawn(client.runtime(),
                        [&] { return spawn_actor(environment, new_actor(name, kind, options)); }));
  return result;
}

}  // namespace goakt::cluster
