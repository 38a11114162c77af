#include "goakt/remote/internal/duplex_connection.h"

#include "goakt/remote/internal/call_at.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/frame.h"

#include <algorithm>
#include <utility>

namespace goakt::remote {

namespace {

// Nothing may pass a tell, so cutting it into small chunks would only copy it.
constexpr std::size_t kTellChunkSize = 4 * 1024 * 1024;
constexpr std::string_view kEmptyMetadata("\0\0\0\0\0\0\0\0\0\0", 10);
// Each check of the deadlines reads all requests, so it is not repeated more often than this.
constexpr std::chrono::milliseconds kMinCheckInterval{10};
// A peer that has not responded within this time may have failed. An ask cannot be redirected after
// it has been sent, so such a peer gets no ask for a grain whose cached address is unconfirmed.
constexpr std::chrono::seconds kDoubtfulSilence{1};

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
  Call call{deadline, std::move(on_response)};
  auto parts = wire::parse_frame(frame.view(), wire::FrameKind::request);
  if (!parts) return finish(call, unexpected(std::move(parts).error()));
  open(std::move(call),
       {.type = parts->type_name,
        .metadata = parts->metadata.empty() ? kEmptyMetadata : parts->metadata,
        .payload = parts->body},
       std::move(frame));
}

void DuplexConnection::ask(OutgoingAsk ask, TimePoint deadline) {
  const auto is_silent = [this] {
    return is_answer_due_ && runtime_.clock().now() >= silent_since_ + kDoubtfulSilence;
  };
  if (ask.is_returnable() && (!is_goaktd() || is_silent())) return ask.give_back(runtime_);
  duplex::Message message = ask.message();
  std::string sender;
  if (!is_goaktd() && is_long_address(message.sender))
    message.sender = sender = short_address(message.sender);
  net::Bytes owner = ask.release_payload();
  open({deadline, std::move(ask)}, message, std::move(owner));
}

void DuplexConnection::open(Call call, duplex::Message message, net::Bytes owner) {
  if (state_ == State::closed) return finish(call, fail(ErrorCode::connection_lost));
  const bool is_tell = message.type == wire::kTellType;
  const std::uint64_t correlation = calls_.reserve(*channel_);
  if (!is_tell || channel_->agreed().is_goaktd) message.correlation = correlation;
  Status queued =
      channel_->send(message, std::move(owner), is_tell ? duplex::Order::keep : duplex::Order::any);
  if (!queued) return finish(call, unexpected(std::move(queued).error()));
  if (message.correlation == 0) unwritten_tells_.push_back(correlation);
  if (is_tell) call.deadline = TimePoint::max();
  if (!is_waiting()) silent_since_ = runtime_.clock().now();
  is_answer_due_ = true;
  wake_at(call.deadline);
  calls_.add(correlation, std::move(call));
  if (calls_.size() == 1) wake_at(silent_since_ + options_.max_silence / 2);
}

void DuplexConnection::flush() {
  if (state_ == State::closed || !channel_) return;
  if (Status written = output_.write(*channel_, *transport_); !written) return end(written.error());
  if (channel_->queued_bytes() == 0)
    for (const std::uint64_t tells : std::exchange(unwritten_tells_, {}))
      complete(tells,
               duplex::Message{.kind = duplex::FrameType::reply, .type = wire::kTellResponseType});
  if (state_ == State::retired && calls_.empty()) close();
}

void DuplexConnection::on_message(const duplex::Message& reply, std::size_t /*cost*/) {
  complete(reply.correlation, reply);
}

void DuplexConnection::on_error(std::uint64_t correlation, const wire::RemoteError& error) {
  complete(correlation, unexpected(wire::from_remote(error)));
}

void DuplexConnection::complete(std::uint64_t correlation, Result<duplex::Message> response) {
  // The call leaves the table first, because its handler may open others.
  if (auto call = calls_.take(correlation)) finish(*call, std::move(response));
}

void DuplexConnection::finish(Call& call, Result<duplex::Message> response) {
  if (!response) report_failure(response.error());
  auto* const asked = std::get_if<OutgoingAsk>(&call.caller);
  if (asked == nullptr) return std::get<ResponseHandler>(call.caller)(std::move(response));
  if (!response) return asked->fail(std::move(response).error());
  asked->finish(runtime_, *options_.serializers, *response);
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
  const auto expired = calls_.select([&](const Call& call) {
    if (call.deadline > now) next = std::min(next, call.deadline);
    return call.deadline <= now;
  });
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
  output_.trim();
  calls_.trim();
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
  if (calls_.empty() && !is_silent)
    transport_->close();
  else
    transport_->reset();
  if (auto opened = std::exchange(opened_, {})) opened(unexpected(why.clone()));
  report_closed();
  for (const std::uint64_t correlation : calls_.select([](const Call&) { return true; }))
    complete(correlation, unexpected(why.clone()));
}

}  // namespace goakt::remote
