#include "goakt/cluster/dmap/io/internal/socket_peers.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/cluster/dmap/io/internal/client_connection.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/link.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::dmap {

namespace {

// A connection is closed when it has not been used for between one and two of these intervals.
constexpr std::chrono::seconds kSweepInterval{30};

constexpr net::LinkOptions kLinkOptions{
    .max_connections = 4,
    .limit = Limit::map_calls,
    .max_queued = 4 * ClientConnection::kMaxCalls,
    .max_queued_bytes = 4 * kMaxRequest,
    // A failover waits for sequences of calls that the crashed member refuses.
    .max_backoff = std::chrono::milliseconds(1)};

// A member replies to the requests of a connection in their order, so a request must not follow
// another one whose reply could depend on its own. The replies of each group depend only on those
// of the groups before it.
enum class Group : std::uint8_t {
  tables,
  transfers,
  pages,
  copies,
  removals,
  epochs,
  renewals,
  commands,
  locks
};

struct RequestKind {
  std::string_view prefix;
  Group group;
};

// Other requests are commands that the receiver executes or passes on.
constexpr RequestKind kRequestKinds[] = {
    // A member without a routing table replies to these only.
    {"internal.node.updaterouting", Group::tables},
    {"goaktd.report", Group::tables},
    {"internal.", Group::transfers},
    {"goaktd.fetch", Group::pages},
    {"dm.getentry", Group::copies},
    {"dm.putentry", Group::copies},
    {"dm.scan", Group::copies},
    {"publish.internal", Group::copies},
    {"goaktd.ping", Group::copies},
    {"goaktd.maps", Group::copies},
    {"goaktd.compare", Group::copies},
    // Waits until no copies of the partition are being sent.
    {"dm.delentry", Group::removals},
    // Waits for writes to the copies.
    {"goaktd.epoch", Group::epochs},
    // The session of a node must not expire behind a backlog of other commands.
    {"goaktd.owner.goaktd.renew", Group::renewals},
    // Waits until the holder unlocks the key.
    {"dm.lock", Group::locks},
};

Group group_of(std::string_view request) {
  // The command follows two lines: the number of the arguments, and its own length.
  request.remove_prefix(request.find('\n', request.find('\n') + 1) + 1);
  for (const RequestKind& kind : kRequestKinds)
    if (request.starts_with(kind.prefix)) return kind.group;
  return Group::commands;
}

net::LinkLane lane_of(Group group) {
  // These can take long, and a member written in Go handles one after the other.
  const bool is_slow = group == Group::tables || group == Group::transfers || group == Group::locks;
  return {.id = static_cast<int>(group), .preferred_calls = is_slow ? 1U : 32U};
}

}  // namespace

struct PeerCall {
  std::size_t size() const { return request.size(); }

  std::string request;
  TimePoint deadline;
  Peers::Done done;
};

class SocketPeers::MemberLink final
    : public net::Link<ClientConnection, PeerCall, net::Threads::one> {
 public:
  MemberLink(const SocketPeers& peers, std::string address)
      : Link(kLinkOptions), peers_(peers), address_(std::move(address)), timer_(peers.loop_) {}

  // Also ends the calls in flight.
  void disconnect() {
    close(ErrorCode::unreachable);
    for (const auto& weak : opened_)
      if (const auto connection = weak.lock()) connection->close();
  }

 private:
  void dial(TimePoint deadline, Dialed done) override {
    const auto endpoint = net::Endpoint::parse(address_);
    if (!endpoint)
      return done(
          fail(ErrorCode::unreachable, "\"" + address_ + "\" is not an IP address with a port"));
    net::ConnectOptions options = peers_.options_;
    // TCP retransmits ever more rarely, so a new dial succeeds sooner after a partition.
    options.timeout = std::min(options.timeout, deadline - now());
    // `done` owns the link.
    net::connect(peers_.loop_, *endpoint, options,
                 [this, done = std::move(done)](Result<net::Connection> made) mutable {
                   if (!made) return done(unexpected(std::move(made).error()));
                   auto connection = ClientConnection::start(peers_.loop_, *std::move(made));
                   std::erase_if(opened_, [](const auto& weak) { return weak.expired(); });
                   opened_.push_back(connection);
                   done(std::move(connection));
                 })
        .detach();
  }

  void send(ClientConnection* connection, PeerCall& call) override {
    connection->call(std::move(call.request), call.deadline, std::move(call.done));
  }

  // The member may be within call(), so it gets the error later.
  void reject(PeerCall& call, const Error& why) override {
    peers_.loop_.post(
        [done = std::move(call.done), text = "cannot send to " + address_ + ": " + why.message()] {
          done(fail(ErrorCode::unreachable, text));
        });
  }

  TimePoint now() const override { return SystemClock::instance().now(); }

  void wake_at(TimePoint time, std::function<void()> task) override {
    timer_.start(time - now(), std::move(task));
  }

  const SocketPeers& peers_;
  const std::string address_;
  net::Timer timer_;
  // Includes those that have left the link after a timeout.
  std::vector<std::weak_ptr<ClientConnection>> opened_;
};

SocketPeers::SocketPeers(const net::Loop& loop, std::shared_ptr<net::TlsContext> tls)
    : loop_(loop), sweep_(loop) {
  options_.tls = std::move(tls);
  // The machine of a slow member still acknowledges bytes. Otherwise a new connection may work,
  // which the renewal of a session must try long before the timeout of its request.
  options_.connection.delivery_timeout = options_.timeout;
  options_.connection.keep_alive = std::chrono::seconds(1);
  // A busy member has even more to do if each call that gives up takes its handshake with it.
  options_.handshake_grace = options_.timeout;
  options_.connection.read_limit = kMaxRequest;
  options_.connection.write_limit = 2 * kMaxRequest;
}

SocketPeers::MemberLink& SocketPeers::link_to(const std::string& address) {
  if (links_.empty()) schedule_sweep();
  std::shared_ptr<MemberLink>& link = links_[address];
  if (!link) link = std::make_shared<MemberLink>(*this, address);
  return *link;
}

void SocketPeers::call(const std::string& address, std::string request, Duration timeout,
                       Done done) {
  const net::LinkLane lane = lane_of(group_of(request));
  link_to(address).submit(
      {std::move(request), time_after(SystemClock::instance().now(), timeout), std::move(done)},
      lane);
}

std::set<std::string> SocketPeers::keep_alive(const std::set<std::string>& addresses) {
  std::set<std::string> open;
  for (const std::string& address : addresses) {
    MemberLink& link = link_to(address);
    if (link.is_connected()) open.insert(address);
    // One request between two sweeps keeps one connection.
    if (!link.is_connected() || !link.is_used())
      call(address, encode_request({"goaktd.ping"}), options_.timeout, [](const Result<Reply>&) {});
  }
  return open;
}

void SocketPeers::disconnect(const std::string& address) {
  if (const auto member = links_.extract(address)) member.mapped()->disconnect();
}

void SocketPeers::schedule_sweep() {
  sweep_.start(kSweepInterval, [this] {
    std::erase_if(links_, [](const auto& member) { return member.second->release_if_idle(); });
    if (!links_.empty()) schedule_sweep();
  });
}

}  // namespace goakt::dmap
