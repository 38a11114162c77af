#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/base/uuid.h"
#include "goakt/state/postgres/internal/session.h"

#include <atomic>
#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <utility>

namespace goakt::state::postgres {

// Finds the server that has the store and accepts writes. The first store that it finds or creates
// is the only one that it uses. Thread-safe.
class Store {
 public:
  explicit Store(std::function<Result<std::string>()> url) : url_(std::move(url)) {}

  // Error: state_unavailable, with the reason for each host.
  Result<std::unique_ptr<Session>> open_session(TimePoint deadline);

  // None until a session was opened.
  Uuid id() const {
    MutexLock lock(mutex_);
    return id_;
  }

 private:
  Result<std::unique_ptr<Session>> try_target(const Target& target, TimePoint deadline);

  const std::function<Result<std::string>()> url_;
  std::atomic<std::size_t> last_target_ = 0;  // that has worked
  mutable Mutex mutex_;
  Uuid id_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::state::postgres
