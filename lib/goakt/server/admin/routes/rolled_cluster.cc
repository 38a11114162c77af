#include "goakt/server/admin/routes/rolled_cluster.h"

#include "goakt/base/async/poll_loop.h"
#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/placement/choose_node.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/node/app_interface.h"
#include "goakt/node/node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/roll/judgement.h"
#include "goakt/server/admin/findings/finding.h"
#include "goakt/server/admin/forwarding/member_outcomes.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/common/listen_address.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <map>
#include <memory>
#include <tuple>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

constexpr std::chrono::seconds kOutcomesTimeout{2};
// The watch of the new version begins after this time, even if its share is still moving.
constexpr std::chrono::seconds kShareTimeout{3};
constexpr std::chrono::milliseconds kSharePollInterval{10};

Request request_of_roll(Request request, const char* method, std::string path) {
  request.method = method;
  request.path = std::move(path);
  request.query.clear();
  request.headers.clear();
  request.body.clear();
  request.dry_run = false;
  return request;
}

OrProblem<Json> call_own_route(const Router& here, Request request) {
  const Response response = here.dispatch(request);
  Json document = Json::parse(response.body).value_or(Json());
  if (response.status >= 300) return problem(Problem::cluster_unavailable, document.text("detail"));
  return document;
}

// Unlike a cordon, the state that an unfinished drain leaves would end with the restart.
bool is_partly_drained(const Json& item, const operations::LocalNode& node) {
  const auto member = find_member(node, item.text("id"));
  if (!member || item.text("state") != "cordoned") return false;
  const auto rules = node.registry()->maintenance.rules().read();
  return rules && std::ranges::none_of(rules->cordons, [&](const auto& cordon) {
           return cluster::is_named(*member, cordon.first);
         });
}

bool is_finding_of(const Json& finding, FindingKind kind) {
  return finding.text("check") == info_of(kind).name;
}

// The drain decides whether enough members are active, and cordons the last one if it is forced.
// Whether a broken kind is the fault of the new version is for the judgement to say.
bool holds_roll_up(const Json& finding) {
  return finding.text("severity") == severity_word(Severity::critical) &&
         !is_finding_of(finding, FindingKind::cordoned) &&
         !is_finding_of(finding, FindingKind::kind_broken);
}

// Unlike the details of a member, this visits no actor.
void add_readiness_of_members(std::vector<roll::SeenMember>& members, const RolledCluster& rolled) {
  std::vector<roll::SeenMember*> present;
  std::vector<cluster::Member> asked;
  for (roll::SeenMember& seen : members) {
    const auto member = find_member(rolled.node, seen.name);
    if (!member || seen.state == "failed" || !serves_admin(*member)) continue;
    present.push_back(&seen);
    asked.push_back(*member);
  }
  Request question = request_of_roll(rolled.request, "GET", "/readyz");
  question.query["verbose"] = "true";
  MemberResponses responses(question, asked, rolled.here, rolled.node, kOutcomesTimeout);
  for (roll::SeenMember* const seen : present) {
    const Response response = responses.next();
    // Any other response is the problem of a member that was not reached.
    seen->responds = response.content_type == kJsonType;
    seen->is_ready = response.status == 200;
  }
}

void add_outcomes_of_members(std::vector<roll::SeenMember>& members,
                             const operations::LocalNode& node) {
  std::vector<roll::SeenMember*> responding;
  std::vector<cluster::Member> asked;
  for (roll::SeenMember& seen : members) {
    const auto member = find_member(node, seen.name);
    if (!member) seen.responds = false;
    if (!seen.responds) continue;
    responding.push_back(&seen);
    asked.push_back(*member);
  }
  std::vector<Result<Outcomes>> responses = ask_for_outcomes(asked, node, kOutcomesTimeout);
  for (std::size_t i = 0; i < responses.size(); ++i) {
    if (responses[i])
      responding[i]->outcomes = *std::move(responses[i]);
    else
      responding[i]->responds = responding[i]->is_ready = false;
  }
}

// The share of a kind comes from the member that has the most.
struct ShareSource {
  std::string member;
  std::uint64_t its_actors = 0;
  std::uint64_t all_actors = 0;
};

std::map<std::string, ShareSource> sources_of_shares(const std::string& target,
                                                     const std::vector<roll::SeenMember>& members) {
  std::map<std::string, ShareSource> sources;
  for (const roll::SeenMember& member : members) {
    for (const KindOutcomes& kind : member.outcomes) {
      if (kind.actors == 0 || (kind.type != KindType::actor && kind.type != KindType::grain))
        continue;
      ShareSource& source = sources[kind.kind];
      source.all_actors += kind.actors;
      if (kind.actors > source.its_actors) source = {member.name, kind.actors, source.all_actors};
    }
  }
  for (const roll::SeenMember& member : members)
    for (const KindOutcomes& kind : member.outcomes)
      if (member.name == target && kind.actors != 0) sources.erase(kind.kind);
  return sources;
}

}  // namespace

