#pragma once

#include "goakt/base/async/strand.h"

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
  void add(Input& input);

  // Makes the next step of the input due at that time at the latest.
  void wake(Input& input, TimePoint time);

 private:
  coro::Task<> run();

  const std::shared_ptr<coro::Strand> strand_;
  coro::Notification wakeup_{*strand_};
  std::vector<Input*> inputs_;
};

}  // namespace goakt::cluster
