#pragma once

#include "goakt/actor/internal/hooks.h"
#include "goakt/base/mutex.h"
#include "goakt/stream/runtime/stream_metrics.h"

#include <functional>
#include <map>
#include <string>

namespace goakt::internal {

// The metrics of the streams of one actor system, by the name of the stream, such as the name that
// was passed to ActorSystem::run. An entry is never removed.
struct StreamTable final : Feature {
  Mutex mutex;
  std::map<std::string, StreamCounters, std::less<>> by_name GOAKT_GUARDED_BY(mutex);
};

}  // namespace goakt::internal
