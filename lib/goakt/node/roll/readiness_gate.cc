#include "goakt/node/roll/readiness_gate.h"

#include "goakt/actor/ports/probation.h"
#include "goakt/actor/system.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/node/operations/maintenance.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <utility>

namespace goakt::roll {

namespace {

constexpr const char* kGateCheck = "new-version";
constexpr const char* kRestartedOnTrial = "the pod has crashed or was restarted after its update";
constexpr const char* kWorkRemains = "; not all work was taken back: goaktctl op get ";

constexpr std::chrono::milliseconds kPauseBeforeTrial{50};
constexpr std::chrono::milliseconds kPauseUntilVerdict{250};
constexpr std::chrono::seconds kPauseAfterVerdict{1};
// Members notice an outage of the database at different times, and work that is taken back may
// overload them for a moment.
constexpr std::chrono::seconds kPatienceWithImpaired{10};
// The cost of a watch does not grow with the cluster.
constexpr std::size_t kComparedMembers = 3;

bool is_in_unfinished_roll(const cluster::Member& member, const records::Snapshot& stored) {
  const auto record = stored.get(records::kRolls, Roll::kKey);
  return record && std::ranges::any_of(record->value.nodes, [&](const RolledNode& node) {
           return cluster::is_named(member, node.name) && probation_in(record->value, node) != 0;
         });
}

// Each node can tell this by itself, so they do not all leave the service at the same time.
bool may_be_taken_out(const cluster::ClusterView& view) {
  const auto younger = std::ranges::count_if(view.peers(), [&](const cluster::Member& peer) {
    return peer.birthdate > view.self().birthdate;
  });
  return std::cmp_less(younger, most_taken_out(view.size()));
}

std::vector<cluster::MemberId> ids_of_members(const ReadinessGate::Members& members) {
  std::vector<cluster::MemberId> ids;
  ids.reserve(members.size());
  for (const cluster::Member& member : members) ids.push_back(member.id);
  return ids;
}

}  // namespace

ReadinessGate::ReadinessGate(const operations::LocalNode& node, operations::Health& health,
                             Actions actions, TrialFile file, Logger log)
    : node_(node),
      health_(health),
      actions_(std::move(actions)),
      file_(std::move(file)),
      log_(std::move(log)) {
  health_.new_version.set(operations::Check{
      kGateCheck, false, Problem::starting,
      "the node has yet to compare its version of the application with that of the members"});
  thread_.repeat([this] { return step(); });
}

Duration ReadinessGate::step() {
  if (node_.registry() == nullptr) return kPauseBeforeTrial;
  if (health_.has_started() && !node_.system().is_running()) return kPauseAfterVerdict;
  if (taking_back_ && taking_back_->has_finished()) end_taking_back();
  const Members old = predecessors(node_.view());
  if (is_rolled_) inherited_.reset();
  if (inherited_) {
    resume_trial(old);
  } else if (old.empty()) {
    end_trial();
  } else if (!trial_) {
    begin_trial(old);
  } else if (!is_rejected()) {
    watch(old);
  } else if (is_open_) {
    // An old pod is back. The snapshots of the earlier probation are out of date.
    renew_probation();
    reject(trial_->rejection.substr(0, trial_->rejection.find(kWorkRemains)), old);
  }
  if ((is_open_ || is_rejected()) && !taking_back_) return kPauseAfterVerdict;
  return trial_ ? kPauseUntilVerdict : kPauseBeforeTrial;
}

ReadinessGate::Members ReadinessGate::predecessors(const cluster::ClusterView& view) {
  const cluster::Member& self = view.self();
  is_rolled_ = is_rolled_ || is_in_unfinished_roll(self, node_.records().cached());
  if (is_rolled_ || (is_open_ && !is_rejected() && !may_be_taken_out(view))) return {};
  Members found;
  // An older version that has started later belongs to a rollback, which must not be held up. But
  // a rejection outlasts the restart of an old pod.
  for (const cluster::Member& peer : view.peers())
    if (cluster::shares_grains(peer) && peer.status.is_outdated_by(self.status) &&
        (is_rejected() || inherited_ || peer.birthdate < self.birthdate))
      found.push_back(peer);
  const auto is_impaired = [](const cluster::Member& member) {
    return member.status.is_impaired(/*for_durable=*/true);
  };
  // A rejected node that serves in their place goes on until one of them can take the work.
  if (is_open_ && is_rejected() && std::ranges::all_of(found, is_impaired)) found.clear();
  const TimePoint now = SystemClock::instance().now();
  if (found.empty() || is_impaired(self) || !std::ranges::all_of(found, is_impaired))
    last_able_ = now;
  if (now - last_able_ >= kPatienceWithImpaired) found.clear();
  return found;
}

bool ReadinessGate::is_otherwise_ready() const {
  return std::ranges::all_of(health_.readiness(), [](const operations::Check& check) {
    return check.ok || check.name == kGateCheck;
  });
}

void ReadinessGate::begin_trial(const Members& old) {
  if (!is_open_) node_.registry()->maintenance.set_unproven(true);
  if (!is_otherwise_ready()) return;
  // The share may crash the process, which can then write nothing.
  leave_for_next_process(/*rejection=*/"");
  renew_probation();
  const cluster::ClusterView view = node_.view();
  if (cluster::is_active(view.self())) actions_.take_share(actions_.observe(old));
  trial_ = Trial{.watched_since = SystemClock::instance().now()};
}

void ReadinessGate::resume_trial(const Members& old) {
  node_.registry()->maintenance.set_unproven(true);
  // Until the node is ready, it may not have found the older members.
  if (!is_otherwise_ready()) return;
  trial_ = Trial{.rejection = *std::exchange(inherited_, std::nullopt)};
  if (old.empty()) return end_trial();
  renew_probation();
  reject(is_rejected() ? trial_->rejection : std::string(kRestartedOnTrial), old);
}

// A watch that has passed is followed by the next, because the drain of the next pod brings more
// work.
void ReadinessGate::watch(const Members& old) {
  Members compared = old;
  compared.resize(std::min(old.size(), kComparedMembers));
  const std::vector<SeenMember> seen = actions_.observe(compared);
  // Without its counts, the old version would seem better than it is.
  if (!std::ranges::all_of(seen, &SeenMember::responds)) return;
  Totals of_old, of_new;
  for (const SeenMember& member : seen)
    add_outcomes(&member == &seen.back() ? of_new : of_old, member.outcomes);
  // Sums over other members cannot be compared with the marks.
  if (trial_->compared != ids_of_members(compared)) mark(trial_->kinds, of_old, of_new);
  trial_->compared = ids_of_members(compared);
  const Verdict verdict = judge(trial_->kinds, of_old, of_new);
  const TimePoint now = SystemClock::instance().now();
  const Duration watched = now - trial_->watched_since;
  if (std::string reason = verdict.rejection_after(watched, kUsualWatch); !reason.empty())
    return reject(std::move(reason), old);
  if (!verdict.passes_after(watched, kUsualWatch)) return;
  note_passed(trial_->kinds, of_new);
  trial_->watched_since = now;
  renew_probation();
  open();
}

void ReadinessGate::reject(std::string reason, const Members& old) {
  log_.warn("this version of the application is rejected", {{"reason", reason}});
  leave_for_next_process(reason);
  trial_->rejection = std::move(reason);
  is_open_ = false;
  show_rejection();
  set_probation(node_.system(), probation_, /*is_rejected=*/true);
  operations::Maintenance& maintenance = node_.registry()->maintenance;
  maintenance.set_unproven(true);
  const cluster::ClusterView view = node_.view();
  if (taking_back_ || !cluster::is_in_service(view.self())) return;
  // It is forced because the node stays, so the number of the other members does not matter. An
  // unproven node gets only the work that no other can do. If it stayed drained, the last old pod
  // would have nowhere to move its actors when it stops.
  const auto started =
      maintenance.drainer().start({.cause = {.by = kCaller},
                                   .to = ids_of_members(old),
                                   .is_forced = true,
                                   .after = operations::AfterDrain::previous_state});
  if (started)
    taking_back_ = *started;
  else
    log_.warn("the work of this node is not taken back", {{"reason", started.error().detail()}});
}

void ReadinessGate::end_taking_back() {
  const operations::OperationStatus drain = std::exchange(taking_back_, nullptr)->status();
  if (drain.state == operations::OperationState::succeeded || !is_rejected() || is_open_) return;
  trial_->rejection += kWorkRemains + drain.id;
  show_rejection();
}

void ReadinessGate::end_trial() {
  // Until the node is ready, it may not have found the older members.
  if (!trial_ && (is_open_ || !is_otherwise_ready())) return;
  if (is_rejected() && is_open_) return;
  // A rejection is kept while the node serves, because an old pod may only be restarting.
  if (!is_rejected()) {
    trial_.reset();
    file_.remove();
  }
  if (probation_of(node_.system()) == probation_) {
    set_probation(node_.system(), 0, /*is_rejected=*/false);
    node_.stored().on_roll_changed();
  }
  open();
}

void ReadinessGate::open() {
  node_.registry()->maintenance.set_unproven(false);
  is_open_ = true;
  health_.new_version.set(std::nullopt);
}

void ReadinessGate::renew_probation() {
  set_probation(node_.system(), ++probation_, /*is_rejected=*/false);
  node_.stored().on_roll_changed();
}

void ReadinessGate::show_rejection() {
  health_.new_version.set(operations::Check{
      kGateCheck, false, Problem::application_not_ready,
      "this version of the application is worse than the previous one", trial_->rejection});
}

void ReadinessGate::leave_for_next_process(const std::string& rejection) const {
  if (const Status written = file_.write(rejection); !written)
    log_.log(
        LogLevel::warn,
        "the trial of this version was not saved; after a restart, the node takes a share again",
        written.error());
}

}  // namespace goakt::roll
