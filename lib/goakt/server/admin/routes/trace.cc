#include "goakt/actor/inspection/tap.h"
#include "goakt/base/formats/counted.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/forwarding/stream_relay.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/ring_source.h"
#include "goakt/server/admin/routes/routes.h"

#include <algorithm>
#include <vector>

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

struct TraceRequest {
  std::string actor;
  Duration time;
  std::int64_t most;  // of messages
  Tap::Options options;
};

StreamPump::Source tapped_messages(const std::shared_ptr<Tap>& tap, const TraceRequest& wanted,
                                   const schema::CurrentTypes& types) {
  auto print = [&types, left = wanted.most](const Numbered<TappedMessage>& message,
                                            StreamBatch& batch) mutable {
    batch.put(tapped_message_json(message.value, types), {}, "message");
    if (--left == 0) batch.end = "max";
  };
  const TimePoint until = SystemClock::instance().now() + wanted.time;
  const auto reason_to_end = [tap, until]() -> std::optional<std::string_view> {
    if (SystemClock::instance().now() >= until) return "time";
    if (tap->has_ended()) return "actor-stopped";
    return std::nullopt;
  };
  return ring_source<TappedMessage>(
      {.read = [tap](std::uint64_t, std::size_t) { return tap->take(); },
       .print = print,
       .reason_to_end = reason_to_end,
       .pause = kSmallRingPause});
}

// Returns a source with the objects of all these. It ends with the first one that ends for a
// reason. One that breaks off, because its member has gone, ends it only if no other remains.
StreamPump::Source merged_source(std::vector<StreamPump::Source> sources) {
  return [sources = std::move(sources)](StreamBatch& batch) mutable {
    Duration pause = kLargeRingPause;
    for (auto source = sources.begin(); source != sources.end() && batch.has_room();) {
      pause = std::min(pause, (*source)(batch));
      if (batch.end == "" && sources.size() > 1) {
        batch.end.reset();
        source = sources.erase(source);
      } else {
        ++source;
      }
    }
    return pause;
  };
}

// Nobody knows yet where the grain will be activated, so all members that have its kind wait for
// it, unless the request is for one node. A member that does not respond soon is left out.
HandlerResult trace_next_activation(const Request& request, const TraceRequest& wanted,
                                    const GrainId& grain, const operations::LocalNode& node,
                                    const schema::CurrentTypes& types, StreamPump& pump) {
  std::vector<StreamPump::Source> sources;
  if (auto tap = Tap::open(node.system(), grain, wanted.options))
    sources.push_back(tapped_messages(*std::move(tap), wanted, types));
  else if (!tap.error().is(ErrorCode::grain_not_registered))
    return problem(tap.error());
  const bool is_for_this_node = request.is_forwarded || request.has_query("node");
  Request brief = request;
  brief.headers["request-timeout"] = std::to_string(kReadTimeout / std::chrono::milliseconds(1));
  std::optional<Response> unavailable;
  for (const cluster::Member& member : present_members(node)) {
    if (is_for_this_node || member.is_self || !serves_admin(member)) continue;
    Response response = ask_member(brief, member, node);
    if (response.status == 200)
      sources.push_back(parked_source(response, member.address(), node));
    else if (response.status >= 502 && response.status <= 504)
      unavailable = std::move(response);
    else if (response.status != http_status(Problem::not_found))
      return response;
  }
  if (sources.empty() && unavailable) return *std::move(unavailable);
  if (sources.empty())
    return problem(Problem::not_found, "there is no kind of grain \"" + grain.kind() + "\"",
                   "see goaktctl kinds");
  return offer_stream(request, merged_source(std::move(sources)), pump);
}

// {"actor", "forMs", "max", "bodies"}
Prepared trace(const Request& request, const operations::LocalNode& node,
               const schema::CurrentTypes& types, StreamPump& pump) {
  const auto body = Json::parse(request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  const TraceRequest wanted{
      .actor = fields.required_text("actor"),
      .time = std::chrono::milliseconds(fields.integer("forMs", 1, 3'600'000).value_or(10'000)),
      .most = fields.integer("max", 1, 1'000'000).value_or(1'000),
      .options = {.bodies = fields.flag("bodies").value_or(false)}};
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  const auto found = find_here(node, wanted.actor);
  const auto grain = GrainId::from_path(wanted.actor);
  if (!found && !grain) return problem(found.error());
  // The request outlives the change, which refers to it.
  return PlannedChange{
      "trace", wanted.actor,
      "would show up to " + counted(wanted.most, "message") + " of " + wanted.actor,
      [wanted, grain, pid = found.value_or(Pid()), &request, &node, &types,
       &pump]() -> HandlerResult {
        // A durable grain does not count as running while it loads its state.
        if (grain && !pid.is_running())
          return trace_next_activation(request, wanted, *grain, node, types, pump);
        auto tap = Tap::open(pid, wanted.options);
        if (!tap) return problem(tap.error());
        return offer_stream(request, tapped_messages(*std::move(tap), wanted, types), pump);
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
    if (const auto member = find_admin_member(node, *address))
      return relay_stream(request, *member, node, pump);
    return problem(Problem::peer_unsupported, "only a goaktd member can trace its actors, and " +
                                                  node.name_of(*address) + " is none");
  };
  router.add("POST", "/v1/trace", Role::operate, anywhere).never_forwarded().never_batched().plans =
      true;
}

}  // namespace goakt::admin
