#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/links.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace goakt::cluster {

// The information about this node and the other members that the LinkMonitor needs in order to
// check the network links between them.
struct LinkView {
  // The other goaktd that gossip reports as present.
  std::vector<LinkNode> members = {};
  // Links are neither checked nor probed beside GoAkt (Go) members, or if nothing would resolve a
  // split.
  bool checks_links = true;
  // The first search for other members has ended.
  bool has_started = false;
  // The ids of the members that do not respond to the heartbeats of the split-brain resolver.
  std::vector<std::string> silent = {};
  // The ids of those that have responded to one within kLinkInterval, through the ports of gossip.
  std::set<std::string> responders = {};
  // See SplitBrainResolver::is_arbiter.
  bool is_arbiter = false;
};

struct LinkStatus {
  // The broken links for which this node has isolated itself, or empty.
  std::string isolation = {};
  // While this is set, a starting node has found a running cluster that it has not joined, and must
  // not begin another one. It says what the node waits for.
  std::string awaited = {};

  bool operator==(const LinkStatus&) const = default;
};

struct LinkMonitorOptions {
  LinkNode self = {};
  // See Authority::judge_links. Must not call the monitor.
  std::function<BrokenLinks(const LinkEvidence&)> judge = {};
  // Must not call the monitor.
  std::function<LinkView()> view = {};
  NameOf name_of = unnamed;
  // Null without a store lease. It must outlive the monitor.
  ServerCheck* servers = nullptr;
};

// Detects broken network links between members, and resolves them by isolating a node
// (docs/internals/membership.md#one-view).
//
// The distributed map needs working links between all pairs of members. Gossip and the split-brain
// resolver tolerate a broken link, so they would not react to one. The monitor therefore turns such
// a partial failure into the complete failure of one node, which they do handle. It has two duties:
//
// - It checks joins. A node may join a cluster only after it has connected to all ports of every
//   member, and every member has connected to all of the node's ports. For a node behind NAT, the
//   monitor also verifies that the right node answers at each port.
// - It probes the ports of the other members, unless recent traffic shows that the link works, and
//   shares the results with the other members. The Authority evaluates the results after each round
//   of probes. If the Authority decides in several successive rounds that this node must leave, the
//   monitor silences this node's gossip and heartbeats until the node passes the join check again.
//
// Both duties are suspended while the cluster has GoAkt (Go) members. The monitor's messages also
// say which PostgreSQL server a node uses, so that nodes that write to different servers do not
// join each other (see ServerCheck). Thread-safe; only isolated_nodes(), broken_links() and close()
// may block.
class GOAKT_INTERNAL_API LinkMonitor {
 public:
  using Done = std::function<void(Status)>;
  // Nothing: a node has closed the connection without a response, as those of GoAkt do.
  using Response = std::optional<std::string>;

  // The network operations that a LinkMonitor needs. Nodes are addressed by their gossip addresses.
  // No function may block.
  class Transport {
   public:
    virtual ~Transport() = default;
    // Opens a TCP connection to a port of the node, and closes it. Fails with `unreachable` only if
    // it is refused. Behind NAT, the port is also asked who it is (see net::check_port), which
    // fails with address_in_use or invalid_response if the wrong listener answers.
    virtual void probe(const LinkNode& node, std::uint16_t port,
                       std::optional<std::int64_t> process, Duration timeout, Done done) = 0;
    // Keeps a connection to the ports of the map and of remoting of these nodes, until the next
    // call. Returns the ids of those for which both have had traffic in the last few seconds.
    virtual void keep_alive(const std::vector<LinkNode>& nodes,
                            Callback<std::set<std::string>> done) = 0;
    // Passes the bytes to on_request() of the monitor at the address.
    virtual void ask(const std::string& address, std::string bytes, Duration timeout,
                     std::function<void(Result<Response>)> done) = 0;
    // Exchanges the lists of members.
    virtual void join(const std::string& address, Done done) = 0;
    // Tells a member of this node without an exchange. The message may get lost.
    virtual void announce(const std::string& address) = 0;
    // While gossip is muted, only the requests of link monitors pass.
    virtual void mute(bool is_muted) = 0;
    virtual void on_status(const LinkStatus& status) = 0;
  };

  LinkMonitor(Clock& clock, Executor executor, Transport& transport, LinkMonitorOptions options);
  ~LinkMonitor();

  // Checks the links to the node at the address and to its members, and joins it if they work. A
  // starting node isolates itself if they do not.
  void join(std::string address, Done done);
  void on_request(std::string bytes, std::function<void(std::string)> respond);

