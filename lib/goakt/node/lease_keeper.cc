#include "goakt/node/lease_keeper.h"

#include "goakt/base/async/completion.h"
#include "goakt/base/host_port.h"
#include "goakt/base/random.h"
#include "goakt/base/text.h"
#include "goakt/cluster/discovery/postgres.h"
#include "goakt/cluster/lease/store_lease.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/config/auto_values.h"
#include "goakt/config/data_directory.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/marks/known_commits.h"
#include "goakt/node/internal/process_file.h"
#include "goakt/node/internal/start_wait.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::node {

namespace {

// It applies to each round trip of an exchange. During a login, the hosts of the URL share it.
constexpr Duration kMinExchangeTimeout = std::chrono::seconds(4);

// Unless the lease decides splits, one that is longer than the default would only delay the restart
// of a crashed cluster.
Duration lease_timeout(const config::Settings& settings) {
  const Duration timeout = settings.get(config::kClusterSplitBrainTimeout);
  return config::topology_of(settings).arbiter == config::Arbiter::database
             ? timeout
             : std::min<Duration>(timeout,
                                  config::Settings().get(config::kClusterSplitBrainTimeout));
}

std::string datacenter_of_lease(const config::Settings& settings) {
  return config::topology_of(settings).is_datacenter ? settings.get(config::kDatacenterName) : "";
}

// The nodes of two datacenters do not contend for the store, because one of them is a standby.
bool may_contend(const storage::LeaseRow& row, const std::string& datacenter) {
  return datacenter.empty() || row.node.datacenter.empty() || row.node.datacenter == datacenter;
}

// The clock of the server measures this, so it may guide a search, but never grants the store.
bool seems_to_run(const storage::LeaseRow& row, const storage::LeaseRecord& record) {
  return row.silence < std::max(record.duration, kMinExchangeTimeout) / 2;
}

}  // namespace

LeaseKeeper::LeaseKeeper(config::Settings settings, storage::Engine& engine, Logger log)
    : settings_(std::move(settings)),
      log_(std::move(log)),
      pass_(std::make_shared<storage::SharedLeasePass>()),
      engine_(engine.for_member(pass_)),
      known_(*engine_->known_commits()),
      connection_(engine_->connect_lease(settings_.get(config::kSystemName),
                                         std::max(lease_timeout(settings_), kMinExchangeTimeout))),
      table_(std::make_shared<discovery::NodeTable>()) {}

LeaseKeeper::~LeaseKeeper() = default;

bool LeaseKeeper::governs_start() const {
  const config::Topology topology = config::topology_of(settings_);
  return topology.has_database_discovery || topology.arbiter == config::Arbiter::database;
}

void LeaseKeeper::start(const cluster::MemberProcess& self, cluster::Authority& authority,
                        Executor control) {
  view_ = authority.view();
  address_ = self.address;
  process_file_ = std::make_unique<ProcessFile>(
      config::data_directory(settings_) + "/process-" + settings_.get(config::kSystemName) + ".id",
      self.key());
  cluster::StoreLeaseOptions options;
  options.node = {
      .process = self.key(), .name = view_->name_of(view_->self_id()), .address = self.address};
  options.node.datacenter = datacenter_of_lease(settings_);
  options.timeout = lease_timeout(settings_);
  options.predecessor = process_file_->predecessor();
  options.random_seed = Rng::entropy();
  options.exchange = [this](const storage::LeaseRequest& request,
                            const Callback<storage::LeaseView>& done) {
    thread_.submit([this, request, done] {
      const std::uint64_t waits = engine_->migration_waits();
      Result<storage::LeaseView> view = connection_->exchange(request);
      if (!view) has_met_migration_ = engine_->migration_waits() != waits;
      done(std::move(view));
    });
  };
  options.may_enter = [this](const auto& present) {
    MutexLock lock(mutex_);
    return servers_.may_enter(present);
  };
  options.on_status = std::bind_front(&LeaseKeeper::on_status, this);
  lease_ = std::make_unique<cluster::StoreLease>(SystemClock::instance(), std::move(control),
                                                 std::move(options));
  authority.start_lease(*lease_, [this] { return has_joined_.load(); });
}

