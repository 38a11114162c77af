#include "goakt/cluster/members/io/membership.h"

#include "goakt/base/assert.h"
#include "goakt/base/mutex.h"
#include "goakt/base/text.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/dmap/member_record.h"
#include "goakt/cluster/gossip/io/addresses.h"
#include "goakt/cluster/gossip/io/memberlist_service.h"
#include "goakt/cluster/members/io/internal/link_service.h"
#include "goakt/cluster/members/io/internal/resolver_link.h"
#include "goakt/cluster/members/io/internal/seed_search.h"
#include "goakt/cluster/timing.h"

#include <algorithm>
#include <map>
#include <string_view>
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

// The label of the cluster's packets, through which members of other systems, or with another kind
// of store, are rejected. The one without a store is GoAkt's.
std::string label_of(const std::string& system, const std::string& store_kind) {
  return (store_kind.empty() ? "prefix" : store_kind) + "-" + lower_case(system);
}

// Returns the text of an address by which JoinPolicy recognises it. An IPv4-mapped address equals
// the IPv4 address that members advertise.
std::string text_of(const gossip::Endpoint& address) {
  const auto endpoint = gossip::to_net(address);
  return endpoint ? endpoint->to_string() : std::string();
}

std::vector<std::string> texts_of(const std::vector<net::Endpoint>& addresses) {
  std::vector<std::string> texts;
  for (const auto& address : addresses) texts.push_back(text_of(gossip::from_net(address)));
  return texts;
}

// Returns the metadata that gossip distributes.
Result<std::string> encode_record(const std::string& id, std::int64_t birthdate,
                                  const NodeMeta& node) {
  auto bytes = dmap::MemberRecord::make(id, birthdate, node.to_json()).encode();
  if (bytes.size() <= gossip::kMaxMeta) return bytes;
  return unexpected(
      Error(ErrorCode::invalid_argument,
            "the names of the node and the system and the roles are too long for gossip: the "
            "node's metadata has " +
                std::to_string(bytes.size()) + " bytes, the maximum is " +
                std::to_string(gossip::kMaxMeta))
          .with_hint("use fewer or shorter roles, or a shorter node.name"));
}

// Returns the metadata of a member if it is a goaktd.
std::optional<NodeMeta> goaktd_meta(const gossip::MemberInfo& member) {
  const auto record = dmap::MemberRecord::decode(member.meta.bytes);
  const auto meta = record ? NodeMeta::parse(record->meta) : std::nullopt;
  return meta && meta->goaktd ? meta : std::nullopt;
}

// Returns what identifies the store in which the node registers names, or an empty text.
std::string store_of(const std::optional<NodeMeta>& node) {
  return node && node->goaktd ? node->goaktd->store : std::string();
}

// See MemberEvidence::store.
std::optional<std::string> announced_store(const std::optional<NodeMeta>& node) {
  return node && node->goaktd ? std::optional(node->goaktd->store) : std::nullopt;
}

LinkNode link_node(const NodeMeta& node, std::int64_t birthdate) {
  return {node.peers_address(), birthdate,       node.host,
          node.discovery_port,  node.peers_port, node.remoting_port};
}

std::int64_t nanoseconds(WallTime time) {
  return std::chrono::duration_cast<std::chrono::nanoseconds>(time.time_since_epoch()).count();
}

}  // namespace

Status check_node(const NodeMeta& node) {
  if (const auto label = label_of(node.system, {}); label.size() > gossip::kMaxLabel) {
    const std::size_t longest = gossip::kMaxLabel - (label.size() - node.system.size());
    return fail(ErrorCode::invalid_argument, "the name of the system must have at most " +
                                                 std::to_string(longest) +
                                                 " characters in a cluster");
  }
  NodeMeta longest = node;
  if (longest.goaktd) longest.goaktd->store.assign(kStoreIdLength, '0');
  GOAKT_CHECK(
      encode_record(node.peers_address(), nanoseconds(SystemClock::instance().wall()), longest));
  return {};
}

