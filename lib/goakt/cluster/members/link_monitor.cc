#include "goakt/cluster/members/link_monitor.h"

#include "goakt/cluster/timing.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <tuple>
#include <utility>

namespace goakt::cluster {

namespace {

// These limit the memory and the connections that peers can occupy.
constexpr std::size_t kMaxHeardNodes = 4096;
constexpr std::size_t kMaxContacts = 64;
constexpr std::size_t kMaxOpenChecks = 256;

constexpr std::ptrdiff_t kPortsOfNode = 3;

bool has_id(const std::vector<LinkNode>& nodes, const std::string& id) {
  return std::ranges::count(nodes, id, &LinkNode::id) != 0;
}

void append(BrokenLinks& links, const BrokenLinks& more) {
  links.insert(links.end(), more.begin(), more.end());
}

}  // namespace

LinkMonitor::LinkMonitor(Clock& clock, PostTask post, Transport& transport,
                         LinkMonitorOptions options)
    : post_(std::move(post)),
      strand_(std::make_shared<coro::Strand>(clock, post_)),
      transport_(transport),
      options_(std::move(options)) {
  strand_->after(kLinkInterval, [this] { strand_->start(run()); });
}

LinkMonitor::~LinkMonitor() {
  close();
}

void LinkMonitor::close() {
  strand_->close();
}

std::map<std::string, std::string> LinkMonitor::isolated_nodes() const {
  return strand_->access([&] {
    std::map<std::string, std::string> reasons;
    for (const auto& [id, heard] : heard_)
      if (!heard.isolation.empty()) reasons[id] = heard.isolation;
    for (const LinkNode& member : options_.view().members) reasons.erase(member.id);
    return reasons;
  });
}

coro::Task<> LinkMonitor::run() {
  for (;;) {
    auto round = strand_->executor().spawn(watch());
    co_await strand_->sleep(kLinkInterval);
    static_cast<void>(co_await round);
    std::erase_if(heard_, [this](const auto& item) { return !is_recent(item.second); });

    const BrokenLinks reasons = reasons_to_isolate();
    rounds_chosen_ = reasons.empty() ? 0 : rounds_chosen_ + 1;
    if (rounds_chosen_ >= kRoundsToIsolate) isolate(reasons, peers());
    if (isolation_.empty()) continue;

    if (const LinkView view = options_.view(); view.is_active && view.members.empty()) {
      // The other members have ended, or an operator has said so. This node is the cluster now.
      strand_->output([this] { transport_.mute(false); });
      set_isolation({});
    }
    for (const std::string& address : contacts_)
      if (rejoining_.insert(address).second) strand_->start(rejoin(address));
  }
}

// -- Probes and messages

coro::Task<LinkMonitor::Probe> LinkMonitor::probe(LinkNode node, Duration timeout) {
  const std::array ports{std::pair("gossip", node.gossip_port), std::pair("map", node.map_port),
                         std::pair("remoting", node.remoting_port)};
  std::vector<coro::Pending<Status>> attempts;
  for (const auto& [service, port] : ports)
    attempts.push_back(strand_->call<void>(
        std::bind_front(&Transport::probe, &transport_, node.host, port, timeout)));
  Probe result;
  for (std::size_t i = 0; i < ports.size(); ++i) {
    auto& attempt = attempts[i];
    const Status reached = co_await attempt;
    if (!reached)
      result.broken.push_back({options_.self.id, node.id, ports[i].first, ports[i].second});
    if (i != 0) continue;
    result.is_reached = reached.has_value();
    result.is_refused = !reached && reached.error().is(ErrorCode::unreachable);
  }
  co_return std::move(result);
}

coro::Task<Result<std::optional<LinkMessage>>> LinkMonitor::ask(std::string address,
                                                                bool is_check) {
  auto call = strand_->call<Response>(
      std::bind_front(&Transport::ask, &transport_, address, message(is_check).encode()));
  GOAKT_CO_TRY(const Response bytes, co_await call);
  std::optional<LinkMessage> response = LinkMessage::decode(bytes.value_or(""));
  if (response) remember(*response);
  co_return std::move(response);
}

void LinkMonitor::on_request(std::string bytes, std::function<void(std::string)> respond) {
  strand_->after(Duration::zero(), [this, bytes = std::move(bytes), respond = std::move(respond)] {
    auto request = LinkMessage::decode(bytes);
    if (request && open_requests_ < kMaxOpenChecks)
      strand_->start(serve(*std::move(request), respond));
  });
}

coro::Task<> LinkMonitor::serve(LinkMessage request, std::function<void(std::string)> respond) {
  remember(request);
  LinkMessage response = message(request.is_check);
  if (request.is_check) {
    if (!isolation_.empty()) add_contact(request.sender);
    ++open_requests_;
    Probe probed = co_await probe(request.sender, kProbeTimeout);
    --open_requests_;
    LinkView view = options_.view();
    response.broken = std::move(probed.broken);
    response.has_started = view.has_started;
    response.has_go_members = view.has_go_members;
    response.members = std::move(view.members);
    // A member of which no port can be reached has probably failed, and must not hold up the
    // caller.
    std::erase_if(response.members, [this](const LinkNode& member) {
      return std::ranges::count(broken_, member.id, &BrokenLink::to) == kPortsOfNode;
    });
  }
  strand_->output([respond, bytes = response.encode()] { respond(bytes); });
}

LinkMessage LinkMonitor::message(bool is_check) const {
  LinkMessage result{.sender = options_.self, .isolation = isolation_, .is_check = is_check};
  if (is_check || !isolation_.empty()) return result;
  result.reports.push_back({options_.self, broken_});
  for (const auto& [id, heard] : heard_) {
    const auto age = (strand_->now() - heard.at) / std::chrono::milliseconds(1);
    if (heard.isolation.empty() && is_recent(heard))
      result.reports.push_back({heard.node, heard.broken, static_cast<std::uint32_t>(age)});
  }
  return result;
}

void LinkMonitor::remember(const LinkMessage& message) {
  const auto keep = [this](Heard heard) {
    if (heard.node.id == options_.self.id || heard_.size() >= kMaxHeardNodes) return;
    const auto [known, is_new] = heard_.try_emplace(heard.node.id, heard);
    if (!is_new && known->second.at <= heard.at) known->second = std::move(heard);
  };
  if (!message.isolation.empty()) keep({strand_->now(), message.sender, {}, message.isolation});
  for (const LinkReport& report : message.reports)
    keep({strand_->now() - std::chrono::milliseconds(report.age_ms), report.node, report.broken});
}

bool LinkMonitor::is_recent(const Heard& heard) const {
  return strand_->now() - heard.at < kLinkReportTime;
}

// -- As a member

coro::Task<Status> LinkMonitor::watch() {
  std::vector<LinkNode> nodes;
  if (isolation_.empty() && !options_.view().has_go_members) nodes = peers();
  std::vector<coro::Pending<Probe>> probes;
  for (const LinkNode& node : nodes)
    probes.push_back(strand_->executor().spawn(probe(node, kLinkProbeTimeout)));
  BrokenLinks broken;
  // A request that waits for its connection would deliver an outdated report later.
  std::vector<std::string> reached;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    auto& pending = probes[i];
    const Probe probed = co_await pending;
    append(broken, probed.broken);
    if (probed.is_reached) reached.push_back(nodes[i].gossip_address());
  }
  broken_ = std::move(broken);
  // A member that nobody can reach notices only that its heartbeats get no responses.
  if (!known_broken().empty() || options_.view().has_silent_members)
    for (std::string& address : reached) strand_->start(exchange_reports(std::move(address)));
  co_return Status();
}

