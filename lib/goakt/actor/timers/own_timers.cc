#include "goakt/actor/timers/own_timers.h"

#include "goakt/actor/internal/admission.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/belongings.h"
#include "goakt/actor/receive_context.h"
#include "goakt/base/checked_time.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace goakt::internal {

namespace {

// Returns null if the actor has never set a timer.
OwnTimers* timers_or_null(const Cell& cell) {
  const CellExtension* const x = extension_or_null(cell);
  return x == nullptr ? nullptr : static_cast<OwnTimers*>(x->timers.get());
}

// Returns true if the timer counts in CellExtension::one_shot_timers.
bool is_waiting_one_shot(const OwnTimer& timer) {
  return !timer.is_repeated() && timer.pending != 0;
}

void report_dropped_timer(Cell& cell, OwnTimer& timer) {
  const Error reason(ErrorCode::request_canceled,
                     "the grain was deactivated before its timer \"" + timer.reference + '"');
  if (timer.message) return dead_letter(cell, timer.message.release(), reason);
  const std::string path = path_of(cell);
  dead_letter(*cell.system, path, path, timer.type, reason);
}

}  // namespace

OwnTimers& own_timers_of(Cell& cell) {
  CellExtension& x = extension_of(cell);
  if (!x.timers) x.timers = std::make_unique<OwnTimers>();
  return *timers_or_null(cell);
}

bool has_movable_timer(Cell& cell) {
  const OwnTimers* const timers = timers_or_null(cell);
  return timers != nullptr && std::ranges::any_of(timers->pack(cell), [](const MovingTimer& timer) {
           return timer.message.has_value();
         });
}

std::vector<MovingTimer> OwnTimers::pack(Cell& cell) const {
  std::unordered_map<std::uint64_t, MovingTimer> fired;
  if (std::ranges::any_of(by_id_, [](const auto& entry) { return !entry.second.message; }))
    visit_mailbox(cell, [&](const Envelope& envelope) {
      if (const auto* const due = envelope.as<TimerFired>(); due != nullptr && due->message)
        pack_message(*cell.system, due->message, fired[due->timer]);
    });
  std::vector<MovingTimer> packed;
  const TimePoint now = cell.system->clock.now();
  for (const auto& [reference, id] : by_reference_) {
    const OwnTimer& timer = by_id_.at(id);
    MovingTimer moving;
    if (timer.message)
      pack_message(*cell.system, timer.message, moving);
    else if (fired.contains(id))
      moving = std::move(fired.at(id));
    else
      continue;  // A bounded mailbox has dropped it.
    moving.reference = reference;
    moving.interval = timer.interval;
    if (timer.times)
      timer.times->pack(moving);
    else
      moving.remaining = timer.due - now;
    packed.push_back(std::move(moving));
  }
  // Overdue timers fire in the order in which they are set.
  std::ranges::stable_sort(packed, {}, &MovingTimer::remaining);
  return packed;
}

Status OwnTimers::adopt(Cell& cell, const MovingTimer& moved, TimePoint arrived_at) {
  if (contains(moved.reference)) return {};
  OwnTimer timer;
  GOAKT_TRY(timer.message, unpack_message(*cell.system, moved));
  if (!moved.cron.empty()) {
    GOAKT_TRY(timer.times, CronSchedule::unpack(moved, cell.system->clock));
  }
  timer.reference = moved.reference;
  timer.due = time_after(arrived_at, std::max(moved.remaining, Duration::zero()));
  timer.interval = moved.interval;
  set(cell, std::move(timer));
  return {};
}

void OwnTimers::adopt_of_grain(Cell& cell, const MovedTimers& moved) {
  for (const MovingTimer& timer : moved.timers) {
    if (std::ranges::count(cancelled_early_, timer.reference) != 0) continue;
    if (const Status adopted = adopt(cell, timer, cell.system->clock.now()); !adopted) {
      const std::string path = path_of(cell);
      dead_letter(*cell.system, path, path, timer.type, adopted.error());
    }
  }
  cancelled_early_ = {};
}

void OwnTimers::note_cancelled(const Cell& cell, std::string_view reference) {
  constexpr std::int64_t kEarlyMs = 10'000;
  constexpr std::size_t kMaxNoted = 16;
  if (!cell.has(kGrain) || !cell.system->ports.grains || cancelled_early_.size() == kMaxNoted ||
      cell.system->now_ms() - cell.started_ms.load(std::memory_order_relaxed) > kEarlyMs)
    return;
  if (std::ranges::count(cancelled_early_, reference) == 0)
    cancelled_early_.emplace_back(reference);
}

void OwnTimers::send_after_grain(Cell& cell) {
  MovedTimers moved{pack(cell)};
  std::erase_if(moved.timers, [](const MovingTimer& timer) { return !timer.message; });
  if (moved.timers.empty()) return;
  for (const MovingTimer& timer : moved.timers) cancel(cell, timer.reference);
  // Before the rest of the mailbox, which the next activation gets too.
  Envelope* const message = Message::of(std::move(moved)).release();
  if (const auto& admission = extension_of(cell).admission) --admission->room;
  prepend_local(cell, message, message, 1);
}

void OwnTimers::set(Cell& cell, OwnTimer timer) {
  cancel(cell, timer.reference);
  const std::uint64_t id = ++last_id_;
  by_reference_.emplace(timer.reference, id);
  timer.type = timer.message.type().name;
  if (!timer.is_repeated()) ++extension_of(cell).one_shot_timers;
  arm(cell, id, by_id_.emplace(id, std::move(timer)).first->second);
}