void set_health(std::vector<MemberInfo>& members, const std::vector<std::string>& split_off) {
  std::vector<MemberEvidence> evidence;
  evidence.reserve(members.size());
  for (const MemberInfo& member : members) {
    evidence.push_back({.is_self = member.self,
                        .is_present = member.is_present(),
                        .store = announced_store(member.node),
                        .is_split_off = std::ranges::count(split_off, member.id) != 0});
  }
  const std::vector<MemberHealth> health = assess_members(evidence);
  for (std::size_t i = 0; i < members.size(); ++i) members[i].health = health[i];
}

std::shared_ptr<const std::vector<MemberInfo>> MemberList::present() const {
  std::vector<MemberInfo> all = members();
  std::erase_if(all, [](const MemberInfo& member) { return !member.is_present(); });
  return std::make_shared<const std::vector<MemberInfo>>(std::move(all));
}

class Membership::Impl {
 public:
  explicit Impl(MembershipOptions options)
      : options_(std::move(options)),
        id_(options_.node.peers_address()),
        search_(texts_of(options_.seeds), options_.expects_seeds, options_.log) {}

  ~Impl() { stop(); }

  Status open();
  void permit_start(bool is_founder);
  Status join(Duration timeout);
  void leave(Duration timeout);
  void stop();

  void set_seeds(const std::vector<net::Endpoint>& seeds) { search_.set_seeds(texts_of(seeds)); }

  void announce_store(std::string store);

  void on_change(std::function<void()> listener) {
    MutexLock lock(mutex_);
    listeners_.push_back(std::move(listener));
  }

  const std::string& id() const { return id_; }

  std::string name_of(std::string_view address) const { return options_.names->of(address); }

  std::size_t quorum() const { return options_.quorum; }

  SplitBrainResolver* resolver() const { return options_.resolver.get(); }

  std::string leader() const {
    MutexLock lock(mutex_);
    return leader_;
  }

  std::size_t size() const {
    MutexLock lock(mutex_);
    return present_.size();
  }

  std::vector<NodeMeta> peers() const {
    MutexLock lock(mutex_);
    return find_peers();
  }

  std::vector<MemberInfo> members() const;
  std::shared_ptr<const std::vector<MemberInfo>> present();

  gossip::GossipStats gossip_stats() const { return service_->stats(); }

  std::string isolation() const {
    MutexLock lock(mutex_);
    return link_status_.isolation;
  }

  std::map<std::string, std::string> isolated_nodes() const {
    return links_ ? links_->monitor().isolated_nodes() : std::map<std::string, std::string>();
  }

 private:
  Status start_service();
  bool probes_links() const;
  void start_link_monitor();
  LinkView link_view() const;

  void on_link_status(const LinkStatus& status);
  // Returns why this node can neither join the cluster that it has found nor begin one, or an empty
  // text.
  std::string find_obstacle() const GOAKT_REQUIRES(mutex_);
  // Returns what a starting node waits for, for its log and its health check.
  std::string describe_wait() const GOAKT_REQUIRES(mutex_);
  bool has_running_peer() const GOAKT_REQUIRES(mutex_);
  void on_request(const gossip::UserRequest& request);

  // Called on the gossip thread.
  void on_event(const gossip::MemberEvent& event);
  void log_conflict(const gossip::MemberEvent& event) const;
  void publish(const MembershipEvent& event) const;

  void update_search() GOAKT_REQUIRES(mutex_);
  void end_first_search() GOAKT_REQUIRES(mutex_);

  // See SplitBrainStatus::inactive.
  std::vector<std::string> split_off() const {
    return options_.resolver ? options_.resolver->status().inactive : std::vector<std::string>();
  }

  std::string find_leader() const GOAKT_REQUIRES(mutex_);
  // Returns the metadata of the other members that are present.
  std::vector<NodeMeta> find_peers() const GOAKT_REQUIRES(mutex_);
  // Returns their records.
  std::vector<dmap::MemberRecord> find_records() const GOAKT_REQUIRES(mutex_);

  struct Present {
    std::string id;
    // These have no value if the metadata is invalid.
    std::optional<dmap::MemberRecord> record;
    std::optional<NodeMeta> node;

    std::pair<std::int64_t, std::string_view> seniority() const {
      return {record ? record->birthdate : 0, id};
    }
  };

