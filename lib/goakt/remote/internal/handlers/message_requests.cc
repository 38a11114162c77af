#include "goakt/actor/lookup.h"
#include "goakt/actor/message/context.h"
#include "goakt/actor/messages.h"
#include "goakt/base/address.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/remote/internal/backlog.h"
#include "goakt/remote/internal/handler_context.h"
#include "goakt/remote/internal/handlers/ask_batch.h"
#include "goakt/remote/internal/handlers/async_request.h"
#include "goakt/remote/internal/payloads.h"
#include "goakt/remote/internal/tell_stream.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/durations.h"
#include "goakt/remote/wire/stream_messages.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <functional>
#include <internal/remoting.pb.h>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

// Handlers of RemoteTellRequest and RemoteAskRequest. Each has a batch of messages.

namespace goakt::remote {

namespace {

// The most receivers for which the tells of one stream are returned at a time.
constexpr std::size_t kMaxCongestedReceivers = 65'536;

// The sending node drops `missing` from its cache of names, and sends `returned` again.
void acknowledge_tells(Responder& responder, const std::vector<std::string>& missing,
                       const std::vector<std::uint32_t>& returned = {}) {
  if (missing.empty() && returned.empty())
    return responder.send(net::Bytes::constant(wire::kEmptyTellResponse));
  internalpb::RemoteTellResponse response;
  for (const std::string& name : missing) response.add_missing_actors(name);
  for (const std::uint32_t index : returned) response.add_returned(index);
  responder.send(response);
}

// For the value of kPassedOnHeader.
GrainSource source_in(std::string_view value) {
  std::uint8_t hops = 0;
  static_cast<void>(std::from_chars(value.data(), value.data() + value.size(), hops));
  return std::max(static_cast<GrainSource>(hops), GrainSource::passed_on);
}

// Delivers the tells in one request from another node to their local receivers, in order. A message
// that cannot be delivered becomes a dead letter.
class TellBatchDelivery {
 public:
  // Adds the names of the cluster that this node does not have to `missing`, and those of grains
  // whose tells have not reached a mailbox.
  TellBatchDelivery(HandlerContext& node, bool is_from_goaktd, const ContextRef& context,
                    std::vector<std::string>& missing, Reservation& place)
      : node_(node),
        is_from_goaktd_(is_from_goaktd),
        context_(context),
        missing_(missing),
        place_(place) {}

  // Delivers the messages from index `next` on. Returns the index of the first message that must
  // wait for space in a blocking mailbox, or the number of messages. `waiting` keeps that message
  // for the next call, so that it is decoded only once.
  std::size_t deliver(const wire::Batch& batch, std::size_t next, Message& waiting) {
    const auto& messages = batch.messages;
    while (next < messages.size() &&
           deliver(messages[next], batch.headers_of(messages[next]), waiting))
      ++next;
    return next;
  }

  // Delivers all messages that need not wait, and returns the indexes of the others.
  std::vector<std::uint32_t> deliver_or_return(const wire::Batch& batch, TellStream& stream)
      GOAKT_REQUIRES(stream.mutex) {
    std::vector<std::uint32_t> returned;
    for (std::uint32_t i = 0; i < batch.messages.size(); ++i) {
      const wire::RemoteMessage& message = batch.messages[i];
      auto congested = stream.returned.find(message.receiver);
      if (congested == stream.returned.end()) {
        if (Message waiting; deliver(message, batch.headers_of(message), waiting)) continue;
        if (at_limit(Limit::parked_tells, stream.returned.size() >= kMaxCongestedReceivers)) {
          record_dead_letter(message, Error(ErrorCode::mailbox_full));
          continue;
        }
        congested = stream.returned.try_emplace(std::string(message.receiver)).first;
      }
      ++congested->second;
      returned.push_back(i);
    }
    return returned;
  }

