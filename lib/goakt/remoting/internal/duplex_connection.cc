#include "goakt/remoting/internal/duplex_connection.h"

#include "goakt/remoting/internal/call_at.h"
#include "goakt/remoting/internal/duplex_stream.h"
#include "goakt/wire/payload.h"

#include <algorithm>
#include <utility>

namespace goakt::remoting {

namespace {

// Nothing may pass a tell, so cutting it into small chunks would only copy it.
constexpr std::size_t kTellChunkSize = 4 * 1024 * 1024;
constexpr std::string_view kEmptyMetadata("\0\0\0\0\0\0\0\0\0\0", 10);
// Each check of the deadlines reads all requests, so it is not repeated more often than this.
constexpr std::chrono::milliseconds kMinCheckInterval{10};

// Converts the frame of a legacy request. The result has views into it.
Result<duplex::Message> message_of(std::string_view request) {
  GOAKT_TRY(const wire::Frame frame, wire::parse_frame(request, wire::FrameKind::request));
  duplex::Message message{.type = frame.type_name,
                          .metadata = frame.metadata.empty() ? kEmptyMetadata : frame.metadata,
                          .payload = frame.body};
  if (frame.type_name != wire::kAskType) return message;
  wire::Batch batch;
  GOAKT_CHECK(wire::parse_ask(frame.body, batch));
  if (batch.messages.size() != 1)
    return fail(ErrorCode::invalid_argument, "the duplex protocol has no batches of asks");
  const wire::RemoteMessage& ask = batch.messages.front();
  return duplex::Message{.sender = ask.sender,
                         .receiver = ask.receiver,
                         .serializer = duplex::Serializer::custom,
                         .metadata = message.metadata,
                         .payload = ask.payload};
}

// Writes the frame of the legacy response that a reply stands for.
Status append_response(wire::Buffer& out, const duplex::Message& reply) {
  if (reply.serializer != duplex::Serializer::internal) {
    const auto payload = wire::OutgoingPayload::raw_view(reply.payload);
    return wire::append_ask_response(out, {&payload, 1});
  }
  wire::OpenFrame frame(out, reply.type);
  out.append(reply.payload);
  return frame.close();
}

}  // namespace

void DuplexConnection::start(const RemoteAccess& runtime, std::unique_ptr<Transport> transport,
                             const Options& options, Opened opened) {
  Transport& started = *transport;
  const auto connection =
      std::make_shared<DuplexConnection>(runtime, std::move(transport), options, std::move(opened));
  started.start(connection);
  connection->wake_at(connection->silent_since_ + options.max_silence);
  duplex::Hello hello = own_hello(started, static_cast<std::uint8_t>(options.traffic));
  hello.stream = options.stream;
  hello.attempt = options.attempt;
  // If this fails, the transport reports its end.
  static_cast<void>(send_hello(started, duplex::FrameType::hello, hello));
}

DuplexConnection::DuplexConnection(const RemoteAccess& runtime,
                                   std::unique_ptr<Transport> transport, const Options& options,
                                   Opened opened)
    : runtime_(runtime),
      transport_(std::move(transport)),
      options_(options),
      opened_(std::move(opened)),
      silent_since_(runtime.clock().now()) {}

std::size_t DuplexConnection::on_data(std::string_view bytes) {
  const auto self = shared_from_this();
  if (state_ == State::closed) return bytes.size();
  if (state_ == State::handshaking) {
    const std::size_t hello = handshake(bytes);
    if (state_ == State::closed) return bytes.size();
    // With compression, the transport passes the rest again.
    if (!channel_ || channel_->agreed().compression != net::Compression::none) return hello;
    return hello + on_data(bytes.substr(hello));
  }
  silent_since_ = runtime_.clock().now();
  is_answer_due_ = false;
  const auto consumed = channel_->receive(bytes, *this);
  flush();
  if (!consumed) end(consumed.error());
  return state_ == State::closed ? bytes.size() : *consumed;
}

std::size_t DuplexConnection::handshake(std::string_view bytes) {
  // A goaktd declines with another byte, and a legacy server with compression writes an empty
  // stream before it closes the connection.
  if (!bytes.starts_with(duplex::kVersion)) return fall_back(), 0;
  const auto frame = duplex::next_frame(bytes, duplex::kMaxHelloSize);
  if (!frame) return end(frame.error()), 0;
  if (!*frame) return 0;
  const auto theirs = duplex::parse_hello(**frame, duplex::FrameType::hello_ack);
  if (!theirs) return end(Error(ErrorCode::invalid_response, "the peer refused the handshake")), 0;
  if (!theirs->is_goaktd && !options_.allow_goakt) return fall_back(), 0;
  const duplex::Hello agreed = duplex::negotiate(own_hello(*transport_, theirs->lane), *theirs);
  if (agreed.compression != theirs->compression)
    return end(Error(ErrorCode::invalid_response, "the peer chose another compression")), 0;
  transport_->start_compression(agreed.compression);
  channel_.emplace(
      duplex::Role::dialer, agreed,
      options_.traffic == Traffic::tells ? kTellChunkSize : duplex::Channel::kChunkSize);
  state_ = State::open;
  schedule_tick();
  std::exchange(opened_, {})(shared_from_this());
  return (*frame)->size();
}

void DuplexConnection::send(net::Bytes frame, TimePoint deadline, ResponseHandler on_response) {
  enqueue(std::move(frame), deadline, std::move(on_response));
  flush();
}

void DuplexConnection::enqueue(net::Bytes frame, TimePoint deadline, ResponseHandler on_response) {
  if (state_ == State::closed) return on_response(fail(ErrorCode::connection_lost));
  auto message = message_of(frame.view());
  if (!message) return on_response(unexpected(std::move(message).error()));
  const bool is_tell = message->type == wire::kTellType;
  const std::uint64_t correlation = channel_->next_correlation();
  if (!is_tell || channel_->agreed().is_goaktd) message->correlation = correlation;
  Status queued = channel_->send(*message, std::move(frame),
                                 is_tell ? duplex::Order::keep : duplex::Order::any);
  if (!queued) return on_response(unexpected(std::move(queued).error()));
  if (message->correlation == 0) unwritten_tells_.push_back(correlation);
  if (is_tell) deadline = TimePoint::max();
  if (!is_waiting()) silent_since_ = runtime_.clock().now();
  is_answer_due_ = true;
  in_flight_.emplace_hint(in_flight_.end(), correlation,
                          InFlightRequest{deadline, std::move(on_response)});
  wake_at(deadline);
  if (in_flight_.size() == 1) wake_at(silent_since_ + options_.max_silence / 2);
}

void DuplexConnection::flush() {
  if (state_ == State::closed || !channel_) return;
  if (Status written = write_output(*channel_, *transport_); !written) return end(written.error());
  if (channel_->queued_bytes() == 0)
    for (const std::uint64_t tells : std::exchange(unwritten_tells_, {}))
      complete(tells, wire::kEmptyTellResponse);
  if (state_ == State::retired && in_flight_.empty()) close();
}

void DuplexConnection::on_message(const duplex::Message& reply, std::size_t /*cost*/) {
  wire::Buffer frame;
  if (!append_response(frame, reply))
    return complete(reply.correlation, fail(ErrorCode::invalid_response));
  complete(reply.correlation, frame.view());
}

void DuplexConnection::on_error(std::uint64_t correlation, const wire::RemoteError& error) {
  complete(correlation, unexpected(wire::from_remote(error)));
}

void DuplexConnection::complete(std::uint64_t correlation, Result<std::string_view> response) {
  if (auto request = in_flight_.extract(correlation))
    request.mapped().on_response(std::move(response));
}

void DuplexConnection::wake_at(TimePoint time) {
  if (!alarm_.set(time)) return;
  call_at(runtime_, time, *this, [time](DuplexConnection& self) {
    if (self.alarm_.ring(time)) self.check_deadlines();
  });
}

void DuplexConnection::check_deadlines() {
  if (state_ == State::handshaking) return end(Error(ErrorCode::request_timeout));
  if (state_ == State::closed || !is_waiting()) return;
  const TimePoint now = runtime_.clock().now();
  TimePoint next = silent_since_ + options_.max_silence / 2;
  if (now >= silent_since_ + options_.max_silence) {
    if (options_.traffic == Traffic::tells) return end(Error(ErrorCode::request_timeout));
    // TCP retransmits ever more rarely, so a new connection works sooner after a partition.
    state_ = State::retired;
    report_closed();
    next = TimePoint::max();
  } else if (now >= next) {
    channel_->ping();
    next = silent_since_ + options_.max_silence;
  }
  std::vector<std::uint64_t> expired;
  for (const auto& [correlation, request] : in_flight_) {
    if (request.deadline <= now)
      expired.push_back(correlation);
    else
      next = std::min(next, request.deadline);
  }
  wake_at(std::max(next, now + kMinCheckInterval));
  for (const std::uint64_t correlation : expired)
    complete(correlation, fail(ErrorCode::request_timeout));
  flush();
}

void DuplexConnection::schedule_tick() {
  call_at(runtime_, runtime_.clock().now() + duplex::Channel::kTickInterval, *this,
          &DuplexConnection::tick);
}

void DuplexConnection::tick() {
  if (state_ == State::closed) return;
  if (!channel_->tick()) return end(Error(ErrorCode::request_timeout));
  flush();
  schedule_tick();
}

void DuplexConnection::retire() {
  // Tells have no deadline, so the wait for them might not end.
  if (options_.traffic == Traffic::tells) return close();
  if (state_ == State::open) state_ = State::retired;
  flush();
}

void DuplexConnection::on_close(Status why) {
  const Error error = why ? Error(ErrorCode::connection_lost) : std::move(why).error();
  if (error.code() == ErrorCode::connection_lost && !options_.is_known_goaktd) fall_back();
  end(error);
}

void DuplexConnection::close() {
  on_closed({});
  end(Error(ErrorCode::connection_lost));
}

void DuplexConnection::fall_back() {
  if (state_ != State::handshaking) return;
  std::exchange(opened_, {})(std::shared_ptr<ClientConnection>());
  close();
}

void DuplexConnection::end(const Error& why) {
  if (std::exchange(state_, State::closed) == State::closed) return;
  const auto self = shared_from_this();
  // A request that is reported as failed must not be sent later by the kernel.
  const bool is_silent =
      is_answer_due_ && runtime_.clock().now() >= silent_since_ + options_.max_silence;
  if (in_flight_.empty() && !is_silent)
    transport_->close();
  else
    transport_->reset();
  if (auto opened = std::exchange(opened_, {})) opened(unexpected(why.clone()));
  report_closed();
  for (auto& [correlation, request] : std::exchange(in_flight_, {}))
    request.on_response(unexpected(why.clone()));
}

}  // namespace goakt::remoting
