#include "goakt/remote/internal/duplex_session.h"

#include "goakt/actor/system_options.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/remote/internal/call_at.h"
#include "goakt/remote/internal/client_permissions.h"
#include "goakt/remote/internal/handlers/incoming_ask.h"
#include "goakt/remote/internal/payloads.h"
#include "goakt/remote/internal/response.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/payload.h"

#include <memory>
#include <string>
#include <utility>

namespace goakt::remote {

namespace {

constexpr std::size_t kMaxOpenRequests = 65'536;
constexpr std::size_t kMaxOpenBytes = 256 * 1024 * 1024;
// Credit does not limit tells that arrive in chunks. Beyond this, the connection is not read. A
// goaktd never has that much in flight.
constexpr std::size_t kMaxHeldBytes = 160 * 1024 * 1024;
// An entry of the table keeps a buffer of up to this size for its next reply.
constexpr std::size_t kMaxKeptReply = 1024;

// Writes a RemoteTellRequest with these messages, and returns its body.
Result<std::string_view> append_tells(wire::Buffer& out, const wire::Batch& tells) {
  wire::BatchWriter writer(out, wire::kTellType);
  const std::size_t header_size = out.size();
  for (const wire::RemoteMessage& message : tells.messages) {
    GOAKT_TRY(const bool fits, writer.add(message.sender, message.receiver,
                                          wire::OutgoingPayload::raw_view(message.payload),
                                          tells.headers_of(message)));
    if (!fits) return fail(ErrorCode::invalid_message, "the message is too large");
  }
  GOAKT_CHECK(writer.finish());
  return out.view().substr(header_size);
}

}  // namespace

// Represents an incoming ask or request in the session's table until its response is sent. From
// open_call() until respond(), only the thread that produces the response may use the object.
class DuplexSession::Call final : public IncomingAsk, public ResponseWriter {
 public:
  explicit Call(DuplexSession& session) : IncomingAsk(*session.options_.node), session_(session) {}

  // Passes the obligation to respond, and with it `owner`, to the result.
  Responder responder() {
    return Responder({std::move(owner), static_cast<ResponseWriter*>(this)});
  }

  std::shared_ptr<DuplexSession> owner;  // until there is a response
  Origin origin;
  // The response is the payload of an actor's reply, or else a frame. Both are empty if a handler
  // has not responded.
  wire::Buffer reply;
  net::Bytes frame;
  bool is_open = false;  // only for the thread of the transport
  Call* next = nullptr;  // among the unused or the answered calls

 private:
  void write(net::Bytes bytes) override {
    frame = std::move(bytes);
    session_.respond(*this);
  }

  void abort() override { write({}); }

  bool is_abandoned() const override { return session_.is_abandoned(); }

  // The reply is encoded here, so that a large one does not hold up the connection.
  void on_success(Message message) override {
    const auto payload = encode(node_.serializers(), message);
    if (!payload) return fail_to_reply(payload.error());
    if (const Status fits = wire::check_reply_size(payload->size()); !fits)
      return fail_to_reply(fits.error());
    payload->write(reply.extend(payload->size()));
    std::exchange(owner, nullptr)->respond(*this);
  }

  void on_failure(const wire::RemoteError& error) override { responder().fail(error); }

