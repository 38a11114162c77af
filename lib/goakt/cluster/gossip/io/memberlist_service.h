#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/gossip/config.h"
#include "goakt/cluster/gossip/io/gossip_stats.h"
#include "goakt/cluster/gossip/outputs.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/tls.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::gossip {

struct MemberlistServiceOptions {
  // The UDP and TCP address on which to listen. Port 0: the kernel chooses a port.
  net::Endpoint bind = net::Endpoint::loopback();
  // Sends packets over TCP instead of UDP, as GoAkt's nodes do in clusters with TLS (tcp_frame.h).
  // Without TLS contexts the connections are not encrypted, which is for tests.
  bool packets_over_tcp = false;
  // With `packets_over_tcp`: returns true if a member accepts many packets on one connection. Other
  // members need a handshake for each, so while one of them is present, probes have the timings of
  // Config::goakt(true). Empty: each packet has a connection, and the timings never change.
  std::function<bool(const MemberInfo&)> keeps_connections = {};
  std::shared_ptr<net::TlsContext> server_tls = nullptr;
  std::shared_ptr<net::TlsContext> client_tls = nullptr;
  // Returns an address at which another member accepts connections as long as its process runs, and
  // tolerates idle ones. Members keep such connections to notice at once if a process has ended.
  // Nothing: the failure of this member is noticed by pings only.
  std::function<std::optional<net::Endpoint>(const MemberInfo&)> observed_at = {};
  // Is sent on each of these connections, so that the other member leaves it open.
  std::string observer_greeting = {};
  // Called once for each input that changes a member, with all known members and the events in
  // their order. A suspicion, its refutation and the removal of a dead member cause no event. It
  // precedes the other effects of the input, such as the end of a join, and must not block the
  // service's thread.
  std::function<void(const std::vector<MemberStatus>&, const std::vector<MemberEvent>&)> on_change =
      {};
  // Called for each message that another member sent with send(), on the service's thread. Must not
  // block.
  std::function<void(const std::string&)> on_data = {};
  // The same for ask(). Pass the stream to respond(). Empty: the stream is closed.
  std::function<void(const UserRequest&)> on_request = {};
  // See Delegate::check_member. Called on the service's thread, and must not block.
  std::function<Status(const std::string& name, std::string_view meta)> check_member = {};
  // Called for each connection that was rejected, on the service's thread. Must not block.
  std::function<void(const StreamRejected&)> on_rejected = {};
};

// Runs a Memberlist, the state machine of the gossip protocol, on real sockets. The service has a
// thread of its own, so that a busy process does not appear dead to other members.
//
// Thread-safe. An asynchronous call passes its result to its `done` callback exactly once, on the
// service's thread, unless the service was stopped before the call.
class GOAKT_INTERNAL_API MemberlistService {
 public:
  using Done = std::function<void(const CallDone&)>;

  // Starts the thread and listens. If config.advertise is empty, the member advertises the address
  // on which it listens. Errors: invalid_argument, address_in_use and others of the network.
  [[nodiscard]] static Result<std::unique_ptr<MemberlistService>> start(
      Config config, MemberlistServiceOptions options);
  // Calls stop().
  ~MemberlistService();
  MemberlistService(const MemberlistService&) = delete;
  MemberlistService& operator=(const MemberlistService&) = delete;

  // Asynchronous calls: see the functions of Memberlist with these names.
  void join(std::vector<net::Endpoint> addresses, Done done = {});
  void leave(Duration timeout, Done done = {});
  void update(std::string meta, Duration timeout, Done done = {});
  void send(std::string member, std::string bytes, Done done = {});
  void send_to(const net::Endpoint& to, std::string bytes, Done done = {});
  void send_best_effort_to(const net::Endpoint& to, std::string bytes);
  void announce_to(const net::Endpoint& to);
  void ask(const net::Endpoint& to, std::string bytes, Duration timeout, Done done);
  void respond(StreamId stream, std::string bytes);
  void declare_dead(std::string member);
  void mute(bool is_muted);

  // Calls net::try_connect on the service's thread, which busy actors cannot delay.
  void try_connect(const net::Endpoint& to, Duration timeout, std::function<void(Status)> done);
  // Likewise for net::check_port, with the TLS context of gossip.
  void check_port(const net::Endpoint& to, std::optional<std::int64_t> process, Duration timeout,
                  std::function<void(Status)> done);
  // Keeps an idle connection to each of these addresses until the next call, and passes those to
  // `done` whose connection is open. The kernels exchange a keepalive every second, and a
  // connection ends after two seconds of silence. The greeting of an address is sent once on each
  // connection.
  void keep_alive(std::map<net::Endpoint, std::string> greetings,
                  std::function<void(std::set<net::Endpoint>)> done);

  // Stops without notifying other members, which will detect a failure. Pending calls end with an
  // error. Must not be called on the service's thread.
  void stop();

  // Returns the members that were present after the last event.
  std::vector<MemberInfo> members() const;

  // Returns the current state, or an empty one after stop(). Blocks until the service's thread
  // responds, and must not be called on it.
  GossipStats stats() const;

  // Returns the address on which it listens.
  const net::Endpoint& local() const noexcept;

 private:
  class Impl;

  explicit MemberlistService(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::gossip
