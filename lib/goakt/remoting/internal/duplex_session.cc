#include "goakt/remoting/internal/duplex_session.h"

#include "goakt/actor/system_options.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/remoting/internal/call_at.h"
#include "goakt/remoting/internal/duplex_stream.h"
#include "goakt/wire/payload.h"

#include <optional>
#include <utility>

namespace goakt::remoting {

namespace {

constexpr std::size_t kMaxOpenRequests = 65'536;
constexpr std::size_t kMaxOpenBytes = 256 * 1024 * 1024;
// Credit does not limit tells that arrive in chunks. Beyond this, the connection is not read. A
// goaktd never has that much in flight.
constexpr std::size_t kMaxHeldBytes = 160 * 1024 * 1024;

// Writes the legacy request that has the same effect as the messages, and returns its body.
Result<std::string_view> write_batch(wire::Buffer& out, std::string_view type,
                                     const wire::Batch& batch) {
  wire::BatchWriter writer(out, type);
  const std::size_t header_size = out.size();
  for (const wire::RemoteMessage& message : batch.messages) {
    GOAKT_TRY(const bool fits, writer.add(message.sender, message.receiver,
                                          wire::OutgoingPayload::raw_view(message.payload),
                                          batch.headers_of(message)));
    if (!fits) return fail(ErrorCode::invalid_message, "the message is too large");
  }
  GOAKT_CHECK(writer.finish(batch.timeout));
  return out.view().substr(header_size);
}

// Converts the frame of a legacy response. The result has views into it.
std::optional<duplex::Message> reply_of(std::string_view response, bool is_ask) {
  const auto frame = wire::parse_frame(response, wire::FrameKind::response);
  if (!frame) return std::nullopt;
  duplex::Message reply{.kind = duplex::FrameType::reply};
  if (!is_ask || frame->type_name != wire::kAskResponseType) {
    reply.type = frame->type_name;
    reply.payload = frame->body;
    return reply;
  }
  std::vector<std::string_view> payloads;
  if (!wire::parse_ask_response(frame->body, payloads) || payloads.empty()) return std::nullopt;
  reply.serializer = duplex::Serializer::custom;
  reply.payload = payloads.front();
  return reply;
}

}  // namespace

class DuplexSession::Writer final : public ResponseWriter {
 public:
  Writer(std::shared_ptr<DuplexSession> session, Origin origin)
      : session_(std::move(session)), origin_(origin) {}

  void write(net::Bytes frame) override { session_->respond({origin_, std::move(frame)}); }

  void abort() override { write({}); }

  bool is_abandoned() const override { return session_->is_abandoned(); }

