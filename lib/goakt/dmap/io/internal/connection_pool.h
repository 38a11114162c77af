#pragma once

#include "goakt/base/clock.h"
#include "goakt/dmap/io/internal/client_connection.h"
#include "goakt/dmap/peers.h"
#include "goakt/net/connect.h"
#include "goakt/net/loop.h"
#include "goakt/net/tls.h"

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace goakt::dmap {

// The connections to other members, opened when requests need them. Call on the loop's thread only.
class ConnectionPool final : public Peers {
 public:
  // `tls` is null for unencrypted connections. The loop must outlive the pool.
  ConnectionPool(const net::Loop& loop, std::shared_ptr<net::TlsContext> tls);

  void call(const std::string& address, std::string request, Duration timeout, Done done) override;
  void disconnect(const std::string& address) override;

  // Ends the calls that have timed out. Call it regularly.
  void expire();

 private:
  using Connections = std::vector<std::shared_ptr<ClientConnection>>;

  // The connections to one member. It replies to the requests of a connection in their order, so a
  // request must not follow another one whose reply could depend on its own. The replies of each
  // group depend only on those of the groups before it.
  enum Group : std::uint8_t {
    tables,
    transfers,
    copies,
    removals,
    epochs,
    renewals,
    commands,
    locks
  };

  using Peer = std::array<Connections, locks + 1>;

  struct RequestKind;
  static const RequestKind kRequestKinds[];

  static Group group_of(const Arguments& request);
  // Returns the connection with the fewest calls, or a new one if that has too many. Returns null
  // if the address is invalid.
  ClientConnection* select(Peer& peer, Group group, const std::string& address);

  const net::Loop& loop_;
  net::ConnectOptions options_;
  std::map<std::string, Peer> peers_;
  Arguments arguments_;
};

}  // namespace goakt::dmap
