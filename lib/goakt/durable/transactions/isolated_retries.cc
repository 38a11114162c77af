#include "goakt/durable/transactions/isolated_retries.h"

#include "goakt/actor/grains/grain_admission.h"
#include "goakt/actor/grains/grains.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/quarantine/quarantine_filter.h"
#include "goakt/base/limits.h"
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
// An attempt ends when the grain has handled its messages, or between two of them after the first
// of these times. After the second, it ends in any case.
constexpr auto kSufficientAttempt = std::chrono::seconds(1);
constexpr auto kLongestAttempt = std::chrono::seconds(10);
constexpr auto kFirstAttemptCheck = std::chrono::milliseconds(2);

// An attempt in vain would only get an innocent grain blamed if the process ends for another
// reason.
Status admit_attempt(const System& system, const GrainId& id) {
  GOAKT_CHECK(state_client(*system.facade)->health());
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
  if (!is_repeated || !quarantine_of(system_).is_kept()) return send(id, std::move(done));
  if (const TimePoint now = system_.clock.now();
      now - known_since_ > kCrashWindow || exempt_.size() >= kMaxIsolatedRetries) {
    exempt_.clear();
    known_since_ = now;
  }
  const Grains& grains = grains_of(system_);
  // A grain that is active is merely slow, and one that has been tried fails for another reason.
  if (grains.find(id) || exempt_.contains(id) || grains.find_kind(id.kind()) == nullptr)
    return send(id, std::move(done));
  const auto decide = [this, id, done](bool may_be_active) {
    workers_(Duration::zero(), [this, id, done, may_be_active] {
      if (may_be_active) return send(id, done);
      done(enqueue(id));
    });
  };
  if (const auto& directory = system_.ports.grains)
    directory->is_active(id, decide);
  else
    decide(false);
}

void IsolatedRetries::send(const GrainId& id, Callback<void> done) {
  if (!system_.running()) return done(fail(ErrorCode::system_shutting_down));
  const Ref receiver = id.kind() == kOutboxKind ? Ref(id.name()) : Ref(id);
  RemoteAccess(*system_.facade)
      .ask_async(receiver, Message::make<WakeUp>(), {}, storage::kWakeInterval,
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
  if (at_limit(Limit::isolated_retries, line_.size() == kMaxIsolatedRetries) ||
      !waiting_.insert(id).second)
    return fail(ErrorCode::held_off);
  line_.push_back(id);
  if (line_.size() == 1) begin_next();
  // A success makes the node poll again at once, which is of no use while the line is long.
  if (line_.size() > kShortLine) return fail(ErrorCode::held_off);
  return {};
}

std::function<void()> IsolatedRetries::in_attempt(std::function<void()> step, Duration delay) {
  return [this, workers = workers_, attempt = ended_attempts_, step = std::move(step), delay] {
    workers(delay, [this, attempt, step] {
      if (attempt == ended_attempts_) step();
    });
  };
}

void IsolatedRetries::begin_next() {
  // A later poll returns those that cannot be tried now.
  for (; !line_.empty() && !admit_attempt(system_, line_.front()); line_.pop_front())
    waiting_.erase(line_.front());
  if (line_.empty()) return quarantine_of(system_).end_attempt();
  const GrainId id = line_.front();
  in_attempt([this, id] { end_attempt(id); }, kLongestAttempt)();
  quarantine_of(system_).begin_attempt(
      {.actor = id.text(),
       .kind = id.kind(),
       .cause =
           is_projection(system_, id)
               ? "the process was killed or exited while the projection caught up with the feed"
               : "the process was killed or exited while its durable messages were retried"},
      in_attempt([this, id] { activate(id); }));
}

// The note is that of this process, so the grain must start here, whatever its placement. If it
// cannot, the wake-up finds it a place, or the reason why there is none.
void IsolatedRetries::activate(const GrainId& id) {
  const auto wake_up = in_attempt([this, id] {
    const auto fetched = in_attempt([this, id] { await_messages(id, system_.clock.now()); });
    send(id, [fetched](const Status&) { fetched(); });
  });
  if (const auto& directory = system_.ports.grains)
    directory->activate_here(id, {}, [wake_up](const Result<Pid>&) { wake_up(); });
  else
    wake_up();
}

void IsolatedRetries::await_messages(const GrainId& id, TimePoint began) {
  const Pid grain = grains_of(system_).find(id);
  if (!grain) return end_attempt(id);
  post(grain, [began, end = in_attempt([this, id] { end_attempt(id); })](Cell& cell) {
    const Durability* const durability = durability_of(cell);
    const bool has_more = durability != nullptr && durability->owes_messages() &&
                          cell.system->clock.now() < began + kSufficientAttempt;
    if (!has_more && (cell.masked & kMaskAwaiting) == 0) end();
  });
  in_attempt([this, id, began] { await_messages(id, began); },
             kFirstAttemptCheck + (system_.clock.now() - began) / 4)();
}

void IsolatedRetries::end_attempt(const GrainId& id) {
  ++ended_attempts_;
  exempt_.insert(id);
  waiting_.erase(id);
  line_.pop_front();
  begin_next();
}

}  // namespace goakt::internal
