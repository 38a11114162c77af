#pragma once

#include "goakt/actor/internal/hooks.h"
#include "goakt/base/mutex.h"
#include "goakt/stream/runtime/stream_metrics.h"

#include <functional>
#include <map>
#include <string>

namespace goakt::internal {

// The counters of the named streams of one system. An entry is never removed.
struct StreamTable final : Feature {
  Mutex mutex;
  std::map<std::string, StreamCounters, std::less<>> by_name GOAKT_GUARDED_BY(mutex);
};

}  // namespace goakt::internal
