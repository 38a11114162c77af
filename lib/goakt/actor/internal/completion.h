#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/error.h"
#include "goakt/base/error_codes.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"

#include <chrono>
#include <memory>
#include <optional>
#include <utility>

namespace goakt::internal {

class System;

// The outcome of a stop, a restart or another change of an actor that somebody may wait for.
// Thread-safe. The first finish() counts.
class Completion {
 public:
  void finish(Status status);
  // Blocks until finish() has been called and returns its status. Error: request_timeout.
  Status wait(std::chrono::nanoseconds timeout);
  bool done() const;

 private:
  mutable Mutex mutex_;
  CondVar changed_;
  std::optional<Error> error_ GOAKT_GUARDED_BY(mutex_);
  bool done_ GOAKT_GUARDED_BY(mutex_) = false;
};

using CompletionPtr = std::shared_ptr<Completion>;

// Owns a completion while it travels in a control task. If the task is dropped because its actor is
// gone, the destructor finishes the completion: with `when_gone`, or successfully without one.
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

// Waits for a completion on any thread. A worker runs other actors meanwhile; a seeded system runs
// turns and advances its clock. Error: request_timeout.
Status await_completion(System& system, Completion& completion, Duration timeout);

}  // namespace goakt::internal
