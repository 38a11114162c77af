#include "goakt/cluster/members/split_brain/arbitration.h"

#include <algorithm>

namespace goakt::cluster {

bool Arbitration::may_found_cluster(bool has_operator_fence) const {
  if (!node_.is_whole()) return false;
  if (node_.state == ResolverState::joining) return node_.has_common_view();
  if (has_operator_fence) return true;
  // While this node was fenced, a member may have joined or returned that has won since.
  const std::uint64_t view = node_.voters.view(node_.responded_within(node_.timeout));
  return node_.voters.all_members([view](const Voter& voter) {
    return !voter.has_resolver || voter.latest.state == ResolverState::joining ||
           voter.latest.view == view;
  });
}

bool Arbitration::suspects(const Voter& voter) const {
  return node_.is_active() && voter.has_resolver && voter.contact <= node_.now - node_.timeout;
}

// Gossip is no faster, so a side that has paused keeps the time to resume if the network heals. A
// node that has yet to respond may only be busy with its handshakes.
bool Arbitration::gives_up(const Voter& suspect) const {
  return suspect.counts() && node_.now - suspect.answered >= node_.timeout + 2 * node_.interval;
}

std::vector<MemberProcess> Arbitration::lost_members() const {
  std::vector<MemberProcess> result;
  for (const Voter& lost : node_.voters) {
    const auto confirms = [&](const Voter& observer) {
      return suspects(observer) || std::ranges::count(observer.response.silent, lost.key) != 0;
    };
    if (lost.is_member() && lost.is_present() && suspects(lost) && gives_up(lost) &&
        node_.voters.all_members(confirms))
      result.push_back(lost.process);
  }
  return result;
}

void Arbitration::take(const LeaseFacts& facts) {
  if (!node_.has_lease) arbiter_since_ = node_.now;
  facts_ = facts;
}

ClusterReport Arbitration::report() const {
  ClusterReport result;
  const bool is_active = node_.is_active();
  if (is_active) result.role = ClusterReport::Role::accepted;
  if (node_.state == ResolverState::down) result.role = ClusterReport::Role::retired;
  if (!node_.is_open || node_.state == ResolverState::left) return result;
  result.is_complete =
      node_.is_whole() && (is_active ? node_.has_common_view() : !node_.meets_active());
  const auto responds = node_.responded_within(node_.timeout);
  for (const Voter& voter : node_.voters) {
    if (!voter.is_member()) {
      if (is_active) result.ended.insert(voter.key);
      continue;
    }
    result.members.insert(voter.key);
    if (voter.latest.options == node_.options) result.alike.insert(voter.key);
    // A response from before a removal is no invitation to enter again.
    if (responds(voter) && voter.contact > facts_.removed_at &&
        (!voter.has_resolver || has_actors(voter.latest.state)))
      result.active_peers.insert(voter.key);
    if (!voter.is_present() && node_.is_silent(voter.key)) result.silent.insert(voter.key);
  }
  return result;
}

// The next round of heartbeats may bring the vote of a new arbiter only after this node has paused.
const Voter* Arbitration::arbiter_to_ask() const {
  const Voter* const arbiter = node_.voters.find(facts_.arbiter);
  if (arbiter == nullptr || arbiter->response.has_lease) return nullptr;
  return node_.is_active() && bid() != Bid::none ? arbiter : nullptr;
}

ClusterReport::Bid Arbitration::bid_of_side(Duration margin) const {
  const auto is_punctual = node_.responded_within(2 * node_.interval);
  if (node_.voters.all_members(is_punctual)) return Bid::none;
  // A cut during a round of heartbeats leaves the last contacts with the other side an interval
  // apart, plus the delay of a tick. Only a later response proves that a member is on this side.
  TimePoint cut = Voter::kNever;
  for (const Voter& voter : node_.voters)
    if (voter.is_member() && !is_punctual(voter))
      cut = std::max(cut, voter.contact + node_.interval * 9 / 8);
  const auto is_on_side = [&](const Voter& v) { return is_punctual(v) && v.contact > cut; };
  if (node_.voters.wins({}, false, is_on_side))
    return misses_member_for(2 * node_.interval) ? Bid::larger_side : Bid::none;
  // The last contacts of the sides can be an interval apart.
  return misses_member_for(3 * node_.interval + margin) ? Bid::smaller_side : Bid::none;
}

bool Arbitration::misses_member_for(Duration time) const {
  return !node_.voters.all_members([limit = node_.now - time](const Voter& voter) {
    return std::max(voter.contact, voter.known_since) > limit;
  });
}

}  // namespace goakt::cluster
