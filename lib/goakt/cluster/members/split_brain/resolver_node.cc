#include "goakt/cluster/members/split_brain/resolver_node.h"

#include <algorithm>

namespace goakt::cluster {

VoterTable::Filter ResolverNode::responded_within(Duration time) const {
  return [limit = now - time](const Voter& voter) { return voter.contact > limit; };
}

bool ResolverNode::is_silent(ProcessKey process) const {
  const Voter* const voter = voters.find(process);
  // Half of the additional interval is for the age of the reports that confirm this. The other half
  // is for the member to notice it.
  return voter == nullptr || now - voter->answered >= timeout + interval;
}

bool ResolverNode::has_support_at(TimePoint time, bool has_lease_then) const {
  const auto responds = responded_within(timeout - (time - now));
  return voters.all_members([&](const Voter& v) { return !v.counts() || responds(v); }) ||
         voters.wins(strategy, has_lease_then, responds);
}

TimePoint ResolverNode::end_of_support(TimePoint lease_end) const {
  std::vector<TimePoint> expiries{std::max(lease_end, now)};
  for (const Voter& voter : voters)
    if (voter.counts()) expiries.push_back(std::max(voter.contact + timeout, now));
  std::sort(expiries.begin(), expiries.end());
  // No strategy lets a side win by losing a member.
  const auto end = std::partition_point(expiries.begin(), expiries.end(), [&](TimePoint time) {
    return has_support_at(time, time < lease_end);
  });
  return end == expiries.end() ? TimePoint::max() : *end;
}

bool ResolverNode::has_common_view() const {
  const auto responds = responded_within(timeout);
  const std::uint64_t common = voters.view(responds);
  return voters.all_members([&](const Voter& voter) {
    return !responds(voter) ||
           (voter.is_present() && (!voter.has_resolver || voter.latest.view == common));
  });
}

bool ResolverNode::is_whole() const {
  const auto responds = responded_within(timeout);
  return voters.all_members([&](const Voter& v) { return responds(v) && v.is_present(); });
}

bool ResolverNode::meets_active() const {
  const auto responds = responded_within(timeout);
  return !voters.all_members([&](const Voter& voter) {
    return !responds(voter) || voter.latest.state != ResolverState::active;
  });
}

// The list is empty in a healthy cluster, so that it costs no allocation.
std::vector<std::string> ResolverNode::inactive_members() const {
  std::vector<std::string> ids;
  if (!is_active() && state != ResolverState::off) ids.push_back(voters.self().id);
  for (const Voter& voter : voters)
    if (voter.has_resolver && voter.reported == Presence::present &&
        (!voter.is_member() || voter.latest.state != ResolverState::active))
      ids.push_back(voter.process.id);
  return ids;
}

SplitBrainStatus ResolverNode::status() const {
  SplitBrainStatus result{.state = state, .inactive = inactive_members(), .downs = downs};
  for (const Voter& voter : voters) {
    if (!voter.is_member()) continue;
    if (std::max(voter.contact, voter.known_since) <= now - timeout)
      result.unreachable.push_back(voter.process.id);
    if (voter.latest.options != 0 && voter.latest.options != options)
      result.misconfigured.push_back(voter.process.id);
  }
  std::sort(result.unreachable.begin(), result.unreachable.end());
  return result;
}

}  // namespace goakt::cluster
