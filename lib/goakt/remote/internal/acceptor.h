#pragma once

#include "goakt/remote/internal/duplex_session.h"
#include "goakt/remote/internal/tell_stream.h"
#include "goakt/remote/protocol.h"
#include "goakt/remote/request.h"
#include "goakt/remote/transport.h"

#include <chrono>
#include <memory>
#include <string_view>
#include <utility>

namespace goakt::remote {

// The first handler of an accepted remoting connection. It detects from the first byte whether the
// peer speaks the duplex or the legacy protocol, and performs the duplex handshake if necessary. It
// then creates the object that serves that protocol, a DuplexSession or a legacy Session, and
// passes all further events of the connection to that object.
//
// It runs on the connection's thread; post() is thread-safe.
class Acceptor final : public net::ConnectionHandler,
                       public std::enable_shared_from_this<Acceptor> {
 public:
  // The connection is closed if it has no session after this time, unless it has sent
  // kIdleGreeting.
  static constexpr std::chrono::seconds kHandshakeTimeout{10};

  struct Options {
    ProtocolOptions protocols;
    DuplexSession::Options session;
    // Null for a peer that is not a node. The handlers keep it alive.
    TellStreams* streams = nullptr;
  };

  static void start(const RemoteAccess& runtime, std::shared_ptr<const Handlers> handlers,
                    std::unique_ptr<Transport> transport, const Options& options);

  // Use start(); public for std::make_shared.
  Acceptor(const RemoteAccess& runtime, std::shared_ptr<const Handlers> handlers,
           std::unique_ptr<Transport> transport, const Options& options);

  std::size_t on_data(std::string_view bytes) override;
  void on_drained() override;
  void on_close(Status why) override;

  bool post(net::Function<void()> task) { return transport_.post(std::move(task)); }

 private:
  // These return the number of bytes that they have consumed.
  std::size_t open_legacy(std::string_view bytes);
  std::size_t open_duplex(std::string_view bytes);
  std::size_t refuse(std::string_view bytes, const wire::RemoteError& why);
  // Tells a goaktd to use the legacy protocol.
  std::size_t decline(std::string_view bytes);
  std::size_t close(std::string_view bytes);
  // Starts the compression, and passes the bytes behind the handshake to the session.
  std::size_t begin(net::Compression codec, std::string_view rest);

  const RemoteAccess runtime_;
  const std::shared_ptr<const Handlers> handlers_;
  const Options options_;
  Transport& transport_;
  // The transport belongs to the first of these, and then to the second.
  std::unique_ptr<Transport> unopened_;
  std::shared_ptr<net::ConnectionHandler> session_;
  bool is_idle_ = false;
};

}  // namespace goakt::remote