  // Returns the reasons of the other nodes that have isolated themselves and keep calling this one,
  // by their ids.
  std::map<std::string, std::string> isolated_nodes() const;
  // Returns the ports that this node has not reached in its latest round of probes, or nothing
  // while it does not probe.
  std::optional<BrokenLinks> broken_links() const;

  void close();

 private:
  // The latest report of broken links that the LinkMonitor has received from another node.
  struct Heard {
    TimePoint at;
    LinkNode node;
    std::uint64_t round = 0;
    BrokenLinks broken = {};
    std::string isolation = {};
    bool is_arbiter = false;
  };

  struct Answer : LinkMessage {
    // Why the two nodes must not join each other, or empty.
    std::string conflict = {};
  };

  struct Probe {
    BrokenLinks broken = {};
    // The outcome for the port of gossip.
    bool is_reached = false;
    bool is_refused = false;
  };

  coro::Task<> run();
  // Ends the isolation if there is no cluster left to return to, or if this node is the arbiter.
  void review_isolation();
  void publish();

  // -- Probes and messages.
  // `process` is the birthdate of the node if that is known to run. Otherwise its successor may
  // answer, which says nothing against the links.
  coro::Task<Probe> probe(LinkNode node, std::optional<std::int64_t> process);
  coro::Task<Result<std::optional<Answer>>> ask(std::string address, LinkMessage::Kind kind);
  coro::Task<> serve(LinkMessage request, std::function<void(std::string)> respond);
  LinkMessage message(LinkMessage::Kind kind, const LinkView& view) const;
  void remember(const LinkMessage& message, const LinkView& view);
  bool is_recent(const Heard& heard) const;
  // Returns a value for Answer::conflict.
  std::string compare_servers(const LinkMessage& message, const LinkView& view);
  std::vector<std::string> addresses_in_doubt() const;
  coro::Task<> compare_servers_at_start();

  // -- As a member.
  bool is_probing() const;
  coro::Task<> probe_members();
  // Returns the ids of the nodes whose links need no probe in this round.
  coro::Task<std::set<std::string>> find_working(const std::vector<LinkNode>& nodes);
  // The response is only remembered.
  coro::Task<> tell(std::string address, LinkMessage::Kind kind);
  // Returns this node and those that have reported recently, and therefore are alive.
  std::vector<LinkNode> reporters() const;
  // Returns the members and the reporters, without this node.
  std::vector<LinkNode> peers() const;
  BrokenLinks known_broken() const;
  // Returns the broken links of this node if the authority wants it to isolate itself.
  BrokenLinks ask_authority() const;
  void isolate(const BrokenLinks& reasons, const std::vector<LinkNode>& contacts);
  void end_isolation();

  // -- Joining.
  coro::Task<Status> check_and_join(std::string address);
  // Returns the node that has sent this response, and those of its members that need a check.
  std::vector<LinkNode> nodes_to_check(const LinkMessage& response) const;
  // Returns the broken links between this node and another one, in both directions.
  coro::Task<Result<BrokenLinks>> check(LinkNode node);
  coro::Task<Status> exchange_members(std::string address);
  // The same for a starting node, which needs the list of only one of the members that it asks at
  // the same time. With TLS, each exchange costs two handshakes.
  coro::Task<Status> enter(std::string address, std::string id);
  coro::Task<> rejoin(std::string address);
  void add_contact(const LinkNode& node);

  const Executor executor_;
  const std::shared_ptr<coro::Strand> strand_;
  Transport& transport_;
  const LinkMonitorOptions options_;
  // The latest round of probes.
  std::uint64_t round_ = 0;
  BrokenLinks broken_;
  std::map<std::string, Heard> heard_;  // by id
  int rounds_chosen_ = 0;
  // Empty unless this node is isolated.
  std::string isolation_;
  // The addresses through which an isolated node tries to rejoin.
  std::set<std::string> contacts_;
  // The contacts and awaited seeds with a running attempt to join.
  std::set<std::string> rejoining_;
  // The running checks, by id. The attempts to join several seeds share them.
  std::map<std::string, coro::Waiters<BrokenLinks>> checks_;
  // The attempts that wait for the outcome of the first exchange of enter().
  coro::Waiters<void> entering_;
  std::size_t served_checks_ = 0;
  // While this node starts: the seeds that belong to a running cluster, with what it waits for.
  std::map<std::string, std::string> running_seeds_;
  LinkStatus published_;
};

}  // namespace goakt::cluster
