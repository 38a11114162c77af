#include "goakt/cluster/gossip/io/internal/packet_dialer.h"

#include "goakt/base/limits.h"

#include <memory>
#include <string_view>

namespace goakt::gossip {

namespace {

// Keeps an outgoing connection open until one gossip packet has been written to it. Any data that
// arrives on the connection is discarded.
class PacketWrite final : public net::ConnectionHandler {
 public:
  explicit PacketWrite(net::Connection connection) : connection_(std::move(connection)) {}

  net::Connection& connection() { return connection_; }

  std::size_t on_data(std::string_view bytes) override { return bytes.size(); }

  void on_close(Status) override {}

 private:
  net::Connection connection_;
};

}  // namespace

void PacketDialer::send(const net::Endpoint& to, std::string frame) {
  if (at_limit(Limit::gossip_packets, pending_.size() >= kMaxPending)) return;
  const auto id = ++last_id_;
  pending_[id] = net::connect(
      loop_, to, options_,
      [this, id, frame = std::move(frame)](Result<net::Connection> connection) mutable {
        pending_.erase(id);
        if (!connection) return;
        const auto write = std::make_shared<PacketWrite>(*std::move(connection));
        write->connection().start(write);
        if (write->connection().send(net::Bytes::own(std::move(frame))))
          write->connection().close();
        else
          write->connection().abort();
      });
}

}  // namespace goakt::gossip
