#include "goakt/remote/internal/socket_transport.h"

#include <utility>

namespace goakt::remote {

namespace {

class SocketTransport final : public Transport {
 public:
  SocketTransport(net::Connection connection, net::Compression compression)
      : connection_(std::move(connection)), compression_(compression) {}

  void start(std::shared_ptr<net::ConnectionHandler> handler) override {
    connection_.start(std::move(handler));
  }

  Status send(net::Bytes bytes) override { return connection_.send(std::move(bytes)); }

  bool is_congested() const override { return connection_.is_congested(); }

  net::Compression compression() const override { return compression_; }

  void start_compression(net::Compression codec) override { connection_.start_compression(codec); }

  void pause() override { connection_.pause(); }

  void resume() override { connection_.resume(); }

  void close() override { connection_.close(); }

  void reset() override { connection_.reset(); }

  bool post(net::Function<void()> task) override { return connection_.post(std::move(task)); }

 private:
  net::Connection connection_;
  const net::Compression compression_;
};

}  // namespace

std::unique_ptr<Transport> socket_transport(net::Connection connection,
                                            net::Compression compression) {
  return std::make_unique<SocketTransport>(std::move(connection), compression);
}

}  // namespace goakt::remote
