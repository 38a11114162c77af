#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/member.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <ranges>
#include <vector>

namespace goakt::cluster {

// A snapshot of the members of the cluster, as this node sees them. It is immutable and cheap to
// copy. CurrentView holds the latest snapshot.
//
// A reference to a member is valid for as long as a copy of the view exists. The accessors that
// return such references therefore cannot be called on a temporary.
class GOAKT_INTERNAL_API ClusterView {
 public:
  // `members` begin with the oldest.
  explicit ClusterView(std::vector<Member> members = {}, std::size_t quorum = 1,
                       bool is_settled = true, std::uint64_t version = 0);

  // Two views of one process are equal if their versions are. A later view has a higher version.
  std::uint64_t version() const { return version_; }

  // Returns all members, the oldest first. One that has left or failed remains for about half a
  // minute, until gossip forgets it.
  const std::vector<Member>& members() const& { return *members_; }

  // These return ranges of the members that are present, with and without this node.
  auto present() const& { return std::views::filter(*members_, &Member::is_present); }

  auto peers() const& { return std::views::filter(*members_, &Member::is_peer); }

  // These return null if there is no such member. The first also finds one that is gone.
  const Member* find(const MemberId& id) const&;
  const Member* find(const NodeAddress& address) const&;
  // The leader is the oldest member that is present and, with etcd, has a session.
  const Member* leader() const&;

  // Requires that this node is a member, as it is in each view of a CurrentView.
  const Member& self() const&;

  void members() const&& = delete;
  void present() const&& = delete;
  void peers() const&& = delete;
  void find(const auto&) const&& = delete;
  void leader() const&& = delete;
  void self() const&& = delete;

  // Returns the addresses of the peers that have the ability.
  std::vector<NodeAddress> addresses_of_peers(bool Abilities::*ability) const;

  // Returns true if the status of a peer matches. Skips those that have not reported.
  bool any_peer(const auto& matches) const {
    return std::ranges::any_of(*members_, [&](const Member& member) {
      return member.is_peer() && member.status.has_reported() &&
             std::invoke(matches, member.status);
    });
  }

  // Returns the number of members that gossip has not lost, including this node.
  std::size_t size() const { return size_; }

  // The setting cluster.minimum-peers-quorum.
  std::size_t quorum() const { return quorum_; }

  bool has_quorum() const { return size_ >= quorum_; }

  // Returns false while the Authority cannot rule out that a member which is gone still runs
  // actors.
  bool is_settled() const { return is_settled_; }

 private:
  std::shared_ptr<const std::vector<Member>> members_;
  std::size_t size_;
  std::size_t quorum_;
  bool is_settled_;
  std::uint64_t version_;
};

}  // namespace goakt::cluster
