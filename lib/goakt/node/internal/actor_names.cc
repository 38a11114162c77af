#include "goakt/node/internal/actor_names.h"

#include "goakt/actor/remote.h"
#include "goakt/base/hash.h"
#include "goakt/base/host_port.h"
#include "goakt/base/task_thread.h"
#include "goakt/dmap/io/map_service.h"
#include "goakt/node/hosting.h"
#include "goakt/node/internal/split_brain.h"

#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <future>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace goakt::node {

namespace {

using cluster::Registry;

constexpr std::chrono::seconds kCloseTimeout{5};
constexpr std::chrono::milliseconds kCancelPollInterval{100};
constexpr std::chrono::milliseconds kAcceptPollInterval{10};
// A start that takes longer is reported.
constexpr std::chrono::seconds kQuietStart{2};
constexpr std::chrono::seconds kMaxReportInterval{30};
// Members notice within this time that their store has lost its data.
constexpr std::chrono::seconds kStoreChangeTimeout{15};

// Tells the other members in which store this node registers names. Thread-safe.
class StoreAnnouncer {
 public:
  // `membership` is null if all members have the same store because they are its members.
  explicit StoreAnnouncer(std::shared_ptr<cluster::Membership> membership)
      : membership_(std::move(membership)) {}

  // Returns false if announce() must be called again.
  bool is_announced() const { return is_announced_; }

  void announce(Registry& registry) {
    is_announced_ = true;
    if (!membership_) return;
    const std::string identity = registry.store_identity();
    if (identity.empty())
      is_announced_ = false;
    else if (is_announced_)
      membership_->announce_store(stable_hash_text(identity, 8));
  }

  // This node has lost its session in the store.
  void withdraw() {
    is_announced_ = false;
    if (membership_) membership_->announce_store({});
  }

