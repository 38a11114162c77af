#include "goakt/admin/forwarding/datacenter_routing.h"

#include "goakt/admin/rest.h"
#include "goakt/base/address.h"
#include "goakt/datacenter/datacenters.h"
#include "goakt/datacenter/selection.h"
#include "goakt/node/node.h"

#include <algorithm>
#include <string_view>

namespace goakt::admin {

namespace {

constexpr std::string_view kActorsPath = "/v1/actors/";

// The actor in /v1/actors/NAME[/ACTION] or /v1/tree?root=NAME.
struct ActorInRequest {
  std::string name;
  std::string action;

  explicit ActorInRequest(const Request& request) {
    if (request.path == "/v1/tree") name = request.query_value("root");
    if (!request.path.starts_with(kActorsPath)) return;
    const std::string_view rest = std::string_view(request.path).substr(kActorsPath.size());
    const auto slash = std::min(rest.find('/'), rest.size());
    action = rest.substr(slash);
    if (!percent_decode(rest.substr(0, slash), name)) name.clear();
  }

  void replace(Request& request, std::string_view other) const {
    if (request.path == "/v1/tree")
      request.query["root"] = other;
    else
      request.path = std::string(kActorsPath) + percent_encode(other) + action;
  }
};

}  // namespace

tl::expected<std::optional<std::string>, ProblemDetails> route_to_datacenter(Request& request,
                                                                             node::Node& node) {
  if (node.datacenters() == nullptr) return std::nullopt;
  const ActorInRequest named(request);
  const auto [actor, place] = datacenter::split_name(named.name);
  if (actor.empty()) return std::nullopt;
  if (node.datacenters()->is_self(place)) {
    named.replace(request, actor);
    return std::nullopt;
  }
  const std::string_view path = actor.substr(actor.starts_with('/') ? 1 : 0);
  std::string top(path.substr(0, path.find('/')));
  if (place.empty()) {
    const bool may_leave =
        request.role >= Role::operate && path == actor &&
        (request.is_safe() || named.action == "/messages" || named.action == "/ask");
    if (!may_leave) return std::nullopt;
    const auto here = node.find(actor, NameMatch::unambiguous);
    if (here || here.error().is(ErrorCode::ambiguous_name)) return std::nullopt;
  } else {
    top.append("@").append(place);
  }
  const auto pid = node.system().actor_of(top);
  // The routes of this node report a missing actor, or ignore it if the request says so. They
  // would not have the hint that a datacenter could not be searched.
  if (pid ? pid->is_local()
          : pid.error().is(ErrorCode::actor_not_found) && pid.error().hint().empty())
    return std::nullopt;
  if (!pid) return problem(pid.error());
  named.replace(request, actor);
  return std::string(Address::parse(pid->path()).value_or(Address()).host_port());
}

}  // namespace goakt::admin
