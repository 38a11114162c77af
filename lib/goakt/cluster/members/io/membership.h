#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/cluster/gossip/config.h"
#include "goakt/cluster/gossip/io/gossip_stats.h"
#include "goakt/cluster/gossip/member.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/cluster/members/member_health.h"
#include "goakt/cluster/members/node_meta.h"
#include "goakt/cluster/members/node_names.h"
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
  // The id of the node. For leader_changed: the new leader, or empty if there is none.
  std::string node;
  // Empty for leader_changed, and if the node's metadata is invalid.
  NodeAddress remoting = {};
  // The name of `node`.
  std::string name = {};
};

struct MembershipOptions {
  // What other nodes learn about this one. Gossip listens on its host and discovery port.
  NodeMeta node;
  // Gets the members as they come and go.
  std::shared_ptr<NodeNames> names = std::make_shared<NodeNames>();
  // When this process has started. It decides which member is the oldest.
  WallTime birthdate = SystemClock::instance().wall();
  // The kind of store that the members share, such as "etcd". Members with another kind are
  // rejected. Go nodes join if it is empty.
  std::string store_kind = {};
  // Gossip addresses of other members. This node's own address may be among them.
  std::vector<net::Endpoint> seeds;
  // The seeds are still being searched for: join() waits until set_seeds() is called.
  bool expects_seeds = false;
  // The first search for other members does not end before Membership::permit_start().
  bool needs_permission = false;
  // Minimum number of members, including this one. join() waits for them; has_quorum() returns
  // false while fewer are present.
  std::size_t quorum = 1;
  // Set both to encrypt gossip. Packets then use TCP connections instead of UDP.
  std::shared_ptr<net::TlsContext> server_tls = nullptr;
  std::shared_ptr<net::TlsContext> client_tls = nullptr;
  // This node's part of the distributed map, whose address is that of the node's id. It gets the
  // records of the members, starts when the node has searched for others, and hands its entries
  // over when the node leaves. Null: the cluster has no map.
  std::shared_ptr<dmap::MapService> map = nullptr;
  // Gets the members, and exchanges its heartbeats through gossip. Null: the cluster has none.
  std::shared_ptr<SplitBrainResolver> resolver = nullptr;
  // Decides which nodes this one may join, and must outlive it. Null: the node has no store lease.
  ServerCheck* servers = nullptr;
  // The control executor of the node, for the timers of the resolver and the link monitor. Required
  // with a resolver or `servers`. It must drop its tasks before the membership is destroyed.
  Executor control = {};
  // Replaces the protocol settings of GoAkt, for tests.
  std::optional<gossip::Config> profile = {};
  Logger log = {};
  // Polled by join() with what it waits for, on the caller's thread. Return false to cancel it.
  std::function<bool(std::string awaited)> keep_waiting = {};
  // Called for each event, in order, on the gossip thread. Must not block.
  std::function<void(const MembershipEvent&)> on_event = {};
  // Called with the other members that are present, whenever these or their metadata change. Before
  // on_event, and under the same conditions. Omits members with invalid metadata.
  std::function<void(const std::vector<NodeMeta>&)> on_peers = {};
};

// The room that the metadata of a goaktd keeps for Membership::announce_store().
inline constexpr std::size_t kStoreIdLength = 8;

// Checks that gossip can carry the system's name and the description of the node. Error:
// invalid_argument.
[[nodiscard]] GOAKT_INTERNAL_API Status check_node(const NodeMeta& node);

// Information about a member, for tools.
struct MemberInfo {
  // The node's peers address, which is also its name in gossip.
  std::string id;
  net::Endpoint gossip = {};
  gossip::State state = gossip::State::alive;
  std::uint32_t incarnation = 0;
  // When the member entered its state, according to the clock of this process.
  WallTime since;
  // Not set if the member's metadata is invalid.
  std::optional<NodeMeta> node = {};
  WallTime birthdate = {};
  // Is this node.
  bool self = false;
  bool leader = false;
  MemberHealth health = MemberHealth::working;
  // See name().
  std::string known_name = {};

  // Returns what people see of the member (NodeNames).
  const std::string& name() const { return known_name.empty() ? id : known_name; }

  ProcessKey process() const {
    return MemberProcess{birthdate.time_since_epoch().count(), id}.key();
  }

  // Returns true if gossip has not declared the member dead, and it has not left.
  bool is_present() const {
    return state == gossip::State::alive || state == gossip::State::suspect;
  }

  // Returns true if it is not present, and has not left in order.
  bool has_failed() const { return state == gossip::State::dead; }

  // Returns true for a goaktd that is present and is not this node.
  bool is_other_goaktd() const { return !self && is_present() && node && node->goaktd; }
};

