#include "goakt/actor/inspection/tap.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/ring_source.h"
#include "goakt/server/admin/routes/routes.h"

namespace goakt::admin {

namespace {

Json tapped_message_json(const TappedMessage& message, const schema::CurrentTypes& types) {
  Json json;
  json.set("type", "message").set("time", time_text(message.time)).set("direction", "in");
  json.set("messageType", message.type);
  if (!message.sender.empty()) json.set("from", message.sender);
  json.set("nanos", message.took.count());
  if (message.failed) json.set("failed", *message.failed);
  if (message.body) json.set_raw("message", schema::json_from_message(*types.get(), message.body));
  return json;
}

StreamPump::Source tapped_messages(const std::shared_ptr<Tap>& tap, const Pid& pid,
                                   const schema::CurrentTypes& types, Duration time,
                                   std::int64_t most) {
  auto print = [&types, left = most](const Numbered<TappedMessage>& message,
                                     StreamBatch& batch) mutable {
    batch.put(tapped_message_json(message.value, types), {}, "message");
    if (--left == 0) batch.end = "max";
  };
  const TimePoint until = SystemClock::instance().now() + time;
  const auto reason_to_end = [pid, until]() -> std::optional<std::string_view> {
    if (SystemClock::instance().now() >= until) return "time";
    if (!pid.is_running()) return "actor-stopped";
    return std::nullopt;
  };
  return ring_source<TappedMessage>(
      {.read = [tap](std::uint64_t, std::size_t) { return tap->take(); },
       .print = print,
       .reason_to_end = reason_to_end,
       .pause = kSmallRingPause});
}

// {"actor", "forMs", "max", "bodies"}
Prepared trace(const Request& request, const operations::LocalNode& node,
               const schema::CurrentTypes& types, StreamPump& pump) {
  const auto body = Json::parse(request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  const std::string actor = fields.required_text("actor");
  const auto time = fields.integer("forMs", 1, 3'600'000).value_or(10'000);
  const auto most = fields.integer("max", 1, 1'000'000).value_or(1'000);
  const bool bodies = fields.flag("bodies").value_or(false);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  const auto pid = find_local_actor(
      actor, node, "a node cannot forward a trace: use goaktctl --endpoint with the admin API of ");
  if (!pid) return problem(pid.error());
  // The request outlives the change, which refers to it.
  return PlannedChange{
      "trace", actor, "would show up to " + std::to_string(most) + " messages of " + actor,
      [=, pid = *pid, &request, &types, &pump]() -> HandlerResult {
        auto tap = Tap::open(pid, {.bodies = bodies});
        if (!tap && tap.error().is(ErrorCode::invalid_instance))
          return problem(Problem::feature_disabled, tap.error().message());
        if (!tap) return problem(tap.error());
        return pump.respond(request, tapped_messages(*std::move(tap), pid, types,
                                                     std::chrono::milliseconds(time), most));
      }};
}

}  // namespace

void add_trace_routes(Router& router, const operations::LocalNode& node,
                      const schema::CurrentTypes& types, StreamPump& pump) {
  router.change("POST", "/v1/trace", Role::operate, [&node, &types, &pump](const Request& request) {
    return trace(request, node, types, pump);
  });
}

}  // namespace goakt::admin