 private:
  const std::shared_ptr<cluster::Membership> membership_;
  std::atomic<bool> is_announced_{false};
};

void tick_registry(const std::weak_ptr<Registry>& weak,
                   const std::shared_ptr<StoreAnnouncer>& announcer) {
  const auto registry = weak.lock();
  if (!registry) return;
  registry->tick();
  if (!announcer->is_announced()) announcer->announce(*registry);
}

void stop_duplicate(ActorSystem& system, EventLog& events, const Logger& log,
                    const std::string& name) {
  constexpr const char* kText = "another node has taken over the name of an actor; it is stopped";
  log.error(kText, {{"actor", name}});
  events.add({0, SystemClock::instance().wall(), "actor.duplicate", name, kText});
  give_up_name(system, name);
}

cluster::RegistryOptions registry_options(const Remoting& remoting,
                                          std::shared_ptr<const cluster::Membership> membership,
                                          WallTime birthdate, Duration ttl, const Logger& log,
                                          const std::shared_ptr<ActorPause>& pause,
                                          const std::shared_ptr<StoreAnnouncer>& announcer) {
  cluster::RegistryOptions options;
  options.ttl = ttl;
  options.node = cluster::NodeAddress(join_host_port(remoting.host(), remoting.port()));
  options.birthdate = birthdate;
  if (auto* const resolver = membership->resolver();
      resolver != nullptr && resolver->status().state != cluster::ResolverState::off)
    options.admit = std::bind_front(&cluster::SplitBrainResolver::admit, resolver);
  options.members = [membership = std::move(membership)] {
    std::vector<cluster::NodeAddress> members;
    for (const cluster::NodeMeta& peer : membership->peers())
      if (peer.goaktd) members.push_back(peer.remoting_address());
    return members;
  };
  options.on_deadline =
      std::bind_front(&ActorPause::set_deadline, pause, ActorPause::Reason::store);
  options.on_suspended = [log, announcer] {
    log.error("the store of names does not respond; actors wait until it does");
    announcer->withdraw();
  };
  options.on_resumed = [log] { log.info("the store of names responds again; actors continue"); };
  return options;
}

cluster::ActorLocator::Members locator_members(
    const Remoting& remoting, std::shared_ptr<const cluster::Membership> membership,
    std::shared_ptr<cluster::SplitBrainResolver> resolver) {
  cluster::ActorLocator::Members members;
  members.present = [self = cluster::NodeAddress(join_host_port(remoting.host(), remoting.port())),
                     membership = std::move(membership)] {
    std::vector<cluster::NodeAddress> nodes{self};
    for (const cluster::NodeMeta& peer : membership->peers())
      nodes.push_back(peer.remoting_address());
    return nodes;
  };
  if (resolver)
    members.are_complete =
        std::bind_front(&cluster::SplitBrainResolver::is_settled, std::move(resolver));
  return members;
}

// Names the setting that is wrong.
Error start_error(const Error& error, bool has_map) {
  if (error.is(ErrorCode::address_in_use))
    return Error(error.code(), "remoting.port: " + error.message())
        .with_hint("give each node an address of its own: set remoting.bind or remoting.port");
  const bool is_temporary =
      error.is(ErrorCode::unreachable) || error.is(ErrorCode::request_timeout);
  if (has_map)
    return Error(ErrorCode::cluster_quorum, "cluster.peers-port: " + error.message())
        .with_hint("check that the members can connect to this port of each other");
  return Error(is_temporary ? ErrorCode::cluster_quorum : error.code(),
               "cluster.etcd.endpoints: " + error.message())
      .with_hint("check that etcd runs at these addresses");
}

// Fails if the names of this node are not in the store of the other members. Waits for a while,
// because members that have not noticed yet that their store has lost its data seem to use another.
Status check_store(const cluster::Membership& membership, const KeepWaiting& keep_waiting) {
  const TimePoint deadline = SystemClock::instance().now() + kStoreChangeTimeout;
  for (;;) {
    std::string stranger;
    for (const cluster::MemberInfo& member : membership.members()) {
      if (!member.is_other_goaktd()) continue;
      if (member.health == cluster::MemberHealth::working) return {};
      if (member.health == cluster::MemberHealth::other_store && stranger.empty())
        stranger = member.id;
    }
    if (stranger.empty()) return {};
    if (!keep_waiting("the member " + stranger + " to use the same etcd"))
      return fail(ErrorCode::system_shutting_down);
    if (SystemClock::instance().now() >= deadline)
      return unexpected(
          Error(ErrorCode::invalid_argument, "cluster.etcd.endpoints: the member " + stranger +
                                                 " uses another etcd, so names could exist twice")
              .with_hint("configure the same etcd for all members"));
    std::this_thread::sleep_for(kCancelPollInterval);
  }
}

// Fails if this node cannot take part in the distributed map of the other members.
Status check_partitions(const dmap::MapStatus& map) {
  if (map.other_partitions == 0) return {};
  const std::string number = std::to_string(map.other_partitions);
  return unexpected(Error(ErrorCode::invalid_argument,
                          "cluster.partition-count: the other members have " + number)
                        .with_hint("set cluster.partition-count = " + number + " on this node"));
}

// Waits until the split-brain resolver lets this node use the store.
Status wait_until_accepted(const SharedStore& shared, const Logger& log,
                           const KeepWaiting& keep_waiting) {
  const auto& clock = SystemClock::instance();
  const TimePoint deadline = clock.now() + 3 * shared.session_ttl;
  TimePoint report_at = clock.now() + kQuietStart;
  for (;;) {
    Status accepted = shared.resolver->check();
    if (accepted) return {};
    if (!keep_waiting("the split-brain resolver: " + accepted.error().message()))
      return fail(ErrorCode::system_shutting_down);
    if (clock.now() >= deadline)
      return unexpected(std::move(accepted).error().with_hint(
          "check goaktctl cluster status on another member, and cluster.split-brain.quorum"));
    if (clock.now() >= report_at) {
      log.warn("waiting for the split-brain resolver", {{"reason", accepted.error().message()}});
      report_at = clock.now() + kMaxReportInterval;
    }
    std::this_thread::sleep_for(kAcceptPollInterval);
  }
}

using Outcome = std::promise<Status>;

// Returns a callback that sets the outcome.
std::function<void(Status)> setter(const std::shared_ptr<Outcome>& outcome) {
  return [outcome](Status status) { outcome->set_value(std::move(status)); };
}

}  // namespace

bool has_cluster_names(const config::Settings& settings) {
  return settings.flag("cluster.enabled") && settings.text("cluster.store") != "none";
}

