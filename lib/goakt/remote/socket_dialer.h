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

// The options of a SocketDialer. Where GoAkt has the same option, the default is that of GoAkt.
struct SocketDialerOptions {
  // For name resolution, connecting and the TLS handshake together.
  Duration timeout = std::chrono::seconds(5);
  Duration keep_alive = std::chrono::seconds(15);
  // Closes connections on which a response stops arriving in the middle for this time. Zero: never.
  Duration read_timeout = std::chrono::seconds(10);
  net::Compression compression = net::Compression::none;
  std::shared_ptr<net::TlsContext> tls = nullptr;  // null: no encryption
};

// A Dialer that connects by TCP. Each connection gets a new event loop from the given LoopGroup,
// which must outlive the dialer.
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
