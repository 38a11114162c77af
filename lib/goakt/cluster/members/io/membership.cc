#include "goakt/cluster/members/io/membership.h"

#include "goakt/base/assert.h"
#include "goakt/base/host_port.h"
#include "goakt/base/mutex.h"
#include "goakt/base/text.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/dmap/member_record.h"
#include "goakt/cluster/gossip/io/addresses.h"
#include "goakt/cluster/gossip/io/memberlist_service.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/members/io/internal/gossip_members.h"
#include "goakt/cluster/members/io/internal/link_service.h"
#include "goakt/cluster/members/io/internal/resolver_link.h"
#include "goakt/cluster/members/io/internal/seed_search.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/idle_connection.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

namespace goakt::cluster {

using namespace std::chrono_literals;

namespace {

constexpr auto kLeaveTimeout = 5s;
// The change spreads in any case; nobody waits for it.
constexpr auto kUpdateTimeout = 5s;
// For the entries of the distributed map, before and after the leave broadcast.
constexpr auto kMapHandOverTimeout = 10s;
constexpr auto kCancelPollInterval = 100ms;
constexpr const char* kIpv6Restriction =
    "; a cluster on IPv6 also refuses GoAkt (Go), which cannot parse IPv6 addresses of actors";

// The label of the cluster's packets, through which members of other systems, or with another kind
// of store, are rejected. The one without a store is GoAkt's. Members with IPv6 addresses have a
// label of their own: GoAkt cannot parse the addresses of their actors, and a
// member's UDP socket reaches only its own version of IP.
std::string label_of(const NodeMeta& node, const std::string& store_kind) {
  return (store_kind.empty() ? "prefix" : store_kind) + (is_ipv6(node.host) ? ":" : "-") +
         lower_case(node.system);
}

std::vector<std::string> texts_of(const std::vector<net::Endpoint>& addresses) {
  std::vector<std::string> texts;
  for (const auto& address : addresses) texts.push_back(address_text(gossip::from_net(address)));
  return texts;
}

// Returns the metadata that gossip distributes.
Result<std::string> encode_record(const std::string& id, std::int64_t birthdate,
                                  const NodeMeta& node) {
  auto bytes = dmap::MemberRecord::make(id, birthdate, node.to_json()).encode();
  if (bytes.size() <= gossip::kMaxMeta) return bytes;
  return unexpected(
      Error(ErrorCode::invalid_argument,
            "the names of the node, its zone and datacenter, the system and the roles are too long "
            "for gossip: "
            "the node's metadata has " +
                std::to_string(bytes.size()) + " bytes, the maximum is " +
                std::to_string(gossip::kMaxMeta))
          .with_hint("use fewer or shorter roles, or a shorter node.name or node.zone"));
}

// Why two nodes cannot share a cluster. The other node logs the reason too.
struct MemberMismatch {
  std::string log_message = {};
  std::string reason = {};
  std::string remedy = {};
};

std::optional<MemberMismatch> find_mismatch(const std::string& own_id, const NodeMeta::Mark& own,
                                            const std::string& id, const NodeMeta::Mark& other) {
  const auto differs = [&](const std::string& theirs, const std::string& ours) {
    return "the node " + id + " has " + theirs + ", but " + own_id + " has " + ours +
           ", so they cannot share a cluster";
  };
  if (other.protocol != own.protocol)
    return MemberMismatch{
        "a node of another release is refused",
        differs("the cluster protocol " + std::to_string(other.protocol),
                std::to_string(own.protocol)),
        "these releases cannot be rolled: stop all nodes, and start them with the same release"};
  if (other.datacenter == own.datacenter) return std::nullopt;
  const auto datacenter_of = [](const NodeMeta::Mark& mark) -> std::string {
    return mark.datacenter.empty() ? "no datacenter" : "the datacenter " + mark.datacenter;
  };
  return MemberMismatch{"a node of another datacenter is refused",
                        differs(datacenter_of(other), datacenter_of(own)),
                        "give each datacenter its own seeds, discovery.nats.subject or server for "
                        "discovery; to change the datacenter of a cluster, stop all of its nodes"};
}

Status refused_start(const MemberMismatch& mismatch) {
  return unexpected(Error(ErrorCode::cluster_quorum, mismatch.reason).with_hint(mismatch.remedy));
}

std::int64_t nanoseconds(WallTime time) {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(time.time_since_epoch()).count();
}

LinkNode link_node(const NodeMeta& node, WallTime birthdate) {
  return {node.peers_address(),
          nanoseconds(birthdate),
          node.host,
          node.discovery_port,
          node.peers_port,
          node.remoting_port,
          node.goaktd && node.goaktd->is_forwarded};
}

}  // namespace

Status check_node(const NodeMeta& node) {
  if (const auto label = label_of(node, {}); label.size() > gossip::kMaxLabel) {
    const std::size_t longest = gossip::kMaxLabel - (label.size() - node.system.size());
    return fail(ErrorCode::invalid_argument, "the name of the system must have at most " +
                                                 std::to_string(longest) +
                                                 " characters in a cluster");
  }
  const NodeMeta longest = node.with_store(std::string(kStoreIdLength, '0'));
  GOAKT_CHECK(encode_record(node.peers_address(), nanoseconds(WallTime::max()), longest));
  return {};
}

class Membership::Impl {
 public:
  explicit Impl(MembershipOptions options)
      : options_(std::move(options)),
        id_(options_.node.peers_address()),
        search_(texts_of(options_.seeds),
                FirstSearch(options_.expects_seeds, options_.has_mutual_seeds), options_.log) {}

