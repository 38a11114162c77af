#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/clock.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <unordered_set>
#include <utility>

namespace goakt::internal {

class System;

// Wakes the grains whose earlier wake-up has come to nothing, one at a time
// (docs/design/020-crashing-actors.md). Such a grain may have ended its process without a signal.
// Its attempt is therefore noted in the crash log first, where it counts as a crash unless this
// process survives it. Other wake-ups pass at once.
//
// Its state belongs to the tasks of `workers`, which also call wake().
class IsolatedRetries {
 public:
  // `workers` must not run tasks after the end of this object.
  IsolatedRetries(System& system, Executor workers)
      : system_(system), workers_(std::move(workers)) {}

  // See storage::DueMessagePoller::Host::wake. A wake-up that joins a short line counts as done.
  void wake(const storage::DueActor& wake_up, Callback<void> done);

 private:
  void send(const GrainId& id, Callback<void> done);
  Status enqueue(const GrainId& id);
  void begin_next();
  void activate(const GrainId& id);
  void await_messages(const GrainId& id, TimePoint began);
  void end_attempt(const GrainId& id);

  // Returns a function for any thread, which runs `step` unless the current attempt has ended.
  std::function<void()> in_attempt(std::function<void()> step, Duration delay = {});

  System& system_;
  const Executor workers_;
  // The first is being tried.
  std::deque<GrainId> line_;
  std::unordered_set<GrainId> waiting_;  // those in the line
  // Since `known_since_`, this process has survived their attempt, or has left it to other members.
  std::unordered_set<GrainId> exempt_;
  TimePoint known_since_{};
  std::uint64_t ended_attempts_ = 0;
};

}  // namespace goakt::internal