Result<std::unique_ptr<ActorNames>> ActorNames::open(
    const SharedStore& shared, ActorSystem& system, Remoting& remoting,
    std::shared_ptr<cluster::Membership> membership, WallTime birthdate,
    std::shared_ptr<cluster::KnownSingletons> singletons, EventLog& events, const Logger& log,
    const KeepWaiting& keep_waiting, std::function<bool(const std::string& kind)> is_relocatable) {
  const RemoteAccess runtime(system);
  std::unique_ptr<ActorNames> names(new ActorNames(
      shared.store, std::static_pointer_cast<cluster::ActorDirectory>(runtime.ports().directory)));
  const auto pause = std::make_shared<ActorPause>(system);
  const auto announcer = std::make_shared<StoreAnnouncer>(shared.map ? nullptr : membership);
  cluster::RegistryOptions options =
      registry_options(remoting, membership, birthdate, shared.session_ttl, log, pause, announcer);
  options.on_lost = [&system, &events, log,
                     &count = names->stopped_duplicates_](const std::string& name) {
    ++count;
    stop_duplicate(system, events, log, name);
  };
  if (shared.map) {
    options.on_singleton =
        std::bind_front(&cluster::KnownSingletons::set_own, std::move(singletons));
    options.has_departed = [membership](const cluster::NodeAddress& node) {
      return std::ranges::count(membership->peers(), node, &cluster::NodeMeta::remoting_address) ==
             0;
    };
  }
  names->registry_ = Registry::create(*names->store_, runtime.clock(), std::move(options));
  if (shared.resolver) {
    shared.resolver->start(
        {.on_state = obey_resolver(system, events, log),
         .use_of =
             [weak = std::weak_ptr(names->registry_)](const auto& name, cluster::Version version) {
               const auto registry = weak.lock();
               return registry ? registry->use_of(name, version) : cluster::NameUse::none;
             },
         .on_deadline =
             std::bind_front(&ActorPause::set_deadline, pause, ActorPause::Reason::split_brain)});
    GOAKT_CHECK(wait_until_accepted(shared, log, keep_waiting));
  }
  post_repeatedly(membership->control(), names->registry_->tick_interval(),
                  std::bind_front(&tick_registry, std::weak_ptr(names->registry_), announcer));
  const auto outcome = std::make_shared<Outcome>();
  auto started = outcome->get_future();
  names->registry_->start([announcer, registry = std::weak_ptr(names->registry_),
                           done = setter(outcome)](Status status) {
    const auto existing = registry.lock();
    if (status && existing) announcer->announce(*existing);
    done(std::move(status));
  });
  Duration interval = kQuietStart;
  TimePoint report_at = SystemClock::instance().now() + interval;
  while (started.wait_for(kCancelPollInterval) != std::future_status::ready) {
    const std::string blocker = names->registry_->startup_blocker();
    if (!keep_waiting("the store of names: " + blocker))
      return fail(ErrorCode::system_shutting_down);
    if (shared.map) GOAKT_CHECK(check_partitions(shared.map->status()));
    if (SystemClock::instance().now() < report_at) continue;
    log.warn("waiting for the store of names", {{"reason", blocker}});
    interval = std::min<Duration>(2 * interval, kMaxReportInterval);
    report_at = SystemClock::instance().now() + interval;
  }
  if (const Status status = started.get(); !status)
    return unexpected(start_error(status.error(), shared.map != nullptr));
  GOAKT_CHECK(check_store(*membership, keep_waiting));
  names->directory_->open(system, remoting.shared_client(), names->registry_,
                          {.has_quorum = [membership] { return membership->has_quorum(); },
                           .is_relocatable = std::move(is_relocatable),
                           .store = names->store_,
                           .members = locator_members(remoting, membership, shared.resolver)});
  return names;
}

Result<Pid> ActorNames::resolve(std::string_view name, Duration timeout) const {
  // Shared with the callback, which may come late, or not at all if the node stops.
  const auto outcome = std::make_shared<std::promise<Result<Pid>>>();
  auto found = outcome->get_future();
  directory_->resolve(name, [outcome](Result<Pid> pid) { outcome->set_value(std::move(pid)); });
  if (found.wait_for(timeout) != std::future_status::ready) return fail(ErrorCode::request_timeout);
  return found.get();
}

void ActorNames::close() {
  if (std::exchange(is_closed_, true)) return;
  const auto outcome = std::make_shared<Outcome>();
  auto stopped = outcome->get_future();
  registry_->stop(setter(outcome));
  stopped.wait_for(kCloseTimeout);
  directory_->close();
  registry_->close();
}

}  // namespace goakt::node
