#pragma once

#include "goakt/plugin/schema/message_types.h"
#include "goakt/server/admin/rest.h"

namespace goakt::operations {
class LocalNode;
}

// GET /v1/state/actors as a query of the indexes of one kind.
namespace goakt::admin {

// Returns true if the request has a parameter that only a query has.
bool is_state_query(const Request& request);

// Responds with a page or a count. Blocks.
HandlerResult query_states(const Request& request, const operations::LocalNode& node,
                           const schema::CurrentTypes& types);

}  // namespace goakt::admin
