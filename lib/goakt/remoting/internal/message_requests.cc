#include "goakt/actor/messages.h"
#include "goakt/base/address.h"
#include "goakt/base/mutex.h"
#include "goakt/message/context.h"
#include "goakt/remoting/internal/ask_batch.h"
#include "goakt/remoting/internal/async_request.h"
#include "goakt/remoting/internal/local_node.h"
#include "goakt/remoting/internal/payloads.h"
#include "goakt/remoting/internal/tell_stream.h"
#include "goakt/wire/batch.h"
#include "goakt/wire/durations.h"

#include <chrono>
#include <internal/remoting.pb.h>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

// Handlers of RemoteTellRequest and RemoteAskRequest. Each has a batch of messages.

namespace goakt::remoting {

namespace {

// The sending node drops `missing` from its cache of names.
void acknowledge_tells(Responder& responder, const std::vector<std::string>& missing) {
  if (missing.empty()) return responder.send(net::Bytes::constant(wire::kEmptyTellResponse));
  internalpb::RemoteTellResponse response;
  for (const std::string& name : missing) response.add_missing_actors(name);
  responder.send(response);
}

// Delivers the messages of one request in their order. Messages that cannot be delivered become
// dead letters.
class TellBatchDelivery {
 public:
  // Adds the names of the cluster that this node does not have to `missing`.
  TellBatchDelivery(LocalNode& node, bool is_from_goaktd, const ContextRef& context,
                    std::vector<std::string>& missing)
      : node_(node), is_from_goaktd_(is_from_goaktd), context_(context), missing_(missing) {}

  // Delivers the messages from index `next` on. Returns the index of the first message that must
  // wait for space in a blocking mailbox, or the number of messages.
  std::size_t deliver(const wire::Batch& batch, std::size_t next) {
    const auto& messages = batch.messages;
    while (next < messages.size() && deliver(messages[next], batch.headers_of(messages[next])))
      ++next;
    return next;
  }

 private:
  // Returns false if the message must wait.
  bool deliver(const wire::RemoteMessage& remote, std::span<const wire::Header> headers) {
    auto message = decode(node_.serializers(), remote.payload, unknown_types(is_from_goaktd_));
    if (!message) return drop_undecodable(remote, message.error());
    ContextRef context = context_;
    if (!headers.empty()) {
      auto own = node_.context_of(headers, is_from_goaktd_);
      if (!own)
        return dead_letter(remote, *std::move(message),
                           Error(ErrorCode::invalid_argument, own.error().message));
      context = *std::move(own);
    }
    // Consecutive messages often have the same receiver and sender.
    if (remote.receiver != receiver_name_) {
      receiver_ = node_.find_receiver(remote.receiver);
      receiver_name_ = remote.receiver;
      grain_ = receiver_.pid ? std::nullopt : node_.forget_grain_at(remote.receiver);
      if (!receiver_.pid) note_missing(remote.receiver);
    }
    if (auto* request = message->as<wire::AsyncRequest>())
      return answer_async_request(node_, receiver_.pid, std::move(*request), std::move(context)) ||
             dead_letter(remote, *std::move(message),
                         Error(ErrorCode::invalid_message,
                               "asynchronous requests must come from remote actors"));
    if (context) message = std::move(*message).with_context(std::move(context));
    if (auto* ended = message->as<Terminated>()) {
      for (const wire::Header& header : headers)
        if (header.key == kMovedToHeader) ended->moved_to = header.value;
      // Its sender is the actor that has ended, whichever actor the other node names.
      sender_ = node_.sender(ended->path);
      sender_name_ = {};
    } else if (remote.sender != sender_name_) {
      sender_ = node_.sender(remote.sender);
      sender_name_ = remote.sender;
    }
    if (grain_) {
      node_.runtime.tell(*grain_, *std::move(message), sender_);
      return true;
    }
    if (!receiver_.pid)
      return dead_letter(remote, *std::move(message), Error(ErrorCode::actor_not_found));
    // In GoAkt, an actor that is suspended or restarting gets no messages from other nodes.
    if (!is_from_goaktd_ && !receiver_.accepts_messages())
      return dead_letter(remote, *std::move(message), Error(ErrorCode::dead));
    return node_.runtime.tell_if_room(receiver_.pid, *message, sender_);
  }

  void note_missing(std::string_view receiver) {
    if (!node_.runtime.ports().directory) return;
    if (const auto address = Address::parse(receiver);
        address && (grain_ || !address->has_parent()))
      missing_.emplace_back(address->qualified_name());
  }

  // Returns true, because the message is done with.
  bool dead_letter(const wire::RemoteMessage& remote, Message message, const Error& why) {
    if (Address::parse(remote.receiver))
      node_.runtime.reject_tell(std::string(remote.receiver), std::move(message),
                                node_.sender(remote.sender), why);
    else
      node_.runtime.options().logger.warn(
          "a message from another node has an invalid receiver address",
          {{"receiver", remote.receiver}, {"type", message.type_name()}});
    return true;
  }