  const MembershipOptions options_;
  const std::string id_;
  const std::int64_t birthdate_ = nanoseconds(options_.birthdate);
  // Before the services, which call it until they have stopped.
  SeedSearch search_;
  std::unique_ptr<gossip::MemberlistService> service_;
  std::optional<ResolverLink> resolver_link_;
  // Constant after open(). Null if links are not probed, and the node has no store lease.
  std::unique_ptr<LinkService> links_;

  mutable Mutex mutex_;
  CondVar changed_;
  // What announce_store() was called with.
  std::string store_ GOAKT_GUARDED_BY(mutex_);
  // The members that are present, the oldest first.
  std::vector<Present> present_ GOAKT_GUARDED_BY(mutex_);
  // The result of present(), or null after a change of `present_`, and the split_off() that it has.
  std::shared_ptr<const std::vector<MemberInfo>> snapshot_ GOAKT_GUARDED_BY(mutex_);
  std::vector<std::string> split_off_in_snapshot_ GOAKT_GUARDED_BY(mutex_);
  std::vector<std::function<void()>> listeners_ GOAKT_GUARDED_BY(mutex_);
  LinkStatus link_status_ GOAKT_GUARDED_BY(mutex_);
  std::string leader_ GOAKT_GUARDED_BY(mutex_);
  bool may_start_ GOAKT_GUARDED_BY(mutex_) = !options_.needs_permission;
  bool has_searched_ GOAKT_GUARDED_BY(mutex_) = false;
  bool started_ GOAKT_GUARDED_BY(mutex_) = false;
  bool stopping_ GOAKT_GUARDED_BY(mutex_) = false;
};

Status Membership::Impl::start_service() {
  const auto& node = options_.node;
  GOAKT_CHECK(check_node(node));
  auto config = options_.profile.value_or(gossip::Config::goakt(false));
  config.name = id_;
  config.wire.label = label_of(node.system, options_.store_kind);
  GOAKT_TRY(config.meta, encode_record(id_, birthdate_, node));
  if (options_.map) options_.map->run(*dmap::MemberRecord::decode(config.meta));
  gossip::MemberlistServiceOptions service;
  GOAKT_TRY(service.bind, net::Endpoint::parse(node.host, node.discovery_port));
  service.packets_over_tcp = options_.server_tls != nullptr;
  service.server_tls = options_.server_tls;
  service.client_tls = options_.client_tls;
  service.keeps_connections = [](const auto& member) { return goaktd_meta(member).has_value(); };
  service.observed_at = [](const gossip::MemberInfo& member) -> std::optional<net::Endpoint> {
    // A node written in Go would wait for the end of these connections when it stops.
    const auto meta = goaktd_meta(member);
    if (!meta) return std::nullopt;
    const auto remoting = net::Endpoint::parse(meta->remoting_address().text());
    return remoting ? std::optional(*remoting) : std::nullopt;
  };
  service.on_event = [this](const gossip::MemberEvent& event) { on_event(event); };
  service.on_rejected = [this](const gossip::StreamRejected& stream) {
    options_.log.warn("gossip of another node rejected",
                      {{"from", text_of(stream.from)}, {"error", stream.reason}});
  };
  if (options_.resolver) {
    resolver_link_.emplace(options_.resolver,
                           MemberProcess{birthdate_, id_, service.bind.to_string()},
                           service.packets_over_tcp);
    service.on_data = [this](const std::string& bytes) { options_.resolver->on_message(bytes); };
  }
  const bool has_link_monitor = probes_links() || options_.servers != nullptr;
  if (has_link_monitor) service.on_request = [this](const auto& request) { on_request(request); };
  GOAKT_TRY(service_, gossip::MemberlistService::start(std::move(config), std::move(service)));
  if (resolver_link_) resolver_link_->start(*service_, options_.control);
  if (has_link_monitor) start_link_monitor();
  return {};
}

// An isolated node relies on the resolver to stop its actors.
bool Membership::Impl::probes_links() const {
  return options_.map && options_.resolver && options_.node.goaktd &&
         options_.node.remoting_port != 0 &&
         options_.resolver->options().strategy.kind != SplitBrainStrategy::Kind::off;
}

