#include "goakt/node/telemetry/event_log.h"
#include "goakt/node/telemetry/log_ring.h"
#include "goakt/server/admin/resources/object_stream.h"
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

class LogStream final : public ObjectStream {
 public:
  LogStream(telemetry::LogRing& lines, LineFilter filter, std::uint64_t after)
      : lines_(lines), filter_(std::move(filter)), after_(after) {}

 protected:
  bool poll() override {
    const auto tail = lines_.after(after_, 256, std::chrono::seconds(1));
    if (tail.missed > 0) {
      Json gap;
      gap.set("type", "gap").set("missed", tail.missed);
      put(gap, {}, "gap");
    }
    for (const LogLine& line : tail.lines) {
      after_ = line.id;
      if (!filter_.matches(line)) continue;
      if (const auto json = Json::parse(line.json)) put(*json, std::to_string(line.id), "log");
    }
    return true;
  }

 private:
  telemetry::LogRing& lines_;
  const LineFilter filter_;
  std::uint64_t after_;
};

HandlerResult logs(const Request& request, telemetry::LogRing& lines, telemetry::EventLog& events,
                   AdminMetrics& admin_metrics) {
  const auto since = query_time(request, "since");
  if (!since) return problem(since.error());
  LineFilter filter;
  filter.since = *since;
  filter.loggers = request.query_value("logger");
  filter.part = request.query_value("grep");
  if (const auto level = parse_log_level(request.query_value("level"))) filter.least = *level;
  const bool follows = wants_to_follow(request);
  const std::uint64_t received = follows ? 0 : last_received(request, events);
  const auto kept = lines.after(received, telemetry::LogRing::kDefaultCapacity, {});
  if (!follows) {
    // In the form of event ids, which identify the run of the node.
    Json list;
    list.set("last", events.id_text(kept.lines.empty() ? received : kept.lines.back().id));
    if (received != 0 && kept.missed > 0) list.set("missed", kept.missed);
    return newest_items(
        request, kept.lines, [&](const LogLine& line) { return filter.matches(line); },
        [](const LogLine& line) {
          auto json = Json::parse(line.json);
          return json ? *std::move(json) : Json::object();
        },
        std::move(list));
  }
  const auto limit = query_number(request, "limit", filter.since ? INT64_MAX : 0, 0, INT64_MAX);
  if (!limit) return problem(limit.error());
  std::uint64_t after = lines.last_id();
  std::int64_t taken = 0;
  for (auto it = kept.lines.rbegin(); it != kept.lines.rend() && taken < *limit; ++it) {
    if (!filter.matches(*it)) continue;
    ++taken;
    after = it->id - 1;
  }
  return open_stream<LogStream>(request, admin_metrics, lines, std::move(filter), after);
}

}  // namespace

void add_log_routes(Router& router, telemetry::LogRing& lines, telemetry::EventLog& events,
                    AdminMetrics& admin_metrics) {
  router.add("GET", "/v1/logs", Role::operate,
             [&lines, &events, &admin_metrics](const Request& request) {
               return logs(request, lines, events, admin_metrics);
             });
}

}  // namespace goakt::admin