void OwnTimers::cancel(Cell& cell, std::string_view reference) {
  if (Transactions* const transactions = transactions_of(cell)) transactions->on_timer_change();
  const auto it = by_reference_.find(reference);
  if (it == by_reference_.end()) return;
  const auto timer = by_id_.find(it->second);
  if (is_waiting_one_shot(timer->second)) --extension_of(cell).one_shot_timers;
  if (timer->second.pending != 0) cell.system->timers.cancel(timer->second.pending);
  by_id_.erase(timer);
  by_reference_.erase(it);
}

void OwnTimers::cancel_all(Cell& cell) {
  if (cell.has(kGrain) && cell.has(kDisplaced) && cell.has(kStopping)) send_after_grain(cell);
  // A grain expects to lose its timers when it stops itself or fails, but not otherwise.
  const bool is_unexpected = cell.has(kGrain) && cell.has(kPassivating);
  while (!by_reference_.empty()) {
    OwnTimer& timer = by_id_.at(by_reference_.begin()->second);
    if (is_unexpected && !timer.is_repeated()) report_dropped_timer(cell, timer);
    cancel(cell, std::string(timer.reference));
  }
}

void OwnTimers::arm(Cell& cell, std::uint64_t id, OwnTimer& timer) {
  const TimePoint due = timer.times ? timer.times->next_check(cell.system->clock) : timer.due;
  timer.pending = cell.system->timers.at(due, [pid = pid_of(cell), id] {
    post(pid, [id](Cell& c) {
      if (OwnTimers* const timers = timers_or_null(c)) timers->fire(c, id);
    });
  });
}

void OwnTimers::fire(Cell& cell, std::uint64_t id) {
  const auto it = by_id_.find(id);
  if (it == by_id_.end()) return;
  OwnTimer& timer = it->second;
  if (timer.times && !timer.times->is_due(cell.system->clock)) return arm(cell, id, timer);
  timer.pending = 0;
  Message message;
  if (!timer.is_repeated()) {
    message = std::move(timer.message);
    --extension_of(cell).one_shot_timers;
    // From here on its message keeps a grain active, as any other in the mailbox does.
    undisturbed_since_.reset();
  } else if (auto copy = timer.message.copy()) {
    message = *std::move(copy);
  }
  add_to_mailbox(cell, Message::make<TimerFired>(id, std::move(message)).release());
}

std::optional<std::int64_t> OwnTimers::undisturbed_since(const Cell& cell) const {
  if (cell.processed.load(std::memory_order_relaxed) != processed_at_last_) return std::nullopt;
  return undisturbed_since_;
}

Message OwnTimers::take(Cell& cell, TimerFired& fired) {
  const std::uint64_t processed = cell.processed.load(std::memory_order_relaxed);
  if (std::exchange(processed_at_last_, processed) + 1 != processed || !undisturbed_since_)
    undisturbed_since_ = cell.system->now_ms();
  const auto it = by_id_.find(fired.timer);
  if (it == by_id_.end()) return {};
  OwnTimer& timer = it->second;
  const TimePoint now = cell.system->clock.now();
  bool continues = false;
  if (timer.times) {
    continues = timer.times->advance(cell.system->clock);
  } else if (timer.interval.count() != 0) {
    // Keeps the rhythm. Times that have passed meanwhile are left out.
    const auto passed = std::max<Duration::rep>((now - timer.due) / timer.interval, 0);
    timer.due += (passed + 1) * timer.interval;
    continues = true;
  }
  Message message = std::move(fired.message);
  if (continues)
    arm(cell, fired.timer, timer);
  else
    cancel(cell, std::string(timer.reference));
  return message;
}

}  // namespace goakt::internal

namespace goakt {

void ReceiveContext::set_timer(std::string_view reference, Message message,
                               std::chrono::nanoseconds time, bool is_repeated) {
  if (!message) return err(Error(ErrorCode::invalid_message));
  if (is_repeated) {
    if (time.count() <= 0) return err(Error(ErrorCode::invalid_timer_interval));
    if (auto copy = message.copy(); !copy) return err(std::move(copy).error());
  }
  internal::Cell& cell = *internal::PidAccess::cell(self_);
  internal::OwnTimer timer;
  timer.reference = reference;
  timer.message = std::move(message);
  timer.due = time_after(cell.system->clock.now(), std::max(time, Duration::zero()));
  if (is_repeated) timer.interval = time;
  internal::own_timers_of(cell).set(cell, std::move(timer));
}

Status ReceiveContext::set_cron(std::string_view reference, Message message,
                                std::string_view expression, Zone zone) {
  GOAKT_TRY(CronExpression parsed, CronExpression::parse(expression));
  if (!message) return goakt::fail(ErrorCode::invalid_message);
  if (auto copy = message.copy(); !copy) return unexpected(std::move(copy).error());
  internal::Cell& cell = *internal::PidAccess::cell(self_);
  internal::OwnTimer timer;
  GOAKT_TRY(timer.times,
            internal::CronSchedule::start(std::move(parsed), zone, cell.system->clock));
  timer.reference = reference;
  timer.message = std::move(message);
  internal::own_timers_of(cell).set(cell, std::move(timer));
  return {};
}

void ReceiveContext::cancel_schedule(std::string_view reference) {
  internal::Cell& cell = *internal::PidAccess::cell(self_);
  // Even without a timer this is no read: a duplicate of the message could cancel a later one.
  internal::OwnTimers& timers = internal::own_timers_of(cell);
  if (!timers.contains(reference)) timers.note_cancelled(cell, reference);
  timers.cancel(cell, reference);
}

}  // namespace goakt
