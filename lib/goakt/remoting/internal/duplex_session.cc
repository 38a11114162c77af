#include "goakt/remoting/internal/duplex_session.h"

#include "goakt/actor/system_options.h"
#include "goakt/base/checked_time.h"
#include "goakt/remoting/internal/duplex_stream.h"
#include "goakt/wire/payload.h"

#include <algorithm>
#include <utility>

namespace goakt::remoting {

namespace {

constexpr std::size_t kMaxOpenRequests = 65'536;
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

 private:
  const std::shared_ptr<DuplexSession> session_;
  const Origin origin_;
};

DuplexSession::DuplexSession(const RemoteAccess& runtime, std::shared_ptr<const Handlers> handlers,
                             std::unique_ptr<Transport> transport, const Options& options)
    : runtime_(runtime),
      handlers_(std::move(handlers)),
      transport_(std::move(transport)),
      options_(options) {}

std::size_t DuplexSession::on_data(std::string_view bytes) {
  if (!is_open_) return bytes.size();
  if (!channel_) {
    const std::size_t hello = handshake(bytes);
    if (!is_open_) return bytes.size();
    // With compression, the transport passes the rest again.
    if (!channel_ || channel_->agreed().compression != net::Compression::none) return hello;
    return hello + on_data(bytes.substr(hello));
  }
  {
    MutexLock lock(mutex_);
    is_send_due_ = true;  // handlers that respond at once need not post a task
  }
  const auto consumed = channel_->receive(bytes, *this);
  send_responses();
  if (!consumed) close();
  return is_open_ ? *consumed : bytes.size();
}

std::size_t DuplexSession::handshake(std::string_view bytes) {
  const auto frame = duplex::next_frame(bytes, duplex::kMaxHelloSize);
  if (!frame) return refuse({wire::RemoteCode::failed_precondition, frame.error().message()});
  if (!*frame) return 0;
  const auto theirs = duplex::parse_hello(**frame, duplex::FrameType::hello);
  if (!theirs) return refuse(theirs.error());
  if (!theirs->is_goaktd && !options_.protocols.allow_duplex_with_goakt) return refuse({});
  const duplex::Hello agreed = duplex::negotiate(own_hello(*transport_, theirs->lane), *theirs);
  if (!send_hello(*transport_, duplex::FrameType::hello_ack, agreed)) return refuse({});
  transport_->start_compression(agreed.compression);
  channel_.emplace(duplex::Role::acceptor, agreed);
  call_at(runtime_, runtime_.clock().now() + duplex::Channel::kTickInterval, *this,
          &DuplexSession::tick);
  return (*frame)->size();
}

std::size_t DuplexSession::refuse(const wire::RemoteError& why) {
  // GoAkt falls back to the legacy protocol only if the connection is closed without an answer.
  if (options_.protocols.allow_duplex_with_goakt) {
    wire::Buffer frame;
    duplex::append_error(frame, duplex::kControlLane, 0, why);
    static_cast<void>(transport_->send(net::Bytes::own(std::move(frame))));
  }
  close();
  return 0;
}

// -- requests

void DuplexSession::on_message(const duplex::Message& message, std::size_t cost) {
  const bool is_internal = message.serializer == duplex::Serializer::internal;
  const bool is_tell = is_internal ? message.type == wire::kTellType : message.correlation == 0;
  Origin origin{.kind = Kind::tells, .correlation = message.correlation, .cost = cost};
  if (!is_tell) {
    origin.kind = is_internal ? Kind::request : Kind::ask;
    channel_->grant(std::exchange(origin.cost, 0));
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
    channel_->grant(origin.cost);
    if (is_ask)
      channel_->send_error(origin.correlation,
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
  if (++open_requests_ > kMaxOpenRequests && origin.kind != Kind::tells)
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
                  .is_from_goaktd = channel_->agreed().is_goaktd};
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
  // A goaktd records its unacknowledged tells as dead letters. Those of GoAkt are still delivered.
  if (!is_open_ && channel_->agreed().is_goaktd) return;
  --open_requests_;
  const Origin origin = response.origin;
  if (origin.correlation != 0) {
    auto reply = reply_of(response.frame.view(), origin.kind == Kind::ask);
    Status sent = fail(ErrorCode::connection_lost);  // as in the legacy protocol
    if (reply) {
      reply->correlation = origin.correlation;
      sent = channel_->send(*reply, std::move(response.frame), duplex::Order::any);
    }
    if (!sent)
      channel_->send_error(origin.correlation,
                           {wire::RemoteCode::internal_error, sent.error().message()});
  }
  if (origin.kind == Kind::tells) on_tells_delivered(origin.cost);
}

void DuplexSession::on_tells_delivered(std::size_t cost) {
  channel_->grant(cost);
  is_delivering_ = !held_.empty();
  if (!is_delivering_) return;
  const HeldTells next = std::move(held_.front());
  held_.pop_front();
  held_bytes_ -= sizeof(HeldTells) + next.metadata.size() + next.body.size();
  if (held_bytes_ <= kMaxHeldBytes) transport_->resume();
  handle(wire::kTellType, next.metadata, next.body, next.origin);
}

void DuplexSession::flush() {
  if (is_open_ && channel_ && !write_output(*channel_, *transport_)) close();
}

void DuplexSession::tick() {
  if (!is_open_) return;
  if (held_bytes_ > kMaxHeldBytes)
    channel_->ping();  // the peer cannot be heard while the connection is not read
  else if (!channel_->tick())
    return close();
  flush();
  call_at(runtime_, runtime_.clock().now() + duplex::Channel::kTickInterval, *this,
          &DuplexSession::tick);
}

void DuplexSession::close() {
  is_open_ = false;
  transport_->close();
}

}  // namespace goakt::remoting
