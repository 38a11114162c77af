#pragma once

#include "goakt/admin/rest.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/store/actor_record.h"

#include <memory>
#include <optional>
#include <string_view>

namespace goakt::node {
class Node;
}

namespace goakt::admin {

class AdminMetrics;
class Rates;

inline constexpr std::string_view kGrainsPath = "/v1/grains";

void add_grain_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics,
                      const std::shared_ptr<Rates>& rates);

// Returns the grain of a request that only the node of its activation can handle.
std::optional<GrainId> grain_to_route(const Request& request);
// Returns the record of a grain that is active on another present member. Blocks. Error:
// cluster_unavailable.
tl::expected<std::optional<cluster::ActorRecord>, ProblemDetails> find_grain_elsewhere(
    const GrainId& id, node::Node& node);
// Returns true unless the grain is known not to be durable. Blocks.
bool may_be_durable(const GrainId& id, node::Node& node);
ProblemDetails grain_not_active(const GrainId& id);

// GoAkt (Go) has no request that describes its grains. These respond from the records of the member
// with that remoting address, and require a store of names.
HandlerResult list_registered_grains(const Request& request, std::string_view member,
                                     node::Node& node);
HandlerResult get_registered_grain(const Request& request, std::string_view member,
                                   node::Node& node);

}  // namespace goakt::admin
