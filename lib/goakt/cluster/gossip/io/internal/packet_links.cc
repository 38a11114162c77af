#include "goakt/cluster/gossip/io/internal/packet_links.h"

#include "goakt/base/limits.h"
#include "goakt/cluster/gossip/tcp_frame.h"

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

namespace goakt::gossip {

namespace {

// A connection is given up if it takes longer to open, or to deliver a packet. TCP doubles the
// delay between its retransmissions, so after a partition it would stay silent for as long again.
constexpr Duration kLinkTimeout = std::chrono::seconds(2);
// A member that joins has to answer the handshakes of all others. If they gave up and began again,
// they would add to that work.
constexpr Duration kHandshakeGrace = std::chrono::seconds(8);
// Packets are dropped while so many bytes wait for a member.
constexpr std::size_t kMaxLinkBacklog = 1u << 20;

}  // namespace

class PacketLinks::Link final : public net::ConnectionHandler,
                                public std::enable_shared_from_this<Link> {
 public:
  Link(const PacketLinks& links, const net::Endpoint& to) : links_(links), to_(to) {}

  void send(std::string_view bytes) {
    if (is_connected_) return write(bytes);
    if (waiting_.empty()) connect();
    if (!at_limit(Limit::gossip_packets, waiting_.size() >= kMaxLinkBacklog))
      waiting_.append(bytes);
  }

  void stop() {
    connecting_.cancel();
    connection_ = net::Connection();
  }

  std::size_t on_data(std::string_view bytes) override { return bytes.size(); }

  void on_close(Status) override { is_connected_ = false; }

 private:
  void connect() {
    connecting_ = net::connect(links_.loop_, to_, links_.options_,
                               [this](Result<net::Connection> connection) {
                                 const std::string waiting = std::exchange(waiting_, {});
                                 if (!connection) return;
                                 connection_ = *std::move(connection);
                                 connection_.start(shared_from_this());
                                 is_connected_ = true;
                                 write(waiting);
                               });
  }

  void write(std::string_view bytes) {
    if (at_limit(Limit::gossip_packets, connection_.unsent() >= kMaxLinkBacklog)) return;
    if (!connection_.send(bytes)) connection_.abort();
  }

  const PacketLinks& links_;
  const net::Endpoint to_;
  net::Connecting connecting_;
  // Not empty while the connection is being opened.
  std::string waiting_;
  net::Connection connection_;
  bool is_connected_ = false;
};

PacketLinks::PacketLinks(const net::Loop& loop, net::ConnectOptions options)
    : loop_(loop), options_(std::move(options)) {
  options_.timeout = kLinkTimeout;
  options_.handshake_grace = kHandshakeGrace;
  options_.connection.delivery_timeout = kLinkTimeout;
  // This side receives nothing. The other one closes connections that are not used.
  options_.connection.idle_timeout = Duration::zero();
}

PacketLinks::~PacketLinks() {
  set_members({});
}

void PacketLinks::set_members(const std::set<net::Endpoint>& addresses) {
  std::erase_if(links_, [&](const auto& item) {
    const bool is_kept = addresses.contains(item.first);
    if (!is_kept) item.second->stop();
    return !is_kept;
  });
  for (const net::Endpoint& address : addresses)
    if (auto& link = links_[address]; !link) link = std::make_shared<Link>(*this, address);
}

bool PacketLinks::send(const net::Endpoint& to, std::string_view frame) {
  const auto link = links_.find(to);
  if (link == links_.end()) return false;
  link->second->send(delimit_tcp_frame(frame));
  return true;
}

}  // namespace goakt::gossip
