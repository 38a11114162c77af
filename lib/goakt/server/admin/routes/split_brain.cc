#include "goakt/cluster/members/io/authority.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/routes/routes.h"

#include <functional>
#include <string>
#include <utility>

namespace goakt::admin {

namespace {

Json member_names_json(const auto& ids, const operations::LocalNode& node) {
  Json json = Json::array();
  for (const auto& id : ids) json.push_back(node.name_of(id));
  return json;
}

Prepared prepare_down_unreachable(const operations::LocalNode& node, const Request&,
                                  const operations::Cluster& joined) {
  const auto split = joined.authority.split_brain();
  if (!split)
    return problem(Problem::feature_disabled,
                   "only clusters with cluster.store = \"map\" have a split-brain resolver");
  std::string members;
  for (const std::string& id : split->unreachable)
    members += (members.empty() ? "" : ", ") + node.name_of(id);
  return PlannedChange{"cluster.down-unreachable", node.name(),
                       members.empty() ? "would change nothing: no member is unreachable"
                                       : "would continue without " + members,
                       [&node, &authority = joined.authority]() -> HandlerResult {
                         Json json;
                         json.set("downed", member_names_json(authority.down_unreachable(), node));
                         return json_response(json);
                       }};
}

}  // namespace

Json split_brain_json(const cluster::SplitBrainStatus& status, const operations::LocalNode& node) {
  const auto name_of = [&](std::string_view id) { return node.name_of(id); };
  Json json;
  json.set("strategy", status.strategy);
  json.set("state", cluster::to_string(status.state)).set("detail", status.describe(name_of));
  json.set("unreachable", member_names_json(status.unreachable, node));
  return json;
}

void add_split_brain_routes(Router& router, const operations::LocalNode& node) {
  router.change(
      "POST", "/v1/cluster/down-unreachable", Role::admin,
      with_part(node, need_cluster, std::bind_front(prepare_down_unreachable, std::cref(node))));
}

}  // namespace goakt::admin
