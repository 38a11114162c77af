#pragma once

#include "goakt/actor/ask_future.h"
#include "goakt/actor/pid.h"
#include "goakt/admin/rest.h"

#include <cstdint>
#include <functional>
#include <string>

namespace goakt {
struct Kind;
}

namespace goakt::node {
class Node;
}

namespace goakt::admin {

class AdminMetrics;

// Returns the actor's kind, or null if it is unknown. It may have to ask another node.
using KindOf = std::function<const Kind*()>;

// When a tell has succeeded.
enum class TellEnd : std::uint8_t {
  accepted,   // The message is on its way.
  committed,  // Its changes are stored, because the receiver may be durable; see commit.h.
};

// The actor or grain to which a request sends its message, on this node or another.
struct Receiver {
  std::string noun;  // "actor" or "grain"
  std::string name;
  KindOf kind;
  // Called before a tell, to find out what it has to wait for. It may activate a grain.
  std::function<tl::expected<TellEnd, ProblemDetails>()> prepare_tell;
  std::function<Status(Message)> tell;
  std::function<Result<AskFuture>(Message, Duration timeout)> ask;
  // Returns true if it waits until its node can reach the store of names.
  std::function<bool()> is_paused;
};

// For the actor {name} of the request.
Receiver actor_receiver(const Request& request, const Pid& pid, KindOf kind, node::Node& node);

// The common part of requests that send a message.
Prepared plan_tell(const Request& request, const Receiver& to, node::Node& node,
                   AdminMetrics& admin_metrics);
Prepared plan_ask(const Request& request, const Receiver& to, node::Node& node,
                  AdminMetrics& admin_metrics);

}  // namespace goakt::admin
