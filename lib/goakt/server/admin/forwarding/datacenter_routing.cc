#include "goakt/server/admin/forwarding/datacenter_routing.h"

#include "goakt/base/address.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/selection.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/server/admin/rest.h"

#include <string_view>

namespace goakt::admin {

OrProblem<std::optional<std::string>> route_to_datacenter(std::string& name, const Request& request,
                                                          const operations::LocalNode& node) {
  if (node.datacenters() == nullptr) return std::nullopt;
  const auto [actor, place] = datacenter::split_name(name);
  if (actor.empty()) return std::nullopt;
  if (node.datacenters()->is_self(place)) {
    name.resize(actor.size());
    return std::nullopt;
  }
  const std::string_view path = actor.substr(actor.starts_with('/') ? 1 : 0);
  std::string top(path.substr(0, path.find('/')));
  if (place.empty()) {
    const bool may_leave = request.role >= Role::operate && path == actor &&
                           (request.is_safe() || request.route->is_call);
    if (!may_leave) return std::nullopt;
    const auto here = find_here(node, actor, NameMatch::unambiguous);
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
  name.resize(actor.size());
  return std::string(Address::parse(pid->path()).value_or(Address()).host_port());
}

}  // namespace goakt::admin
