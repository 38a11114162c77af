#pragma once

#include "goakt/base/async/task_thread.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"

#include <functional>
#include <memory>
#include <optional>

namespace goakt::plugin {

// Calls a function of an application on a thread of its own; an exception is an error. Returns
// nothing after `timeout`, or when `is_cancelled` returns true. The thread then keeps running: see
// has_abandoned_calls().
std::optional<Status> call_within(Duration timeout, std::function<Status()> function,
                                  const std::function<bool()>& is_cancelled);

// Stops waiting for a thread. has_abandoned_calls() is true until it has ended.
void abandon(std::unique_ptr<TaskThread> thread);

}  // namespace goakt::plugin