Status LeaseKeeper::await_server(const KeepWaiting& keep_waiting) const {
  return await_at_start(SystemClock::instance(), log_, keep_waiting, "the store lease",
                        [this](std::string& reason) -> Result<bool> {
                          const cluster::LeaseStatus lease = status();
                          reason = lease.reason();
                          return lease.state != cluster::LeaseState::unknown ||
                                 !lease.error.empty();
                        });
}

Status LeaseKeeper::join(cluster::Membership& members, const KeepWaiting& keep_waiting) {
  if (governs_start()) {
    const auto may_start = [&](std::string& reason) -> Result<bool> {
      GOAKT_CHECK(members.check_protocol());
      reason = find_obstacle(members);
      return reason.empty();
    };
    if (Status waited = await_at_start(SystemClock::instance(), log_, keep_waiting,
                                       "the store lease", may_start);
        !waited) {
      members.leave(kMinExchangeTimeout);
      return waited;
    }
    members.permit_start(/*is_founder=*/status().is_held());
  }
  // A restart would find the same members on another server, so that wait has no limit either.
  for (;;) {
    Status joined = members.join(settings_.get(config::kClusterBootstrapTimeout));
    has_joined_ = joined.has_value();
    if (joined || joined.error().is(ErrorCode::system_shutting_down) || !members.check_protocol() ||
        server_obstacle().empty())
      return joined;
  }
}

std::string LeaseKeeper::server_obstacle() const {
  MutexLock lock(mutex_);
  return servers_.obstacle();
}

std::string LeaseKeeper::find_obstacle(const cluster::Membership& members) const {
  if (std::string obstacle = server_obstacle(); !obstacle.empty()) return obstacle;
  const cluster::LeaseStatus lease = status();
  if (lease.is_held() || lease.state == cluster::LeaseState::foreign) return {};
  const cluster::ClusterView view = view_->get();
  // Members that remember this address find it without the database, and then need its map.
  if (!lease.error.empty() || lease.state == cluster::LeaseState::unknown)
    return view.size() > 1 ? std::string() : lease.reason();
  for (const cluster::Member& member : view.present())
    if (lease.record.find(member.process()) != nullptr) return {};
  std::string serving;
  bool has_own_ip_version = false;
  const bool uses_ipv6 = has_ipv6_host(address_);
  for (const storage::LeaseRow& row : lease.rows)
    if (lease.record.find(row.node.process) != nullptr && row.silence < lease.record.duration &&
        row.node.datacenter == datacenter_of_lease(settings_)) {
      serving += (serving.empty() ? "" : ", ") + row.node.address;
      has_own_ip_version |= has_ipv6_host(row.node.address) == uses_ipv6;
    }
  // With other strategies, a cluster forms first, and takes the store afterwards.
  if (serving.empty())
    return config::topology_of(settings_).arbiter == config::Arbiter::database ? lease.reason()
                                                                               : std::string();
  std::string reason =
      lease.reason() + "; this node, at " + address_ + ", has no contact with " + serving;
  if (!has_own_ip_version)
    return reason + "; they use " + (uses_ipv6 ? "IPv4" : "IPv6") +
           ", as all members of their cluster must: set remoting.bind to such an address";
  if (const std::string links = members.isolation(); !links.empty()) return reason + ": " + links;
  if (config::is_auto(settings_, config::kRemotingBind) &&
      is_loopback(settings_.get(config::kRemotingBind)))
    reason += "; nodes on several machines need --tls";
  return reason;
}

void LeaseKeeper::stop() {
  if (!lease_ || std::exchange(has_stopped_, true)) return;
  // A database that is away must not delay the stop.
  if (status().error.empty())
    if (const Status left = block_on_call<void>([&](auto done) { lease_->leave(std::move(done)); },
                                                kMinExchangeTimeout);
        !left)
      log_.log(LogLevel::warn, "the store lease was not released, and will expire", left.error());
  lease_->close();
}

