#include "goakt/stream/runtime/stream_metrics.h"

#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/dead_letters.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/limits.h"
#include "goakt/stream/runtime/stream_table.h"

namespace goakt {

namespace internal {

namespace {

constexpr std::size_t kMaxStreamNames = 1000;

StreamTable& stream_table_of(const ActorSystem& system) {
  return static_cast<StreamTable&>(*System::of(system).hooks.streams);
}

void count_in_stream(ReceiveContext& ctx, std::atomic<std::uint64_t> StreamCounters::*counter) {
  if (StreamCounters* const counters = stream_counters_of(ctx))
    (counters->*counter).fetch_add(1, std::memory_order_relaxed);
}

}  // namespace

StreamCounters& count_as_stream(ReceiveContext& ctx, std::string_view name) {
  StreamTable& table = stream_table_of(ctx.system());
  MutexLock lock(table.mutex);
  if (at_limit(Limit::metric_series,
               table.by_name.size() >= kMaxStreamNames && !table.by_name.contains(name)))
    name = "_other";
  StreamCounters& counters = table.by_name[std::string(name)];
  ReceiveAccess::async(ctx)->counters = &counters;
  return counters;
}

StreamCounters* stream_counters_of(ReceiveContext& ctx) {
  const AsyncReceive* const receive = ReceiveAccess::async(ctx);
  return receive != nullptr ? receive->counters : nullptr;
}

void report_dropped(ReceiveContext& ctx, std::string_view type, const Error& reason) {
  count_in_stream(ctx, &StreamCounters::dropped);
  const std::string path = ctx.self().path();
  dead_letter(System::of(ctx.system()), path, path, type, reason);
}

void report_dropped(ReceiveContext& ctx, Message element, const Error& reason) {
  count_in_stream(ctx, &StreamCounters::dropped);
  element.get()->origin = origin_of_actor(ctx.self());
  dead_letter(*PidAccess::cell(ctx.self()), element.release(), reason);
}

void count_stream_error(ReceiveContext& ctx) {
  count_in_stream(ctx, &StreamCounters::errors);
}

}  // namespace internal

std::vector<StreamMetric> stream_metrics(const ActorSystem& system) {
  internal::StreamTable& table = internal::stream_table_of(system);
  std::vector<StreamMetric> metrics;
  MutexLock lock(table.mutex);
  for (const auto& [name, counters] : table.by_name)
    metrics.push_back({name, counters.elements.load(), counters.dropped.load(),
                       counters.errors.load(), Duration(counters.waited_ns.load())});
  return metrics;
}

}  // namespace goakt