OrProblem<roll::Observation> RolledCluster::observe(roll::RollState state) const {
  const auto nodes = call_own_route(here, request_of_roll(request, "GET", "/v1/nodes"));
  if (!nodes) return problem(nodes.error());
  roll::Observation seen;
  for (const Json& item : nodes->items("items"))
    seen.members.push_back(
        {.name = item.text("name"),
         .host = item.text("host"),
         .birthdate = item.text("birthdate"),
         .state = is_partly_drained(item, node) ? "partly drained" : item.text("state"),
         .runs_goaktd = item.text("impl") == "cpp",
         .responds = false,
         .is_ready = false});
  add_readiness_of_members(seen.members, *this);
  // The youngest process is first and the leader last, so that leadership moves only once.
  std::ranges::sort(seen.members, [](const roll::SeenMember& a, const roll::SeenMember& b) {
    return std::tie(a.birthdate, a.name) > std::tie(b.birthdate, b.name);
  });
  if (roll::needs_findings(state)) {
    const auto report = call_own_route(here, request_of_roll(request, "GET", "/v1/cluster/check"));
    if (!report) return problem(report.error());
    for (const Json& finding : report->items("findings"))
      if (holds_roll_up(finding))
        seen.findings.push_back(
            {finding.text("check"), finding.text("detail"),
             is_finding_of(finding, FindingKind::failed) ? finding.text("subject") : ""});
  }
  if (const dmap::MapService* const map = node.registry()->map)
    seen.are_partitions_moving =
        std::ranges::any_of(map->status().partitions,
                            [](const auto& partition) { return partition.owners.size() > 1; });
  if (state >= roll::RollState::drained && state <= roll::RollState::watching)
    add_outcomes_of_members(seen.members, node);
  seen.now = SystemClock::instance().wall();
  return seen;
}

std::string RolledCluster::release(const std::string& name) const {
  const auto member = find_member(node, name);
  if (!member) return {};
  const Response response =
      MemberResponses(request_of_roll(request, "DELETE", "/v1/nodes/self/drain"), {*member}, here,
                      node)
          .next();
  return response.status < 300 ? "" : Json::parse(response.body).value_or(Json()).text("detail");
}

void RolledCluster::give_share(const std::string& name,
                               const std::vector<roll::SeenMember>& members) const {
  const auto target = find_member(node, name);
  if (!target) return;
  const auto rules = node.registry()->maintenance.rules().cached();
  std::vector<operations::OperationPtr> moves;
  for (const auto& [kind, source] : sources_of_shares(name, members)) {
    // A move to a named member would override the rules.
    cluster::PlacedActor any;
    any.kind = kind;
    if (cluster::broken_preference(any, *target, *rules)) continue;
    Request move = request_of_roll(request, "POST", "/v1/placement/move");
    const Json body = {{"from", source.member},
                       {"to", name},
                       {"kind", kind},
                       {"limit", roll::share_of(source.all_actors)},
                       {"requireLossless", true}};
    move.body = body.dump();
    // After a refusal, the kind remains untested, which the result says.
    if (const auto started = call_own_route(here, std::move(move)))
      if (operations::OperationPtr operation = operations.find(started->text("id")))
        moves.push_back(std::move(operation));
  }
  PollLoop poll(kSharePollInterval, kShareTimeout);
  while (!std::ranges::all_of(moves, &operations::Operation::has_finished) && poll.pause()) {
  }
}

std::unique_ptr<roll::ReadinessGate> make_readiness_gate(const Router& here, node::Node& whole) {
  if (std::getenv("KUBERNETES_SERVICE_HOST") == nullptr ||
      !config::topology_of(whole.reloader().settings()).is_cluster)
    return nullptr;
  const operations::LocalNode& node = whole.local();
  const auto observe = [&node](const roll::ReadinessGate::Members& members) {
    std::vector<roll::SeenMember> seen;
    seen.reserve(members.size() + 1);
    for (const cluster::Member& member : members) seen.push_back({.name = member.id.text()});
    seen.push_back({.name = node.id().text()});
    add_outcomes_of_members(seen, node);
    return seen;
  };
  const auto take_share = [&here, &whole](const std::vector<roll::SeenMember>& members) {
    Request request;
    request.caller = roll::ReadinessGate::kCaller;
    request.role = Role::operate;
    const RolledCluster rolled{request, here, whole.local(), whole.operations()};
    rolled.give_share(members.back().name, members);
  };
  // The chart puts the socket on a volume that lasts exactly as long as the pod.
  std::string socket_path = whole.reloader().settings().get(config::kAdminSocket);
  if (socket_path.empty() || socket_path == "auto") socket_path = server::default_socket_path();
  const std::string version = whole.reloader().settings().get(config::kClusterAppVersion);
  const std::string build = goakt::node::interface_of(node.kinds()).build.id();
  return std::make_unique<roll::ReadinessGate>(
      node, whole.health(), roll::ReadinessGate::Actions{observe, take_share},
      roll::TrialFile(socket_path + ".trial", version, build),
      whole.options().log.named("cluster"));
}

}  // namespace goakt::admin