  ~Impl() { stop(); }

  Status open();
  void permit_start(bool is_founder);
  Status join(Duration timeout);
  Status check_protocol() const;
  void leave(Duration timeout);
  void stop();

  void set_seeds(const std::vector<net::Endpoint>& seeds) { search_.set_seeds(texts_of(seeds)); }

  void announce_store(std::string store);

  gossip::GossipStats gossip_stats() const { return service_->stats(); }

  std::string isolation() const {
    MutexLock lock(mutex_);
    return link_status_.isolation;
  }

  std::map<MemberId, std::string> isolated_nodes() const {
    std::map<MemberId, std::string> nodes;
    if (links_)
      for (const auto& [id, links] : links_->monitor().isolated_nodes()) nodes.emplace(id, links);
    return nodes;
  }

  std::optional<BrokenLinks> broken_links() const {
    return links_ ? links_->monitor().broken_links() : std::nullopt;
  }

 private:
  Status start_service();
  void start_link_monitor();
  LinkView link_view() const;

  void on_link_status(const LinkStatus& status);
  // Returns why this node can neither join the cluster that it has found nor begin one, or an empty
  // text.
  std::string find_obstacle() const GOAKT_REQUIRES(mutex_);
  // Returns what a starting node waits for, for its log and its health check.
  std::string describe_wait() const GOAKT_REQUIRES(mutex_);
  bool has_running_peer() const;
  void review_majority();
  void on_request(const gossip::UserRequest& request);

  // These two are called on the gossip thread.
  Status check_member(const std::string& id, std::string_view meta);
  void on_change(const std::vector<gossip::MemberStatus>& table,
                 const std::vector<gossip::MemberEvent>& events);

  void update_search() GOAKT_REQUIRES(mutex_);
  void end_first_search() GOAKT_REQUIRES(mutex_);

  std::size_t size() const { return view_.get().size(); }

  const MembershipOptions options_;
  Authority& authority_ = *options_.authority;
  CurrentView& view_ = *authority_.view();
  const std::shared_ptr<SplitBrainResolver> resolver_ = options_.resolver;
  const bool probes_links_ =
      authority_.judges_links() && options_.node.goaktd && options_.node.remoting_port != 0;
  const std::string id_;
  const std::int64_t birthdate_ = nanoseconds(options_.birthdate);
  // Before the services, which call it until they have stopped.
  SeedSearch search_;
  GossipMembers members_{options_};
  std::unique_ptr<gossip::MemberlistService> service_;
  std::optional<ResolverLink> resolver_link_;
  // Constant after open(). Null if links are not probed, and the node has no store lease.
  std::unique_ptr<LinkService> links_;

