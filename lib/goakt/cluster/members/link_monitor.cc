#include "goakt/cluster/members/link_monitor.h"

#include "goakt/base/hash.h"
#include "goakt/base/limits.h"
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
constexpr std::size_t kMaxServedChecks = 256;
constexpr std::size_t kMaxLinksOfReport = 384;

constexpr Duration kFirstComparisonInterval = std::chrono::milliseconds(100);

bool has_id(const std::vector<LinkNode>& nodes, const std::string& id) {
  return std::ranges::count(nodes, id, &LinkNode::id) != 0;
}

MemberProcess process_of(const LinkNode& node) {
  return {node.birthdate, node.id, node.gossip_address()};
}

std::string wrong_listener(const Error& error) {
  const bool is_wrong =
      error.is(ErrorCode::address_in_use) || error.is(ErrorCode::invalid_response);
  return is_wrong ? ": " + error.message() : std::string();
}

void append(BrokenLinks& links, const BrokenLinks& more) {
  links.insert(links.end(), more.begin(), more.end());
}

}  // namespace

LinkMonitor::LinkMonitor(Clock& clock, Executor executor, Transport& transport,
                         LinkMonitorOptions options)
    : executor_(std::move(executor)),
      strand_(std::make_shared<coro::Strand>(clock, executor_)),
      transport_(transport),
      options_(std::move(options)) {
  strand_->after(kLinkInterval, [this] { strand_->start(run()); });
  if (options_.servers != nullptr)
    strand_->after(kFirstComparisonInterval,
                   [this] { strand_->start(compare_servers_at_start()); });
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

std::optional<BrokenLinks> LinkMonitor::broken_links() const {
  return strand_->access([&] { return is_probing() ? std::optional(broken_) : std::nullopt; });
}

coro::Task<> LinkMonitor::run() {
  for (;;) {
    strand_->start(probe_members());
    co_await strand_->sleep(kLinkInterval);
    std::erase_if(heard_, [this](const auto& item) { return !is_recent(item.second); });

    const BrokenLinks reasons = ask_authority();
    rounds_chosen_ = reasons.empty() ? 0 : rounds_chosen_ + 1;
    if (rounds_chosen_ >= kRoundsToIsolate) isolate(reasons, peers());
    review_isolation();
    for (std::string& address : addresses_in_doubt())
      strand_->start(tell(std::move(address), LinkMessage::Kind::members));
    // The discovery may no longer list an awaited seed, so only this would notice its end.
    std::set<std::string> addresses = contacts_;
    for (const auto& [address, awaited] : running_seeds_) addresses.insert(address);
    for (const std::string& address : addresses)
      if (rejoining_.insert(address).second) strand_->start(rejoin(address));
  }
}

void LinkMonitor::review_isolation() {
  if (isolation_.empty()) return;
  const LinkView view = options_.view();
  const auto is_isolated = [this](const std::string& id) {
    const auto found = heard_.find(id);
    return found != heard_.end() && !found->second.isolation.empty();
  };
  // A member that has ended, or that an operator has declared down, is neither present nor silent.
  const bool is_last =
      view.has_started && view.members.empty() && std::ranges::all_of(view.silent, is_isolated);
  if (is_last || view.is_arbiter) end_isolation();
}

void LinkMonitor::publish() {
  LinkStatus status{.isolation = isolation_};
  if (!running_seeds_.empty()) status.awaited = running_seeds_.begin()->second;
  if (std::exchange(published_, status) != status)
    strand_->output([this, status] { transport_.on_status(status); });
}

// -- Probes and messages

coro::Task<LinkMonitor::Probe> LinkMonitor::probe(LinkNode node,
                                                  std::optional<std::int64_t> process) {
  const std::array ports{std::pair("gossip", node.gossip_port), std::pair("map", node.map_port),
                         std::pair("remoting", node.remoting_port)};
  std::vector<coro::Pending<Status>> attempts;
  for (const auto& [service, port] : ports)
    attempts.push_back(strand_->call<void>(
        std::bind_front(&Transport::probe, &transport_, node, port, process, kLinkProbeTimeout)));
  Probe result;
  for (std::size_t i = 0; i < ports.size(); ++i) {
    auto& attempt = attempts[i];
    const Status reached = co_await attempt;
    if (!reached)
      result.broken.push_back({options_.self.id, node.id,
                               ports[i].first + wrong_listener(reached.error()), ports[i].second});
    if (i != 0) continue;
    result.is_reached = reached.has_value();
    result.is_refused = !reached && reached.error().is(ErrorCode::unreachable);
  }
  co_return std::move(result);
}

coro::Task<Result<std::optional<LinkMonitor::Answer>>> LinkMonitor::ask(std::string address,
                                                                        LinkMessage::Kind kind) {
  const Duration timeout =
      kind == LinkMessage::Kind::check ? kLinkCheckTimeout : kLinkRequestTimeout;
  auto call = strand_->call<Response>(std::bind_front(
      &Transport::ask, &transport_, address, message(kind, options_.view()).encode(), timeout));
  GOAKT_CO_TRY(const Response bytes, co_await call);
  const std::optional<LinkMessage> response = LinkMessage::decode(bytes.value_or(""));
  if (!response) co_return std::optional<Answer>();
  const LinkView view = options_.view();
  remember(*response, view);
  co_return std::optional(Answer{*response, compare_servers(*response, view)});
}

void LinkMonitor::on_request(std::string bytes, std::function<void(std::string)> respond) {
  strand_->after(Duration::zero(), [this, bytes = std::move(bytes), respond = std::move(respond)] {
    auto request = LinkMessage::decode(bytes);
    // A node with another cluster protocol then tries to join, and learns why it is refused. If it
    // knows that a cluster runs here, it does not begin another one.
    if (!request)
      return strand_->output(
          [respond, greeting = LinkMessage::greeting(options_.self, options_.view().has_started)] {
            respond(greeting);
          });
    if (!at_limit(Limit::link_checks, served_checks_ >= kMaxServedChecks))
      strand_->start(serve(*std::move(request), respond));
  });
}

coro::Task<> LinkMonitor::serve(LinkMessage request, std::function<void(std::string)> respond) {
  LinkView view = options_.view();
  remember(request, view);
  compare_servers(request, view);
  LinkMessage response = message(request.kind, view);
  if (request.kind == LinkMessage::Kind::members) {
    if (!isolation_.empty()) add_contact(request.sender);
    response.broken = known_broken();
    response.members = std::move(view.members);
    response.has_go_members = !view.checks_links;
  } else if (request.kind == LinkMessage::Kind::check) {
    ++served_checks_;
    Probe probed = co_await probe(request.sender, request.sender.birthdate);
    --served_checks_;
    response.broken = std::move(probed.broken);
  }
  strand_->output([respond, bytes = response.encode()] { respond(bytes); });
}

LinkMessage LinkMonitor::message(LinkMessage::Kind kind, const LinkView& view) const {
  LinkMessage result{.kind = kind,
                     .sender = options_.self,
                     .round = round_,
                     .isolation = isolation_,
                     .has_started = view.has_started,
                     .database = options_.servers ? options_.servers->report() : ServerReport()};
  if (kind != LinkMessage::Kind::reports || !isolation_.empty()) return result;
  result.reports.push_back({options_.self, round_, broken_, 0, view.is_arbiter});
  for (const auto& [id, heard] : heard_) {
    const auto age = (strand_->now() - heard.at) / std::chrono::milliseconds(1);
    if (heard.isolation.empty() && is_recent(heard))
      result.reports.push_back({heard.node, heard.round, heard.broken,
                                static_cast<std::uint32_t>(age), heard.is_arbiter});
  }
  return result;
}

void LinkMonitor::remember(const LinkMessage& message, const LinkView& view) {
  const auto order = [](const Heard& heard) {
    return std::tuple(heard.node.birthdate, heard.round, !heard.isolation.empty());
  };
  const auto keep = [&](Heard heard) {
    const auto known = heard_.find(heard.node.id);
    if (known == heard_.end() ? !at_limit(Limit::link_reports, heard_.size() >= kMaxHeardNodes)
                              : order(known->second) < order(heard))
      heard_[heard.node.id] = heard;
  };
  if (!message.isolation.empty() && message.sender.id != options_.self.id)
    keep({strand_->now(), message.sender, message.round, {}, message.isolation});
  for (const LinkReport& report : message.reports) {
    const std::string& id = report.node.id;
    const bool is_member = has_id(view.members, id) || std::ranges::count(view.silent, id) != 0;
    if (is_member && report.broken.size() <= kMaxLinksOfReport)
      keep({strand_->now() - std::chrono::milliseconds(report.age_ms),
            report.node,
            report.round,
            report.broken,
            {},
            report.is_arbiter});
  }
}

std::string LinkMonitor::compare_servers(const LinkMessage& message, const LinkView& view) {
  if (options_.servers == nullptr || message.sender.id == options_.self.id) return {};
  const Status compared =
      options_.servers->compare({process_of(message.sender), options_.name_of(message.sender.id),
                                 message.has_started, message.database},
                                view.has_started);
  return compared ? std::string() : compared.error().message();
}

std::vector<std::string> LinkMonitor::addresses_in_doubt() const {
  if (options_.servers == nullptr) return {};
  std::vector<MemberProcess> members;
  for (const LinkNode& node : options_.view().members) members.push_back(process_of(node));
  return options_.servers->in_doubt(members);
}

// Nodes that start together may join before they can report their marks, and each waits for those
// of the others. The rounds of run() would delay their start.
coro::Task<> LinkMonitor::compare_servers_at_start() {
  for (const TimePoint end = strand_->now() + 2 * kLinkInterval; strand_->now() < end;) {
    std::vector<coro::Pending<Result<std::optional<Answer>>>> answers;
    for (const std::string& address : addresses_in_doubt())
      answers.push_back(strand_->spawn(ask(address, LinkMessage::Kind::members)));
    for (auto& answer : answers) static_cast<void>(co_await answer);
    co_await strand_->sleep(kFirstComparisonInterval);
  }
}

bool LinkMonitor::is_recent(const Heard& heard) const {
  return strand_->now() - heard.at < kLinkReportTime;
}

// -- As a member

bool LinkMonitor::is_probing() const {
  return isolation_.empty() && options_.view().checks_links;
}

coro::Task<> LinkMonitor::probe_members() {
  std::vector<LinkNode> nodes;
  if (is_probing()) nodes = peers();
  const std::set<std::string> working = co_await find_working(nodes);
  // A request that waits for its connection would deliver an outdated report later.
  std::vector<LinkNode> reached;
  for (const LinkNode& node : nodes)
    if (working.contains(node.id)) reached.push_back(node);
  std::erase_if(nodes, [&](const LinkNode& node) { return working.contains(node.id); });
  std::vector<coro::Pending<Probe>> probes;
  for (const LinkNode& node : nodes) probes.push_back(strand_->spawn(probe(node, std::nullopt)));
  BrokenLinks broken;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    auto& pending = probes[i];
    const Probe probed = co_await pending;
    append(broken, probed.broken);
    if (probed.is_reached) reached.push_back(nodes[i]);
  }
  ++round_;
  broken_ = std::move(broken);
  // A member that others cannot reach notices only that they do not respond to its heartbeats, and
  // learns the reason from their reports. The rest have nothing to say about a member that hangs.
  const bool has_broken_links = !known_broken().empty();
  const std::vector<std::string> silent = options_.view().silent;
  for (const LinkNode& node : reached)
    if (has_broken_links || std::ranges::count(silent, node.id) != 0)
      strand_->start(tell(node.gossip_address(), LinkMessage::Kind::reports));
}

