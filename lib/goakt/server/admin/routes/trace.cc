#include "goakt/actor/inspection/tap.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/forwarding/stream_relay.h"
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
  const auto pid = find_here(node, actor);
  if (const auto grain = GrainId::from_path(actor); grain && !pid)
    return problem(grain_not_active(*grain));
  if (!pid) return problem(pid.error());
  // The request outlives the change, which refers to it.
  return PlannedChange{
      "trace", actor, "would show up to " + std::to_string(most) + " messages of " + actor,
      [=, pid = *pid, &request, &types, &pump]() -> HandlerResult {
        auto tap = Tap::open(pid, {.bodies = bodies});
        if (!tap && tap.error().is(ErrorCode::invalid_instance))
          return problem(Problem::feature_disabled, tap.error().message());
        if (!tap) return problem(tap.error());
        return offer_stream(
            request,
            tapped_messages(*std::move(tap), pid, types, std::chrono::milliseconds(time), most),
            pump);
      }};
}

// Returns the remoting address of the node that runs the actor or grain of the request, or an empty
// text if this node should respond.
OrProblem<std::string> node_to_trace(const Request& request, const operations::LocalNode& node) {
  if (request.is_forwarded || request.has_query("node")) return request.target_node;
  const std::string actor = Json::parse(request.body).value_or(Json()).text("actor");
  if (const auto grain = GrainId::from_path(actor)) {
    const auto record = find_grain_elsewhere(*grain, node);
    if (!record) return problem(record.error());
    return *record ? (*record)->owner.node.text() : std::string();
  }
  const std::string top_level = actor.substr(0, actor.find('/'));
  if (top_level.empty() || find_here(node, actor)) return std::string();
  const auto other = find_other_node(node, top_level);
  if (!other) return problem(other.error());
  return other->value_or("");
}

}  // namespace

void add_trace_routes(Router& router, const operations::LocalNode& node,
                      const schema::CurrentTypes& types, StreamPump& pump) {
  const Handler here = handler_of(
      [&node, &types, &pump](const Request& request) { return trace(request, node, types, pump); });
  const auto anywhere = [here, &node, &pump](const Request& request) -> HandlerResult {
    const auto address = node_to_trace(request, node);
    if (!address) return problem(address.error());
    if (address->empty()) return here(request);
    if (const auto member = find_goaktd(node, *address))
      return relay_stream(request, *member, node, pump);
    return problem(Problem::peer_unsupported, "only a goaktd member can trace its actors, and " +
                                                  node.name_of(*address) + " is none");
  };
  router.add("POST", "/v1/trace", Role::operate, anywhere).never_forwarded().plans = true;
}

}  // namespace goakt::admin
