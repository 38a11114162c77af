#include "goakt/durable/activities/activity_kind.h"

#include "goakt/actor/internal/system.h"
#include "goakt/base/metrics/valid_text.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::internal {

ActivityKind::Slot::~Slot() {
  permit_.reset();
  {
    MutexLock lock(kind_.mutex_);
    --kind_.metric_.running;
  }
  kind_.admit_waiting();
}

void ActivityKind::Slot::report(AttemptEnd end, Duration duration, std::string_view error) {
  // A service that refuses a request is working.
  const bool has_responded =
      end == AttemptEnd::succeeded || end == AttemptEnd::accepted || end == AttemptEnd::refused;
  const bool has_failed = end == AttemptEnd::failed || end == AttemptEnd::timed_out;
  if (permit_ && has_responded) permit_->succeeded();
  if (permit_ && has_failed) permit_->failed();

  const TimePoint now = kind_.system_.clock.now();
  MutexLock lock(kind_.mutex_);
  ++kind_.metric_.ended[static_cast<std::size_t>(end)];
  kind_.metric_.duration_ns.record(static_cast<std::uint64_t>(duration.count()));
  std::optional<Failures>& failures = kind_.failures_;
  if (has_responded) failures.reset();
  if (!has_failed) return;
  failures = Failures{failures ? failures->first : now, now, std::string(error)};
  kind_.last_error_ = metrics::valid_text(error, KindOutcomes::kMaxErrorBytes);
}

ActivityKind::Ticket::~Ticket() {
  MutexLock lock(kind_.mutex_);
  kind_.line_.erase(number_);
}

ActivityKind::ActivityKind(System& system, ActivityFactory factory)
    : system_(system),
      options_(factory.options),
      destinations_(std::make_shared<Destinations>(*Destinations::parse(options_.destinations))),
      factory_(std::make_shared<const ActivityFactory>(std::move(factory))),
      breaker_(options_.breaker ? std::make_unique<CircuitBreaker>(*options_.breaker, system.clock)
                                : nullptr),
      metric_{factory_.get()->kind},
      threads_("goakt-blocking", options_.concurrency) {}

void ActivityKind::replace(ActivityFactory factory) {
  factory_.set(std::make_shared<const ActivityFactory>(std::move(factory)));
}

// -- Slots

std::unique_ptr<ActivityKind::Slot> ActivityKind::make_slot() {
  if (metric_.running == options_.concurrency) return nullptr;
  std::optional<CircuitBreaker::Permit> permit;
  if (breaker_) {
    Result<CircuitBreaker::Permit> granted = breaker_->acquire();
    if (!granted) {
      recheck_breaker_later();
      return nullptr;
    }
    permit.emplace(*std::move(granted));
  }
  ++metric_.running;
  return std::make_unique<Slot>(*this, std::move(permit));
}

std::unique_ptr<ActivityKind::Slot> ActivityKind::take_slot() {
  MutexLock lock(mutex_);
  return line_.empty() ? make_slot() : nullptr;
}

std::unique_ptr<ActivityKind::Ticket> ActivityKind::wait_for_slot(std::size_t bytes, Admit admit) {
  Quota::Share share = line_quota_.take_request(bytes);
  if (!share) return nullptr;
  std::uint64_t number = 0;
  {
    MutexLock lock(mutex_);
    number = ++tickets_;
    line_.emplace(number, std::move(admit));
  }
  admit_waiting();  // A slot may have returned since take_slot().
  return std::make_unique<Ticket>(*this, number, std::move(share));
}

// A grain that has ended drops its slot at once, which must not lead to a recursion.
void ActivityKind::admit_waiting() {
  MutexLock lock(mutex_);
  if (std::exchange(is_admitting_, true)) return;
  while (!line_.empty()) {
    std::unique_ptr<Slot> slot = make_slot();
    if (!slot) break;
    const Admit admit = std::move(line_.extract(line_.begin()).mapped());
    lock.unlock();
    admit(std::move(slot));
    lock.lock();
  }
  is_admitting_ = false;
}

// A breaker does not announce that it lets calls pass again.
void ActivityKind::recheck_breaker_later() {
  constexpr auto kInterval = std::chrono::milliseconds(250);
  if (std::exchange(awaits_breaker_, true)) return;
  system_.timers.after(kInterval, [this] {
    {
      MutexLock lock(mutex_);
      awaits_breaker_ = false;
    }
    admit_waiting();
  });
}

// -- Threads

void ActivityKind::run_blocking(std::function<void()> attempt) {
  if (system_.dispatcher.seeded())
    system_.dispatcher.submit(ThreadPool::blocking, std::move(attempt));
  else
    threads_.submit(std::move(attempt));
}

ActivityMetric ActivityKind::metric() const {
  constexpr auto kToleratedFailures = std::chrono::minutes(1);
  // Longer than the usual pauses between attempts.
  constexpr auto kOutdated = std::chrono::minutes(5);
  const TimePoint now = system_.clock.now();
  MutexLock lock(mutex_);
  ActivityMetric metric = metric_;
  metric.waiting = line_.size();
  if (failures_ && failures_->last - failures_->first >= kToleratedFailures &&
      now - failures_->last < kOutdated)
    metric.lasting_error = failures_->error;
  return metric;
}

KindOutcomes ActivityKind::outcomes() const {
  MutexLock lock(mutex_);
  const auto ended = [all = metric_.ended](AttemptEnd end) {
    return all[static_cast<std::size_t>(end)];
  };
  const std::uint64_t failed = ended(AttemptEnd::failed) + ended(AttemptEnd::timed_out);
  const std::uint64_t answered =
      ended(AttemptEnd::succeeded) + ended(AttemptEnd::accepted) + ended(AttemptEnd::refused);
  return {.kind = metric_.kind,
          .type = KindType::activity,
          .counts = {.handled = answered + failed, .failed_messages = failed},
          .actors = metric_.running,
          .waiting = line_.size(),
          .last_error = last_error_};
}

}  // namespace goakt::internal
