#include "goakt/remote/internal/handlers/ask_batch.h"

#include "goakt/remote/internal/handlers/incoming_ask.h"
#include "goakt/remote/internal/payloads.h"

#include <utility>
#include <vector>

namespace goakt::remote {

namespace {

// Runs the asks of one incoming batch in sequence, and responds with all replies or with the first
// error. It then deletes itself. It is owned by the pending ask, or else by the thread in step().
class AskBatchRunner final : public IncomingAsk {
 public:
  AskBatchRunner(HandlerContext& node, AskBatch batch, Responder responder)
      : IncomingAsk(node),
        node_owner_(node.shared_from_this()),
        batch_(std::move(batch)),
        responder_(std::move(responder)) {}

  // Starts the next ask or, after the last one, responds. May delete the object.
  void step() {
    if (replies_.size() == batch_.batch.messages.size()) return respond();
    const wire::RemoteMessage& next = batch_.batch.messages[replies_.size()];
    ConnectionHandles none;
    start({.sender = next.sender, .receiver = next.receiver, .payload = next.payload},
          {batch_.context, batch_.batch.timeout, batch_.deadline, batch_.is_from_goaktd}, none);
  }

 private:
  void on_success(Message reply) override {
    replies_.push_back(std::move(reply));
    step();
  }

  void on_failure(const wire::RemoteError& error) override {
    responder_.fail(error);
    delete this;
  }

  void respond() {
    std::vector<wire::OutgoingPayload> payloads;
    payloads.reserve(replies_.size());
    for (const Message& reply : replies_) {
      auto payload = encode(node_.serializers(), reply);
      if (!payload) return fail_to_reply(payload.error());
      payloads.push_back(*std::move(payload));
    }
    wire::Buffer frame;
    if (Status written = wire::append_ask_response(frame, payloads); !written)
      return fail_to_reply(written.error());
    responder_.send(net::Bytes::own(std::move(frame)));
    delete this;
  }

  const std::shared_ptr<HandlerContext> node_owner_;
  const AskBatch batch_;
  Responder responder_;
  std::vector<Message> replies_;
};

}  // namespace

void run_ask_batch(HandlerContext& node, AskBatch batch, Responder responder) {
  (new AskBatchRunner(node, std::move(batch), std::move(responder)))->step();
}

}  // namespace goakt::remote
