#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/cluster/gossip/config.h"
#include "goakt/cluster/gossip/io/gossip_stats.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/cluster/members/links.h"
#include "goakt/cluster/members/start_majority.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/tls.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::dmap {
class MapService;
}

namespace goakt::cluster {

class Authority;
class ServerCheck;
class SplitBrainResolver;

// A change in the cluster. All events except `leader_changed` concern other nodes only.
struct MembershipEvent {
  enum class Kind : std::uint8_t {
    joined,
    // The node was shut down.
    left,
    // The node has not responded for too long.
    failed,
    leader_changed
  };

  Kind kind = Kind::joined;
  // For leader_changed: the new leader, or empty if there is none.
  MemberId node;
  // Empty for leader_changed, and if the node's metadata is invalid.
  NodeAddress remoting = {};
  // The name of `node`.
  std::string name = {};
};

struct MembershipOptions {
  // What other nodes learn about this one.
  NodeMeta node;
  // Gets the members as they come and go, and says how many join() waits for. Required.
  std::shared_ptr<Authority> authority = nullptr;
  // The resolver of a MapAuthority, and otherwise null. The membership carries its heartbeats, and
  // lets the link monitor see who responds.
  std::shared_ptr<SplitBrainResolver> resolver = nullptr;
  // When this process has started. It decides which member is the oldest.
  WallTime birthdate = {};
  // The kind of store that the members share, such as "etcd". Members with another kind are
  // rejected. Go nodes join if it is empty.
  std::string store_kind = {};
  // Gossip addresses of other members. This node's own address may be among them.
  std::vector<net::Endpoint> seeds;
  // Where gossip listens. Not set: on the host and the discovery port of `node`.
  std::optional<net::Endpoint> bind = std::nullopt;
  // The seeds are still being searched for: join() waits until set_seeds() is called.
  bool expects_seeds = false;
  // All seeds are on loopback, and have this node as a seed. A node listens before it contacts its
  // seeds, so one that is absent now will find this node, and need not be awaited.
  bool has_mutual_seeds = false;
  // The first search for other members does not end before Membership::permit_start().
  bool needs_permission = false;
  // If set, the first search does not end while missing_majority() objects. join() calls it to
  // complete the evidence, on the caller's thread.
  std::function<void(StartEvidence&)> complete_evidence = {};
  // Set both to encrypt gossip. Packets then use TCP connections instead of UDP.
  std::shared_ptr<net::TlsContext> server_tls = nullptr;
  std::shared_ptr<net::TlsContext> client_tls = nullptr;
  // This node's part of the distributed map, whose address is that of the node's id. It gets the
  // records of the members, starts when the node has searched for others, and hands its entries
  // over when the node leaves. Null: the cluster has no map.
  std::shared_ptr<dmap::MapService> map = nullptr;
  // Decides which nodes this one may join, and must outlive it. Null: the node has no store lease.
  ServerCheck* servers = nullptr;
  // The control executor of the node, for the timers of heartbeats and the link monitor. Required
  // with a MapAuthority or `servers`. It must drop its tasks before the membership is destroyed.
  Executor control = {};
  // Replaces the protocol settings of GoAkt, for tests.
  std::optional<gossip::Config> profile = {};
  Logger log = {};
  // Polled by join() with what it waits for, on the caller's thread. Return false to cancel it.
  std::function<bool(std::string awaited)> keep_waiting = {};
  // Called for each event, in order, on the gossip thread. Must not block.
  std::function<void(const MembershipEvent&)> on_event = {};
  // Called when the members that are present or their metadata have changed, once for all changes
  // of one input of gossip. Before on_event, and under the same conditions.
  std::function<void(const ClusterView&)> on_peers = {};
};

// The room that the metadata of a goaktd keeps for Membership::announce_store().
inline constexpr std::size_t kStoreIdLength = 8;

// Checks that gossip can carry the system's name and the description of the node. Error:
// invalid_argument.
[[nodiscard]] GOAKT_INTERNAL_API Status check_node(const NodeMeta& node);

// Maintains this node's membership in the cluster. This class runs the gossip protocol, which finds
// the members, and the LinkMonitor, which detects broken network links between them. It reports
// their observations to the node's Authority. Other code reads the members from CurrentView, not
// from this class.
//
// For as long as it runs, this class also keeps trying to contact failed members, and those seeds
// that are not currently members (see JoinPolicy). Thread-safe.
class GOAKT_INTERNAL_API Membership {
 public:
  // Starts gossip: other members can join this one, which contacts the seeds. Call join() next.
  // Errors: address_in_use, invalid_argument.
  [[nodiscard]] static Result<std::unique_ptr<Membership>> open(MembershipOptions options);
  // Lets the first search end: at once if this node is known to begin the cluster.
  void permit_start(bool is_founder);
  // Returns when the cluster was found and the quorum is reached, or after `timeout`. If no seed
  // responds in ten attempts, and a quorum of 1 is sufficient, the node continues alone. The wait
  // for a majority (MembershipOptions::complete_evidence) has no time limit. Errors:
  // cluster_quorum (not enough members within `timeout`, or broken links to them), that of
  // check_protocol(), system_shutting_down (cancelled).
  [[nodiscard]] Status join(Duration timeout);
  // Fails with cluster_quorum if the first search has met a node with another cluster protocol or
  // datacenter. This node must not start then, because it would run the actors of that cluster a
  // second time.
  [[nodiscard]] Status check_protocol() const;
  // Calls open() and join().
  [[nodiscard]] static Result<std::unique_ptr<Membership>> start(MembershipOptions options,
                                                                 Duration timeout);
  // Calls stop().
  ~Membership();
  Membership(const Membership&) = delete;
  Membership& operator=(const Membership&) = delete;

  // Broadcasts the leave message, waits at most `timeout` for it to spread, lets the distributed
  // map hand its entries over, and stops gossip.
  void leave(Duration timeout);
  // Stops gossip without notifying other members; they will detect a failure.
  void stop();

  // Replaces the seeds. Members that are present remain so.
  void set_seeds(const std::vector<net::Endpoint>& seeds);

  // Tells the other members in which etcd this node has a session; empty if in none. The text has
  // at most kStoreIdLength characters. Not for clusters with a distributed map, which can have Go
  // members: they close their connections to a member whose metadata changes.
  void announce_store(std::string store);

  // Returns the broken links for which this node has isolated itself (LinkMonitor), or an empty
  // text.
  std::string isolation() const;
  // Returns the same for the other nodes that have told this one.
  std::map<MemberId, std::string> isolated_nodes() const;
  // See LinkMonitor::broken_links.
  std::optional<BrokenLinks> broken_links() const;

  // Blocks until the gossip thread responds.
  gossip::GossipStats gossip_stats() const;

 private:
  class Impl;

  explicit Membership(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::cluster