  // Returns true, as dead_letter() does.
  bool drop_undecodable(const wire::RemoteMessage& remote, const Error& why) {
    node_.runtime.options().logger.warn(
        "cannot decode a message from another node",
        {{"receiver", remote.receiver}, {"sender", remote.sender}, {"reason", why.message()}});
    if (const auto named = wire::read_named(remote.payload);
        named && Address::parse(remote.receiver))
      node_.runtime.record_dead_letter(remote.sender, remote.receiver, named->type_name,
                                       "invalid message: this node cannot decode it");
    return true;
  }

  LocalNode& node_;
  const bool is_from_goaktd_;
  const ContextRef& context_;
  std::vector<std::string>& missing_;
  std::string_view receiver_name_;
  std::string_view sender_name_;
  LocalNode::Receiver receiver_;
  std::optional<GrainId> grain_;  // if it has no actor here
  Pid sender_;
};

// Calls `deliver` and returns true, unless the sender has replaced the connection.
template <class Deliver>
bool if_current(const TellSource* source, const Deliver& deliver) {
  if (source == nullptr || !source->stream) {
    deliver();
    return true;
  }
  TellStream& stream = *source->stream;
  MutexLock lock(stream.mutex);
  if (stream.attempt != source->attempt) return false;
  deliver();
  return true;
}

wire::RemoteError replaced_connection() {
  return {RemoteCode::unavailable, "the sender has replaced this connection"};
}

// A request that waits for space in a mailbox with the overflow policy `block`. It is acknowledged
// when all its messages have been delivered; until then, its connection handles no other request.
struct PendingTells {
  std::string body;  // `batch` has views into it
  wire::Batch batch;
  bool is_from_goaktd = false;
  TellSource source;
  ContextRef context;
  std::size_t next = 0;
  std::vector<std::string> missing;
  Responder responder;
};

void deliver_later(LocalNode& node, std::shared_ptr<PendingTells> pending) {
  constexpr auto kRetryInterval = std::chrono::milliseconds(1);
  const TimePoint then = node.runtime.clock().now() + kRetryInterval;
  node.runtime.at(then, [owner = node.shared_from_this(), &node, pending = std::move(pending)] {
    // The sender has recorded these tells as dead letters.
    if (pending->responder.is_abandoned()) return;
    if (auto enabled = node.check_enabled(); !enabled)
      return pending->responder.fail(enabled.error());
    const auto deliver = [&] {
      pending->next =
          TellBatchDelivery(node, pending->is_from_goaktd, pending->context, pending->missing)
              .deliver(pending->batch, pending->next);
    };
    if (!if_current(&pending->source, deliver))
      return pending->responder.fail(replaced_connection());
    if (pending->next == pending->batch.messages.size())
      return acknowledge_tells(pending->responder, pending->missing);
    deliver_later(node, pending);
  });
}

void tell(LocalNode& node, const Request& request, Responder responder) {
  // Reused by all requests of the thread, to avoid allocations.
  static thread_local wire::Batch batch;
  if (!wire::parse_tell(request.body, batch)) return responder.abort();
  if (auto enabled = node.check_enabled(); !enabled) return responder.fail(enabled.error());
  auto context = node.context_of(request.metadata.headers, request.is_from_goaktd);
  if (!context) return responder.fail(context.error());
  std::vector<std::string> missing;
  std::size_t next = 0;
  const auto deliver = [&] {
    next = TellBatchDelivery(node, request.is_from_goaktd, *context, missing).deliver(batch, 0);
  };
  if (!if_current(request.source, deliver)) return responder.fail(replaced_connection());
  if (next == batch.messages.size()) return acknowledge_tells(responder, missing);
  auto pending = std::make_shared<PendingTells>(
      PendingTells{.body = std::string(request.body),
                   .batch = {},
                   .is_from_goaktd = request.is_from_goaktd,
                   .source = request.source != nullptr ? *request.source : TellSource(),
                   .context = *std::move(context),
                   .next = next,
                   .missing = std::move(missing),
                   .responder = std::move(responder)});
  // Cannot fail, because the same bytes have been parsed above.
  static_cast<void>(wire::parse_tell(pending->body, pending->batch));
  deliver_later(node, std::move(pending));
}

void ask(LocalNode& node, const Request& request, Responder responder) {
  auto body = std::make_unique<std::string>(request.body);
  wire::Batch batch;
  if (!wire::parse_ask(*body, batch)) return responder.abort();
  if (auto enabled = node.check_enabled(); !enabled) return responder.fail(enabled.error());
  auto context = node.context_of(request.metadata.headers, request.is_from_goaktd);
  if (!context) return responder.fail(context.error());
  run_ask_batch(node,
                AskBatch{.body = std::move(body),
                         .batch = std::move(batch),
                         .context = *std::move(context),
                         .deadline = request.deadline,
                         .is_from_goaktd = request.is_from_goaktd},
                std::move(responder));
}

}  // namespace

void add_message_requests(Handlers& handlers, LocalNode& node) {
  handlers.set(std::string(wire::kTellType), [&node](const Request& request, Responder responder) {
    tell(node, request, std::move(responder));
  });
  handlers.set(std::string(wire::kAskType), [&node](const Request& request, Responder responder) {
    ask(node, request, std::move(responder));
  });
}

}  // namespace goakt::remoting
