#include "goakt/cluster/members/split_brain/arbitration.h"

#include <algorithm>

namespace goakt::cluster {

namespace {

// Decides a network partition by means of the store lease
// (docs/internals/membership.md#the-store-lease). The side of the node that holds the lease wins. A
// member is fenced only after it has been removed from the lease's list of nodes, and only a node
// on that list may start a new cluster.
class DatabaseArbitration final : public Arbitration {
 public:
  using Arbitration::Arbitration;

  std::uint64_t digest() const override { return 1; }

  TimePoint end_of_lease() const override { return facts_.arbiter_until; }

  // No other listed process may be able to be active without this one.
  bool may_found_cluster(bool) const override {
    const auto is_member = [this](ProcessKey process) {
      const Voter* const voter = node_.voters.find(process);
      return process == self() || (voter != nullptr && voter->is_member());
    };
    const bool has_won = node_.is_whole() || node_.has_lease;
    return is_listed() && has_won && std::ranges::all_of(facts_.listed, is_member);
  }

  // This node must be listed, and be the arbiter or have its vote.
  bool is_with_arbiter() const override {
    const auto responds = node_.responded_within(node_.timeout);
    return is_listed() &&
           node_.wins([&](const Voter& v) { return v.key == facts_.arbiter && responds(v); });
  }

  bool awaits_arbiter() const override {
    return !has_current_record() || facts_.arbiter == 0 || facts_.arbiter == self();
  }

  bool is_excluded() const override {
    if (!is_unlisted(self())) return false;
    // The arbiter may have fenced this node, and cannot tell it so.
    if (node_.state == ResolverState::paused) return true;
    const auto responds = node_.responded_within(node_.timeout);
    return !facts_.listed.empty() && node_.voters.all_members([&](const Voter& voter) {
      return !responds(voter) || !facts_.listed.contains(voter.key);
    });
  }

  // One of the two has been cut off from the database, and does not know that it has a successor.
  bool meet_other_cluster(Voter& other) override {
    const bool is_deposed = facts_.deposed.contains(other.key);
    if (is_deposed) other.standing = Voter::Standing::fenced;
    // The processes that have fenced this node may have ended since.
    return !is_deposed && node_.state == ResolverState::paused;
  }

  // A member that is still listed could become the arbiter later, and continue.
  bool may_fence(const Voter& absent) const override { return is_unlisted(absent.key); }

  bool suspects(const Voter& voter) const override {
    return node_.has_lease && voter.contact <= node_.now - node_.timeout;
  }

  ClusterReport report() const override {
    using Role = ClusterReport::Role;
    ClusterReport result = Arbitration::report();
    if (node_.state == ResolverState::left) return result;
    if (!has_actors(node_.state))
      result.role = node_.meets_active() && !is_excluded() ? Role::waiting : Role::candidate;
    if (node_.is_open) result.bid = bid();
    return result;
  }

 private:
  bool gives_up(const Voter& suspect) const override {
    // A node that was frozen misses all others until it has sent a round of heartbeats.
    return node_.now - arbiter_since_ >= node_.interval && node_.is_silent(suspect.key);
  }

  Bid bid() const override {
    // The margin is for a bid that waits for a tick.
    if (has_actors(node_.state)) return bid_of_side(node_.interval / 4);
    const bool bids = !node_.meets_active() && misses_member_for(node_.timeout + node_.interval);
    return bids ? Bid::without_actors : Bid::none;
  }

  ProcessKey self() const { return node_.voters.self_key(); }

  bool has_current_record() const { return node_.now < facts_.current_until; }

  bool is_listed() const { return has_current_record() && facts_.listed.contains(self()); }

  bool is_unlisted(ProcessKey process) const {
    return has_current_record() && !facts_.listed.contains(process);
  }
};

}  // namespace

std::unique_ptr<Arbitration> make_database_arbitration(const ResolverNode& node) {
  return std::make_unique<DatabaseArbitration>(node);
}

}  // namespace goakt::cluster
