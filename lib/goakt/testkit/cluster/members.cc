#include "goakt/testkit/cluster/members.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <utility>

namespace goakt::testkit {

namespace {

// About as long as gossip takes in a small cluster.
constexpr std::chrono::seconds kFailureDetectionTime{5};

}  // namespace

Members::Members(const World& world, Running& running, Machine self,
                 std::shared_ptr<cluster::CurrentView> view, std::size_t quorum)
    : world_(world),
      running_(running),
      self_(self),
      authority_(std::make_shared<cluster::EtcdAuthority>(
          std::move(view), quorum, std::bind_front(&Members::announce_store, this))) {}

std::vector<cluster::MembershipEvent> Members::update() {
  using Kind = cluster::MembershipEvent::Kind;
  std::vector<cluster::MembershipEvent> events;
  const TimePoint now = world_.clock().now();
  for (auto& [machine, entry] : known_) {
    cluster::Member& member = entry.member;
    if (member.has_failed()) continue;
    const auto process = running_.find(machine);
    const bool responds = process != running_.end() && world_.are_connected(self_, machine);
    if (responds && process->second.birthdate == member.birthdate) {
      entry.seen_at = now;
      member.node = process->second.node;
    } else if (responds || now - entry.seen_at >= kFailureDetectionTime) {
      member.gossip.liveness = cluster::Liveness::failed;
      events.push_back({Kind::failed, member.id, member.address(), member.name});
    }
  }
  for (const auto& [machine, member] : running_) {
    const auto known = known_.find(machine);
    const bool is_present = known != known_.end() && !known->second.member.has_failed();
    if (is_present || !world_.are_connected(self_, machine)) continue;
    known_[machine] = {member, now};
    if (machine == self_)
      known_[machine].member.is_self = true;
    else
      events.push_back({Kind::joined, member.id, member.address(), member.name});
  }
  report();
  const cluster::ClusterView view = authority_->view()->get();
  const cluster::Member* const leader = view.leader();
  if (leader != nullptr && std::exchange(leader_, leader->id) != leader->id)
    events.push_back({Kind::leader_changed, leader_, {}, leader->name});
  if (!events.empty()) authority_->view()->notify();
  return events;
}

void Members::announce_store(std::string store) {
  const auto own = running_.find(self_);
  if (own == running_.end()) return;  // It has crashed.
  own->second.node = own->second.node.with_store(std::move(store));
  known_.at(self_).member.node = own->second.node;
  report();
}

void Members::report() {
  std::vector<cluster::Member> all;
  for (const auto& [machine, entry] : known_) all.push_back(entry.member);
  std::ranges::stable_sort(all, {}, &cluster::Member::birthdate);
  authority_->observe(std::move(all));
}

}  // namespace goakt::testkit