// Sets the health of the members, which begin with the oldest. For `split_off`, see
// SplitBrainStatus::inactive.
GOAKT_INTERNAL_API void set_health(std::vector<MemberInfo>& members,
                                   const std::vector<std::string>& split_off = {});

// What names and placement need of the membership. In a TestCluster, it does not come from gossip.
class GOAKT_INTERNAL_API MemberList {
 public:
  virtual ~MemberList() = default;

  // Returns all known members, the oldest first. May block.
  virtual std::vector<MemberInfo> members() const = 0;
  // Returns those that are present. Their `gossip`, `incarnation` and `since` need not be set, and
  // a suspect may be reported as alive. An implementation whose members() blocks overrides it with
  // one that does not.
  virtual std::shared_ptr<const std::vector<MemberInfo>> present() const;
  // Returns the other members that are present. Omits those with invalid metadata. Does not block.
  virtual std::vector<NodeMeta> peers() const = 0;
  virtual bool has_quorum() const = 0;

  // See NodeNames::of. Does not block.
  virtual std::string name_of(std::string_view address) const { return unnamed(address); }

  // Adds a function that is called after each MembershipEvent. It must not block.
  virtual void on_change(std::function<void()> listener) = 0;
  // Tells the other members in which store this node registers the names of its actors; empty if in
  // none. The text has at most kStoreIdLength characters.
  virtual void announce_store(std::string store) = 0;
};

// This node's membership of the cluster. The leader is the oldest member that is present and, if
// the store is a server, has a session in it; each member computes it on its own.
//
// For as long as it runs, it contacts the seeds at which no member is present, and members that
// have failed (JoinPolicy). Thread-safe.
class GOAKT_INTERNAL_API Membership final : public MemberList {
 public:
  // Starts gossip: other members can join this one, which contacts the seeds. Call join() next.
  // Errors: address_in_use, invalid_argument.
  [[nodiscard]] static Result<std::unique_ptr<Membership>> open(MembershipOptions options);
  // Lets the first search end: at once if this node is known to begin the cluster.
  void permit_start(bool is_founder);
  // Returns when the cluster was found and the quorum is reached, or after `timeout`. If no seed
  // responds in ten attempts, and a quorum of 1 is sufficient, the node continues alone. Errors:
  // cluster_quorum (not enough members within `timeout`, or broken links to them),
  // system_shutting_down (cancelled).
  [[nodiscard]] Status join(Duration timeout);
  // Calls open() and join().
  [[nodiscard]] static Result<std::unique_ptr<Membership>> start(MembershipOptions options,
                                                                 Duration timeout);
  // Calls stop().
  ~Membership() override;
  Membership(const Membership&) = delete;
  Membership& operator=(const Membership&) = delete;

  // Broadcasts the leave message, waits at most `timeout` for it to spread, lets the distributed
  // map hand its entries over, and stops gossip.
  void leave(Duration timeout);
  // Stops gossip without notifying other members; they will detect a failure.
  void stop();

  // The listener is called after MembershipOptions::on_event, under the same conditions.
  void on_change(std::function<void()> listener) override;

  // Replaces the seeds. Members that are present remain so.
  void set_seeds(const std::vector<net::Endpoint>& seeds);

  // Not for clusters with a distributed map, which can have Go members: they close their
  // connections to a member whose metadata changes.
  void announce_store(std::string store) override;

  const std::string& id() const noexcept;

  // Returns the name of this node.
  std::string name() const { return name_of(id()); }

  std::string name_of(std::string_view address) const override;

  // Returns the leader's id, or an empty string if no member has valid metadata.
  std::string leader() const;

  bool is_leader() const { return leader() == id(); }

  // Returns the number of members that are present, including this node.
  std::size_t size() const;
  std::size_t quorum() const noexcept;

  bool has_quorum() const override { return size() >= quorum(); }

  // Returns null if the cluster has no split-brain resolver.
  SplitBrainResolver* resolver() const noexcept;

  // Returns the broken links for which this node has isolated itself (LinkMonitor), or an empty
  // text.
  std::string isolation() const;
  // Returns the same for the other nodes that have told this one, by their ids.
  std::map<std::string, std::string> isolated_nodes() const;

  std::vector<NodeMeta> peers() const override;
  // Returns all known members, the oldest first. Members that are dead or have left are included
  // until gossip removes them. Blocks until the gossip thread responds.
  std::vector<MemberInfo> members() const override;
  // Returns the same snapshot until a member or its health changes.
  std::shared_ptr<const std::vector<MemberInfo>> present() const override;
  // Blocks until the gossip thread responds.
  gossip::GossipStats gossip_stats() const;

 private:
  class Impl;

  explicit Membership(std::unique_ptr<Impl> impl);

  std::unique_ptr<Impl> impl_;
};

}  // namespace goakt::cluster