void Membership::Impl::start_link_monitor() {
  LinkMonitorOptions options{.self = link_node(options_.node, birthdate_),
                             .quorum = options_.quorum,
                             .view = [this] { return link_view(); },
                             .name_of = std::bind_front(&NodeNames::of, options_.names),
                             .servers = options_.servers};
  if (options_.resolver) options.strategy = options_.resolver->options().strategy;
  MutexLock lock(mutex_);
  links_ = std::make_unique<LinkService>(*service_, options_.control, std::move(options),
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
  LinkView view{.checks_links = probes_links()};
  if (probes_links()) {
    view.silent = options_.resolver->status().unreachable;
    view.responders = options_.resolver->responders(kLinkInterval);
    view.is_arbiter = options_.resolver->is_arbiter();
  }
  MutexLock lock(mutex_);
  view.has_started = has_searched_;
  for (const auto& [id, record, node] : present_) {
    if (id == id_ || !node) continue;
    if (node->goaktd)
      view.members.push_back(link_node(*node, record->birthdate));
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
  if (!link_status_.isolation.empty()) return link_status_.isolation;
  return has_searched_ || has_running_peer() ? std::string() : link_status_.awaited;
}

std::string Membership::Impl::describe_wait() const {
  if (const std::string obstacle = find_obstacle(); !obstacle.empty())
    return "working links to all members: " + obstacle;
  if (present_.size() >= options_.quorum) return "the responses of its seeds";
  return "other members: " + std::to_string(present_.size()) + " present, " +
         std::to_string(options_.quorum) + " required" +
         (has_searched_ ? "" : "; the search for them continues");
}

bool Membership::Impl::has_running_peer() const {
  // A member that uses a store has ended its own search.
  return std::ranges::any_of(find_peers(),
                             [](const NodeMeta& peer) { return !store_of(peer).empty(); });
}

Status Membership::Impl::open() {
  search_.set_view({.has_obstacle = options_.needs_permission});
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
  const auto deadline = SystemClock::instance().now() + timeout;
  MutexLock lock(mutex_);
  const auto is_ready = [this]() GOAKT_REQUIRES(mutex_) {
    return has_searched_ && present_.size() >= options_.quorum;
  };
  unsigned report = 1;
  TimePoint report_at = SystemClock::instance().now() + kSlowStartReports.after(report);
  while (!is_ready() && SystemClock::instance().now() < deadline) {
    if (SystemClock::instance().now() >= report_at) {
      options_.log.warn("waiting for other members", {{"present", present_.size()},
                                                      {"quorum", options_.quorum},
                                                      {"awaited", describe_wait()}});
      report_at = SystemClock::instance().now() + kSlowStartReports.after(++report);
    }
    changed_.wait_for(lock, kCancelPollInterval, is_ready);
    if (!options_.keep_waiting) continue;
    std::string awaited = describe_wait();
    lock.unlock();
    if (!options_.keep_waiting(std::move(awaited))) {
      leave(kLeaveTimeout);
      return fail(ErrorCode::system_shutting_down);
    }
    lock.lock();
  }
  if (const std::string obstacle = find_obstacle(); !obstacle.empty()) {
    return unexpected(Error(ErrorCode::cluster_quorum, "this node cannot join: " + obstacle)
                          .with_hint("open these ports between all nodes, in both directions"));
  }
  if (present_.size() < options_.quorum) {
    return unexpected(Error(ErrorCode::cluster_quorum,
                            "only " + std::to_string(present_.size()) + " of " +
                                std::to_string(options_.quorum) + " members are present after " +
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

void Membership::Impl::log_conflict(const gossip::MemberEvent& event) const {
  options_.log.warn("two members have the same id", {{"node", event.member.name},
                                                     {"gossip", text_of(event.member.endpoint)},
                                                     {"other", text_of(event.other.endpoint)}});
}

void Membership::Impl::on_event(const gossip::MemberEvent& event) {
  using Kind = gossip::MemberEvent::Kind;
  if (event.kind == Kind::conflict) return log_conflict(event);
  if (resolver_link_) resolver_link_->on_event(event);
  const auto& member = event.member;
  const std::string address = text_of(member.endpoint);
  const bool failed = event.kind == Kind::leave && member.state == gossip::State::dead;
  const auto record = dmap::MemberRecord::decode(member.meta.bytes);
  const auto node = record ? NodeMeta::parse(record->meta) : std::nullopt;
  const NodeAddress remoting = node ? node->remoting_address() : NodeAddress();
  if (event.kind == Kind::leave)
    options_.names->set_departed(member.name);
  else
    options_.names->add({member.name, remoting.text(), node ? node->name : std::string()});
  const std::string name = name_of(member.name);
  std::string old_leader, new_leader;
  bool leader_changed = false;
  bool has_found_another_store = false;
  std::vector<NodeMeta> others;
  {
    MutexLock lock(mutex_);
    snapshot_ = nullptr;
    std::string former_store;
    if (const auto former = std::ranges::find(present_, member.name, &Present::id);
        former != present_.end()) {
      former_store = store_of(former->node);
      present_.erase(former);
    }
    if (event.kind != Kind::leave) {
      const std::string store = store_of(node);
      has_found_another_store =
          !store.empty() && !store_.empty() && store != store_ && store != former_store;
      const Present present{member.name, record, node};
      present_.insert(
          std::ranges::upper_bound(present_, present.seniority(), {}, &Present::seniority),
          present);
      if (!record)
        options_.log.warn("invalid metadata of a member",
                          {{"node", member.name}, {"gossip", address}});
    }
    new_leader = find_leader();
    old_leader = std::exchange(leader_, new_leader);
    leader_changed = started_ && !stopping_ && new_leader != old_leader;
    others = find_peers();
    // Before the search ends: a map that starts without the others would begin a cluster of its
    // own.
    if (options_.map) options_.map->set_members(find_records());
    update_search();
    if (event.kind == Kind::join) search_.member_joined(address);
    if (event.kind == Kind::leave) search_.member_left(address, failed);
  }
  changed_.notify_all();
  if (has_found_another_store && member.name != id_)
    options_.log.error("a member uses another actor registry, so an actor can run twice",
                       {{"node", name}});
  if (options_.on_peers) options_.on_peers(others);
  if (member.name != id_ && event.kind != Kind::update) {
    const std::initializer_list<LogField> fields = {{"node", name}, {"id", member.name}};
    if (event.kind == Kind::join) {
      options_.log.info("member joined", fields);
      publish({MembershipEvent::Kind::joined, member.name, remoting, name});
    } else if (failed) {
      options_.log.warn("member failed", fields);
      publish({MembershipEvent::Kind::failed, member.name, remoting, name});
    } else {
      options_.log.info("member left", fields);
      publish({MembershipEvent::Kind::left, member.name, remoting, name});
    }
  }
  if (leader_changed) {
    const std::string leader_name = name_of(new_leader);
    options_.log.info("leader changed", {{"node", leader_name}, {"before", name_of(old_leader)}});
    publish({MembershipEvent::Kind::leader_changed, new_leader, {}, leader_name});
  }
}

void Membership::Impl::publish(const MembershipEvent& event) const {
  if (options_.on_event) options_.on_event(event);
  MutexLock lock(mutex_);
  const auto listeners = listeners_;
  lock.unlock();
  for (const auto& listener : listeners) listener();
}

std::string Membership::Impl::find_leader() const {
  // The resolver has no say, because the map and GoAkt (Go) members must find the same leader.
  std::vector<MemberEvidence> evidence;
  for (const auto& [id, record, node] : present_)
    evidence.push_back({id == id_, record.has_value(), announced_store(node)});
  const std::vector<MemberHealth> health = assess_members(evidence);
  for (std::size_t i = 0; i < health.size(); ++i)
    if (health[i] == MemberHealth::working) return present_[i].id;
  return {};
}

std::vector<NodeMeta> Membership::Impl::find_peers() const {
  std::vector<NodeMeta> peers;
  for (const auto& [id, record, node] : present_)
    if (id != id_ && node) peers.push_back(*node);
  return peers;
}

std::vector<dmap::MemberRecord> Membership::Impl::find_records() const {
  std::vector<dmap::MemberRecord> records;
  for (const auto& [id, record, node] : present_)
    if (id != id_ && record) records.push_back(*record);
  return records;
}

void Membership::Impl::update_search() {
  search_.set_view({.present = present_.size(),
                    .has_running_peer = has_running_peer(),
                    .has_obstacle = !may_start_ || !find_obstacle().empty()});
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
  if (options_.resolver) options_.resolver->leave();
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
  NodeMeta node = options_.node;
  if (!node.goaktd) return;
  {
    MutexLock lock(mutex_);
    store_ = store;
  }
  node.goaktd->store = std::move(store);
  auto meta = encode_record(id_, birthdate_, node);
  if (meta) service_->update(*std::move(meta), kUpdateTimeout);
}

std::vector<MemberInfo> Membership::Impl::members() const {
  std::vector<MemberInfo> members;
  const auto current_leader = leader();
  for (const auto& status : service_->stats().members) {
    MemberInfo member;
    member.id = status.name;
    member.known_name = name_of(status.name);
    member.gossip = gossip::to_net(status.endpoint).value_or(net::Endpoint());
    member.state = status.state;
    member.incarnation = status.incarnation;
    member.since = status.since;
    member.self = status.name == id_;
    member.leader = status.name == current_leader;
    if (const auto record = dmap::MemberRecord::decode(status.meta.bytes)) {
      member.node = NodeMeta::parse(record->meta);
      member.birthdate = WallTime(std::chrono::nanoseconds(record->birthdate));
    }
    members.push_back(std::move(member));
  }
  std::stable_sort(members.begin(), members.end(), [](const MemberInfo& a, const MemberInfo& b) {
    return a.birthdate < b.birthdate;
  });
  set_health(members, split_off());
  return members;
}

std::shared_ptr<const std::vector<MemberInfo>> Membership::Impl::present() {
  std::vector<std::string> inactive = split_off();
  MutexLock lock(mutex_);
  if (snapshot_ && inactive == split_off_in_snapshot_) return snapshot_;
  std::vector<MemberInfo> members;
  for (const Present& one : present_) {
    MemberInfo& member = members.emplace_back();
    member.id = one.id;
    member.known_name = name_of(one.id);
    member.node = one.node;
    member.birthdate = WallTime(std::chrono::nanoseconds(one.seniority().first));
    member.self = one.id == id_;
    member.leader = one.id == leader_;
  }
  set_health(members, inactive);
  split_off_in_snapshot_ = std::move(inactive);
  return snapshot_ = std::make_shared<const std::vector<MemberInfo>>(std::move(members));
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

Membership::Membership(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

Membership::~Membership() = default;

void Membership::leave(Duration timeout) {
  impl_->leave(timeout);
}

void Membership::stop() {
  impl_->stop();
}

void Membership::on_change(std::function<void()> listener) {
  impl_->on_change(std::move(listener));
}

void Membership::set_seeds(const std::vector<net::Endpoint>& seeds) {
  impl_->set_seeds(seeds);
}

void Membership::announce_store(std::string store) {
  impl_->announce_store(std::move(store));
}

const std::string& Membership::id() const noexcept {
  return impl_->id();
}

std::string Membership::name_of(std::string_view address) const {
  return impl_->name_of(address);
}

std::string Membership::leader() const {
  return impl_->leader();
}

std::size_t Membership::size() const {
  return impl_->size();
}

std::size_t Membership::quorum() const noexcept {
  return impl_->quorum();
}

std::string Membership::isolation() const {
  return impl_->isolation();
}

std::map<std::string, std::string> Membership::isolated_nodes() const {
  return impl_->isolated_nodes();
}

SplitBrainResolver* Membership::resolver() const noexcept {
  return impl_->resolver();
}

std::vector<NodeMeta> Membership::peers() const {
  return impl_->peers();
}

std::vector<MemberInfo> Membership::members() const {
  return impl_->members();
}

std::shared_ptr<const std::vector<MemberInfo>> Membership::present() const {
  return impl_->present();
}

gossip::GossipStats Membership::gossip_stats() const {
  return impl_->gossip_stats();
}

}  // namespace goakt::cluster
