#pragma once

#include "goakt/base/export.h"
#include "goakt/net/compression/compression.h"
#include "goakt/net/loop.h"
#include "goakt/net/tls.h"
#include "goakt/remote/transport.h"

#include <chrono>
#include <memory>
#include <string>

namespace goakt::remote {

// The options for opening TCP connections to other nodes, such as the connect timeout. Where GoAkt
// has the same option, the default is that of GoAkt.
struct SocketDialerOptions {
  // For name resolution, connecting and the TLS handshake together.
  Duration timeout = std::chrono::seconds(5);
  Duration keep_alive = std::chrono::seconds(15);
  // Closes connections on which a response stops arriving in the middle for this time. Zero: never.
  Duration read_timeout = std::chrono::seconds(10);
  net::Compression compression = net::Compression::none;
  std::shared_ptr<net::TlsContext> tls = nullptr;  // null: no encryption
};

// Opens TCP connections to other nodes for remoting. Each connection gets a new event loop from the
// LoopGroup that is passed to the constructor. That LoopGroup must outlive this object.
class GOAKT_INTERNAL_API SocketDialer final : public Dialer {
 public:
  SocketDialer(const net::LoopGroup& loops, SocketDialerOptions options);

  void dial(const std::string& host, std::uint16_t port,
            net::Function<void(Result<std::unique_ptr<Transport>>)> done) override;

 private:
  const net::LoopGroup& loops_;
  const SocketDialerOptions options_;
};

}  // namespace goakt::remote
