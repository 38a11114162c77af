#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/cluster/gossip/io/internal/packet_dialer.h"
#include "goakt/cluster/gossip/io/internal/packet_links.h"
#include "goakt/cluster/gossip/memberlist.h"
#include "goakt/net/connect.h"
#include "goakt/net/datagram_socket.h"
#include "goakt/net/listener.h"
#include "goakt/net/loop.h"

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

namespace goakt::gossip {

struct MemberlistServiceOptions;

// Performs the network I/O for one Memberlist, the state machine of the gossip protocol, which does
// no I/O itself. This class executes the network operations that the Memberlist requests, and
// passes received data to the Memberlist.
//
// It uses UDP for packets and TCP for streams, both on the same port. In clusters with TLS, packets
// use TCP connections as well (tcp_frame.h). Use this object only on the thread of its event loop.
// The loop must stop before this object is destroyed.
class NetTransport {
 public:
  // `on_input` is called after each input to the Memberlist, which may have new outputs then.
  NetTransport(const net::Loop& loop, const MemberlistServiceOptions& options,
               std::function<void()> on_input);
  NetTransport(const NetTransport&) = delete;
  NetTransport& operator=(const NetTransport&) = delete;

  // Returns the time for inputs to the Memberlist.
  static TimePoint now();

  // Opens the sockets. If the configured port is 0, the kernel chooses one.
  [[nodiscard]] Status listen();
  // Starts to pass received data to `memberlist`. Data that arrives earlier is dropped.
  void attach(Memberlist& memberlist);
  // Closes all sockets and connections.
  void close();

  // Sets the members whose packets share a connection. Has no effect on UDP.
  void keep_connections_to(const std::set<net::Endpoint>& addresses);

  // The address on which it listens.
  const net::Endpoint& local() const noexcept { return local_; }

  void execute(const SendPacket& packet);
  void execute(const OpenStream& open);
  void execute(WriteStream& write);
  void execute(const CloseStream& close);

 private:
  class PeerConnection;

  struct Stream {
    // Set until the stream is connected.
    net::Connecting connecting;
    std::shared_ptr<PeerConnection> connection;
  };

  Status open_sockets();
  net::ConnectionOptions connection_options() const;
  void accept(net::Connection connection);
  StreamId accept_stream(std::shared_ptr<PeerConnection> connection);
  void finish_connect(StreamId stream, Result<net::Connection> connection);

  const net::Loop& loop_;
  const MemberlistServiceOptions& options_;
  const std::function<void()> on_input_;
  Memberlist* memberlist_ = nullptr;
  net::Endpoint local_;
  std::map<StreamId, Stream> streams_;
  std::optional<net::Listener> listener_;
  // Either the socket sends the packets, or the other two do.
  std::optional<net::DatagramSocket> socket_;
  std::optional<PacketLinks> links_;
  std::optional<PacketDialer> dialer_;
  // The sender's address in packets over TCP.
  std::string sender_;
};

}  // namespace goakt::gossip
