#include "goakt/cluster/placement/io/reconcile_loop.h"

#include <algorithm>
#include <chrono>
#include <cstddef>

namespace goakt::cluster {

void ReconcileLoop::add(Input& input) {
  inputs_.push_back(&input);
  // It may have been woken before, while the loop did not know it.
  input.due = strand_->now();
  wakeup_.set();
  if (inputs_.size() == 1) strand_->start(run());
}

void ReconcileLoop::wake(Input& input, TimePoint time) {
  if (time >= input.due) return;
  input.due = time;
  wakeup_.set();
}

coro::Task<> ReconcileLoop::run() {
  for (;;) {
    // An input may be added during a step.
    for (std::size_t i = 0; i < inputs_.size(); ++i) {  // NOLINT(modernize-loop-convert)
      Input& input = *inputs_[i];
      if (input.due > strand_->now()) continue;
      input.due = TimePoint::max();
      auto stepping = input.step();
      const TimePoint next = co_await stepping;
      input.due = std::min(input.due, next);
    }
    TimePoint next = strand_->now() + std::chrono::hours(24);
    for (const Input* const input : inputs_) next = std::min(next, input->due);
    co_await wakeup_.wait_for(next - strand_->now());
  }
}

}  // namespace goakt::cluster