coro::Task<std::set<std::string>> LinkMonitor::find_working(const std::vector<LinkNode>& nodes) {
  auto traffic = strand_->call<std::set<std::string>>(
      std::bind_front(&Transport::keep_alive, &transport_, nodes));
  Result<std::set<std::string>> working = co_await traffic;
  // A firewall may refuse new connections and let open ones pass. So the nodes are also probed in
  // turn, and all of them while a link is known to be broken.
  if (!working || nodes.empty() || !known_broken().empty()) co_return std::set<std::string>();
  working->erase(nodes[(stable_hash(options_.self.id) + round_) % nodes.size()].id);
  const LinkView view = options_.view();
  std::erase_if(*working, [&](const std::string& id) { return !view.responders.contains(id); });
  co_return *std::move(working);
}

coro::Task<> LinkMonitor::tell(std::string address, LinkMessage::Kind kind) {
  static_cast<void>(co_await ask(address, kind));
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

BrokenLinks LinkMonitor::ask_authority() const {
  const LinkView view = options_.view();
  if (!isolation_.empty() || !view.checks_links) return {};
  LinkEvidence evidence{options_.self.id, peers(), reporters(), known_broken(), {}};
  evidence.nodes.push_back(options_.self);
  if (view.is_arbiter) evidence.arbiters.insert(options_.self.id);
  for (const auto& [id, heard] : heard_)
    if (heard.is_arbiter) evidence.arbiters.insert(id);
  return options_.judge(evidence);
}

void LinkMonitor::isolate(const BrokenLinks& reasons, const std::vector<LinkNode>& contacts) {
  for (const LinkNode& node : contacts) add_contact(node);
  strand_->output([this] { transport_.mute(true); });
  isolation_ = describe(reasons, options_.name_of);
  publish();
}

void LinkMonitor::end_isolation() {
  contacts_.clear();
  isolation_.clear();
  strand_->output([this] { transport_.mute(false); });
  publish();
}

// -- Joining

void LinkMonitor::join(std::string address, Done done) {
  executor_(Duration::zero(), [this, strand = strand_, address = std::move(address), done] {
    strand->serve<void>(done, [&] { return check_and_join(address); });
  });
}

coro::Task<Status> LinkMonitor::check_and_join(std::string address) {
  auto response = co_await ask(address, LinkMessage::Kind::members);
  running_seeds_.erase(address);
  const std::optional<Answer> other = response.value_or(std::nullopt);
  const bool is_running = other && (other->has_started || !other->isolation.empty());
  const bool is_newcomer = is_running && !options_.view().has_started;
  if (is_newcomer)
    running_seeds_[address] =
        !other->conflict.empty() ? other->conflict
        : other->isolation.empty()
            ? "the check of the links to " + options_.name_of(other->sender.id) +
                  " and its members has not ended"
            : options_.name_of(other->sender.id) + " has isolated itself: " + other->isolation;
  publish();

  if (!response) co_return unexpected(std::move(response).error());
  if (other && other->sender.id == options_.self.id) co_return Status();
  if (other && !other->conflict.empty()) co_return fail(ErrorCode::state_conflict, other->conflict);
  if (other && !other->isolation.empty())
    co_return fail(ErrorCode::unreachable, "the node has isolated itself: " + other->isolation);
  if (!isolation_.empty() && !is_running)
    co_return fail(ErrorCode::unreachable, "the node is no running member");

  BrokenLinks broken;
  if (other && !other->has_go_members && options_.view().checks_links) {
    std::vector<coro::Pending<Result<BrokenLinks>>> checks;
    for (const LinkNode& node : nodes_to_check(*other))
      checks.push_back(strand_->spawn(check(node)));
    for (auto& pending : checks) {
      GOAKT_CO_TRY(const BrokenLinks more, co_await pending);
      append(broken, more);
    }
  }
  if (broken.empty()) {
    auto joined = is_newcomer && isolation_.empty() ? enter(address, other->sender.id)
                                                    : exchange_members(address);
    GOAKT_CO_CHECK(co_await joined);
    if (is_running) running_seeds_.clear();
    publish();
    co_return Status();
  }
  // A starting node must not let a single member of that cluster join it. Between two starting
  // nodes, there is no telling which one is at fault.
  if (!isolation_.empty() || (running_seeds_.contains(address) && !options_.view().has_started)) {
    add_contact(other->sender);
    isolate(broken, other->members);
  }
  co_return fail(ErrorCode::unreachable, describe(broken, options_.name_of));
}

std::vector<LinkNode> LinkMonitor::nodes_to_check(const LinkMessage& response) const {
  const LinkView view = options_.view();
  std::vector<LinkNode> nodes{response.sender};
  for (const LinkNode& member : response.members) {
    const bool is_joined = isolation_.empty() && has_id(view.members, member.id);
    // A starting node is not to blame for a member that others cannot reach either.
    const bool is_faulty =
        !view.has_started && std::ranges::any_of(response.broken, [&](const BrokenLink& link) {
          return link.from == member.id || link.to == member.id;
        });
    if (member.id != options_.self.id && !is_joined && !is_faulty) nodes.push_back(member);
  }
  return nodes;
}

coro::Task<Result<BrokenLinks>> LinkMonitor::check(LinkNode node) {
  const bool is_running = !checks_[node.id].empty();
  auto outcome = checks_[node.id].add();
  if (!is_running) {
    Probe probed = co_await probe(node, std::nullopt);
    // Its process has just ended, and gossip has not spread that yet.
    if (probed.is_refused) probed.broken.clear();
    if (probed.is_reached) {
      // A member that accepts connections but does not respond is frozen. Its links may be fine.
      const auto response = co_await ask(node.gossip_address(), LinkMessage::Kind::check);
      if (response && *response) append(probed.broken, (*response)->broken);
      if (response && *response && !(*response)->isolation.empty()) probed.broken.clear();
    }
    checks_.extract(node.id).mapped().finish(*strand_, probed.broken);
  }
  co_return co_await outcome;
}

coro::Task<Status> LinkMonitor::exchange_members(std::string address) {
  const bool was_isolated = !isolation_.empty();
  if (was_isolated) strand_->output([this] { transport_.mute(false); });
  auto call = strand_->call<void>(std::bind_front(&Transport::join, &transport_, address));
  Status joined = co_await call;
  if (was_isolated && joined)
    end_isolation();
  else if (!isolation_.empty())
    strand_->output([this] { transport_.mute(true); });
  co_return std::move(joined);
}

coro::Task<Status> LinkMonitor::enter(std::string address, std::string id) {
  const bool is_first = entering_.empty();
  auto outcome = entering_.add();
  if (is_first) {
    const Status joined = co_await exchange_members(address);
    entering_.finish(*strand_, joined);
  }
  Status first = co_await outcome;
  if (is_first) co_return std::move(first);
  const bool is_listed = first && has_id(options_.view().members, id);
  if (!is_listed) co_return co_await exchange_members(address);
  strand_->output([this, address] { transport_.announce(address); });
  co_return Status();
}

coro::Task<> LinkMonitor::rejoin(std::string address) {
  static_cast<void>(co_await check_and_join(address));
  rejoining_.erase(address);
}

void LinkMonitor::add_contact(const LinkNode& node) {
  if (contacts_.size() < kMaxContacts) contacts_.insert(node.gossip_address());
}

}  // namespace goakt::cluster