  mutable Mutex mutex_;
  CondVar changed_;
  LinkStatus link_status_ GOAKT_GUARDED_BY(mutex_);
  // Why another node was last refused, and whether that has ended the start of this one.
  MemberMismatch refusal_ GOAKT_GUARDED_BY(mutex_);
  bool is_start_refused_ GOAKT_GUARDED_BY(mutex_) = false;
  bool may_start_ GOAKT_GUARDED_BY(mutex_) = !options_.needs_permission;
  // The last result of missing_majority().
  std::string missing_majority_ GOAKT_GUARDED_BY(mutex_) =
      options_.complete_evidence ? missing_majority({.knows_seeds = false}) : std::string();
  bool has_searched_ GOAKT_GUARDED_BY(mutex_) = false;
  bool started_ GOAKT_GUARDED_BY(mutex_) = false;
  bool stopping_ GOAKT_GUARDED_BY(mutex_) = false;
};

Status Membership::Impl::start_service() {
  const auto& node = options_.node;
  GOAKT_CHECK(check_node(node));
  auto config = options_.profile.value_or(gossip::Config::goakt(false));
  config.name = id_;
  config.checks_before_join = true;
  // A refused node that began a cluster of its own would share the registry with this one. It does
  // not start if it finds members that announce another store; see EtcdAuthority::on_session.
  config.shows_members_to_refused = !authority_.trusts_gossip();
  config.wire.label = label_of(node, options_.store_kind);
  GOAKT_TRY(config.meta, encode_record(id_, birthdate_, node));
  if (options_.map) options_.map->run(*dmap::MemberRecord::decode(config.meta));
  gossip::MemberlistServiceOptions service;
  GOAKT_TRY(const auto advertised, net::Endpoint::parse(node.host, node.discovery_port));
  service.bind = options_.bind.value_or(advertised);
  if (service.bind != advertised) config.advertise = gossip::from_net(advertised);
  service.packets_over_tcp = options_.server_tls != nullptr;
  service.server_tls = options_.server_tls;
  service.client_tls = options_.client_tls;
  service.keeps_connections = [](const gossip::MemberInfo& entry) {
    return GossipEntry(entry).member.abilities.keeps_connections;
  };
  service.observed_at = [](const gossip::MemberInfo& entry) -> std::optional<net::Endpoint> {
    const Member member = GossipEntry(entry).member;
    if (!member.abilities.keeps_connections) return std::nullopt;
    const auto remoting = net::Endpoint::parse(member.address().text());
    return remoting ? std::optional(*remoting) : std::nullopt;
  };
  service.observer_greeting = remote::kIdleGreeting;
  service.on_change = std::bind_front(&Impl::on_change, this);
  service.check_member = std::bind_front(&Impl::check_member, this);
  service.on_rejected = [this](const gossip::StreamRejected& stream) {
    const std::string reason =
        stream.reason + (is_ipv6(options_.node.host) ? kIpv6Restriction : "");
    options_.log.warn("gossip of another node rejected",
                      {{"from", address_text(stream.from)}, {"error", reason}});
  };
  if (resolver_) {
    resolver_link_.emplace(resolver_, MemberProcess{birthdate_, id_, advertised.to_string()}, node,
                           service.packets_over_tcp);
    service.on_data = [this](const std::string& bytes) { resolver_->on_message(bytes); };
  }
  const bool has_link_monitor = probes_links_ || options_.servers != nullptr;
  if (has_link_monitor) service.on_request = [this](const auto& request) { on_request(request); };
  GOAKT_TRY(service_, gossip::MemberlistService::start(std::move(config), std::move(service)));
  if (resolver_link_) resolver_link_->start(*service_, options_.control);
  if (has_link_monitor) start_link_monitor();
  return {};
}

Status Membership::Impl::check_member(const std::string& id, std::string_view meta) {
  const auto record = dmap::MemberRecord::decode(meta);
  const auto other = record ? NodeMeta::parse(record->meta) : std::nullopt;
  const auto& own = options_.node.goaktd;
  if (!own || !other || !other->goaktd) return {};
  const auto mismatch = find_mismatch(id_, *own, id, *other->goaktd);
  if (!mismatch) return {};
  const std::string& reason = mismatch->reason;
  MutexLock lock(mutex_);
  if (std::exchange(refusal_, *mismatch).reason != reason)
    options_.log.warn(mismatch->log_message, {{"error", reason}});
  if (!has_searched_) is_start_refused_ = true;
  update_search();
  changed_.notify_all();
  return fail(ErrorCode::cluster_quorum, reason);
}

Status Membership::Impl::check_protocol() const {
  MutexLock lock(mutex_);
  return is_start_refused_ ? refused_start(refusal_) : Status();
}

void Membership::Impl::start_link_monitor() {
  LinkMonitorOptions options{.self = link_node(options_.node, options_.birthdate),
                             .judge = std::bind_front(&Authority::judge_links, &authority_),
                             .view = [this] { return link_view(); },
                             .name_of = std::bind_front(&NodeNames::of, &view_.names()),
                             .servers = options_.servers};
  MutexLock lock(mutex_);
  links_ =
      std::make_unique<LinkService>(*service_, options_.map, options_.control, std::move(options),
                                    [this](const auto& status) { on_link_status(status); });
  changed_.notify_all();
}

void Membership::Impl::on_request(const gossip::UserRequest& request) {
  MutexLock lock(mutex_);
  // Gossip listens a moment before the monitor exists.
  changed_.wait(lock, [this] { return links_ != nullptr; });
  links_->monitor().on_request(request.bytes, [this, stream = request.stream](std::string bytes) {
    service_->respond(stream, std::move(bytes));
  });
}

LinkView Membership::Impl::link_view() const {
  LinkView view{.checks_links = probes_links_};
  if (probes_links_) {
    view.silent = resolver_->status().unreachable;
    view.responders = resolver_->responders(kLinkInterval);
    view.is_arbiter = resolver_->is_arbiter();
  }
  MutexLock lock(mutex_);
  view.has_started = has_searched_;
  const ClusterView cluster = view_.get();
  for (const Member& peer : cluster.peers()) {
    if (peer.abilities.checks_links)
      view.members.push_back(link_node(peer.node, peer.birthdate));
    else
      view.checks_links = false;
  }
  return view;
}

void Membership::Impl::on_link_status(const LinkStatus& status) {
  MutexLock lock(mutex_);
  const bool was_isolated = !std::exchange(link_status_, status).isolation.empty();
  if (was_isolated && status.isolation.empty())
    options_.log.info("this node has ended its isolation");
  else if (!was_isolated && !status.isolation.empty())
    options_.log.warn("this node has isolated itself, because links to other members are broken",
                      {{"links", status.isolation}});
  update_search();
  changed_.notify_all();
}

std::string Membership::Impl::find_obstacle() const {
  if (is_start_refused_) return refusal_.reason;
  if (!link_status_.isolation.empty()) return link_status_.isolation;
  return has_searched_ || has_running_peer() ? std::string() : link_status_.awaited;
}

std::string Membership::Impl::describe_wait() const {
  if (const std::string obstacle = find_obstacle(); !obstacle.empty())
    return "working links to all members: " + obstacle;
  if (size() >= authority_.quorum())
    return missing_majority_.empty() ? "the responses of its seeds" : missing_majority_;
  return "other members: " + std::to_string(size()) + " present, " +
         std::to_string(authority_.quorum()) + " required" +
         (has_searched_ ? "" : "; the search for them continues");
}

bool Membership::Impl::has_running_peer() const {
  // A member that uses a store has ended its own search.
  const ClusterView view = view_.get();
  return std::ranges::any_of(view.peers(),
                             [](const Member& peer) { return !peer.node.store().empty(); });
}

void Membership::Impl::review_majority() {
  if (!options_.complete_evidence) return;
  StartEvidence evidence = search_.evidence();
  const ClusterView view = view_.get();
  evidence.present = view.size();
  evidence.has_working_peer = std::ranges::any_of(view.peers(), &Member::is_working);
  options_.complete_evidence(evidence);
  MutexLock lock(mutex_);
  missing_majority_ = has_searched_ ? std::string() : missing_majority(evidence);
  update_search();
}

Status Membership::Impl::open() {
  search_.set_view({.has_obstacle = options_.needs_permission || options_.complete_evidence});
  GOAKT_CHECK(start_service());
  search_.start(
      [this](const std::string& address, const auto& done) {
        if (links_) return links_->monitor().join(address, done);
        join_address(*service_, address, done);
      },
      [this] {
        MutexLock lock(mutex_);
        if (!stopping_) end_first_search();
      });
  return {};
}

void Membership::Impl::permit_start(bool is_founder) {
  MutexLock lock(mutex_);
  may_start_ = true;
  update_search();
  if (!is_founder || !find_obstacle().empty()) return;
  search_.give_up_first_search();
  end_first_search();
}

Status Membership::Impl::join(Duration timeout) {
  TimePoint deadline = SystemClock::instance().now() + timeout;
  review_majority();
  MutexLock lock(mutex_);
  const auto is_over = [this]() GOAKT_REQUIRES(mutex_) {
    return is_start_refused_ || (has_searched_ && size() >= authority_.quorum());
  };
  unsigned report = 1;
  TimePoint report_at = SystemClock::instance().now() + kSlowStartReports.after(report);
  while (!is_over()) {
    // A restart would find no more nodes, and the others may be started one by one. The time for
    // the join begins when they respond.
    const TimePoint now = SystemClock::instance().now();
    if (!missing_majority_.empty() && size() >= authority_.quorum() && find_obstacle().empty())
      deadline = now + timeout;
    else if (now >= deadline)
      break;
    if (SystemClock::instance().now() >= report_at) {
      options_.log.warn(
          "waiting for other members",
          {{"present", size()}, {"quorum", authority_.quorum()}, {"awaited", describe_wait()}});
      report_at = SystemClock::instance().now() + kSlowStartReports.after(++report);
    }
    changed_.wait_for(lock, kCancelPollInterval, is_over);
    std::string awaited = describe_wait();
    lock.unlock();
    review_majority();
    if (options_.keep_waiting && !options_.keep_waiting(std::move(awaited))) {
      leave(kLeaveTimeout);
      return fail(ErrorCode::system_shutting_down);
    }
    lock.lock();
  }
  if (is_start_refused_) return refused_start(refusal_);
  if (const std::string obstacle = find_obstacle(); !obstacle.empty()) {
    return unexpected(
        Error(ErrorCode::cluster_quorum, "this node cannot join: " + obstacle)
            .with_hint("open these ports between all nodes, in both directions; behind NAT, "
                       "forward each to the port of the node that advertises it"));
  }
  if (size() < authority_.quorum()) {
    return unexpected(Error(ErrorCode::cluster_quorum, "only " + std::to_string(size()) + " of " +
                                                           std::to_string(authority_.quorum()) +
                                                           " members are present after " +
                                                           std::to_string(timeout / 1s) + " s")
                          .with_hint("start the missing members, then this node again; check the "
                                     "settings of discovery and cluster.minimum-peers-quorum"));
  }
  // Each attempt to reach a seed that drops packets takes as long as the whole start may.
  search_.give_up_first_search();
  end_first_search();
  started_ = true;
  return {};
}

void Membership::Impl::on_change(const std::vector<gossip::MemberStatus>& table,
                                 const std::vector<gossip::MemberEvent>& events) {
  using Kind = gossip::MemberEvent::Kind;
  const auto changes = members_.update(table, events, resolver_link_ ? &*resolver_link_ : nullptr);
  if (changes.empty()) return;
  MutexLock lock(mutex_);
  update_search();
  for (const auto& [kind, entry] : changes) {
    if (kind == Kind::join) search_.member_joined(entry.address);
    if (kind == Kind::leave) search_.member_left(entry.address, entry.member.has_failed());
  }
  const bool is_running = started_ && !stopping_;
  lock.unlock();
  changed_.notify_all();
  members_.report(changes, is_running);
}

void Membership::Impl::update_search() {
  search_.set_view(
      {.present = size(),
       .has_running_peer = has_running_peer(),
       .has_obstacle = !may_start_ || !missing_majority_.empty() || !find_obstacle().empty()});
}

void Membership::Impl::end_first_search() {
  if (std::exchange(has_searched_, true)) return;
  if (options_.map) options_.map->start();
  changed_.notify_all();
}

void Membership::Impl::leave(Duration timeout) {
  if (!service_) return;
  {
    MutexLock lock(mutex_);
    if (std::exchange(stopping_, true)) return;
  }
  search_.stop();
  if (resolver_) resolver_->leave();
  if (options_.map) options_.map->leave(kMapHandOverTimeout);
  const auto is_done = std::make_shared<bool>(false);
  service_->leave(timeout, [this, is_done](const gossip::CallDone& done) {
    if (!done.error.empty())
      options_.log.warn("leave broadcast failed; other members will detect a failure",
                        {{"error", done.error}});
    {
      MutexLock lock(mutex_);
      *is_done = true;
    }
    changed_.notify_all();
  });
  {
    // The call ends after `timeout` at the latest. The additional time is for a busy machine.
    MutexLock lock(mutex_);
    changed_.wait_for(lock, timeout + 5s, [&] { return *is_done; });
  }
  // Gossip still reports members that leave at the same time.
  if (options_.map) options_.map->hand_over(kMapHandOverTimeout);
  stop();
}

void Membership::Impl::stop() {
  {
    MutexLock lock(mutex_);
    stopping_ = true;
  }
  search_.stop();
  if (links_) links_->stop();
  if (resolver_link_) resolver_link_->stop();
  if (service_) service_->stop();
}

void Membership::Impl::announce_store(std::string store) {
  GOAKT_ASSERT(!options_.map);
  auto meta = encode_record(id_, birthdate_, options_.node.with_store(std::move(store)));
  if (meta) service_->update(*std::move(meta), kUpdateTimeout);
}

Result<std::unique_ptr<Membership>> Membership::start(MembershipOptions options, Duration timeout) {
  GOAKT_TRY(auto membership, open(std::move(options)));
  GOAKT_CHECK(membership->join(timeout));
  return membership;
}

Result<std::unique_ptr<Membership>> Membership::open(MembershipOptions options) {
  auto impl = std::make_unique<Impl>(std::move(options));
  GOAKT_CHECK(impl->open());
  return std::unique_ptr<Membership>(new Membership(std::move(impl)));
}

void Membership::permit_start(bool is_founder) {
  impl_->permit_start(is_founder);
}

Status Membership::join(Duration timeout) {
  return impl_->join(timeout);
}

Status Membership::check_protocol() const {
  return impl_->check_protocol();
}

Membership::Membership(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Membership::~Membership() = default;

void Membership::leave(Duration timeout) {
  impl_->leave(timeout);
}

void Membership::stop() {
  impl_->stop();
}

void Membership::set_seeds(const std::vector<net::Endpoint>& seeds) {
  impl_->set_seeds(seeds);
}

void Membership::announce_store(std::string store) {
  impl_->announce_store(std::move(store));
}

std::string Membership::isolation() const {
  return impl_->isolation();
}

std::map<MemberId, std::string> Membership::isolated_nodes() const {
  return impl_->isolated_nodes();
}

std::optional<BrokenLinks> Membership::broken_links() const {
  return impl_->broken_links();
}

gossip::GossipStats Membership::gossip_stats() const {
  return impl_->gossip_stats();
}

}  // namespace goakt::cluster
