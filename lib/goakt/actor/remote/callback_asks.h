#pragma once

#include "goakt/base/mutex.h"

#include <cstdint>
#include <unordered_set>

namespace goakt::internal {

// The open asks of ActorSystem::ask_async, by their origins. Their timers end with the system, so
// its stop has to end them. Thread-safe.
class CallbackAsks {
 public:
  void add(std::uint64_t origin);
  void remove(std::uint64_t origin);
  bool is_closed();
  // Lets all of them fail with system_shutting_down.
  void close();

 private:
  Mutex mutex_;
  std::unordered_set<std::uint64_t> origins_ GOAKT_GUARDED_BY(mutex_);
  bool is_closed_ GOAKT_GUARDED_BY(mutex_) = false;
};

}  // namespace goakt::internal
