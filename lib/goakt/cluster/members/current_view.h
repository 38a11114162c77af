#pragma once

#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/cluster/members/cluster_view.h"
#include "goakt/cluster/members/node_names.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// Holds the latest ClusterView of a node. It is the only source of membership information for
// placement, routing, cluster operations, findings and the admin API. It is thread-safe, and no
// function waits for gossip or the network.
class GOAKT_INTERNAL_API CurrentView {
 public:
  // Until the first publish(), `self` is the only member.
  explicit CurrentView(Member self);

  ClusterView get() const;

  const MemberId& self_id() const { return self_id_; }

  // Returns false if no peer has a newer version of the application. It takes no lock, because each
  // message to a durable grain asks.
  bool may_be_outdated() const { return may_be_outdated_; }

  // See NodeNames::of. These also know members that have been gone for long.
  std::string name_of(const MemberId& id) const { return names_.of(id.text()); }

  std::string name_of(const NodeAddress& address) const { return names_.of(address.text()); }

  const NodeNames& names() const { return names_; }

  NodeNames& names() { return names_; }

  // Adds a function that is called when a member has joined, left or failed, or the leader has
  // changed. It must not block.
  void on_change(std::function<void()> listener);

  // -- For the Authority

  // `members` begin with the oldest and include this node. Their names and statuses are set here.
  void publish(std::vector<Member> members, std::size_t quorum, bool is_settled);
  // Returns those members, without the statuses that they have reported.
  std::vector<Member> published() const;
  // Calls the listeners.
  void notify() const;

  // -- For MemberStates

  // The status appears in the view while it has a member with that id and birthdate.
  void set_status(MemberStatus status);
  void drop_status(const MemberId& id);

 private:
  void invalidate() GOAKT_REQUIRES(mutex_);

  const MemberId self_id_;
  NodeNames names_;
  std::atomic<bool> may_be_outdated_{false};

  mutable Mutex mutex_;
  std::vector<Member> members_ GOAKT_GUARDED_BY(mutex_);
  std::size_t quorum_ GOAKT_GUARDED_BY(mutex_) = 1;
  bool is_settled_ GOAKT_GUARDED_BY(mutex_) = true;
  std::map<MemberId, MemberStatus> statuses_ GOAKT_GUARDED_BY(mutex_);
  std::uint64_t version_ GOAKT_GUARDED_BY(mutex_) = 0;
  // Built by the first get() after a change, so that a burst of changes costs one copy.
  mutable std::optional<ClusterView> view_ GOAKT_GUARDED_BY(mutex_);
  std::vector<std::function<void()>> listeners_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
