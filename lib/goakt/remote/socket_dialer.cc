#include "goakt/remote/socket_dialer.h"

#include "goakt/net/connect.h"
#include "goakt/net/resolve.h"
#include "goakt/remote/duplex/frame.h"
#include "goakt/remote/internal/socket_transport.h"
#include "goakt/remote/wire/frame.h"

#include <utility>

namespace goakt::remote {

SocketDialer::SocketDialer(const net::LoopGroup& loops, SocketDialerOptions options)
    : loops_(loops), options_(std::move(options)) {}

void SocketDialer::dial(const std::string& host, std::uint16_t port,
                        net::Function<void(Result<std::unique_ptr<Transport>>)> done) {
  net::ConnectOptions connect;
  connect.timeout = options_.timeout;
  connect.tls = options_.tls;
  connect.connection.keep_alive = options_.keep_alive;
  connect.connection.read_timeout = options_.read_timeout;
  connect.connection.read_limit = duplex::kHeaderSize + wire::kLargestMaxFrameSize;
  const net::Loop loop = loops_.make();
  net::resolve(loop, host, port,
               [loop, connect, codec = options_.compression,
                done = std::move(done)](Result<std::vector<net::Endpoint>> endpoints) mutable {
                 if (!endpoints) return done(unexpected(std::move(endpoints).error()));
                 net::connect(
                     loop, endpoints->front(), connect,
                     [codec, done = std::move(done)](Result<net::Connection> made) mutable {
                       if (made)
                         done(socket_transport(*std::move(made), codec));
                       else
                         done(unexpected(std::move(made).error()));
                     })
                     .detach();
               });
}

}  // namespace goakt::remote
