#include "goakt/node/telemetry/event_log.h"
#include "goakt/node/telemetry/log_ring.h"
#include "goakt/server/admin/resources/ring_source.h"
#include "goakt/server/admin/resources/selection.h"
#include "goakt/server/admin/routes/routes.h"

namespace goakt::admin {

namespace {

using telemetry::LogLine;

struct LineFilter {
  LogLevel least = LogLevel::debug;
  std::string loggers;
  std::string part;
  std::optional<WallTime> since;

  bool matches(const LogLine& line) const {
    return weight(line.level) >= weight(least) && list_contains(line.logger, loggers) &&
           (part.empty() || line.json.find(part) != std::string::npos) &&
           (!since || line.time >= *since);
  }
};

HandlerResult logs(const Request& request, telemetry::LogRing& lines, telemetry::EventLog& events,
                   StreamPump& pump) {
  const auto since = query_time(request, "since");
  if (!since) return problem(since.error());
  LineFilter filter;
  filter.since = *since;
  filter.loggers = request.query_value("logger");
  filter.part = request.query_value("grep");
  if (const auto level = parse_log_level(request.query_value("level"))) filter.least = *level;
  const bool follows = wants_to_follow(request);
  const std::uint64_t received = follows ? 0 : last_received(request, events);
  const auto kept = lines.after(received, telemetry::LogRing::kDefaultCapacity);
  if (!follows) {
    // In the form of event ids, which identify the run of the node.
    Json list;
    list.set("last", events.id_text(kept.last));
    const std::uint64_t missed = kept.last - received - kept.entries.size();
    if (received != 0 && missed > 0) list.set("missed", missed);
    return newest_items(
        request, kept.entries,
        [&](const Numbered<LogLine>& line) { return filter.matches(line.value); },
        [](const Numbered<LogLine>& line) {
          auto json = Json::parse(line.value.json);
          return json ? *std::move(json) : Json::object();
        },
        std::move(list));
  }
  const auto limit = query_number(request, "limit", filter.since ? INT64_MAX : 0, 0, INT64_MAX);
  if (!limit) return problem(limit.error());
  std::uint64_t after = kept.last;
  std::int64_t taken = 0;
  for (auto it = kept.entries.rbegin(); it != kept.entries.rend() && taken < *limit; ++it) {
    if (!filter.matches(it->value)) continue;
    ++taken;
    after = it->id - 1;
  }
  const auto print = [filter](const Numbered<LogLine>& line, StreamBatch& batch) {
    if (!filter.matches(line.value)) return;
    if (const auto json = Json::parse(line.value.json))
      batch.put(*json, std::to_string(line.id), "log");
  };
  const auto read = std::bind_front(&telemetry::LogRing::after, &lines);
  return pump.respond(request,
                      ring_source<LogLine>({.after = after, .read = read, .print = print}));
}

}  // namespace

void add_log_routes(Router& router, telemetry::LogRing& lines, telemetry::EventLog& events,
                    StreamPump& pump) {
  router.add("GET", "/v1/logs", Role::operate, [&lines, &events, &pump](const Request& request) {
    return logs(request, lines, events, pump);
  });
}

}  // namespace goakt::admin
