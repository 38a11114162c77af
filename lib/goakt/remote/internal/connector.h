#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/remote/internal/duplex_connection.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/transport.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

namespace goakt::remote {

// Opens remoting connections to one peer, and remembers whether that peer speaks the duplex or the
// legacy protocol. Thread-safe.
class Connector final : public std::enable_shared_from_this<Connector> {
 public:
  using Done = DuplexConnection::Opened;

  Connector(const RemoteAccess& runtime, std::shared_ptr<Dialer> dialer,
            const ClientOptions& options, std::string host, std::uint16_t port);

  // These call `done` once, on the new connection's thread. The first one passes null if the peer
  // has turned out not to speak duplex.
  void connect_duplex(Traffic traffic, Done done);
  void connect_legacy(Traffic traffic, Done done);
  void connect(Traffic traffic, Done done);

  // Both are false while the protocol is unknown.
  bool is_legacy() const { return protocol_.load(std::memory_order_relaxed) == Protocol::legacy; }

  bool is_duplex() const { return protocol_.load(std::memory_order_relaxed) == Protocol::duplex; }

  // Returns true if the peer is a goaktd of this cluster, whichever protocol it speaks.
  bool is_member() const;

  // Call these when the legacy protocol is used, and when a connection of it has failed. The peer
  // may have been replaced by one that speaks duplex, which is tested in the background.
  void on_legacy_use();
  void on_legacy_failure();

 private:
  const RemoteAccess runtime_;
  const std::shared_ptr<Dialer> dialer_;
  const ProtocolOptions protocols_;
  const Duration max_silence_;
  const std::shared_ptr<const wire::Serializers> serializers_;
  const std::string host_;
  const std::uint16_t port_;
  // See duplex::Hello.
  const std::uint64_t stream_;
  std::atomic<std::uint64_t> attempts_{0};
  std::atomic<Protocol> protocol_;  // `automatic` while it is unknown
  std::atomic<TimePoint> next_probe_{TimePoint::max()};
};

}  // namespace goakt::remote