 private:
  // Returns false if the message must wait, and moves it to `waiting`.
  bool deliver(const wire::RemoteMessage& remote, std::span<const wire::Header> headers,
               Message& waiting) {
    const bool has_waited = bool(waiting);
    auto message =
        has_waited ? Result<Message>(std::exchange(waiting, Message()))
                   : decode(node_.serializers(), remote.payload, unknown_types(is_from_goaktd_));
    if (!message) {
      if (!wire::is_stream_reader(remote.receiver))
        return drop_undecodable(remote, message.error());
      message = Message::make<wire::UndecodableElement>(message.error().message());
    }
    GrainSource source = GrainSource::other_node;
    if (!headers.empty() && headers.back().key == kPassedOnHeader) {
      source = source_in(headers.back().value);
      headers = headers.first(headers.size() - 1);
    }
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
      receiver_ = node_.find_receiver(remote.receiver, is_from_goaktd_);
      receiver_name_ = remote.receiver;
      grain_ = receiver_.pid ? std::nullopt : node_.forget_grain_at(remote.receiver);
      is_noted_ = false;
      if (!receiver_.pid) note_missing(remote.receiver);
    }
    if (auto* request = message->as<wire::AsyncRequest>())
      return answer_async_request(node_, receiver_.pid, std::move(*request), std::move(context)) ||
             dead_letter(remote, *std::move(message),
                         Error(ErrorCode::invalid_message,
                               "asynchronous requests must come from remote actors"));
    if (context && !has_waited)
      message = std::move(*message).with_whole_context(std::move(context));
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
    const std::optional<GrainId> held =
        source == GrainSource::left_over ? std::nullopt : RemoteAccess::held_grain(receiver_.pid);
    if (grain_ || held) {
      note_missing(remote.receiver);
      node_.runtime.accept_tell(held ? *held : *grain_, *std::move(message), sender_, source);
      return true;
    }
    if (!receiver_.pid)
      return dead_letter(remote, *std::move(message), Error(ErrorCode::actor_not_found));
    // In GoAkt, an actor that is suspended or restarting gets no messages from other nodes.
    if (!is_from_goaktd_ && !receiver_.accepts_messages())
      return dead_letter(remote, *std::move(message), Error(ErrorCode::dead));
    if (node_.runtime.tell_if_room(receiver_.pid, *message, sender_, place_)) {
      if (RemoteAccess::is_ended_grain(receiver_.pid)) note_missing(remote.receiver);
      return true;
    }
    waiting = *std::move(message);
    return false;
  }

  void note_missing(std::string_view receiver) {
    if (!node_.runtime.ports().directory || std::exchange(is_noted_, true)) return;
    if (grain_) return static_cast<void>(missing_.emplace_back(exact_name(receiver)));
    const auto address = Address::parse(receiver);
    if (!address) return;
    const std::string_view top = top_level_path(address->qualified_name());
    if (top == address->qualified_name() || !node_.runtime.actors().find(top))
      missing_.emplace_back(top);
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
    record_dead_letter(
        remote, Error(ErrorCode::invalid_message, "invalid message: this node cannot decode it"));
    return true;
  }

  void record_dead_letter(const wire::RemoteMessage& remote, const Error& reason) {
    if (const auto named = wire::read_named(remote.payload);
        named && Address::parse(remote.receiver))
      node_.runtime.record_dead_letter(remote.sender, remote.receiver, named->type_name, reason);
  }

  HandlerContext& node_;
  const bool is_from_goaktd_;
  const ContextRef& context_;
  std::vector<std::string>& missing_;
  Reservation& place_;
  std::string_view receiver_name_;
  std::string_view sender_name_;
  HandlerContext::Receiver receiver_;
  std::optional<GrainId> grain_;  // if it has no actor here
  bool is_noted_ = false;         // `missing_` has the receiver
  Pid sender_;
};

wire::RemoteError replaced_connection() {
  return {RemoteCode::unavailable, "the sender has replaced this connection"};
}

// Holds a request whose tells wait for room in a mailbox with the overflow policy `block`, and
// acknowledges the request once all are delivered. A goaktd resends such tells separately, so they
// do not delay tells to other actors. With other peers, they delay all later tells on the same
// connection.
class ParkedTells final : public std::enable_shared_from_this<ParkedTells> {
 public:
  // The body must be a valid batch, of which the messages before `next` have been delivered.
  ParkedTells(HandlerContext& node, const Request& request, ContextRef context, std::size_t next,
              std::vector<std::string> missing, Responder responder)
      : node_(node.shared_from_this()),
        body_(request.body),
        is_from_goaktd_(request.is_from_goaktd),
        source_(request.source != nullptr ? *request.source : TellSource()),
        context_(std::move(context)),
        next_(next),
        missing_(std::move(missing)),
        responder_(std::move(responder)) {
    static_cast<void>(wire::parse_tell(body_, batch_));
    ++node_->parked_frames;
    node_->parked_tells += batch_.messages.size();
  }

  ~ParkedTells() {
    --node_->parked_frames;
    node_->parked_tells -= batch_.messages.size();
  }

  ParkedTells(const ParkedTells&) = delete;
  ParkedTells& operator=(const ParkedTells&) = delete;

  // Makes the first attempt. Everything else runs on the one thread of ThreadPool::delivery.
  void start() {
    if (!attempt()) check_later();
  }

 private:
  static constexpr std::chrono::milliseconds kCheckInterval{100};
  static constexpr std::chrono::microseconds kCheckIntervalPerFrame{50};

