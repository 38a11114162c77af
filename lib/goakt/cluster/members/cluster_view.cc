#include "goakt/cluster/members/cluster_view.h"

#include "goakt/base/assert.h"

#include <utility>

namespace goakt::cluster {

namespace {

const Member* first_member(const std::vector<Member>& members, const auto& matches) {
  const auto found = std::ranges::find_if(members, matches);
  return found == members.end() ? nullptr : &*found;
}

}  // namespace

ClusterView::ClusterView(std::vector<Member> members, std::size_t quorum, bool is_settled,
                         std::uint64_t version)
    : members_(std::make_shared<const std::vector<Member>>(std::move(members))),
      size_(static_cast<std::size_t>(std::ranges::count_if(
          *members_, [](const Member& member) { return is_live(member.gossip.liveness); }))),
      quorum_(quorum),
      is_settled_(is_settled),
      version_(version) {}

const Member* ClusterView::find(const MemberId& id) const& {
  return first_member(*members_, [&](const Member& member) { return member.id == id; });
}

const Member* ClusterView::find(const NodeAddress& address) const& {
  return first_member(*members_, [&](const Member& member) {
    return member.is_present() && member.address() == address;
  });
}

const Member* ClusterView::leader() const& {
  return first_member(*members_, &Member::is_leader);
}

const Member& ClusterView::self() const& {
  const Member* const self = first_member(*members_, &Member::is_self);
  GOAKT_ASSERT(self != nullptr);
  return *self;
}

std::vector<NodeAddress> ClusterView::addresses_of_peers(bool Abilities::*ability) const {
  std::vector<NodeAddress> addresses;
  for (const Member& peer : peers())
    if (peer.abilities.*ability) addresses.push_back(peer.address());
  return addresses;
}

}  // namespace goakt::cluster
