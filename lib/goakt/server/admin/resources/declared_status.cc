#include "goakt/server/admin/resources/declared_status.h"

#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/ports/tree_inventory.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/resources/recent_records.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace goakt::admin {

namespace {

constexpr std::size_t kShownDifferences = 10;

// The state and the reason of an actor that does not run.
std::pair<const char*, std::string> why_not_running(const std::string& path,
                                                    const DeclaredReports& reports,
                                                    const records::Snapshot& snapshot) {
  using declarations::Hold;
  const auto hold = declarations::hold_of(snapshot, path);
  if (hold == Hold::retired) return {"restarting", "its kind or its options have changed"};
  if (hold == Hold::stopped)
    return {"stopped", "an operator has stopped it; apply starts it again"};
  if (hold) return {"passivated", "it has been passivated; apply starts it again"};
  if (reports.observed.taken.contains(path))
    return {"failing", "an actor of another kind has its name"};
  if (const auto found = reports.troubles.find(path); found != reports.troubles.end())
    return {found->second.is_unplaced ? "unplaced" : "failing", found->second.reason};
  const std::string parent = declarations::parent_of(path);
  if (parent.empty() || reports.observed.running.contains(parent))
    return {"starting", "no member runs it yet"};
  return {why_not_running(parent, reports, snapshot).first, "it waits for its parent " + parent};
}

// A member that runs GoAkt (Go) does not report, so the registry tells what it runs.
void add_actors_of_go_members(const operations::LocalNode& node, declarations::Observed& observed) {
  const cluster::ClusterView view = node.view();
  if (node.registry() == nullptr || !cluster::is_mixed(view)) return;
  const cluster::PlacementService& placement = node.registry()->maintenance.placement();
  const auto actors = coro::block_on([&] { return placement.find_actors(); });
  observed.is_complete = observed.is_complete && actors.has_value();
  if (!actors) return;
  for (const cluster::PlacedActor& actor : *actors)
    if (const cluster::Member* const member = view.find(actor.node);
        member != nullptr && !serves_admin(*member))
      observed.running.emplace(actor.name, true);
}

}  // namespace

Json own_declared_report(const operations::LocalNode& node) {
  const records::Snapshot snapshot = recent_records(node);
  // Cordons and weights are declared too, and the cluster agrees once all members have reported.
  if (node.registry() != nullptr) node.registry()->maintenance.catch_up_with_rules();
  const declarations::Wanted wanted = declarations::wanted_actors(
      declarations::declarations_in(snapshot), node.view(), node.registry() != nullptr);
  const LocalActors local_actors(node.system());
  const auto has_state = [](const TreeMember& member) { return member.state != StateInMove::none; };
  Json report = {{"stateful", Json::array()},
                 {"stateless", Json::array()},
                 {"taken", Json::array()},
                 {"troubles", Json::array()}};
  for (const auto& [path, actor] : wanted.actors) {
    const Pid pid = local_actors.find(path);
    if (!pid || pid.is_stopping() ||
        declarations::hold_of(snapshot, path) == declarations::Hold::retired)
      continue;
    const char* const list = !names::is_same_type(pid.kind(), actor.declared().kind) ? "taken"
                             : std::ranges::any_of(inventory_of(pid), has_state)     ? "stateful"
                                                                                     : "stateless";
    report[list].push_back(path);
  }
  // Many actors have the same trouble, and the size of a member's response is limited.
  std::map<std::pair<bool, std::string>, std::vector<std::string>> troubles;
  for (const auto& [path, trouble] : node.declared()->troubles())
    troubles[{trouble.is_unplaced, trouble.reason}].push_back(path);
  for (const auto& [trouble, paths] : troubles)
    report["troubles"].push_back(
        {{"unplaced", trouble.first}, {"reason", trouble.second}, {"actors", Json(paths)}});
  return report;
}

DeclaredReports collect_declared_reports(const Request& request, const Router& here,
                                         const operations::LocalNode& node) {
  Request question;
  question.method = "GET";
  question.path = "/v1/declared-actors/here";
  question.caller = request.caller;
  question.role = request.role;
  question.request_id = request.request_id;
  std::vector<cluster::Member> members = present_members(node);
  std::erase_if(members,
                [](const cluster::Member& one) { return !one.is_self && !serves_admin(one); });
  MemberResponses responses(question, members, here, node);
  DeclaredReports reports;
  declarations::Observed& observed = reports.observed;
  for (const cluster::Member& member : members) {
    const Response response = responses.next();
    if (response.status != 200) reports.silent.push_back(member.name);
    const Json report = Json::parse(response.body).value_or(Json());
    for (const Json& path : report.items("stateful")) observed.running[path.text()] = true;
    for (const Json& path : report.items("stateless")) observed.running.emplace(path.text(), false);
    for (const Json& path : report.items("taken")) observed.taken.insert(path.text());
    for (const Json& trouble : report.items("troubles"))
      for (const Json& path : trouble.items("actors"))
        reports.troubles[path.text()] = {trouble.is_true("unplaced"), trouble.text("reason")};
  }
  observed.is_complete = reports.silent.empty();
  add_actors_of_go_members(node, observed);
  return reports;
}

Json declared_status(const Request& request, const Router& here,
                     const operations::LocalNode& node) {
  // A hold that ends later belongs to an actor that the members may still report.
  const records::Snapshot snapshot = recent_records(node);
  const DeclaredReports reports = collect_declared_reports(request, here, node);
  const declarations::Declarations all = declarations::declarations_in(snapshot);
  const declarations::Wanted wanted =
      declarations::wanted_actors(all, node.view(), node.registry() != nullptr);
  const std::string_view source = request.query_value("source");
  std::map<std::string, std::vector<std::string>> paths;  // by key
  for (const auto& [path, actor] : wanted.actors) paths[actor.key()].push_back(path);

  const auto holds = snapshot.list(declarations::kHolds);
  const auto stopping = std::ranges::count(holds, declarations::Hold::retired,
                                           &records::Record<declarations::Hold>::value);
  bool agrees = stopping == 0 && reports.silent.empty();
  Json items = Json::array();
  for (const auto& [key, declared] : all) {
    if (!source.empty() && declared.source != source) continue;
    Json differences = Json::array();
    std::size_t missing = 0;
    for (const std::string& path : paths[key]) {
      if (reports.observed.running.contains(path)) continue;
      const auto [state, reason] = why_not_running(path, reports, snapshot);
      agrees = agrees && std::string_view(state) == "passivated";
      if (++missing <= kShownDifferences)
        differences.push_back({{"actor", path}, {"state", state}, {"reason", reason}});
    }
    if (missing == 0 && query_flag(request, "differing")) continue;
    items.push_back({{"name", key},
                     {"actorKind", declared.kind},
                     {"source", declared.source},
                     {"wanted", paths[key].size()},
                     {"running", paths[key].size() - missing},
                     {"differences", std::move(differences)}});
  }
  Json status = list_json(std::move(items));
  status.set("stopping", stopping).set("silent", Json(reports.silent)).set("agrees", agrees);
  return status;
}

}  // namespace goakt::admin
