#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/dmap/peers.h"
#include "goakt/cluster/dmap/resp.h"
#include "goakt/net/connect.h"
#include "goakt/net/loop.h"
#include "goakt/net/tls.h"

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

namespace goakt::dmap {

// Implements Peers, the connections to the other members of the distributed map, with real sockets.
// Use it only on the thread of its event loop.
class SocketPeers final : public Peers {
 public:
  // `tls` is null for unencrypted connections. Stop the loop before this object is destroyed.
  SocketPeers(const net::Loop& loop, std::shared_ptr<net::TlsContext> tls);

  void call(const std::string& address, std::string request, Duration timeout, Done done) override;
  void disconnect(const std::string& address) override;

 private:
  // A member replies to the requests of a connection in their order, so a request must not follow
  // another one whose reply could depend on its own. The replies of each group depend only on those
  // of the groups before it.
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

  class MemberLink;
  struct RequestKind;
  static const RequestKind kRequestKinds[];

  static Group group_of(std::string_view request);
  void schedule_sweep();

  const net::Loop& loop_;
  net::ConnectOptions options_;
  std::map<std::string, std::array<std::shared_ptr<MemberLink>, locks + 1>> links_;
  net::Timer sweep_;
};

}  // namespace goakt::dmap