void LeaseKeeper::on_status(const cluster::LeaseStatus& status) {
  const TimePoint now = SystemClock::instance().now();
  const std::string datacenter = datacenter_of_lease(settings_);
  discovery::NodeTable::Reading reading{.error = status.error};
  MutexLock lock(mutex_);
  const cluster::LeaseStatus before = std::exchange(status_, status);
  servers_.observe(now, status);
  publish_pass();
  const auto earlier = std::exchange(unlisted_since_, {});
  for (const storage::LeaseRow& row : status.rows) {
    const cluster::ProcessKey process = row.node.process;
    const bool is_listed = status.record.find(process) != nullptr;
    if (!may_contend(row, datacenter) || (!is_listed && !seems_to_run(row, status.record)))
      continue;
    // A node without a datacenter would otherwise join the clusters of two.
    if (row.node.datacenter == datacenter) reading.addresses.push_back(row.node.address);
    if (!is_listed && status.error.empty() && status.state != cluster::LeaseState::foreign &&
        status.role != cluster::StoreRole::handing_over &&
        status.role != cluster::StoreRole::taking_over)
      unlisted_since_[process] = earlier.contains(process) ? earlier.at(process) : now;
  }
  lock.unlock();
  // Nodes that start together do not see each other's first exchanges, but one sees the other's
  // second. Until then, a node must not conclude that it is alone.
  if (!before.rows.empty() || reading.addresses.size() > 1 || !status.error.empty())
    table_->set(std::move(reading));
  if (status.role != before.role || status.is_held() != before.is_held()) on_role_change_();
  if (status.is_held() == before.is_held() || is_leaving_ ||
      status.state == cluster::LeaseState::left || before.role == cluster::StoreRole::handing_over)
    return;
  if (before.is_held()) {
    log_.error("this node has lost the store lease", {{"reason", status.reason()}});
    add_event_("store-lease.lost", "", status.reason());
  } else {
    log_.info("this node holds the store lease", {{"epoch", status.record.epoch.number}});
    add_event_("store-lease.acquired", "", "epoch " + std::to_string(status.record.epoch.number));
  }
}

cluster::LeaseStatus LeaseKeeper::status() const {
  MutexLock lock(mutex_);
  return status_;
}

cluster::LeaseStatus LeaseKeeper::poll() const {
  cluster::LeaseStatus current = status();
  if (!current.is_held()) lease_->wake();
  return current;
}

void LeaseKeeper::publish_pass() {
  storage::LeasePass pass = status_.pass;
  pass.servers = servers_.rule();
  known_.follow(pass.servers.required);
  pass_->set(pass);
}

cluster::ServerReport LeaseKeeper::report() const {
  MutexLock lock(mutex_);
  cluster::ServerReport report = servers_.report(SystemClock::instance().now());
  report.marks = known_.marks();
  return report;
}

Status LeaseKeeper::compare(const cluster::PeerServer& peer, bool has_started) {
  MutexLock lock(mutex_);
  known_.merge(peer.report.marks, peer.report.server);
  Status compared = servers_.compare(SystemClock::instance().now(), peer, has_started);
  publish_pass();
  return compared;
}

std::vector<std::string> LeaseKeeper::in_doubt(
    const std::vector<cluster::MemberProcess>& members) const {
  MutexLock lock(mutex_);
  return servers_.in_doubt(SystemClock::instance().now(), members);
}

cluster::ServerAgreement LeaseKeeper::servers() const {
  MutexLock lock(mutex_);
  return servers_;
}

std::vector<std::string> LeaseKeeper::contenders() const {
  MutexLock lock(mutex_);
  // A node that is joining, or has just crashed, looks the same for a moment.
  const TimePoint limit =
      SystemClock::instance().now() - std::max(status_.record.duration, kMinExchangeTimeout);
  std::vector<std::string> names;
  for (const storage::LeaseRow& row : status_.rows)
    if (const auto since = unlisted_since_.find(row.node.process);
        since != unlisted_since_.end() && since->second <= limit)
      names.push_back(row.node.name);
  std::ranges::sort(names);
  return names;
}

}  // namespace goakt::node
