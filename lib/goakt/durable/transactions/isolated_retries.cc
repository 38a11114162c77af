#include "goakt/durable/transactions/isolated_retries.h"

#include "goakt/actor/grains/grain_admission.h"
#include "goakt/actor/grains/grains.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/quarantine/quarantine_filter.h"
#include "goakt/base/backoff.h"
#include "goakt/base/limits.h"
#include "goakt/base/random.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/durability.h"
#include "goakt/durable/transactions/state_access.h"

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

namespace goakt::internal {

namespace {

// A poll makes up for the wake-ups that are dropped.
constexpr std::size_t kMaxIsolatedRetries = 16'384;
constexpr std::size_t kShortLine = 64;
// Bounds what the activation for a caller finds in front of it.
constexpr std::size_t kMaxStartingGrains = 256;
// A grain has passed when it has handled its messages, or between two of them after this time.
constexpr auto kSufficientAttempt = std::chrono::seconds(1);
// An attempt ends after this time in any case, so it starts grains only during the first half.
constexpr auto kLongestAttempt = std::chrono::seconds(10);
static_assert(kLongestAttempt < kLongestResumption);
// The jitter separates nodes that have asked for their turn at the same time.
constexpr Backoff kTurnBackoff{std::chrono::milliseconds(25), std::chrono::milliseconds(200)};
constexpr auto kFirstAttemptCheck = std::chrono::milliseconds(2);

// An attempt in vain would only get an innocent grain blamed if the process ends for another
// reason.
Status admit_attempt(const System& system, const GrainId& id) {
  if (system.pause.has_begun()) return fail(ErrorCode::held_off);
  GOAKT_CHECK(state_client(*system.facade)->health());
  // Suspects may have ended two nodes already, so the second one should be back first.
  for (const Verdict& verdict : quarantine_of(*system.facade).verdicts())
    if (verdict.note.resumed.may_contain(id.text())) return unexpected(verdict.error());
  return admit_activation(*grains_of(system).find_kind(id.kind()), id, {});
}

// The database does not know whether a projection has ended a process, because its events are no
// rows that a poll takes. So each of its wake-ups counts as repeated, and each node makes its own.
bool is_projection(const System& system, const GrainId& id) {
  const GrainKind* const kind = grains_of(system).find_kind(id.kind());
  return kind != nullptr && kind->durable && kind->durable->followed_types != nullptr;
}

}  // namespace

void IsolatedRetries::wake(const storage::DueActor& wake_up, Callback<void> done) {
  const GrainId id(wake_up.id);
  const bool is_repeated = wake_up.is_repeated || is_projection(system_, id);
  if (!is_repeated || !quarantine_of(system_).is_kept())
    return send(id, std::move(done), wake_up.prefetch);
  if (const TimePoint now = system_.clock.now();
      now - known_since_ > kCrashWindow || exempt_.size() >= kMaxIsolatedRetries) {
    exempt_.clear();
    known_since_ = now;
  }
  const Grains& grains = grains_of(system_);
  // A grain that is active is merely slow, and one that has been tried fails for another reason.
  if (grains.find(id) || exempt_.contains(id) || grains.find_kind(id.kind()) == nullptr)
    return send(id, std::move(done));
  if (waiting_.contains(id)) return done(fail(ErrorCode::held_off));
  const auto decide = [this, id, done](const Result<bool>& is_active) {
    workers_(Duration::zero(), [this, id, done, may_be_active = is_active.value_or(false)] {
      if (may_be_active) return send(id, done);
      done(enqueue(id));
    });
  };
  if (const auto& directory = system_.ports.grains)
    directory->is_active(id, decide);
  else
    decide(false);
}

void IsolatedRetries::send(const GrainId& id, Callback<void> done, std::string prefetch) {
  if (!system_.running()) return done(fail(ErrorCode::system_shutting_down));
  const Ref receiver = id.kind() == kOutboxKind ? Ref(id.name()) : Ref(id);
  RemoteAccess(*system_.facade)
      .ask_async(receiver, Message::make<WakeUp>(std::move(prefetch)), {}, storage::kWakeInterval,
                 [done = std::move(done)](Result<Message> reply) {
                   done(std::move(reply).map([](const Message&) {}));
                 });
}

Status IsolatedRetries::enqueue(const GrainId& id) {
  GOAKT_CHECK(admit_attempt(system_, id));
  if (const auto& directory = system_.ports.grains; directory && !directory->is_eligible(id)) {
    // The poll of another member should take it. If it comes back, placement has to decide.
    if (!is_projection(system_, id)) exempt_.insert(id);
    return fail(ErrorCode::no_eligible_node);
  }
  if (at_limit(Limit::isolated_retries, waiting_.size() == kMaxIsolatedRetries) ||
      !waiting_.insert(id).second)
    return fail(ErrorCode::held_off);
  line_.push_back(id);
  // The other wake-ups of the same poll can still join the attempt.
  if (line_.size() == 1) workers_(Duration::zero(), [this] { begin_next(); });
  // A success makes the node poll again at once, which is of no use while many suspects wait.
  if (suspects_.size() > kShortLine) return fail(ErrorCode::held_off);
  return {};
}

std::function<void()> IsolatedRetries::in_attempt(std::function<void()> step, Duration delay) {
  return [this, workers = workers_, attempt = ended_attempts_, step = std::move(step), delay] {
    workers(delay, [this, attempt, step] {
      if (attempt == ended_attempts_) step();
    });
  };
}

// -- The next attempt

void IsolatedRetries::set_suspects_apart() {
  const ActorFilter suspects = quarantine_of(system_).suspects();
  if (suspects.empty()) return;
  for (GrainId& id : std::exchange(line_, {}))
    (suspects.may_contain(id.text()) ? suspects_ : line_).push_back(std::move(id));
}

void IsolatedRetries::begin_next() {
  if (attempt_) return;
  Quarantine& quarantine = quarantine_of(system_);
  set_suspects_apart();
  // A later poll returns those that cannot be tried now.
  for (std::deque<GrainId>* const grains : {&line_, &suspects_})
    for (; !grains->empty() && !admit_attempt(system_, grains->front()); grains->pop_front())
      waiting_.erase(grains->front());
  if (!line_.empty() && quarantine.is_another_resuming()) give_way();
  if (!line_.empty() && !gives_way_)
    begin_together();
  else if (!suspects_.empty())
    begin_alone();
  else
    quarantine.end_attempt();
}

void IsolatedRetries::begin_together() {
  ActorFilter resumed;
  for (const GrainId& id : line_) resumed.add(id.text());
  // Storing the note has also read those of the others. So of two nodes, at least one gives way.
  begin_attempt(std::exchange(line_, {}), {.resumed = resumed}, [this, resumed] {
    const Quarantine& quarantine = quarantine_of(system_);
    if (quarantine.is_another_resuming() || (quarantine.suspects().bits & resumed.bits).any())
      return end_attempt();
    check_handlers();
  });
}

void IsolatedRetries::begin_alone() {
  const GrainId id = std::move(suspects_.front());
  suspects_.pop_front();
  Blame blame{
      .actor = id.text(),
      .kind = id.kind(),
      .cause = is_projection(system_, id)
                   ? "the process was killed or exited while the projection caught up with the feed"
                   : "the process was killed or exited while its durable messages were retried"};
  begin_attempt({id}, {.blame = std::move(blame)}, [this] { check_handlers(); });
}

void IsolatedRetries::begin_attempt(std::deque<GrainId> grains, Quarantine::Attempt note,
                                    std::function<void()> start) {
  attempt_ = Progress{system_.clock.now(), note.blame.has_value(), std::move(grains)};
  in_attempt([this] { end_attempt(); }, kLongestAttempt)();
  quarantine_of(system_).begin_attempt(std::move(note), in_attempt(std::move(start)));
}

void IsolatedRetries::give_way() {
  if (std::exchange(gives_way_, true)) return;
  workers_(kTurnBackoff.jittered(1, Rng::local()), [this] {
    gives_way_ = false;
    begin_next();
  });
}

// -- The current attempt

// Starts grains as far as there is room, and ends the attempt if none is left to wait for.
void IsolatedRetries::proceed() {
  auto& [began, is_alone, unstarted, starting, handling] = *attempt_;
  if (system_.clock.now() < began + kLongestAttempt / 2)
    for (; !unstarted.empty() && starting.size() < kMaxStartingGrains; unstarted.pop_front())
      activate(unstarted.front());
  if (starting.empty() && handling.empty()) end_attempt();
}

// The note is that of this process, so the grain must start here, whatever its placement.
void IsolatedRetries::activate(const GrainId& id) {
  if (!admit_attempt(system_, id)) return static_cast<void>(waiting_.erase(id));
  attempt_->starting.insert(id);
  const auto fetched = in_attempt([this, id] {
    attempt_->starting.erase(id);
    attempt_->handling.emplace(id, system_.clock.now());
    proceed();
  });
  const auto wake_up =
      in_attempt([this, id, fetched] { send(id, [fetched](const Status&) { fetched(); }); });
  const auto& directory = system_.ports.grains;
  if (!directory) return wake_up();
  // The grain has not been tried, so its next wake-up needs an attempt again.
  const auto leave_to_poll = in_attempt([this, id] {
    attempt_->starting.erase(id);
    waiting_.erase(id);
    proceed();
  });
  directory->activate_here(id, {}, [wake_up, leave_to_poll](const Result<Pid>& grain) {
    // If this node can never run it, the wake-up finds it a place.
    if (grain || grain.error().is(ErrorCode::no_eligible_node) ||
        grain.error().is(ErrorCode::type_not_registered))
      wake_up();
    else
      leave_to_poll();
  });
}

// Asks each grain whether it has passed, ever more rarely until the attempt ends.
void IsolatedRetries::check_handlers() {
  for (const auto& [id, since] : attempt_->handling) {
    const auto passed = in_attempt([this, id = id] {
      if (attempt_->handling.erase(id) != 0) pass(id);
      proceed();
    });
    const Pid grain = grains_of(system_).find(id);
    if (!grain) {
      passed();
      continue;
    }
    post(grain, [passed, enough = since + kSufficientAttempt](Cell& cell) {
      Durability* const durability = durability_of(cell);
      const bool has_more = durability != nullptr && durability->due().owes_messages() &&
                            cell.system->clock.now() < enough;
      if (!has_more && (cell.masked & kMaskAwaiting) == 0) passed();
    });
  }
  in_attempt([this] { check_handlers(); },
             kFirstAttemptCheck + (system_.clock.now() - attempt_->began) / 8)();
  proceed();
}

void IsolatedRetries::pass(const GrainId& id) {
  exempt_.insert(id);
  waiting_.erase(id);
}

void IsolatedRetries::end_attempt() {
  ++ended_attempts_;
  const Progress ended = *std::exchange(attempt_, std::nullopt);
  for (const GrainId& id : ended.starting) waiting_.erase(id);
  for (const auto& [id, since] : ended.handling) pass(id);
  line_.insert(line_.begin(), ended.unstarted.begin(), ended.unstarted.end());
  if (!ended.is_alone) give_way();
  begin_next();
}

}  // namespace goakt::internal
