#pragma once

#include "goakt/base/async/strand.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace goakt::cluster {

// The one loop of a node that starts what should run and does not. Its inputs are the records of
// lost nodes (Relocator), which a standalone node lacks, and the declarations. Use it inside its
// strand, and close that before an input is destroyed.
class ReconcileLoop {
 public:
  struct Input {
    // Returns when it is due again. It begins starts and requests to the database, but must not
    // wait for them, because the other inputs wait for it.
    std::function<coro::Task<TimePoint>()> step;
    TimePoint due = TimePoint::max();
  };

  ReconcileLoop(Clock& clock, Executor executor)
      : strand_(std::make_shared<coro::Strand>(clock, std::move(executor))) {}

  const std::shared_ptr<coro::Strand>& strand() const { return strand_; }

  // Its first step is due at once.
  void add(Input& input) {
    inputs_.push_back(&input);
    // It may have been woken before, while the loop did not know it.
    input.due = strand_->now();
    wakeup_.set();
    if (inputs_.size() == 1) strand_->start(run());
  }

  // Makes the next step of the input due at that time at the latest.
  void wake(Input& input, TimePoint time) {
    if (time >= input.due) return;
    input.due = time;
    wakeup_.set();
  }

 private:
  coro::Task<> run() {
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

  const std::shared_ptr<coro::Strand> strand_;
  coro::Notification wakeup_{*strand_};
  std::vector<Input*> inputs_;
};

}  // namespace goakt::cluster
