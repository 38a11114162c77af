#pragma once

#include "goakt/actor/message/context.h"
#include "goakt/actor/pid.h"
#include "goakt/base/grain_id.h"
#include "goakt/remote/wire/sentinel.h"

namespace goakt::remote {

class HandlerContext;

// Delivers an asynchronous request of a GoAkt (Go) actor as an ask, and tells that actor the reply
// or the error. A request does not carry its timeout, so that of the system's asks applies.
// `receiver` is empty if it does not exist. Does not block. Returns false, and does nothing, if
// the reply should not go to an actor on another node.
bool answer_async_request(HandlerContext& node, const Pid& receiver, wire::AsyncRequest request,
                          ContextRef context);
bool answer_async_request(HandlerContext& node, const GrainId& receiver, wire::AsyncRequest request,
                          ContextRef context);

}  // namespace goakt::remote
