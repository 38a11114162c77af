#pragma once

#include "goakt/actor/internal/dispatch/timers.h"
#include "goakt/actor/span.h"
#include "goakt/actor/task.h"
#include "goakt/base/async/executor.h"
#include "goakt/base/mutex.h"
#include "goakt/durable/activities/activity_context.h"
#include "goakt/durable/activities/activity_kind.h"
#include "goakt/durable/activities/error_marks.h"
#include "goakt/durable/storage/engine.h"

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

class System;

// Runs one attempt of an activity. If the activity's `run` function is a coroutine, it is executed
// as the only handler of a short-lived actor, so that waiting, cancellation and simulation work as
// they do for any handler. If `run` is a blocking function, it is executed on a thread of the
// ActivityKind.
//
// The attempt ends when `run` returns, when the timeout elapses, or when cancel() is called,
// whichever comes first. Its concurrency slot is released only when `run` has actually returned, so
// code that ignores a cancellation cannot exceed the concurrency limit.
class Attempt : public std::enable_shared_from_this<Attempt> {
 public:
  // `done` is called on any thread, unless the attempt is cancelled or its system stops. The value
  // has no type if the activity has no result.
  Attempt(System& system, std::unique_ptr<ActivityKind::Slot> slot, AttemptInfo info,
          std::string request, Callback<storage::Value> done);

  // These are for the turn of the grain. After cancel(), start() has no effect.
  void start();
  void cancel();

  bool has_started() const { return began_.has_value(); }

  // Calls `run` of the activity. `handler` is null on a thread that may block.
  Task<> run(ReceiveContext* handler);

  // Returns the text form of the grain, which is blamed if the attempt crashes the process.
  const std::string& blamed() const { return blamed_; }

  std::stop_token stop_token() const { return stop_.get_token(); }

  const MessageContext* context() const { return info_.context.get(); }

 private:
  friend class OpenHttpRequest;

  Task<Result<storage::Value>> call(ReceiveContext* handler);
  Result<storage::Value> storable(const Message& result) const;
  void spawn_actor();
  Error with_open_request(Error error);
  void finish(AttemptEnd end, Result<storage::Value> outcome);

  System& system_;
  const std::unique_ptr<ActivityKind::Slot> slot_;
  const std::shared_ptr<const ActivityFactory> factory_;
  AttemptInfo info_;  // constant after start()
  const std::string blamed_;
  const std::string request_;  // encoded
  const Callback<storage::Value> done_;

  std::optional<TimePoint> began_;
  Span span_;
  std::atomic<Timers::Id> timer_{0};
  std::atomic<bool> has_ended_{false};
  std::stop_source stop_;

  Mutex mutex_;
  // The oldest comes first.
  std::vector<const std::function<HttpDetails()>*> open_requests_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::internal
