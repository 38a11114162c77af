#pragma once

#include "goakt/base/result.h"

#include <atomic>
#include <functional>
#include <utility>

namespace goakt {

// A callback for which an operation and a timer compete. Thread-safe.
template <class T>
class FirstResult {
 public:
  explicit FirstResult(std::function<void(Result<T>)> done) : done_(std::move(done)) {}

  // Calls the function. Returns false if that has been done before.
  bool report(Result<T> result) {
    if (is_reported_.exchange(true)) return false;
    std::exchange(done_, nullptr)(std::move(result));
    return true;
  }

  bool is_reported() const { return is_reported_; }

 private:
  std::atomic<bool> is_reported_{false};
  std::function<void(Result<T>)> done_;
};

// The same for an operation whose callbacks are dropped when the node stops. If it is destroyed
// without a result, it reports system_shutting_down.
template <class T>
class CertainResult final : public FirstResult<T> {
 public:
  using FirstResult<T>::FirstResult;

  ~CertainResult() { this->report(fail(ErrorCode::system_shutting_down)); }
};

}  // namespace goakt