 private:
  const std::shared_ptr<DuplexSession> session_;
  const Origin origin_;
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
  const bool is_tell = is_internal ? message.type == wire::kTellType : message.correlation == 0;
  Origin origin{.kind = Kind::tells, .correlation = message.correlation, .cost = cost};
  if (!is_tell) {
    origin.kind = is_internal ? Kind::request : Kind::ask;
    channel_.grant(std::exchange(origin.cost, 0));
  }
  if (!is_internal) {
    wire::Batch one;
    one.messages.push_back({message.sender, message.receiver, message.payload});
    return handle_batch(one, message.metadata, origin);
  }
  if (is_tell) return handle_tells(message.metadata, message.payload, origin);
  handle(message.type, message.metadata, message.payload, origin);
}

void DuplexSession::on_tells(const wire::Batch& tells, const duplex::Message& message,
                             std::size_t cost) {
  handle_batch(tells, message.metadata, {.kind = Kind::tells, .cost = cost});
}

void DuplexSession::handle_batch(const wire::Batch& batch, std::string_view metadata,
                                 Origin origin) {
  const bool is_ask = origin.kind == Kind::ask;
  wire::Batch timed;
  if (is_ask) {
    // The timeout of an ask travels only in its metadata.
    timed = batch;
    timed.timeout = wire::Metadata::parse(metadata).value_or(wire::Metadata()).remaining;
  }
  wire::Buffer frame;
  const auto body = is_ask ? write_batch(frame, wire::kAskType, timed)
                           : write_batch(frame, wire::kTellType, batch);
  if (!body) {
    channel_.grant(origin.cost);
    if (is_ask)
      channel_.send_error(origin.correlation,
                          {wire::RemoteCode::invalid_argument, body.error().message()});
    else
      log_dropped_tells(body.error().message());
    return;
  }
  if (is_ask) return handle(wire::kAskType, metadata, *body, origin);
  handle_tells(metadata, *body, origin);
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
  using enum wire::RemoteCode;
  origin.size = body.size();
  ++open_requests_;
  open_bytes_ += origin.size;
  if (origin.kind != Kind::tells &&
      at_limit(Limit::open_requests,
               open_requests_ > kMaxOpenRequests || open_bytes_ > kMaxOpenBytes))
    return reject(origin, resource_exhausted, "too many requests are in flight");
  const Handler* handler = handlers_->find(type);
  if (handler == nullptr) return reject(origin, invalid_argument, "unknown request type");
  if (body.size() > options_.max_request_size)
    return reject(origin, invalid_argument, "the request exceeds remoting.max-frame-size");
  auto parsed = metadata.empty() ? wire::Metadata() : wire::Metadata::parse(metadata);
  if (!parsed) return reject(origin, invalid_argument, "invalid metadata");
  Request request{.body = body,
                  .metadata = *std::move(parsed),
                  .deadline = {},
                  .peer = options_.peer,
                  .is_from_goaktd = channel_.agreed().is_goaktd,
                  .source = options_.source.stream ? &options_.source : nullptr};
  if (request.metadata.remaining)
    request.deadline = time_after(runtime_.clock().now(), *request.metadata.remaining);
  (*handler)(request, Responder(std::make_shared<Writer>(shared_from_this(), origin)));
}

void DuplexSession::reject(Origin origin, wire::RemoteCode code, std::string why) {
  if (origin.correlation == 0) log_dropped_tells(why);
  Responder(std::make_shared<Writer>(shared_from_this(), origin))
      .fail({.code = code, .message = std::move(why)});
}

void DuplexSession::log_dropped_tells(std::string_view why) const {
  runtime_.options().logger.warn("dropped messages from another node",
                                 {{"peer", options_.peer.to_string()}, {"reason", why}});
}

// -- responses

void DuplexSession::respond(Response response) {
  {
    MutexLock lock(mutex_);
    responses_.push_back(std::move(response));
    if (std::exchange(is_send_due_, true)) return;
  }
  transport_->post([self = shared_from_this()] { self->send_responses(); });
}

void DuplexSession::send_responses() {
  std::vector<Response> due;
  // Held tells that are delivered meanwhile add responses.
  for (bool had_held = true; had_held;) {
    {
      MutexLock lock(mutex_);
      due.swap(responses_);
      is_send_due_ = false;
    }
    had_held = !held_.empty() && !due.empty();
    for (Response& response : due) send(std::move(response));
    due.clear();
  }
  flush();
}

void DuplexSession::send(Response response) {
  if (is_abandoned()) return;
  const Origin origin = response.origin;
  --open_requests_;
  open_bytes_ -= origin.size;
  if (origin.correlation != 0) {
    auto reply = reply_of(response.frame.view(), origin.kind == Kind::ask);
    Status sent = fail(ErrorCode::connection_lost);  // as in the legacy protocol
    if (reply) {
      reply->correlation = origin.correlation;
      sent = channel_.send(*reply, std::move(response.frame), duplex::Order::any);
    }
    if (!sent)
      channel_.send_error(origin.correlation,
                          {wire::RemoteCode::internal_error, sent.error().message()});
  }
  if (origin.kind == Kind::tells) on_tells_delivered(origin.cost);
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
  if (is_open_ && !write_output(channel_, *transport_)) close();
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
  schedule_tick();
}

void DuplexSession::close() {
  is_open_ = false;
  transport_->close();
}

}  // namespace goakt::remoting
