#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/members/split_brain_resolver.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/routes/routes.h"

#include <string>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

Json member_names_json(const std::vector<std::string>& ids,
                       const cluster::SplitBrainResolver& resolver) {
  Json json = Json::array();
  for (const std::string& id : ids) json.push_back(resolver.options().name_of(id));
  return json;
}

Prepared prepare_down_unreachable(const Request&, const operations::Cluster& parts) {
  cluster::SplitBrainResolver* const resolver = parts.members.resolver();
  if (resolver == nullptr)
    return problem(Problem::feature_disabled,
                   "only clusters with cluster.store = \"map\" have a split-brain resolver");
  std::string members;
  for (const std::string& id : resolver->status().unreachable)
    members += (members.empty() ? "" : ", ") + parts.members.name_of(id);
  return PlannedChange{"cluster.down-unreachable", parts.members.name(),
                       members.empty() ? "would change nothing: no member is unreachable"
                                       : "would continue without " + members,
                       [resolver]() -> HandlerResult {
                         Json json;
                         json.set("downed",
                                  member_names_json(resolver->down_unreachable(), *resolver));
                         return json_response(json);
                       }};
}

}  // namespace

Json split_brain_json(cluster::SplitBrainResolver& resolver) {
  const cluster::SplitBrainStatus status = resolver.status();
  Json json;
  json.set("strategy", resolver.options().strategy.name());
  json.set("state", cluster::to_string(status.state))
      .set("detail", status.describe(resolver.options().name_of));
  json.set("unreachable", member_names_json(status.unreachable, resolver));
  return json;
}

void add_split_brain_routes(Router& router, const operations::LocalNode& node) {
  router.change("POST", "/v1/cluster/down-unreachable", Role::admin,
                with_part(node, need_cluster, prepare_down_unreachable));
}

}  // namespace goakt::admin
