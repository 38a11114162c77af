#include "goakt/remoting/internal/handlers/ask_batch.h"

#include "goakt/base/address.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/errors.h"
#include "goakt/remoting/internal/payloads.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace goakt::remoting {

namespace {

constexpr std::string_view kTimedOut = "request timed out";
constexpr std::string_view kPastDeadline = "context deadline exceeded\nrequest timed out";

wire::RemoteError remote_send_failure(RemoteCode code, std::string_view text) {
  return {code, "remote send failed\n" + std::string(text)};
}

// Runs one batch and deletes itself at its end. It is owned by the thread that runs step() or,
// while an ask is pending, by that ask, which calls on_reply() exactly once: with the reply or an
// error.
class AskBatchRunner final : public RemoteAskHandler {
 public:
  AskBatchRunner(LocalNode& node, AskBatch batch, Responder responder)
      : node_owner_(node.shared_from_this()),
        node_(node),
        batch_(std::move(batch)),
        responder_(std::move(responder)) {}

  // Starts the next ask or, after the last one, responds. May delete the object.
  void step() {
    if (next_ == batch_.batch.messages.size()) return succeed();
    const wire::RemoteMessage& remote = batch_.batch.messages[next_++];
    auto receiver = find(remote.receiver);
    const auto grain = receiver ? std::nullopt : node_.forget_grain_at(remote.receiver);
    if (!receiver && !grain) return end(receiver.error());
    if (!batch_.is_from_goaktd && !grain && !receiver->accepts_messages())
      return end(remote_send_failure(RemoteCode::internal_error, error_text(ErrorCode::dead)));
    auto message =
        decode(node_.serializers(), remote.payload, unknown_types(batch_.is_from_goaktd));
    if (!message && batch_.is_from_goaktd) return end(wire::to_remote_whole(message.error()));
    if (!message)
      return end(remote_send_failure(RemoteCode::internal_error,
                                     "invalid remote message\n" + message.error().message()));
    if (!remote.sender.empty() && !Address::parse(remote.sender))
      return end(remote_send_failure(
          RemoteCode::internal_error,
          "invalid remote message\n" + Address::parse(remote.sender).error().message()));
    if (batch_.context) message = std::move(*message).with_context(batch_.context);
    receiver_ = grain ? Pid() : receiver->pid;
    limit_ = next_limit();
    const Pid sender = node_.sender(remote.sender);
    if (grain) return node_.runtime.ask(*grain, *std::move(message), sender, limit_, *this);
    node_.runtime.ask(Pid(receiver_), *std::move(message), sender, limit_, *this);
  }

 private:
  RequestResult<LocalNode::Receiver> find(std::string_view receiver) const {
    if (const auto found = node_.find_receiver(receiver); found.pid) return found;
    const auto address = Address::parse(receiver);
    if (!address) return reject(RemoteCode::invalid_argument, address.error());
    if (auto ours = node_.check_host(address->host(), address->port()); !ours)
      return tl::unexpected<wire::RemoteError>(ours.error());
    if (const auto found = node_.find_receiver(address->text()); found.pid) return found;
    return reject(RemoteCode::not_found, errors::address_not_found(receiver));
  }

  TimePoint next_limit() {
    const TimePoint now = node_.runtime.clock().now();
    const auto timeout = batch_.batch.timeout.value_or(node_.runtime.options().ask_timeout);
    const TimePoint due = time_after(now, std::max(timeout, Duration::zero()));
    is_deadline_ = batch_.deadline && *batch_.deadline < due;
    return is_deadline_ ? *batch_.deadline : due;
  }

  void on_started(std::uint64_t origin) override { node_.ask_opened(*this, origin); }

  void on_reply(Result<Message> reply) override {
    node_.ask_closed(*this);
    if (reply) {
      replies_.push_back(*std::move(reply));
      return step();
    }
    const Error& error = reply.error();
    // If this node is stopping, that is the cause. To the caller, it is a failure of the
    // connection.
    if (batch_.is_from_goaktd && node_.check_enabled()) return end(wire::to_remote_whole(error));
    // In GoAkt, an actor that fails does not reply, so the sender waits until its timeout.
    const bool has_failed = error.code() == ErrorCode::panic || receiver_.is_suspended();
    // That wait is an ask too, which would be refused again at once if too many are open.
    if (has_failed && error.code() != ErrorCode::mailbox_full &&
        node_.runtime.clock().now() < limit_)
      return node_.runtime.ask(Pid(), Message(), {}, limit_, *this);
    // If the actor has handled the message without a reply, there is no reason to wait.
    if (has_failed || error.code() == ErrorCode::request_timeout ||
        error.code() == ErrorCode::no_reply)
      return fail_with_timeout();
    end(remote_send_failure(RemoteCode::internal_error, error.message()));
  }

  void fail_with_timeout() {
    end(remote_send_failure(RemoteCode::deadline_exceeded,
                            is_deadline_ ? kPastDeadline : kTimedOut));
  }

  void succeed() {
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

  void fail_to_reply(const Error& error) {
    end(batch_.is_from_goaktd ? wire::to_remote_whole(error)
                              : wire::to_remote(RemoteCode::internal_error, error));
  }

  void end(const wire::RemoteError& error) {
    responder_.fail(error);
    delete this;
  }

  const std::shared_ptr<LocalNode> node_owner_;  // keeps node_ alive
  LocalNode& node_;
  const AskBatch batch_;
  Responder responder_;
  std::size_t next_ = 0;
  std::vector<Message> replies_;
  Pid receiver_;  // of the current ask
  TimePoint limit_{};
  bool is_deadline_ = false;  // limit_ is the deadline of the request, not the timeout of one ask
};

}  // namespace

void run_ask_batch(LocalNode& node, AskBatch batch, Responder responder) {
  (new AskBatchRunner(node, std::move(batch), std::move(responder)))->step();
}

}  // namespace goakt::remoting
