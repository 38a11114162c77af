#pragma once

#include "goakt/actor/handlers.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ref.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <functional>
#include <memory>
#include <string_view>
#include <type_traits>
#include <utility>

namespace goakt {

class ActorSystem;
class CircuitBreaker;  // goakt/base/circuit_breaker.h
class ReceiveContext;

// The options of a background task whose result is sent ("piped") to an actor as a message. They
// set a timeout and a circuit breaker.
struct PipeOptions {
  // No limit if zero or negative. The task itself is not interrupted.
  Timespan timeout{};
  // If the breaker is open, the task does not start. Failures and timeouts count as failures of the
  // breaker.
  std::shared_ptr<CircuitBreaker> breaker{};
};

namespace internal {

using PipeTask = std::function<Result<Message>()>;

// Wraps a function that returns a message, a Result of one, or nothing; then the result is Ack.
// Returns an empty task for an empty function.
template <class F>
PipeTask pipe_task(F&& task) {
  using Task = std::remove_cvref_t<F>;
  if constexpr (std::same_as<Task, std::nullptr_t>) {
    return {};
  } else {
    if constexpr (requires { static_cast<bool>(task == nullptr); })
      if (task == nullptr) return {};
    auto run = [kept = std::forward<F>(task)]() mutable -> Result<Message> {
      using R = std::remove_cvref_t<decltype(kept())>;
      if constexpr (std::is_void_v<R>) {
        kept();
        return Message::make<Ack>();
      } else if constexpr (std::same_as<R, Result<Message>>) {
        return kept();
      } else if constexpr (std::same_as<R, Status>) {
        GOAKT_CHECK(kept());
        return Message::make<Ack>();
      } else if constexpr (IsResult<R>::value) {
        auto result = kept();
        if (!result) return unexpected(std::move(result).error());
        return Message::of(std::move(*result));
      } else if constexpr (std::same_as<R, Message>) {
        return kept();
      } else {
        return Message::of(kept());
      }
    };
    if constexpr (std::is_copy_constructible_v<decltype(run)>) {
      return run;
    } else {
      // std::function requires copies: share a task that can only be moved.
      auto shared = std::make_shared<decltype(run)>(std::move(run));
      return [shared] { return (*shared)(); };
    }
  }
}

// `from` may be empty.
GOAKT_API Status pipe(ActorSystem& system, const Pid& from, RefView to, PipeTask task,
                      PipeOptions options);

}  // namespace internal

// Runs `task` on a thread that may block and sends its result to `to`, with `from` as the sender,
// which may be empty. If the task fails, throws or exceeds its timeout, the target gets no message;
// the error is recorded as a dead letter (NoMessage) of `from`. Errors: undefined_task (empty
// function), undefined_actor, dead (handle), actor_not_found (name). Thread-safe.
template <class F>
Status pipe_to(ActorSystem& system, const Pid& from, RefView to, F&& task,
               PipeOptions options = {}) {
  return internal::pipe(system, from, to, internal::pipe_task(std::forward<F>(task)),
                        std::move(options));
}

}  // namespace goakt
