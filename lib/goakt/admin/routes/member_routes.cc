#include "goakt/admin/routes/member_routes.h"

#include "goakt/admin/admin_metrics.h"
#include "goakt/admin/forwarding/member_request.h"
#include "goakt/admin/routes/grains.h"
#include "goakt/admin/routes/members.h"
#include "goakt/node/node.h"

#include <algorithm>
#include <optional>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

using Members = std::vector<cluster::MemberInfo>;

// The members in a list such as "all" or "self,10.0.0.4:3320", each once.
tl::expected<Members, ProblemDetails> listed_members(std::string_view list, node::Node& node) {
  Members present = present_members(node);
  if (list == "all") return present;
  Members chosen;
  while (!list.empty()) {
    const std::string_view id = list.substr(0, list.find(','));
    list.remove_prefix(std::min(id.size() + 1, list.size()));
    const bool is_self = check_is_this_node(id, node).has_value();
    const auto member = is_self ? std::nullopt : find_member(node, id);
    const auto found = std::find_if(present.begin(), present.end(), [&](const auto& one) {
      return is_self ? one.self : member && one.id == member->id;
    });
    if (found == present.end()) {
      return problem(ProblemDetails(Problem::node_not_found,
                                    "nodes: \"" + std::string(id) + "\" is not a present member")
                         .with_hint("goaktctl members"));
    }
    if (std::none_of(chosen.begin(), chosen.end(),
                     [&](const auto& one) { return one.id == found->id; }))
      chosen.push_back(*found);
  }
  return chosen;
}

// {"node": "10.0.0.4:3320", "document": {...}}, or "problem" instead of "document".
Json member_response_json(const std::string& id, const Response& response) {
  Json json;
  json.set("node", id);
  if (response.is_stream()) {
    json.set("problem",
             ProblemDetails(Problem::peer_unsupported, "streams have one node only").to_json());
  } else if (response.content_type == kJsonType) {  // also the report of a failing health check
    json.set_raw("document", response.body);
  } else if (response.status >= 300) {
    json.set_raw("problem", response.body);
  } else {
    json.set("document", response.body);
  }
  return json;
}

HandlerResult ask_listed(const Request& request, const Router& here, node::Node& node) {
  const auto members = listed_members(request.query_value("nodes"), node);
  if (!members) return problem(members.error());
  MemberResponses responses(request, *members, here, node);
  Json items = Json::array();
  const bool has_records = request.route_path() == kGrainsPath && node.store() != nullptr;
  for (const cluster::MemberInfo& member : *members) {
    Response response = responses.next();
    if (has_records && member.node && !member.node->goaktd) {
      auto listed = list_registered_grains(request, member.node->remoting_address().text(), node);
      response = listed ? *std::move(listed) : listed.error().to_response(request);
    }
    items.push_back(member_response_json(member.id, response));
  }
  return json_response(list_json(std::move(items)));
}

ProblemDetails too_many_waits() {
  return {Problem::rate_limited, "too many requests are waiting for other nodes"};
}

}  // namespace

HandlerResult forward_request(const Request& request, node::Node& node,
                              AdminMetrics& admin_metrics) {
  const auto member = find_goaktd(node, request.target_node);
  if (!member) {
    const char* const hint = node.cluster() == nullptr
                                 ? "use the admin API of that node: goaktctl --endpoint"
                                 : "only a goaktd that is a member supports it; the node may have "
                                   "left or failed: goaktctl members";
    return problem(ProblemDetails(Problem::peer_unsupported, "remoting, the only connection to " +
                                                                 request.target_node +
                                                                 ", does not support this request")
                       .with_hint(hint));
  }
  const auto slot = admin_metrics.begin_wait();
  if (!slot) return problem(too_many_waits());
  return ask_member(request, *member, node);
}

void add_member_routes(Router& router, const Router& here, node::Node& node,
                       AdminMetrics& admin_metrics) {
  const Handler handler = [&here, &node, &admin_metrics](const Request& request) -> HandlerResult {
    if (!request.target_node.empty()) return forward_request(request, node, admin_metrics);
    const auto slot = admin_metrics.begin_wait();
    return slot ? ask_listed(request, here, node) : problem(too_many_waits());
  };
  for (const Route& entry : here.routes())
    if (entry.method == "GET") router.forward(entry, std::max(entry.role, Role::viewer), handler);
}

}  // namespace goakt::admin
