#pragma once

#include "goakt/base/grain_id.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/routes/mailbox.h"

#include <memory>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::admin {

class Rates;

void add_grain_routes(Router& router, const operations::LocalNode& node,
                      const schema::CurrentTypes& types, const std::shared_ptr<Rates>& rates);

// Errors: grain_not_registered, and those of GrainId::validate().
[[nodiscard]] Status check_can_activate(const GrainId& id, const operations::LocalNode& node);
// Waits until a grain is active on some member. Without that, the sender of a tell would not learn
// of an unknown kind, or of an activation that fails. Problems: those of a call.
OrProblem<void> activate_for_tell(const GrainId& id, const Request& request,
                                  const operations::LocalNode& node);
// Returns true unless the grain is known not to be durable. Blocks.
bool may_be_durable(const GrainId& id, const operations::LocalNode& node);

}  // namespace goakt::admin