  DuplexSession& session_;
};

std::shared_ptr<DuplexSession> DuplexSession::start(const RemoteAccess& runtime,
                                                    std::shared_ptr<const Handlers> handlers,
                                                    std::unique_ptr<Transport> transport,
                                                    const duplex::Hello& agreed,
                                                    const Options& options) {
  auto session = std::make_shared<DuplexSession>(runtime, std::move(handlers), std::move(transport),
                                                 agreed, options);
  session->schedule_tick();
  return session;
}

DuplexSession::DuplexSession(const RemoteAccess& runtime, std::shared_ptr<const Handlers> handlers,
                             std::unique_ptr<Transport> transport, const duplex::Hello& agreed,
                             const Options& options)
    : runtime_(runtime),
      handlers_(std::move(handlers)),
      transport_(std::move(transport)),
      options_(options),
      channel_(duplex::Role::acceptor, agreed) {}

DuplexSession::~DuplexSession() = default;

std::size_t DuplexSession::on_data(std::string_view bytes) {
  if (!is_open_) return bytes.size();
  {
    MutexLock lock(mutex_);
    is_send_due_ = true;  // handlers that respond at once need not post a task
  }
  const auto consumed = channel_.receive(bytes, *this);
  send_responses();
  if (!consumed) close();
  return is_open_ ? *consumed : bytes.size();
}

// -- requests

void DuplexSession::on_message(const duplex::Message& message, std::size_t cost) {
  const bool is_internal = message.serializer == duplex::Serializer::internal;
  if (is_internal && message.type == wire::kTellType)
    return handle_tells(message.metadata, message.payload,
                        {.is_tell = true, .correlation = message.correlation, .cost = cost});
  if (!is_internal && message.correlation == 0) {
    wire::Batch one;
    one.messages.push_back({message.sender, message.receiver, message.payload});
    return handle_goakt_tells(one, message.metadata, cost);
  }
  channel_.grant(cost);
  if (!is_internal) return handle_ask(message);
  handle(message.type, message.metadata, message.payload, {.correlation = message.correlation});
}

void DuplexSession::on_tells(const wire::Batch& tells, const duplex::Message& message,
                             std::size_t cost) {
  handle_goakt_tells(tells, message.metadata, cost);
}

void DuplexSession::handle_ask(const duplex::Message& ask) {
  if (const Status valid = wire::check_addresses(ask.sender, ask.receiver); !valid)
    return channel_.send_error(ask.correlation,
                               wire::to_remote(RemoteCode::invalid_argument, valid.error()));
  Call& call = open_call({.correlation = ask.correlation,
                          .size = ask.sender.size() + ask.receiver.size() + ask.payload.size()});
  const auto metadata = admit(call.origin, ask.metadata);
  if (!metadata) return refuse(call, metadata.error());
  if (options_.is_client) {
    Status allowed = check_client_headers(metadata->headers);
    if (allowed) allowed = check_client_message(ask.sender, ask.receiver, ask.payload);
    if (!allowed) return refuse(call, wire::to_remote_whole(allowed.error()));
  }
  const HandlerContext& node = *options_.node;
  if (auto enabled = node.check_enabled(); !enabled) {
    // The grain may have left this node long before it began to stop.
    if (ask.serializer == duplex::Serializer::returnable)
      enabled.error().code = RemoteCode::not_found;
    return refuse(call, enabled.error());
  }
  const bool is_from_goaktd = channel_.agreed().is_goaktd;
  auto context = node.context_of(metadata->headers, is_from_goaktd);
  if (!context) return refuse(call, context.error());
  IncomingAsk::Terms terms{*std::move(context), metadata->remaining, {}, is_from_goaktd};
  // This protocol has one field for the timeout and the deadline. Only GoAkt's texts of errors tell
  // them apart.
  if (metadata->remaining && !is_from_goaktd)
    terms.deadline = time_after(runtime_.clock().now(), *metadata->remaining);
  call.start(ask, terms, handles_);
}

void DuplexSession::handle_goakt_tells(const wire::Batch& tells, std::string_view metadata,
                                       std::size_t cost) {
  wire::Buffer frame;
  const auto body = append_tells(frame, tells);
  if (body) return handle_tells(metadata, *body, {.is_tell = true, .cost = cost});
  channel_.grant(cost);
  log_dropped_tells(body.error().message());
}

void DuplexSession::handle_tells(std::string_view metadata, std::string_view body, Origin origin) {
  if (!is_open_) return;
  // Usually the previous tells have been delivered, and these need not be copied.
  if (is_delivering_) send_responses();
  if (!std::exchange(is_delivering_, true)) return handle(wire::kTellType, metadata, body, origin);
  held_.push_back({origin, std::string(metadata), std::string(body)});
  held_bytes_ += sizeof(HeldTells) + metadata.size() + body.size();
  if (held_bytes_ > kMaxHeldBytes) transport_->pause();
  // Table entries can expand the bytes of a single read to this size.
  if (held_bytes_ > 2 * kMaxHeldBytes) close();
}

void DuplexSession::handle(std::string_view type, std::string_view metadata, std::string_view body,
                           Origin origin) {
  origin.size = body.size();
  Call& call = open_call(origin);
  auto parsed = admit(origin, metadata);
  if (!parsed) return refuse(call, parsed.error());
  const Handler* handler = handlers_->find(type);
  if (handler == nullptr)
    return refuse(call, {RemoteCode::invalid_argument, "unknown request type"});
  Request request{.body = body,
                  .metadata = *std::move(parsed),
                  .deadline = {},
                  .peer = options_.peer,
                  .is_from_goaktd = channel_.agreed().is_goaktd,
                  .source = options_.source.stream ? &options_.source : nullptr};
  if (request.metadata.remaining)
    request.deadline = time_after(runtime_.clock().now(), *request.metadata.remaining);
  (*handler)(request, call.responder());
}

DuplexSession::Call& DuplexSession::open_call(Origin origin) {
  if (unused_calls_ == nullptr)
    unused_calls_ = calls_.emplace_back(std::make_unique<Call>(*this)).get();
  Call& call = *std::exchange(unused_calls_, unused_calls_->next);
  call.owner = shared_from_this();
  call.origin = origin;
  call.is_open = true;
  ++open_requests_;
  open_bytes_ += origin.size;
  return call;
}

RequestResult<wire::Metadata> DuplexSession::admit(const Origin& origin,
                                                   std::string_view metadata) const {
  if (!origin.is_tell && at_limit(Limit::open_requests,
                                  open_requests_ > kMaxOpenRequests || open_bytes_ > kMaxOpenBytes))
    return reject(RemoteCode::resource_exhausted, "too many requests are in flight");
  if (origin.size > options_.max_request_size)
    return reject(RemoteCode::invalid_argument, "the request exceeds remoting.max-frame-size");
  if (metadata.empty()) return wire::Metadata();
  auto parsed = wire::Metadata::parse(metadata);
  if (!parsed) return reject(RemoteCode::invalid_argument, "invalid metadata");
  return *std::move(parsed);
}

void DuplexSession::refuse(Call& call, const wire::RemoteError& why) {
  if (call.origin.correlation == 0) log_dropped_tells(why.message);
  call.responder().fail(why);
}

void DuplexSession::log_dropped_tells(std::string_view why) const {
  runtime_.options().logger.warn("dropped messages from another node",
                                 {{"peer", options_.peer.to_string()}, {"reason", why}});
}

// -- responses

void DuplexSession::respond(Call& call) {
  call.next = nullptr;
  {
    MutexLock lock(mutex_);
    *std::exchange(answered_end_, &call.next) = &call;
    if (std::exchange(is_send_due_, true)) return;
  }
  transport_->post([self = shared_from_this()] { self->send_responses(); });
}

void DuplexSession::send_responses() {
  // Held tells that are delivered meanwhile add responses.
  for (bool had_held = true; had_held;) {
    MutexLock lock(mutex_);
    Call* due = std::exchange(answered_, nullptr);
    answered_end_ = &answered_;
    is_send_due_ = false;
    lock.unlock();
    had_held = !held_.empty() && due != nullptr;
    while (due != nullptr) close_call(*std::exchange(due, due->next));
  }
  flush();
}

void DuplexSession::close_call(Call& call) {
  const Origin origin = call.origin;
  const bool is_wanted = !is_abandoned();
  if (is_wanted && origin.correlation != 0) send_response(call);
  --open_requests_;
  open_bytes_ -= origin.size;
  call.is_open = false;
  call.frame = {};
  call.reply.clear();
  if (call.reply.capacity() > kMaxKeptReply) call.reply = {};
  call.next = std::exchange(unused_calls_, &call);
  if (is_wanted && origin.is_tell) on_tells_delivered(origin.cost);
}

void DuplexSession::send_response(Call& call) {
  Result<duplex::Message> response = duplex::Message{.kind = duplex::FrameType::reply,
                                                     .serializer = duplex::Serializer::custom,
                                                     .payload = call.reply.view()};
  if (call.reply.empty())
    response = response_in_frame(call.frame.view());
  else if (call.reply.size() > kMaxKeptReply)
    call.frame = net::Bytes::own(std::move(call.reply));
  Status sent = fail(ErrorCode::connection_lost);  // as in the legacy protocol
  if (response) {
    response->correlation = call.origin.correlation;
    sent = channel_.send(*response, std::move(call.frame), duplex::Order::any);
  }
  if (!sent)
    channel_.send_error(call.origin.correlation,
                        {RemoteCode::internal_error, sent.error().message()});
}

void DuplexSession::on_tells_delivered(std::size_t cost) {
  channel_.grant(cost);
  is_delivering_ = !held_.empty();
  if (!is_delivering_) return;
  const HeldTells next = std::move(held_.front());
  held_.pop_front();
  held_bytes_ -= sizeof(HeldTells) + next.metadata.size() + next.body.size();
  if (held_bytes_ <= kMaxHeldBytes) transport_->resume();
  handle(wire::kTellType, next.metadata, next.body, next.origin);
}

void DuplexSession::flush() {
  if (is_open_ && !output_.write(channel_, *transport_)) close();
}

void DuplexSession::schedule_tick() {
  call_at(runtime_, runtime_.clock().now() + duplex::Channel::kTickInterval, *this,
          &DuplexSession::tick);
}

void DuplexSession::tick() {
  if (!is_open_) return;
  if (held_bytes_ > kMaxHeldBytes)
    channel_.ping();  // the peer cannot be heard while the connection is not read
  else if (!channel_.tick())
    return close();
  flush();
  output_.trim();
  std::erase_if(calls_, [](const std::unique_ptr<Call>& call) { return !call->is_open; });
  unused_calls_ = nullptr;
  schedule_tick();
}

void DuplexSession::close() {
  is_open_ = false;
  transport_->close();
}

}  // namespace goakt::remote
