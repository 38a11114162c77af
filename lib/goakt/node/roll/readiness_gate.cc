#include "goakt/node/roll/readiness_gate.h"

#include "goakt/actor/inspection/outcomes.h"

#include <chrono>
#include <cstddef>
#include <utility>

namespace goakt::roll {

namespace {

constexpr std::chrono::seconds kGateInterval{1};
constexpr std::chrono::seconds kGateTimeout{2};
constexpr std::chrono::seconds kLastingSuspicion{5};
// A single failure delays an update by this time, in which further ones may follow.
constexpr std::chrono::seconds kLapseOfSuspicion{60};
// The cost does not grow with the cluster.
constexpr std::size_t kComparedMembers = 3;

// An older version that has started later belongs to a rollback, which must not be held up.
std::vector<cluster::Member> working_predecessors(const cluster::ClusterView& view) {
  std::vector<cluster::Member> found;
  for (const cluster::Member& peer : view.peers())
    if (found.size() < kComparedMembers && peer.is_working() &&
        peer.status.state == cluster::NodeState::active &&
        !peer.status.is_impaired(/*for_durable=*/true) && peer.birthdate < view.self().birthdate &&
        peer.status.has_reported() && peer.status.is_outdated_by(view.self().status))
      found.push_back(peer);
  return found;
}

}  // namespace

ReadinessGate::ReadinessGate(const operations::LocalNode& node, Guarded<std::string>& rejection,
                             Ask ask)
    : node_(node), rejection_(rejection), ask_(std::move(ask)) {
  post_repeatedly(thread_.executor(), kGateInterval, [this] { compare(); });
}

void ReadinessGate::compare() {
  if (node_.cluster() == nullptr || !node_.system().is_running()) return;
  const std::vector<cluster::Member> members = working_predecessors(node_.view());
  // Without them, the updated nodes are all that is left.
  if (members.empty()) {
    is_worse_ = false;
    return rejection_.set({});
  }
  if (is_worse_) return;
  Totals of_old, of_new;
  for (const Result<Outcomes>& outcomes : ask_(members, node_, kGateTimeout)) {
    if (!outcomes) return;
    add_outcomes(of_old, *outcomes);
  }
  std::vector<cluster::MemberId> ids;
  ids.reserve(members.size());
  for (const cluster::Member& member : members) ids.push_back(member.id);
  add_outcomes(of_new, count_outcomes(node_.system()));
  // Sums over other members cannot be compared with the marks.
  if (ids != compared_) {
    note_passed(trials_, unsuspected_);
    mark(trials_, of_old, of_new);
  }
  compared_ = std::move(ids);
  const Verdict verdict = judge(trials_, of_old, of_new);
  const TimePoint now = SystemClock::instance().now();
  if (verdict.suspicion.empty())
    suspected_since_.reset();
  else if (!suspected_since_)
    suspected_since_ = now;
  const Duration suspected = now - suspected_since_.value_or(now);
  const bool counts = suspected >= kLastingSuspicion &&
                      (verdict.is_suspicion_firm || suspected < kLapseOfSuspicion);
  is_worse_ = !verdict.worse.empty();
  unsuspected_ = is_worse_ || suspected_since_ ? Totals() : std::move(of_new);
  rejection_.set(counts ? verdict.suspicion : verdict.worse);
}

}  // namespace goakt::roll
