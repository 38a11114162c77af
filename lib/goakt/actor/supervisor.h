#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/error.h"
#include "goakt/base/export.h"

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {

// Whether the directives stop and restart apply to the failed actor alone (one_for_one), or to all
// children of its parent (one_for_all).
enum class SupervisionStrategy : std::uint8_t { one_for_one = 0, one_for_all = 1 };
// What happens to a failed actor: it stops, resumes with the next message, or restarts with a new
// object. With `escalate`, it stays suspended and its parent receives a PanicSignal.
enum class Directive : std::uint8_t { stop = 0, resume = 1, restart = 2, escalate = 3 };

// Determines what happens when an actor fails: it stops, resumes, restarts, or escalates the
// failure. Pass it in SpawnOptions::supervisor:
//
//   auto supervisor = std::make_shared<goakt::Supervisor>();
//   supervisor->any_error(goakt::Directive::restart).retry(3, 1min);
//   auto pid = system.spawn<Greeter>("greeter", {.supervisor = supervisor});
//
// A rule maps the type name of an error to a directive. The names are those of GoAkt:
// "errors.PanicError" for exceptions, "errors.InternalError", names of your own, and "*" for all.
//
// Several actors can share a supervisor. Do not modify it once an actor uses it.
class GOAKT_API Supervisor {
 public:
  // The default rules are GoAkt's: errors.PanicError stops the actor, runtime.PanicNilError
  // restarts it. An error without a rule suspends it.
  Supervisor();

  // Sets whether the siblings of a failed actor are affected. The default is one_for_one.
  Supervisor& strategy(SupervisionStrategy strategy);
  // Adds or replaces the rule for an error type (Error::type_name). "*" acts as any_error().
  Supervisor& directive(std::string error_type, Directive directive);
  // Sets the directive for all errors and removes the existing rules, so call it first.
  Supervisor& any_error(Directive directive);
  // Allows at most `retries` restarts within `window`. The next failure suspends the actor.
  Supervisor& retry(std::uint32_t retries, Timespan window);
  // Delays restart n by initial * 2^(n-1), at most by `max`. After `reset_after` without a failure,
  // n starts at 1 again.
  Supervisor& exponential_backoff(Timespan initial, Timespan max, Timespan reset_after = {});

  // Returns whether the siblings of a failed actor are affected.
  SupervisionStrategy strategy() const { return strategy_; }

  // Returns the directive of the type's rule, else that of any_error(), else nothing.
  std::optional<Directive> directive_for(std::string_view error_type) const;

  // Returns the rules by error type, without that of any_error().
  const std::map<std::string, Directive, std::less<>>& directives() const { return directives_; }

  // Returns the limit that retry() has set. 0 means that restarts are not limited.
  std::uint32_t max_retries() const { return max_retries_; }

  // Returns the window that retry() has set, or a negative value if it was not called.
  std::chrono::nanoseconds timeout() const { return timeout_; }

  // Returns the delay of the first restart, or zero without exponential_backoff().
  std::chrono::nanoseconds initial_delay() const { return initial_delay_; }

  // Returns the longest delay of a restart, or zero without exponential_backoff().
  std::chrono::nanoseconds max_delay() const { return max_delay_; }

  // Returns the time without failures after which the backoff starts again. It equals max_delay()
  // unless exponential_backoff() was given another one.
  std::chrono::nanoseconds reset_after() const { return reset_after_; }

  // The time after which failures are forgotten: reset_after if set, else the window of retry().
  std::chrono::nanoseconds fault_window() const;
  // The delay of the restart after that many consecutive failures (1, 2, ...).
  std::chrono::nanoseconds delay_before_restart(std::uint32_t faults) const;

 private:
  SupervisionStrategy strategy_ = SupervisionStrategy::one_for_one;
  std::map<std::string, Directive, std::less<>> directives_;
  std::optional<Directive> any_error_;
  std::uint32_t max_retries_ = 0;
  std::chrono::nanoseconds timeout_{-1};
  std::chrono::nanoseconds initial_delay_{0};
  std::chrono::nanoseconds max_delay_{0};
  std::chrono::nanoseconds reset_after_{0};
};

}  // namespace goakt
