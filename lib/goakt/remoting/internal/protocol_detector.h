#pragma once

#include "goakt/duplex/frame.h"
#include "goakt/remoting/internal/duplex_session.h"
#include "goakt/remoting/session.h"

#include <memory>
#include <string_view>
#include <utility>

namespace goakt::remoting {

// Passes the events of an accepted connection to a session of the protocol that its first byte
// selects. Runs on the transport's thread.
class ProtocolDetector final : public net::ConnectionHandler {
 public:
  ProtocolDetector(const RemoteAccess& runtime, std::shared_ptr<const Handlers> handlers,
                   std::unique_ptr<Transport> transport, const DuplexSession::Options& options)
      : runtime_(runtime),
        handlers_(std::move(handlers)),
        transport_(std::move(transport)),
        options_(options) {}

  std::size_t on_data(std::string_view bytes) override {
    if (session_) return session_->on_data(bytes);
    if (bytes.starts_with(duplex::kVersion)) {
      session_ =
          std::make_shared<DuplexSession>(runtime_, handlers_, std::move(transport_), options_);
      return session_->on_data(bytes);
    }
    if (options_.protocols.protocol == Protocol::duplex) {
      transport_->close();
      return bytes.size();
    }
    const net::Compression codec = transport_->compression();
    transport_->start_compression(codec);
    session_ = std::make_shared<Session>(handlers_, std::move(transport_), runtime_.clock(),
                                         options_.max_request_size, options_.peer);
    // With compression, the transport passes the bytes again.
    return codec == net::Compression::none ? session_->on_data(bytes) : 0;
  }

  void on_drained() override {
    if (session_) session_->on_drained();
  }

  void on_close(Status why) override {
    if (session_) session_->on_close(std::move(why));
  }

 private:
  const RemoteAccess runtime_;
  const std::shared_ptr<const Handlers> handlers_;
  std::unique_ptr<Transport> transport_;  // until the session owns it
  const DuplexSession::Options options_;
  std::shared_ptr<net::ConnectionHandler> session_;
};

}  // namespace goakt::remoting
