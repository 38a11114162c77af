#include "goakt/admin/api/actor_json.h"
#include "goakt/admin/api/member_request.h"
#include "goakt/admin/api/query_values.h"
#include "goakt/admin/routes/datacenters.h"
#include "goakt/admin/routes/members.h"
#include "goakt/admin/routes/routes.h"
#include "goakt/base/pending_call.h"
#include "goakt/cluster/members/split_brain_resolver.h"
#include "goakt/discovery/peer_finder.h"
#include "goakt/node/node.h"
#include "goakt/node/remoting.h"
#include "goakt/remoting/peer.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <future>
#include <string>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

using gossip::State;

Json cluster_json(node::Node& node) {
  const cluster::Membership& cluster = *node.cluster();
  std::array<std::size_t, 4> counts{};
  for (const auto& view : cluster.members()) ++counts[static_cast<std::size_t>(view.state)];
  Json members;
  for (const State state : {State::alive, State::suspect, State::dead, State::left})
    members.set(state_word(state), counts[static_cast<std::size_t>(state)]);
  const auto facts = cluster.gossip_stats();
  Json json;
  json.set("kind", "Cluster").set("system", node.system().name()).set("node", cluster.id());
  json.set("leader", cluster.leader()).set("members", std::move(members));
  json.set("quorum", cluster.quorum()).set("hasQuorum", cluster.has_quorum());
  json.set("healthScore", facts.health).set("newsQueued", facts.queued);
  if (cluster.resolver() != nullptr) json.set("splitBrain", split_brain_json(node));
  add_datacenter(json, node);
  if (node.map() != nullptr) json.set("partitions", partition_counts(node));
  return json;
}

// Collects what is wrong with the cluster, as this member sees it.
class ClusterCheck {
 public:
  void expect(bool is_healthy, std::string_view check, std::string detail) {
    if (is_healthy) return;
    Json finding;
    finding.set("check", check).set("detail", detail);
    findings_.push_back(std::move(finding));
  }

  Json result() && {
    Json json;
    json.set("healthy", findings_.items().empty()).set("findings", std::move(findings_));
    return json;
  }

 private:
  Json findings_ = Json::array();
};

// Dead letters per second on this node in the last minute.
double dead_letters_rate(const ActorSystem& system) {
  constexpr std::chrono::minutes kPeriod{1};
  DeadletterQuery all;
  all.limit = SIZE_MAX;
  const auto letters = system.dead_letters(all);
  const WallTime begin = SystemClock::instance().wall() - kPeriod;
  const auto recent = std::count_if(letters.begin(), letters.end(), [begin](const Deadletter& one) {
    return one.send_time >= begin;
  });
  return static_cast<double>(recent) / static_cast<double>(std::chrono::seconds(kPeriod).count());
}

// Gossip has a port of its own, so it also works with a member whose actors cannot be reached.
void check_remoting(ClusterCheck& check, const std::vector<cluster::MemberInfo>& members,
                    const node::Node& node) {
  constexpr std::chrono::seconds kTimeout{3};
  std::vector<std::pair<std::string, std::future<Result<std::uint64_t>>>> responses;
  for (const cluster::MemberInfo& member : members) {
    if (member.self || member.state != State::alive || !member.node ||
        member.node->remoting_port == 0)
      continue;
    const remoting::Peer peer(node.remoting()->client(), member.node->host,
                              member.node->remoting_port, kTimeout);
    responses.emplace_back(member.id,
                           begin_call<std::uint64_t>([&](auto done) { peer.load(done); }));
  }
  for (auto& [id, response] : responses)
    if (const auto load = response.get(); !load)
      check.expect(false, "responds",
                   id + " does not respond to remoting (" + load.error().message() +
                       "); check its port, remoting.compression and tls.*");
}