coro::Task<> LinkMonitor::exchange_reports(std::string address) {
  static_cast<void>(co_await ask(address, /*is_check=*/false));
}

std::vector<LinkNode> LinkMonitor::reporters() const {
  std::vector<LinkNode> nodes{options_.self};
  for (const auto& [id, heard] : heard_)
    if (heard.isolation.empty()) nodes.push_back(heard.node);
  return nodes;
}

std::vector<LinkNode> LinkMonitor::peers() const {
  std::vector<LinkNode> nodes = options_.view().members;
  for (LinkNode& node : reporters())
    if (node.id != options_.self.id && !has_id(nodes, node.id)) nodes.push_back(std::move(node));
  return nodes;
}

BrokenLinks LinkMonitor::known_broken() const {
  BrokenLinks links = broken_;
  for (const auto& [id, heard] : heard_) append(links, heard.broken);
  return links;
}

BrokenLinks LinkMonitor::reasons_to_isolate() const {
  if (!isolation_.empty() || options_.view().has_go_members) return {};
  // A member that nobody hears of has failed or is cut off, which the resolver handles.
  const std::vector<LinkNode> alive = reporters();
  BrokenLinks links = known_broken();
  const std::vector<std::string> chosen = choose_isolated(alive, links);
  const std::string& self = options_.self.id;
  if (std::ranges::count(chosen, self) == 0) return {};

  std::vector<LinkNode> all = peers();
  all.push_back(options_.self);
  const LinkNode oldest = std::ranges::min(
      all, {}, [](const LinkNode& node) { return std::tie(node.birthdate, node.id); });
  const Side rest{.members = alive.size() - chosen.size(),
                  .total = all.size(),
                  .has_oldest = has_id(alive, oldest.id) && !std::ranges::count(chosen, oldest.id),
                  .has_lease = true};
  if (rest.members < options_.quorum || !options_.strategy.wins(rest)) return {};
  std::erase_if(links,
                [&](const BrokenLink& link) { return link.from != self && link.to != self; });
  return links;
}

