// The part of SplitBrainResolver that deals with leases: it bids for the one that decides a split,
// and tells the store lease who belongs to the cluster.

#include "goakt/cluster/members/split_brain_resolver.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

void SplitBrainResolver::on_report_changed(std::function<void()> request) {
  const auto inside = strand_->enter();
  report_changed_ = std::move(request);
}

ClusterReport SplitBrainResolver::report_cluster(const LeaseFacts& facts) {
  const auto inside = strand_->enter();
  // A new term as the arbiter must not hide that the previous one has expired.
  begin_input();
  if (!has_lease_) arbiter_since_ = now_;
  store_ = facts;
  if (begin_input()) decide();
  return current_report();
}

bool SplitBrainResolver::is_arbiter() {
  const auto inside = strand_->enter();
  return clock_.now() < end_of_lease();
}

ClusterReport::Bid SplitBrainResolver::bid() const {
  using Bid = ClusterReport::Bid;
  const auto is_punctual = responded_within(2 * interval_);
  if (voters_.all_members(is_punctual)) return Bid::none;
  const auto after = [this](Duration delay, Bid result) {
    const auto is_recent = [limit = now_ - delay](const Voter& voter) {
      return std::max(voter.contact, voter.known_since) > limit;
    };
    return voters_.all_members(is_recent) ? Bid::none : result;
  };
  if (store_decides_ && !has_actors(state_))
    return meets_active() ? Bid::none : after(options_.timeout + interval_, Bid::without_actors);
  if (voters_.wins({}, false, is_punctual)) return after(2 * interval_, Bid::larger_side);
  // The last contacts of the sides can be an interval apart, and a bid may wait for a tick.
  return after(3 * interval_ + (store_decides_ ? interval_ / 4 : Duration()), Bid::smaller_side);
}

// The next round of heartbeats may bring the vote of a new arbiter only after this node has paused.
void SplitBrainResolver::ask_arbiter() {
  const Voter* const arbiter = voters_.find(store_.arbiter);
  if (arbiter != nullptr && !arbiter->response.has_lease && state_ == ResolverState::active &&
      bid() != ClusterReport::Bid::none)
    request(*arbiter, false);
}

bool SplitBrainResolver::is_missed_by_arbiter(const Voter& voter) const {
  return store_decides_ && has_lease_ && voter.contact <= now_ - options_.timeout;
}

// Gossip needs up to a minute if few members are left to confirm its suspicions.
void SplitBrainResolver::declare_lost_members() {
  // A refusal may come from a firewall, but the store lease has then decided between the sides.
  for (const Voter& lost : voters_)
    if (lost.is_refused() && lost.is_present() && is_unlisted(lost.key) &&
        !is_unlisted(voters_.self_key()) && state_ == ResolverState::active)
      strand_->output(std::bind_front(transport_.declare_dead, lost.process));
  // A node that was frozen misses all others until it has sent a round of heartbeats.
  if (!has_lease_ || now_ - arbiter_since_ < interval_) return;
  for (const Voter& lost : voters_) {
    if (!lost.is_member() || !lost.is_present() || !is_missed_by_arbiter(lost) ||
        !is_silent(lost.key))
      continue;
    const auto confirms = [&](const Voter& observer) {
      return is_missed_by_arbiter(observer) ||
             std::ranges::count(observer.response.silent, lost.key) != 0;
    };
    if (voters_.all_members(confirms))
      strand_->output(std::bind_front(transport_.declare_dead, lost.process));
  }
}

void SplitBrainResolver::request_etcd_lease() {
  // A node that has paused would get the lease when the side that has won no longer needs it.
  if (state_ != ResolverState::active && !has_lease_) return;
  if (bid() == ClusterReport::Bid::none) return;
  strand_->output([this, id = voters_.self().id, now = now_] { lease_.request(id, now); });
}

TimePoint SplitBrainResolver::end_of_lease() const {
  return store_decides_ ? store_.arbiter_until : lease_.held_until();
}

ClusterReport::Role SplitBrainResolver::lease_role() const {
  using Role = ClusterReport::Role;
  if (state_ == ResolverState::active) return Role::accepted;
  if (state_ == ResolverState::paused || state_ == ResolverState::left) return Role::waiting;
  if (store_decides_) return meets_active() && !is_excluded() ? Role::waiting : Role::candidate;
  return state_ == ResolverState::down ? Role::retired : Role::waiting;
}

ClusterReport SplitBrainResolver::current_report() {
  ClusterReport result{.role = lease_role()};
  if (!is_open_ || state_ == ResolverState::left) return result;
  if (store_decides_) result.bid = bid();
  const bool is_active = state_ == ResolverState::active;
  result.is_complete = is_whole() && (is_active ? has_common_view() : !meets_active());
  const auto responds = responded_within(options_.timeout);
  for (const Voter& voter : voters_) {
    if (!voter.is_member()) {
      // A refusal counts only when the remaining members have agreed that they win.
      if (is_active && !voter.is_refused()) result.ended.insert(voter.key);
      continue;
    }
    result.members.insert(voter.key);
    if (voter.latest.options == digest_) result.alike.insert(voter.key);
    // A response from before a removal is no invitation to enter again.
    if (responds(voter) && voter.contact > store_.removed_at &&
        (!voter.has_resolver || has_actors(voter.latest.state)))
      result.active_peers.insert(voter.key);
    if (!voter.is_present() && is_silent(voter.key)) result.silent.insert(voter.key);
  }
  return result;
}

void SplitBrainResolver::notify_if_report_changed() {
  if (!report_changed_) return;
  ClusterReport current = current_report();
  if (current == last_report_) return;
  last_report_ = std::move(current);
  strand_->output(report_changed_);
}

bool SplitBrainResolver::is_unlisted(ProcessKey process) const {
  return has_current_record() && !store_.listed.contains(process);
}

bool SplitBrainResolver::is_excluded() const {
  if (!is_unlisted(voters_.self_key())) return false;
  // The arbiter may have fenced this node, and cannot tell it so.
  if (state_ == ResolverState::paused) return true;
  const auto responds = responded_within(options_.timeout);
  return !store_.listed.empty() && voters_.all_members([&](const Voter& voter) {
    return !responds(voter) || !store_.listed.contains(voter.key);
  });
}

// One of the two has been cut off from the database, and does not know that it has a successor.
void SplitBrainResolver::meet_other_cluster(Voter& stranger) {
  if (store_.deposed.contains(stranger.key))
    stranger.standing = Voter::Standing::fenced;
  else if (state_ == ResolverState::paused)
    give_way();  // The processes that have fenced this node may have ended since.
}

bool SplitBrainResolver::may_found_cluster() {
  const ProcessKey self = voters_.self_key();
  if (!has_current_record() || !store_.listed.contains(self)) return false;
  return (is_whole() || has_lease_) && std::ranges::all_of(store_.listed, [&](ProcessKey process) {
           const Voter* const voter = voters_.find(process);
           return process == self || (voter != nullptr && voter->is_member());
         });
}

bool SplitBrainResolver::is_with_arbiter() const {
  if (!has_current_record() || !store_.listed.contains(voters_.self_key())) return false;
  const auto responds = responded_within(options_.timeout);
  return voters_.wins(options_.strategy, has_lease_, [&](const Voter& voter) {
    return voter.key == store_.arbiter && responds(voter);
  });
}

bool SplitBrainResolver::awaits_arbiter() const {
  return store_decides_ &&
         (!has_current_record() || store_.arbiter == 0 || store_.arbiter == voters_.self_key());
}

}  // namespace goakt::cluster
