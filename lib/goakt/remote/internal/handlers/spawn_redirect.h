#pragma once

#include "goakt/base/result.h"

#include <internal/remoting.pb.h>
#include <optional>

namespace goakt::remote {

class HandlerContext;

// Passes a spawn that this node cannot run on to another member; with `needs_go`, to one that runs
// GoAkt (Go). GoAkt chooses a member regardless of kinds and cordons and tries no second one, but
// accepts any address in the response. Returns nothing if no member can run the actor, or if a
// goaktd has sent the request, which chooses again itself. Blocks.
std::optional<Result<internalpb::RemoteSpawnResponse>> redirect_spawn(
    const HandlerContext& node, internalpb::RemoteSpawnRequest request, bool needs_go);

}  // namespace goakt::remote
