#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/members/links.h"
#include "goakt/cluster/members/split_brain/split_brain_status.h"

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::cluster {

class StoreLease;
struct RegistryOptions;

// The interface that decides which members may run actors, and publishes the result as this node's
// ClusterView (docs/internals/membership.md#one-view). Gossip and the other failure detectors do
// not decide this themselves; they only report their observations to the Authority.
//
// There are two implementations. With EtcdAuthority, a member may run actors while it has a session
// in etcd. With MapAuthority, the split-brain resolver decides, either by counting members or by
// means of a lease in the database. All other code uses only this interface. Thread-safe.
class GOAKT_INTERNAL_API Authority {
 public:
  virtual ~Authority() = default;

  const std::shared_ptr<CurrentView>& view() const { return view_; }

  // The setting cluster.minimum-peers-quorum.
  std::size_t quorum() const { return quorum_; }

  // -- Evidence

  // Takes all members that gossip knows, the oldest first, and publishes them with their standing.
  // `inform` first tells the failure detectors of the change. What they conclude is published only
  // together with `members`, because a new verdict could settle a view of the old members. Calls
  // must not overlap.
  void observe(
      std::vector<Member> members, const std::function<void()>& inform = [] {});

  // This node has got a session in the registry with that identity, or has lost it if that is
  // empty.
  virtual void on_session(const std::string& /*registry*/) {}

  // Discovery has found that the machines with these gossip addresses no longer exist, while
  // `remaining` nodes do. Returns the members that count as dead because of that.
  virtual std::vector<MemberId> on_deleted(const std::vector<std::string>& /*addresses*/,
                                           std::size_t /*remaining*/) {
    return {};
  }

  // Returns false if this node never isolates itself, so that its links need not be probed.
  virtual bool judges_links() const { return false; }

  // Returns the broken links for which this node must isolate itself, or none. That causes a split,
  // so the rules that decide splits apply.
  virtual BrokenLinks judge_links(const LinkEvidence& /*evidence*/) const { return {}; }

  // -- This node

  // Lets this node be accepted. Call it once, when the first search for other members has ended.
  virtual void start(ControlledActors /*actors*/) {}

  // Fails with cluster_quorum while the other members do not let this node run actors. Cheap.
  [[nodiscard]] virtual Status check() { return {}; }

  // Lets the store lease list the members that may run actors. It lists this node no sooner
  // than `has_joined` returns true.
  virtual void start_lease(StoreLease& lease, std::function<bool()> has_joined) = 0;

  // -- Names

  // Sets what the registry must ask before it trusts its store.
  virtual void govern(RegistryOptions& /*options*/) {}

  // Returns true if a member that is gone runs no actors once the view is settled. Otherwise only
  // the end of its session shows that.
  virtual bool trusts_gossip() const = 0;

  // Returns true if a claim would not have to wait for other members.
  virtual bool admits_at_once() const { return true; }

  // -- Operators

  // Returns nothing if the cluster cannot split, because etcd decides.
  virtual std::optional<SplitBrainStatus> split_brain() { return std::nullopt; }

  // Continues without the members that do not respond, because an operator says that they do not
  // run. Returns their ids.
  virtual std::vector<MemberId> down_unreachable() { return {}; }

  // Returns how many of the present members can fail at once, whichever they are, while the others
  // keep the quorum and continue.
  std::size_t tolerated_failures() const;

 protected:
  Authority(std::shared_ptr<CurrentView> view, std::size_t quorum);

  // Publishes the view again. Call it when the result of judge() may have changed.
  void publish();
  // Starts the lease with those working members that `counts` accepts.
  void start_lease_with(StoreLease& lease, std::function<bool(const Member&)> counts);

 private:
  void judge_and_publish(std::vector<Member> members) GOAKT_REQUIRES(mutex_);

  // Lowers the standing of the present members that may not run actors. Returns
  // ClusterView::is_settled.
  virtual bool judge(std::vector<Member>& members) const = 0;

  // Returns true if that many of `total` members would continue without the others.
  virtual bool can_continue(std::size_t /*members*/, std::size_t /*total*/) const { return true; }

  const std::shared_ptr<CurrentView> view_;
  const std::size_t quorum_;

  // Keeps the views in their order.
  Mutex mutex_;
  bool is_observing_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::cluster