HandlerResult check_cluster(const Request& request, node::Node& node) {
  if (node.cluster() == nullptr) return problem(not_clustered());
  const auto min_members = query_number(request, "minMembers", 1, 1, 100'000);
  if (!min_members) return problem(min_members.error());
  const auto settled = query_number(request, "settledMs", 0, 0, 86'400'000);
  if (!settled) return problem(settled.error());
  double max_rate = -1;
  if (const auto text = request.query_value("maxDeadLettersRate"); !text.empty()) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), max_rate);
    if (error != std::errc() || end != text.data() + text.size() || !(max_rate >= 0))
      return problem(Problem::invalid_argument,
                     "maxDeadLettersRate must be a number of at least 0");
  }

  ClusterCheck check;
  const cluster::Membership& cluster = *node.cluster();
  check.expect(cluster.has_quorum(), "quorum",
               std::to_string(cluster.size()) + " of " + std::to_string(cluster.quorum()) +
                   " members are present");
  if (cluster.resolver() != nullptr) {
    const auto split = cluster.resolver()->status();
    check.expect(split.runs_actors() && split.unreachable.empty(), "split-brain", split.describe());
    for (const std::string& id : split.misconfigured)
      check.expect(false, "split-brain",
                   id + " has another strategy, quorum or timeout than " + node.id() +
                       ", so both sides of a split may continue; check cluster.split-brain.*");
  }
  check.expect(!node.is_paused(), "names",
               "the store of names does not respond; the actors of " + node.id() + " are paused");
  check.expect(!cluster.leader().empty(), "leader", "there is no leader");
  for (const discovery::ProviderStatus& provider : node.peer_finder()->status())
    if (provider.failing_since)
      check.expect(false, "discovery",
                   provider.provider + " has failed since " + time_text(*provider.failing_since) +
                       ": " + provider.last_error);
  for (const std::string& finding : datacenter_findings(node))
    check.expect(false, "datacenter", finding);
  check.expect(cluster.size() >= static_cast<std::size_t>(*min_members), "members",
               std::to_string(cluster.size()) + " members are present, fewer than " +
                   std::to_string(*min_members));
  const std::vector<cluster::MemberInfo> members = cluster.members();
  const cluster::StoreUsers users = cluster::find_store_users(members);
  for (const std::string& id : users.another)
    check.expect(false, "names",
                 id + " registers the names of its actors in another store than " + node.id() +
                     ", so they can exist twice; check cluster.etcd.endpoints");
  for (const std::string& id : users.none)
    check.expect(
        false, "names",
        id + " cannot register names: it is starting, or the store does not respond to it");
  const auto is_in_service = [&node](const cluster::MemberInfo& member) {
    const std::string_view state = member_state(member, node);
    return member.is_present() && state != "cordoned" && state != "draining" && state != "drained";
  };
  check.expect(std::ranges::any_of(members, is_in_service), "active",
               "all members are cordoned, so actors can neither be placed nor relocated");
  const WallTime now = SystemClock::instance().wall();
  for (const auto& member : members) {
    check.expect(!query_flag(request, "noDrains") || member_state(member, node) != "draining",
                 "drains", member.id + " is being drained");
    check.expect(member.state != State::suspect, "responds", member.id + " does not respond");
    check.expect(member.state != State::dead, "responds", member.id + " has failed");
    check.expect(now - member.since >= std::chrono::milliseconds(*settled), "settled",
                 member.id + " became " + std::string(state_word(member.state)) + " at " +
                     time_text(member.since));
  }
  check_remoting(check, members, node);
  if (max_rate >= 0) {
    const double rate = dead_letters_rate(node.system());
    check.expect(rate <= max_rate, "dead-letters",
                 std::to_string(rate) + " per second on " + node.id() + " in the last minute");
  }
  return json_response(std::move(check).result());
}

// An actor and its node. `document` is the document Actor that the node has sent.
Json place_json(const Json& document) {
  Json json;
  for (const char* const key : {"name", "actorKind", "node", "address", "state"})
    json.set(key, document.text(key));
  json.set("source", "live");
  return json;
}

// What the registry alone says about an actor, because its node does not respond.
Json registered_place(std::string_view name, const std::string& host_port, node::Node& node) {
  Json json;
  json.set("name", name).set("node", node.member_id(host_port));
  json.set("address", "goakt://" + std::string(node.system().name()) + "@" + host_port + "/" +
                          std::string(name));
  json.set("source", "registry");
  return json;
}

// Finds the nodes that run an actor of that name. If the cluster has an actor registry, the
// registry knows the node of a top-level actor; otherwise all members are asked.
HandlerResult find_node_of_actor(const Request& request, const Router& here, node::Node& node) {
  if (node.cluster() == nullptr) return problem(not_clustered());
  const std::string_view name = request.query_value("actor");
  if (name.empty()) return problem(Problem::invalid_argument, "the parameter actor is required");
  const std::string_view top = name.substr(0, name.find('/'));
  auto owner = node.find_other_node(top);
  if (!owner) return problem(owner.error());
  std::vector<cluster::MemberInfo> asked = present_members(node);
  if (*owner)
    std::erase_if(asked, [&](const cluster::MemberInfo& member) {
      return !member.node || member.node->remoting_address().text() != **owner;
    });

  Request about_actor = request;
  about_actor.path = "/v1/actors/" + percent_encode(name);
  about_actor.query.clear();
  MemberResponses responses(std::move(about_actor), asked, here, node);
  Json items = Json::array();
  std::string failures;
  for (const cluster::MemberInfo& member : asked) {
    const Response response = responses.next();
    const auto document = Json::parse(response.body);
    if (response.status == 200 && document)
      items.push_back(place_json(*document));
    else if (response.status != 404 && response.status != http_status(Problem::peer_unsupported))
      failures += (failures.empty() ? "" : "; ") +
                  (document ? document->text("detail") : member.id + ": invalid response");
  }
  // The actor may have left this node while the members were asked.
  if (items.items().empty() && !*owner) owner = node.find_other_node(top);
  if (!owner) return problem(owner.error());
  if (items.items().empty() && *owner) items.push_back(registered_place(name, **owner, node));
  if (!items.items().empty()) return json_response(list_json(std::move(items)));
  if (!failures.empty()) return problem(Problem::node_unreachable, std::move(failures));
  return problem(ProblemDetails(Problem::actor_not_found,
                                "no actor named \"" + std::string(name) + "\" on any node")
                     .with_hint("names are case sensitive: goaktctl tree"));
}

}  // namespace

void add_cluster_routes(Router& router, node::Node& node) {
  router.add("GET", "/v1/cluster", Role::viewer, [&node](const Request&) -> HandlerResult {
    if (node.cluster() == nullptr) return problem(not_clustered());
    return json_response(cluster_json(node));
  });
  router.add("GET", "/v1/cluster/check", Role::viewer,
             [&node](const Request& request) { return check_cluster(request, node); });
  router.add("GET", "/v1/partitions/lookup", Role::viewer,
             [&router, &node](const Request& request) {
               return find_node_of_actor(request, router, node);
             });
}

}  // namespace goakt::admin
