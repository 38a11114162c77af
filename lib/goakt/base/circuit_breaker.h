#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <atomic>
#include <cstdint>
#include <exception>
#include <optional>
#include <stop_token>
#include <utility>
#include <vector>

namespace goakt {

// Rejects calls to a service that keeps failing, so that the service can recover:
//
//   GOAKT_TRY(auto permit, breaker.acquire());  // fails with circuit_open
//   if (call_service())
//     permit.succeeded();
//   else
//     permit.failed();
//
// A closed breaker allows all calls. It opens when its rolling window contains at least
// `min_requests` results and the rate of failures reaches `failure_rate`. An open breaker rejects
// calls for `open_timeout`. It is then half-open, and allows a few calls at a time. After
// `min_requests` results, it closes or opens again, depending on the rate of failures.
//
// Thread-safe. Holds no lock during a call. Must outlive its permits.
class GOAKT_API CircuitBreaker {
 public:
  // Calls are allowed (closed), rejected (open), or allowed in small numbers (half_open).
  enum class State : std::uint8_t { closed, open, half_open };

  // The options of a CircuitBreaker, such as the failure rate at which it opens and how long it
  // stays open.
  struct Options {
    // The share of failed calls, from 0 to 1, at which the breaker opens.
    double failure_rate = 0.5;
    // The number of results that the window must contain before the state can change.
    std::uint32_t min_requests = 10;
    // How long an open breaker rejects calls.
    Timespan open_timeout = std::chrono::seconds(30);
    // Results that are older than this are not counted.
    Timespan window = std::chrono::seconds(60);
    // The window advances in steps of `window / buckets`.
    std::uint32_t buckets = 12;
    // The maximum number of concurrent calls while the breaker is half-open.
    std::uint32_t half_open_max_calls = 1;

    // Error: invalid_argument for values out of range, and if `window / buckets` is less than a
    // millisecond.
    [[nodiscard]] Status validate() const;
  };

  // A snapshot of a circuit breaker's state, and of the results in its rolling window. The window
  // is cleared when the breaker becomes half-open or closed.
  struct Metrics {
    State state = State::closed;           // at the time of the snapshot
    std::uint64_t successes = 0;           // within the window
    std::uint64_t failures = 0;            // within the window
    std::uint64_t total = 0;               // successes plus failures
    double failure_rate = 0;               // from 0 to 1; 0 without results
    Duration window{};                     // as in Options
    WallTime window_start;                 // `window_end` minus `window`
    WallTime window_end;                   // the time of the snapshot
    std::optional<WallTime> last_failure;  // empty if there has been none
    std::optional<WallTime> last_success;  // empty if there has been none
  };

  // Tells a CircuitBreaker the deadline of a call, and whether the caller has cancelled that call.
  // A call that fails after a cancellation does not count as a failure of the service. A call that
  // fails because its deadline has passed does count.
  struct Caller {
    // If a stop has been requested, execute() fails with circuit_timeout and makes no call.
    std::stop_token canceled;
    // If it has passed, execute() fails with circuit_timeout. A running call is not interrupted.
    std::optional<TimePoint> deadline;
  };

  // A CircuitBreaker's permission to make one call. It is for code that cannot use
  // CircuitBreaker::execute(), such as a coroutine. After the call, report its success or failure
  // through this object. Only the first report counts, and a call without a report is ignored.
  class GOAKT_API Permit {
   public:
    Permit(Permit&& other) noexcept
        : breaker_(std::exchange(other.breaker_, nullptr)), probe_(other.probe_) {}

    Permit& operator=(Permit&&) = delete;
    ~Permit();

    // Counts the call as a success, which may close a half-open breaker.
    void succeeded() { report(true); }

    // Counts the call as a failure, which may open the breaker.
    void failed() { report(false); }

   private:
    friend class CircuitBreaker;

    Permit(CircuitBreaker* breaker, bool probe) noexcept : breaker_(breaker), probe_(probe) {}

    void report(bool success);
    void release();

    CircuitBreaker* breaker_;
    bool probe_;
  };

  // Replaces invalid options by their defaults.
  explicit CircuitBreaker(Options options, const Clock& clock = SystemClock::instance());

  // Uses the default options and the system clock.
  CircuitBreaker() : CircuitBreaker(Options{}) {}

  CircuitBreaker(const CircuitBreaker&) = delete;
  CircuitBreaker& operator=(const CircuitBreaker&) = delete;

  // Returns the state without locking. An open breaker becomes half-open only at the first call
  // after `open_timeout`.
  State state() const noexcept { return state_.load(std::memory_order_acquire); }

  // Requests permission for one call. Error: circuit_open if no call is allowed.
  [[nodiscard]] Result<Permit> acquire();

  // Runs `Result<T> call()` if a call is allowed, and returns its result. Errors count as failures,
  // unless the caller has cancelled the call. An exception becomes the error circuit_panic.
  template <class Call>
  auto execute(const Caller& caller, Call&& call) -> decltype(call()) {
    if (auto error = caller_error(caller)) return unexpected(*std::move(error));
    auto permit = acquire();
    if (!permit) return unexpected(std::move(permit).error());
    try {
      auto result = std::forward<Call>(call)();
      if (result)
        permit->succeeded();
      else if (!caller.canceled.stop_requested())
        permit->failed();
      return result;
    } catch (...) {
      auto error = panic(std::current_exception());
      if (!caller.canceled.stop_requested()) permit->failed();
      return unexpected(std::move(error));
    }
  }

  // Like above, but returns the result of `Result<T> fallback(const Error&)` in case of any error.
  template <class Call, class Fallback>
  auto execute(const Caller& caller, Call&& call, Fallback&& fallback) -> decltype(call()) {
    auto result = execute(caller, std::forward<Call>(call));
    if (result) return result;
    return std::forward<Fallback>(fallback)(result.error());
  }

  // Returns the counts of the current window.
  Metrics metrics() const;

 private:
  struct Bucket {
    std::uint64_t successes = 0;
    std::uint64_t failures = 0;
  };

  std::optional<Error> caller_error(const Caller& caller) const;
  Error panic(std::exception_ptr exception) const;
  void record(bool success);
  void advance(TimePoint now) const GOAKT_REQUIRES(mutex_);
  void reset(TimePoint now) const GOAKT_REQUIRES(mutex_);
  Bucket totals() const GOAKT_REQUIRES(mutex_);
  void move_to(State state, TimePoint now) GOAKT_REQUIRES(mutex_);

  const Options options_;
  const Clock& clock_;
  // Written with mutex_ held. Read without it, so that a closed breaker costs little.
  std::atomic<State> state_{State::closed};

  mutable Mutex mutex_;
  TimePoint open_until_ GOAKT_GUARDED_BY(mutex_){};
  std::uint32_t probes_ GOAKT_GUARDED_BY(mutex_) = 0;
  // The rolling window. Mutable, because metrics() drops results that have become too old.
  mutable std::vector<Bucket> buckets_ GOAKT_GUARDED_BY(mutex_);
  mutable std::size_t current_ GOAKT_GUARDED_BY(mutex_) = 0;
  mutable TimePoint current_start_ GOAKT_GUARDED_BY(mutex_){};
  std::optional<WallTime> last_failure_ GOAKT_GUARDED_BY(mutex_);
  std::optional<WallTime> last_success_ GOAKT_GUARDED_BY(mutex_);
};

// "closed", "open", "half-open".
GOAKT_API std::string_view to_string(CircuitBreaker::State state) noexcept;

}  // namespace goakt
