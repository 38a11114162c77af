#pragma once

#include "goakt/admin/rest.h"
#include "goakt/base/grain_id.h"
#include "goakt/cluster/store/actor_record.h"

#include <memory>
#include <optional>

namespace goakt::node {
class Node;
}

namespace goakt::admin {

class AdminMetrics;
class Rates;

void add_grain_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics,
                      const std::shared_ptr<Rates>& rates);

// Returns the record of a grain that is active on another present member. Blocks. Error:
// cluster_unavailable.
tl::expected<std::optional<cluster::ActorRecord>, ProblemDetails> find_grain_elsewhere(
    const GrainId& id, node::Node& node);
// Returns true unless the grain is known not to be durable. Blocks.
bool may_be_durable(const GrainId& id, node::Node& node);
ProblemDetails grain_not_active(const GrainId& id);

}  // namespace goakt::admin
