#include "goakt/remote/internal/acceptor.h"

#include "goakt/remote/duplex/frame.h"
#include "goakt/remote/idle_connection.h"
#include "goakt/remote/internal/call_at.h"
#include "goakt/remote/internal/duplex_stream.h"
#include "goakt/remote/legacy_session.h"

#include <utility>

namespace goakt::remote {

namespace {

// Does not wait for further bytes, because a brotli stream can begin like a duplex frame.
bool is_hello_of_goaktd(std::string_view bytes) {
  const auto frame = duplex::next_frame(bytes, duplex::kMaxHelloSize);
  if (!frame || !*frame) return false;
  const auto hello = duplex::parse_hello(**frame, duplex::FrameType::hello);
  return hello && hello->is_goaktd;
}

}  // namespace

void Acceptor::start(const RemoteAccess& runtime, std::shared_ptr<const Handlers> handlers,
                     std::unique_ptr<Transport> transport, const Options& options) {
  const auto acceptor =
      std::make_shared<Acceptor>(runtime, std::move(handlers), std::move(transport), options);
  acceptor->transport_.start(acceptor);
  call_at(runtime, runtime.clock().now() + kHandshakeTimeout, *acceptor, [](Acceptor& self) {
    if (!self.session_ && !self.is_idle_) self.transport_.close();
  });
}

Acceptor::Acceptor(const RemoteAccess& runtime, std::shared_ptr<const Handlers> handlers,
                   std::unique_ptr<Transport> transport, const Options& options)
    : runtime_(runtime),
      handlers_(std::move(handlers)),
      options_(options),
      transport_(*transport),
      unopened_(std::move(transport)) {}

std::size_t Acceptor::on_data(std::string_view bytes) {
  if (session_) return session_->on_data(bytes);
  if (is_idle_) return close(bytes);
  is_idle_ = bytes == kIdleGreeting;
  if (is_idle_) return bytes.size();
  if (options_.protocols.protocol == Protocol::legacy)
    return is_hello_of_goaktd(bytes) ? decline(bytes) : open_legacy(bytes);
  return bytes.starts_with(duplex::kVersion) ? open_duplex(bytes) : open_legacy(bytes);
}

void Acceptor::on_drained() {
  if (session_) session_->on_drained();
}

void Acceptor::on_close(Status why) {
  if (session_) session_->on_close(std::move(why));
}

std::size_t Acceptor::open_legacy(std::string_view bytes) {
  if (options_.protocols.protocol == Protocol::duplex) return close(bytes);
  session_ = std::make_shared<Session>(handlers_, std::move(unopened_), runtime_.clock(),
                                       options_.session.max_request_size, options_.session.peer);
  return begin(transport_.compression(), bytes);
}

std::size_t Acceptor::open_duplex(std::string_view bytes) {
  const auto frame = duplex::next_frame(bytes, duplex::kMaxHelloSize);
  if (!frame)
    return refuse(bytes, {wire::RemoteCode::failed_precondition, frame.error().message()});
  if (!*frame) return 0;
  const auto theirs = duplex::parse_hello(**frame, duplex::FrameType::hello);
  if (!theirs) return refuse(bytes, theirs.error());
  if (!theirs->is_goaktd && !options_.protocols.allow_duplex_with_goakt) return close(bytes);
  const duplex::Hello agreed = duplex::negotiate(own_hello(transport_, theirs->lane), *theirs);
  if (!send_hello(transport_, duplex::FrameType::hello_ack, agreed)) return close(bytes);
  DuplexSession::Options session = options_.session;
  if (agreed.is_goaktd && theirs->stream != 0 && options_.streams != nullptr)
    session.source = options_.streams->open(theirs->stream, theirs->attempt);
  session_ = DuplexSession::start(runtime_, handlers_, std::move(unopened_), agreed, session);
  const std::size_t hello = (*frame)->size();
  return hello + begin(agreed.compression, bytes.substr(hello));
}

std::size_t Acceptor::refuse(std::string_view bytes, const wire::RemoteError& why) {
  // GoAkt falls back to the legacy protocol only if the connection is closed without an answer.
  if (options_.protocols.allow_duplex_with_goakt) {
    wire::Buffer frame;
    duplex::append_error(frame, duplex::kControlLane, 0, why);
    static_cast<void>(transport_.send(net::Bytes::own(std::move(frame))));
  }
  return close(bytes);
}

std::size_t Acceptor::decline(std::string_view bytes) {
  static_cast<void>(transport_.send(net::Bytes::constant(std::string_view("\0", 1))));
  return close(bytes);
}

std::size_t Acceptor::close(std::string_view bytes) {
  transport_.close();
  return bytes.size();
}

std::size_t Acceptor::begin(net::Compression codec, std::string_view rest) {
  transport_.start_compression(codec);
  // With compression, the transport passes the rest again.
  return codec == net::Compression::none ? session_->on_data(rest) : 0;
}

}  // namespace goakt::remote
