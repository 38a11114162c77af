#include "goakt/cluster/members/io/internal/link_service.h"

#include "goakt/cluster/dmap/io/map_service.h"
#include "goakt/cluster/gossip/stream_sessions.h"
#include "goakt/net/connect.h"
#include "goakt/remote/idle_connection.h"

#include <map>
#include <utility>

namespace goakt::cluster {

// The monitor takes `unreachable` for a refusal, but a missing route has that code too.
static LinkMonitor::Done as_outcome_of_probe(LinkMonitor::Done done) {
  return [done = std::move(done)](Status reached) {
    if (!reached && reached.error().is(ErrorCode::unreachable) && !net::is_refused(reached.error()))
      return done(fail(ErrorCode::request_timeout));
    done(std::move(reached));
  };
}

LinkService::LinkService(gossip::MemberlistService& service, std::shared_ptr<dmap::MapService> map,
                         Executor control, LinkMonitorOptions options,
                         std::function<void(const LinkStatus&)> on_status)
    : service_(service),
      map_(std::move(map)),
      on_status_(std::move(on_status)),
      monitor_(SystemClock::instance(), std::move(control), *this, std::move(options)) {}

void LinkService::probe(const LinkNode& node, std::uint16_t port,
                        std::optional<std::int64_t> process, Duration timeout,
                        LinkMonitor::Done done) {
  const auto endpoint = net::Endpoint::parse(node.host, port);
  if (!endpoint) return done(fail(ErrorCode::invalid_argument));
  // Without NAT, the node itself has bound the address, so no other listener can have it.
  if (node.is_forwarded)
    service_.check_port(*endpoint, process, timeout, as_outcome_of_probe(std::move(done)));
  else
    service_.try_connect(*endpoint, timeout, as_outcome_of_probe(std::move(done)));
}

void LinkService::keep_alive(const std::vector<LinkNode>& nodes,
                             Callback<std::set<std::string>> done) {
  std::map<net::Endpoint, std::string> ids;
  std::map<net::Endpoint, std::string> greetings;
  for (const LinkNode& node : nodes) {
    const auto remoting = net::Endpoint::parse(node.host, node.remoting_port);
    if (!remoting) continue;
    ids.emplace(*remoting, node.id);
    greetings.emplace(*remoting, remote::kIdleGreeting);
  }
  // The id of a member is the address of its map, whose own connections serve as evidence.
  auto ask_map = [map = map_, ids = std::move(ids),
                  done = std::move(done)](const std::set<net::Endpoint>& open) {
    std::set<std::string> reached;
    for (const net::Endpoint& remoting : open) reached.insert(ids.at(remoting));
    if (!map) return done(std::move(reached));
    map->keep_alive(std::move(reached), done);
  };
  service_.keep_alive(std::move(greetings), std::move(ask_map));
}

void LinkService::ask(const std::string& address, std::string bytes, Duration timeout,
                      std::function<void(Result<LinkMonitor::Response>)> done) {
  const auto endpoint = net::Endpoint::parse(address);
  if (!endpoint) return done(fail(ErrorCode::invalid_argument));
  service_.ask(*endpoint, std::move(bytes), timeout,
               [done = std::move(done)](const gossip::CallDone& call) {
                 if (call.error.empty()) return done(call.response);
                 if (call.fault == gossip::StreamFault::closed_by_peer) return done(std::nullopt);
                 done(fail(ErrorCode::unreachable, call.error));
               });
}

void LinkService::join(const std::string& address, LinkMonitor::Done done) {
  join_address(service_, address, std::move(done));
}

void LinkService::announce(const std::string& address) {
  if (const auto endpoint = net::Endpoint::parse(address)) service_.announce_to(*endpoint);
}

void join_address(gossip::MemberlistService& service, const std::string& address,
                  LinkMonitor::Done done) {
  const auto endpoint = net::Endpoint::parse(address);
  if (!endpoint) return done(fail(ErrorCode::invalid_argument));
  service.join({*endpoint}, [done = std::move(done)](const gossip::CallDone& call) {
    if (call.reached > 0) return done({});
    // A node says nothing to those that it rejects.
    done(fail(ErrorCode::unreachable,
              call.fault != gossip::StreamFault::closed_by_peer
                  ? call.error
                  : "the node has closed the connection: does it have another system.name or "
                    "cluster.store, or other TLS settings?"));
  });
}

}  // namespace goakt::cluster