  // Delivers the messages for which there is room. Returns false if others have to wait.
  bool attempt() {
    if (!check_wanted()) return true;
    if (!source_.stream) {
      deliver();
    } else if (!deliver_resent(*source_.stream)) {
      responder_.fail(replaced_connection());
      return true;
    }
    if (next_ == batch_.messages.size()) {
      acknowledge_tells(responder_, missing_);
      return true;
    }
    place_.request([self = shared_from_this()] { self->post([self] { self->attempt(); }); });
    return false;
  }

  // Returns false if the node stops, or the sender has recorded these tells as dead letters.
  bool check_wanted() {
    if (responder_.is_abandoned()) return false;
    const auto enabled = node_->check_enabled();
    if (!enabled) responder_.fail(enabled.error());
    return enabled.has_value();
  }

  // A stalled mailbox must not keep the frames of connections that have ended. Many frames share a
  // fixed rate of these checks, so that they cannot keep a thread busy.
  void check_later() {
    const auto frames = static_cast<Duration::rep>(node_->parked_frames.load());
    const Duration pause = std::max<Duration>(kCheckInterval, frames * kCheckIntervalPerFrame);
    node_->runtime.tasks().after(pause, [weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      self->post([self] {
        if (self->check_wanted()) return self->check_later();
        self->place_.cancel();
      });
    });
  }

  void post(std::function<void()> task) const {
    node_->runtime.tasks().run_in(ThreadPool::delivery, std::move(task));
  }

  void deliver() {
    next_ = TellBatchDelivery(*node_, is_from_goaktd_, context_, missing_, place_)
                .deliver(batch_, next_, waiting_);
    // The connection's loop delivers the next tells, which must not overtake this thread's lane.
    if (next_ == batch_.messages.size()) node_->runtime.flush_tells();
  }

  // Returns false if the sender has replaced the connection.
  bool deliver_resent(TellStream& stream) {
    MutexLock lock(stream.mutex);
    if (stream.attempt != source_.attempt) return false;
    const std::size_t first = next_;
    deliver();
    for (std::size_t i = first; i < next_; ++i) {
      const auto congested = stream.returned.find(batch_.messages[i].receiver);
      if (congested != stream.returned.end() && --congested->second == 0)
        stream.returned.erase(congested);
    }
    return true;
  }

  const std::shared_ptr<HandlerContext> node_;
  const std::string body_;
  wire::Batch batch_;  // has views into body_
  const bool is_from_goaktd_;
  const TellSource source_;
  const ContextRef context_;
  std::size_t next_;
  Message waiting_;  // the message with that index, if it has been decoded
  std::vector<std::string> missing_;
  Responder responder_;
  Reservation place_;  // Its request owns this object.
};

enum class Tells : std::uint8_t { first_sent, resent };

void tell(HandlerContext& node, Tells tells, const Request& request, Responder responder) {
  // Reused by all requests of the thread, to avoid allocations.
  static thread_local wire::Batch batch;
  if (!wire::parse_tell(request.body, batch)) return responder.abort();
  if (auto enabled = node.check_enabled(); !enabled) return responder.fail(enabled.error());
  auto context = node.context_of(request.metadata.headers, request.is_from_goaktd);
  if (!context) return responder.fail(context.error());
  std::vector<std::string> missing;
  Reservation place;
  TellBatchDelivery delivery(node, request.is_from_goaktd, *context, missing, place);
  std::size_t next = 0;
  if (request.source == nullptr) {
    if (tells == Tells::resent) return responder.abort();
    Message waiting;
    next = delivery.deliver(batch, 0, waiting);
    if (next == batch.messages.size()) return acknowledge_tells(responder, missing);
  } else if (tells == Tells::first_sent) {
    TellStream& stream = *request.source->stream;
    MutexLock lock(stream.mutex);
    if (stream.attempt != request.source->attempt) return responder.fail(replaced_connection());
    const std::vector<std::uint32_t> returned = delivery.deliver_or_return(batch, stream);
    return acknowledge_tells(responder, missing, returned);
  }
  std::make_shared<ParkedTells>(node, request, *std::move(context), next, std::move(missing),
                                std::move(responder))
      ->start();
}

void ask(HandlerContext& node, const Request& request, Responder responder) {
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

void add_message_requests(Handlers& handlers, HandlerContext& node) {
  handlers.set(std::string(wire::kTellType), [&node](const Request& request, Responder responder) {
    tell(node, Tells::first_sent, request, std::move(responder));
  });
  handlers.set(std::string(kResentTellType), [&node](const Request& request, Responder responder) {
    tell(node, Tells::resent, request, std::move(responder));
  });
  handlers.set(std::string(wire::kAskType), [&node](const Request& request, Responder responder) {
    ask(node, request, std::move(responder));
  });
}

}  // namespace goakt::remote
