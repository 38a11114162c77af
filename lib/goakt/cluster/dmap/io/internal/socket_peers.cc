#include "goakt/cluster/dmap/io/internal/socket_peers.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/limits.h"
#include "goakt/cluster/dmap/io/internal/client_connection.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/link.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <utility>
#include <vector>

namespace goakt::dmap {

namespace {

// A connection is closed when it has not been used for between one and two of these intervals.
constexpr std::chrono::minutes kSweepInterval{5};

net::LinkOptions link_options(bool are_requests_slow) {
  return {.max_connections = 4,
          .preferred_calls = are_requests_slow ? 1U : 32U,
          .limit = Limit::map_calls,
          .max_queued = ClientConnection::kMaxCalls,
          .max_queued_bytes = kMaxRequest,
          // A failover waits for sequences of calls that the crashed member refuses.
          .max_backoff = std::chrono::milliseconds(1)};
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
  MemberLink(const SocketPeers& peers, std::string address, const net::LinkOptions& options)
      : Link(options), peers_(peers), address_(std::move(address)), timer_(peers.loop_) {}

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

struct SocketPeers::RequestKind {
  std::string_view prefix;
  Group group;
};

// Other requests are commands that the receiver executes or passes on.
const SocketPeers::RequestKind SocketPeers::kRequestKinds[] = {
    // A member without a routing table replies to these only.
    {"internal.node.updaterouting", tables},
    {"goaktd.report", tables},
    {"internal.", transfers},
    {"goaktd.compare", transfers},
    {"goaktd.fetch", transfers},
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

SocketPeers::Group SocketPeers::group_of(std::string_view request) {
  // The command follows two lines: the number of the arguments, and its own length.
  request.remove_prefix(request.find('\n', request.find('\n') + 1) + 1);
  for (const RequestKind& kind : kRequestKinds)
    if (request.starts_with(kind.prefix)) return kind.group;
  return commands;
}

SocketPeers::SocketPeers(const net::Loop& loop, std::shared_ptr<net::TlsContext> tls)
    : loop_(loop), sweep_(loop) {
  options_.tls = std::move(tls);
  // The machine of a slow member still acknowledges bytes. Otherwise a new connection may work,
  // which the renewal of a session must try long before the timeout of its request.
  options_.connection.delivery_timeout = options_.timeout;
  options_.connection.read_limit = kMaxRequest;
  options_.connection.write_limit = 2 * kMaxRequest;
}

void SocketPeers::call(const std::string& address, std::string request, Duration timeout,
                       Done done) {
  if (links_.empty()) schedule_sweep();
  const Group group = group_of(request);
  std::shared_ptr<MemberLink>& link = links_[address][group];
  if (!link) {
    // These can take long, and a member written in Go handles one after the other.
    const bool are_slow = group == tables || group == transfers || group == locks;
    link = std::make_shared<MemberLink>(*this, address, link_options(are_slow));
  }
  link->submit(
      {std::move(request), time_after(SystemClock::instance().now(), timeout), std::move(done)});
}

void SocketPeers::disconnect(const std::string& address) {
  if (const auto member = links_.extract(address))
    for (const auto& link : member.mapped())
      if (link) link->disconnect();
}

void SocketPeers::schedule_sweep() {
  sweep_.start(kSweepInterval, [this] {
    std::erase_if(links_, [](const auto& member) {
      bool is_idle = true;
      for (const auto& link : member.second)
        if (link && !link->release_if_idle()) is_idle = false;
      return is_idle;
    });
    if (!links_.empty()) schedule_sweep();
  });
}

}  // namespace goakt::dmap
