#pragma once

#include "goakt/base/async/completion.h"
#include "goakt/base/clock.h"
#include "goakt/base/error.h"
#include "goakt/base/error_codes.h"
#include "goakt/base/result.h"

#include <functional>
#include <memory>
#include <optional>
#include <utility>

namespace goakt::internal {

class System;

// The outcome of a stop, a restart or another change of an actor. Null if nothing waits for it.
using CompletionPtr = std::shared_ptr<Completion<>>;

// Ensures that a caller who waits for an operation on an actor, such as a stop, always gets a
// result. The caller waits on a Completion, which works like a future. The control message that
// requests the operation carries that Completion in a Waiter. If the actor is gone, the message is
// dropped, and the Waiter's destructor finishes the Completion. The result is then the error
// `when_gone`, or success if `when_gone` is not set.
class Waiter {
 public:
  explicit Waiter(CompletionPtr completion, std::optional<ErrorCode> when_gone = {})
      : completion_(std::move(completion)), when_gone_(when_gone) {}

  Waiter(Waiter&&) = default;
  Waiter& operator=(Waiter&&) = delete;

  ~Waiter() {
    if (completion_) completion_->finish(when_gone_ ? Status(fail(*when_gone_)) : Status());
  }

  // Hands the obligation to finish the completion to the caller.
  CompletionPtr release() { return std::move(completion_); }

 private:
  CompletionPtr completion_;
  std::optional<ErrorCode> when_gone_;
};

// Calls `wait_for`, which blocks for at most the given time, until it returns true or the timeout
// passes. A worker runs other actors meanwhile; a seeded system runs turns and advances its clock.
void wait_in_system(System& system, const std::function<bool(Duration)>& wait_for,
                    Duration timeout);

// Waits for a completion in that way, on any thread. Error: request_timeout.
template <class T>
Result<T> await_completion(System& system, Completion<T>& completion, Duration timeout) {
  wait_in_system(
      system, [&](Duration limit) { return completion.wait_for(limit); }, timeout);
  return completion.wait(Duration::zero());
}

}  // namespace goakt::internal
