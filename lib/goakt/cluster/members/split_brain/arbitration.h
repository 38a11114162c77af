#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/cluster/members/split_brain/cluster_report.h"
#include "goakt/cluster/members/split_brain/resolver_node.h"
#include "goakt/cluster/store/store.h"

namespace goakt::cluster {

// The strategy by which the SplitBrainResolver chooses the side of a network partition that
// continues. This base class implements the strategies that only count members, such as
// "keep-majority". Its two subclasses use a lease, in the database or in etcd. The node that holds
// the lease is called the arbiter, and its side wins. All functions run in the resolver's strand.
class GOAKT_INTERNAL_API Arbitration {
 public:
  explicit Arbitration(const ResolverNode& node) : node_(node) {}

  virtual ~Arbitration() = default;

  // Adds to the digest of the options, because members that use different leases could both win.
  virtual std::uint64_t digest() const { return 0; }

  // Returns until when this node holds the lease.
  virtual TimePoint end_of_lease() const { return TimePoint::min(); }

  // Acquires or renews the lease if there is a split.
  virtual void request_lease() {}

  // Returns true if this node, which has no actors and meets no active member, may become active.
  virtual bool may_found_cluster(bool has_operator_fence) const;

  // Returns true if this node cannot have been fenced, so that it may end a pause during a split.
  virtual bool is_with_arbiter() const { return false; }

  // Returns true if no other side is known to have won, so that this node keeps its paused actors.
  virtual bool awaits_arbiter() const { return false; }

  // Returns true if this node is known not to be on the side that continues.
  virtual bool is_excluded() const { return false; }

  // Takes a process that is new to this node while both have actors, and may fence it. Returns true
  // if this node must give way.
  virtual bool meet_other_cluster(Voter&) { return false; }

  // Returns true if the votes of a side that wins suffice to fence the absent member.
  virtual bool may_fence(const Voter&) const { return true; }

  // Returns true if the others should be asked whether the member is silent, even if it is present.
  virtual bool suspects(const Voter& voter) const;

  // Returns the members that gossip should report as failed at once, because no member that
  // responds hears them. Gossip alone needs the longer, the more members it has lost.
  std::vector<MemberProcess> lost_members() const;

  // The store lease exchanges these with every node that has a database, whatever decides a split.
  void take(const LeaseFacts& facts);
  virtual ClusterReport report() const;
  // Returns the arbiter that the store lease names if this node needs its vote, and otherwise null.
  const Voter* arbiter_to_ask() const;

 protected:
  using Bid = ClusterReport::Bid;

  virtual Bid bid() const { return bid_of_side(Duration()); }

  // Returns true if this node has waited long enough for a member that it suspects.
  virtual bool gives_up(const Voter& suspect) const;

  // The larger side bids first. `margin` adds to its head start.
  Bid bid_of_side(Duration margin) const;
  bool misses_member_for(Duration time) const;

  const ResolverNode& node_;
  LeaseFacts facts_;
  // When this node has last become the arbiter.
  TimePoint arbiter_since_{};
};

std::unique_ptr<Arbitration> make_database_arbitration(const ResolverNode& node);
// `store` must be linearizable. If it is shared, its calls must end before the result does.
std::unique_ptr<Arbitration> make_etcd_arbitration(const ResolverNode& node, coro::Strand& strand,
                                                   std::shared_ptr<Store> store);

}  // namespace goakt::cluster
