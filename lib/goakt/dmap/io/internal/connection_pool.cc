#include "goakt/dmap/io/internal/connection_pool.h"

#include "goakt/base/checked_time.h"
#include "goakt/dmap/resp.h"
#include "goakt/net/endpoint.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::dmap {

namespace {

// For each group of requests.
constexpr std::size_t kMaxConnections = 4;
// Another connection is opened if all have so many unanswered requests.
constexpr std::size_t kPreferredCalls = 32;

}  // namespace

struct ConnectionPool::RequestKind {
  std::string_view prefix;
  Group group;
};

// Other requests are commands that the receiver executes or passes on.
const ConnectionPool::RequestKind ConnectionPool::kRequestKinds[] = {
    // A member without a routing table replies to these only.
    {"internal.node.updaterouting", tables},
    {"goaktd.report", tables},
    {"internal.", transfers},
    {"dm.getentry", copies},
    {"dm.putentry", copies},
    {"dm.scan", copies},
    {"publish.internal", copies},
    {"goaktd.ping", copies},
    {"goaktd.maps", copies},
    // Waits until no copies of the partition are being sent.
    {"dm.delentry", removals},
    // Waits for writes to the copies.
    {"goaktd.epoch", epochs},
    // The session of a node must not expire behind a backlog of other commands.
    {"goaktd.owner.goaktd.renew", renewals},
    // Waits until the holder unlocks the key.
    {"dm.lock", locks},
};

ConnectionPool::Group ConnectionPool::group_of(const Arguments& request) {
  if (!request.empty())
    for (const RequestKind& kind : kRequestKinds)
      if (request.front().starts_with(kind.prefix)) return kind.group;
  return commands;
}

ConnectionPool::ConnectionPool(const net::Loop& loop, std::shared_ptr<net::TlsContext> tls)
    : loop_(loop) {
  options_.tls = std::move(tls);
  options_.connection.read_limit = kMaxRequest;
  options_.connection.write_limit = 2 * kMaxRequest;
  options_.connection.idle_timeout = std::chrono::minutes(5);
}

void ConnectionPool::call(const std::string& address, std::string request, Duration timeout,
                          Done done) {
  // Cannot fail, since the member has encoded the request.
  (void)parse_request(request, arguments_);
  auto* const connection = select(peers_[address], group_of(arguments_), address);
  if (connection != nullptr) {
    connection->call(std::move(request), time_after(SystemClock::instance().now(), timeout),
                     std::move(done));
  } else {
    loop_.post([done = std::move(done), address] {
      done(fail(ErrorCode::unreachable, "\"" + address + "\" is not an IP address with a port"));
    });
  }
}

ClientConnection* ConnectionPool::select(Peer& peer, Group group, const std::string& address) {
  Connections& connections = peer[group];
  // These can take long, and a member written in Go handles one after the other.
  const bool are_slow = group == tables || group == transfers || group == locks;
  const std::size_t preferred_calls = are_slow ? 1 : kPreferredCalls;
  ClientConnection* best = nullptr;
  std::size_t usable = 0;
  for (const auto& connection : connections) {
    if (!connection->accepts_calls()) continue;
    ++usable;
    if (best == nullptr || connection->unanswered() < best->unanswered()) best = connection.get();
  }
  // Further handshakes would only delay one that is in progress.
  const bool may_grow = usable < kMaxConnections &&
                        std::ranges::none_of(connections, &ClientConnection::is_connecting);
  if (best != nullptr && (best->unanswered() < preferred_calls || !may_grow)) return best;
  const auto endpoint = net::Endpoint::parse(address);
  if (!endpoint) return nullptr;
  connections.push_back(ClientConnection::open(loop_, *endpoint, options_));
  return connections.back().get();
}

void ConnectionPool::disconnect(const std::string& address) {
  const auto peer = peers_.extract(address);
  if (!peer) return;
  for (const Connections& connections : peer.mapped())
    for (const auto& connection : connections) connection->close();
}

void ConnectionPool::expire() {
  const auto now = SystemClock::instance().now();
  for (auto peer = peers_.begin(); peer != peers_.end();) {
    bool is_unused = true;
    for (Connections& connections : peer->second) {
      for (const auto& connection : connections) connection->expire(now);
      std::erase_if(connections, [](const auto& connection) { return connection->is_closed(); });
      is_unused = is_unused && connections.empty();
    }
    peer = is_unused ? peers_.erase(peer) : std::next(peer);
  }
}

}  // namespace goakt::dmap
