#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <atomic>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {

class ActorSystem;
class ReceiveContext;

// The counters of all streams that were started by ActorSystem::run with the same name.
struct StreamMetric {
  std::string name;            // beyond 1,000 names, further ones share "_other"
  std::uint64_t elements = 0;  // that have reached the end of the pipeline
  std::uint64_t dropped = 0;   // by an overflow, or skipped after an error
  std::uint64_t errors = 0;    // including those that an operator has handled
  Duration waited{};           // for elements, at the end of the pipeline
};

// Returns the counters of all named streams since the start, ordered by name. Thread-safe.
GOAKT_API std::vector<StreamMetric> stream_metrics(const ActorSystem& system);

namespace internal {

struct StreamCounters {
  std::atomic<std::uint64_t> elements{0};
  std::atomic<std::uint64_t> dropped{0};
  std::atomic<std::uint64_t> errors{0};
  std::atomic<std::int64_t> waited_ns{0};
};

// Makes a coroutine handler, and the stream actors that it spawns, count under that name. The
// counters last as long as the system.
GOAKT_API StreamCounters& count_as_stream(ReceiveContext& ctx, std::string_view name);

// Returns the counters of the handler, or null if it belongs to no named stream.
GOAKT_API StreamCounters* stream_counters_of(ReceiveContext& ctx);

// Records an element that a stream has dropped as a dead letter, and counts it.
GOAKT_API void report_dropped(ReceiveContext& ctx, std::string_view type, const Error& reason);
// As above, and the dead letter keeps the element.
GOAKT_API void report_dropped(ReceiveContext& ctx, Message element, const Error& reason);
// Counts an error that an operator handles.
GOAKT_API void count_stream_error(ReceiveContext& ctx);

}  // namespace internal

}  // namespace goakt
