#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/remote/internal/handler_context.h"
#include "goakt/remote/request.h"

#include <functional>
#include <memory>
#include <utility>

namespace goakt::remote {

// Waits for the reply to an ask that this node makes on behalf of another node or a client, and
// sends that reply as the response to their request. Create the object with `new`; it deletes
// itself in on_reply().
class PendingAsk final : public RemoteAskHandler {
 public:
  // Sends the response for a reply, or returns the error to send.
  using Respond = std::function<Status(Result<Message> reply, Responder&)>;

  PendingAsk(HandlerContext& node, Responder responder, bool is_from_goaktd, Respond respond)
      : RemoteAskHandler(&node.asks),
        node_(node.shared_from_this()),
        responder_(std::move(responder)),
        is_from_goaktd_(is_from_goaktd),
        respond_(std::move(respond)) {}

  void on_reply(Result<Message> reply) override {
    const std::unique_ptr<PendingAsk> self(this);
    const Status sent = respond_(std::move(reply), responder_);
    if (sent) return;
    responder_.fail(is_from_goaktd_ ? wire::to_remote_whole(sent.error())
                                    : wire::to_remote(RemoteCode::internal_error, sent.error()));
  }

 private:
  const std::shared_ptr<HandlerContext> node_;  // owns the group of the ask
  Responder responder_;
  const bool is_from_goaktd_;
  const Respond respond_;
};

}  // namespace goakt::remote