void LinkMonitor::isolate(const BrokenLinks& reasons, const std::vector<LinkNode>& contacts) {
  for (const LinkNode& node : contacts) add_contact(node);
  strand_->output([this] { transport_.mute(true); });
  set_isolation(describe(reasons));
}

void LinkMonitor::set_isolation(std::string reason) {
  if (reason.empty()) contacts_.clear();
  if (reason == isolation_) return;
  isolation_ = reason;
  strand_->output([this, reason = std::move(reason)] { transport_.on_isolation(reason); });
}

// -- Joining

void LinkMonitor::join(std::string address, Done done) {
  post_(Duration::zero(), [this, strand = strand_, address = std::move(address), done] {
    strand->serve<void>(done, [&] { return check_and_join(address); });
  });
}

coro::Task<Status> LinkMonitor::check_and_join(std::string address) {
  GOAKT_CO_TRY(const std::optional<LinkMessage> other, co_await ask(address, /*is_check=*/true));
  if (!other || other->has_go_members || options_.view().has_go_members)
    co_return co_await join_checked(address);
  if (other->sender.id == options_.self.id) co_return Status();
  if (!other->isolation.empty())
    co_return fail(ErrorCode::unreachable, "the node has isolated itself: " + other->isolation);
  if (!isolation_.empty() && !other->has_started)
    co_return fail(ErrorCode::unreachable, "the node is starting");

  const bool has_found_cluster = other->has_started && isolation_.empty();
  if (has_found_cluster) ++running_clusters_;
  Status joined = co_await join_if_linked(address, *other);
  if (has_found_cluster) --running_clusters_;
  co_return std::move(joined);
}

coro::Task<Status> LinkMonitor::join_if_linked(std::string address, LinkMessage other) {
  const std::vector<LinkNode> present = options_.view().members;
  std::vector<coro::Pending<Result<BrokenLinks>>> checks;
  for (const LinkNode& member : other.members)
    if (member.id != options_.self.id && (!isolation_.empty() || !has_id(present, member.id)))
      checks.push_back(strand_->executor().spawn(check_member(member)));
  Probe probed = co_await probe(other.sender, kProbeTimeout);
  BrokenLinks broken = other.broken;
  append(broken, probed.broken);
  for (auto& check : checks) {
    GOAKT_CO_TRY(const BrokenLinks more, co_await check);
    append(broken, more);
  }
  if (broken.empty()) co_return co_await join_checked(address);

  // Otherwise a starting node would begin a cluster of its own, or let a single member join it.
  // Between two starting nodes, there is no telling which one is at fault.
  const LinkView view = options_.view();
  if (other.has_started && (!isolation_.empty() || (!view.has_started && view.members.empty()))) {
    add_contact(other.sender);
    isolate(broken, other.members);
  }
  co_return fail(ErrorCode::unreachable, describe(broken));
}

coro::Task<Result<BrokenLinks>> LinkMonitor::check_member(LinkNode node) {
  const bool is_running = !checks_[node.id].empty();
  auto outcome = checks_[node.id].add();
  if (!is_running) {
    Probe probed = co_await probe(node, kProbeTimeout);
    // Its process has just ended, and gossip has not spread that yet.
    if (probed.is_refused) probed.broken.clear();
    if (probed.is_reached) {
      // A member that accepts connections but does not respond is frozen. Its links may be fine.
      const auto response = co_await ask(node.gossip_address(), /*is_check=*/true);
      if (response && *response) append(probed.broken, (*response)->broken);
    }
    checks_.extract(node.id).mapped().finish(strand_->executor(), probed.broken);
  }
  co_return co_await outcome;
}

coro::Task<Status> LinkMonitor::join_checked(std::string address) {
  const bool was_isolated = !isolation_.empty();
  if (was_isolated) strand_->output([this] { transport_.mute(false); });
  auto call = strand_->call<void>(std::bind_front(&Transport::join, &transport_, address));
  Status joined = co_await call;
  if (was_isolated && joined) set_isolation({});
  // Other attempts may have ended meanwhile.
  strand_->output([this, is_muted = !isolation_.empty()] { transport_.mute(is_muted); });
  co_return std::move(joined);
}

coro::Task<> LinkMonitor::rejoin(std::string address) {
  static_cast<void>(co_await check_and_join(address));
  rejoining_.erase(address);
}

void LinkMonitor::add_contact(const LinkNode& node) {
  if (contacts_.size() < kMaxContacts) contacts_.insert(node.gossip_address());
}

}  // namespace goakt::cluster
