#include "goakt/remote/internal/handlers/async_request.h"

#include "goakt/actor/messages.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/checked_time.h"
#include "goakt/remote/internal/handler_context.h"

#include <google/protobuf/empty.pb.h>

#include <memory>
#include <string>
#include <utility>

namespace goakt::remote {

namespace {

// Sends the result of a local ask to the remote actor whose AsyncRequest started the ask, as an
// AsyncResponse. The ask owns this object, which deletes itself when the ask ends.
class AsyncResponder final : public RemoteAskHandler {
 public:
  AsyncResponder(HandlerContext& node, const Pid& requester, std::string correlation_id)
      : RemoteAskHandler(&node.asks),
        node_(node.shared_from_this()),
        requester_(requester),
        correlation_id_(std::move(correlation_id)) {}

  void on_reply(Result<Message> reply) override {
    const std::unique_ptr<AsyncResponder> self(this);
    if (!node_->check_enabled()) return;
    // GoAkt has no Ack, and reports a suspended actor as one that has stopped.
    if (reply && reply->is<Ack>()) reply = Message::make<google::protobuf::Empty>();
    if (!reply && reply.error().code() == ErrorCode::suspended) reply = fail(ErrorCode::dead);
    // A reply that cannot be encoded becomes an error, too.
    const Status sent = reply ? send(*std::move(reply), {}) : unexpected(std::move(reply).error());
    if (!sent) static_cast<void>(send(Message(), sent.error().message()));
  }

 private:
  Status send(Message reply, std::string error) const {
    return requester_.tell(Message::make<wire::AsyncResponse>(
        wire::AsyncResponse{correlation_id_, std::move(reply), std::move(error)}));
  }

  const std::shared_ptr<HandlerContext> node_;
  const Pid requester_;
  const std::string correlation_id_;
};

template <class Receiver>
bool answer_request_to(HandlerContext& node, const Receiver& receiver, wire::AsyncRequest request,
                       ContextRef context) {
  if (request.reply_kind != wire::ReplyKind::actor) return false;
  const Pid requester = node.sender(request.reply_to);
  if (!requester || requester.is_local()) return false;
  auto* const responder = new AsyncResponder(node, requester, std::move(request.correlation_id));
  if (receiver == Receiver()) {
    responder->on_reply(fail(ErrorCode::address_not_found));
    return true;
  }
  if (context) request.message = std::move(request.message).with_whole_context(std::move(context));
  const TimePoint limit =
      time_after(node.runtime.clock().now(), node.runtime.options().ask_timeout);
  node.runtime.ask(receiver, std::move(request.message), requester, limit, *responder);
  return true;
}

}  // namespace

bool answer_async_request(HandlerContext& node, const Pid& receiver, wire::AsyncRequest request,
                          ContextRef context) {
  return answer_request_to(node, receiver, std::move(request), std::move(context));
}

bool answer_async_request(HandlerContext& node, const GrainId& receiver, wire::AsyncRequest request,
                          ContextRef context) {
  return answer_request_to(node, receiver, std::move(request), std::move(context));
}

}  // namespace goakt::remote
