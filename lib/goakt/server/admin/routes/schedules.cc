#include "goakt/actor/timers/schedule_access.h"
#include "goakt/base/address.h"
#include "goakt/base/formats/cron.h"
#include "goakt/base/names.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/actor_selector.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/routes/grains.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/gateway/message_body.h"
#include "goakt/server/common/gateway/receiver_kinds.h"

namespace goakt::admin {

namespace {

constexpr std::int64_t kMaxScheduleMs = 1000LL * 3600 * 24 * 365;

const char* kind_text(ScheduleInfo::Kind kind) {
  switch (kind) {
    case ScheduleInfo::Kind::interval:
      return "interval";
    case ScheduleInfo::Kind::cron:
      return "cron";
    default:
      return "once";
  }
}

Json schedule_json(const ScheduleInfo& schedule, const std::string& node_name) {
  using std::chrono::duration_cast;
  using std::chrono::milliseconds;
  Json json;
  json.set("ref", schedule.reference).set("target", schedule.target);
  json.set("kind", kind_text(schedule.kind)).set("node", node_name);
  if (!schedule.cron.empty()) json.set("expression", schedule.cron);
  if (schedule.interval.count() > 0)
    json.set("everyMs", duration_cast<milliseconds>(schedule.interval).count());
  json.set("paused", schedule.paused);
  if (!schedule.paused)
    json.set("next", time_text(SystemClock::instance().wall() + schedule.due_in));
  json.set("dueInMs", duration_cast<milliseconds>(schedule.due_in).count());
  return json;
}

HandlerResult not_found(std::string_view reference) {
  return problem(Problem::schedule_not_found, "no schedule \"" + std::string(reference) + "\"");
}

HandlerResult one(const operations::LocalNode& node, std::string_view reference, int status) {
  const auto schedule = node.system().find_schedule(reference);
  if (!schedule) return not_found(reference);
  return json_response(schedule_json(*schedule, node.name()), status);
}

HandlerResult list_schedules(const Request& request, const operations::LocalNode& node) {
  const auto schedules = node.system().list_schedules();
  const auto target =
      ActorSelector::of(request.query_value("target"), node, schedules, &ScheduleInfo::target);
  if (!target) return problem(target.error());
  Json items = Json::array();
  for (const ScheduleInfo& schedule : schedules)
    if (target->matches(schedule.target)) items.push_back(schedule_json(schedule, node.name()));
  return json_response(list_json(std::move(items)));
}

// Returns the name of an actor that is in the registry of this cluster, and otherwise the handle.
// Only a name stays valid wherever the actor and the schedule move.
Ref lasting_address(const Pid& actor, const operations::LocalNode& node) {
  const auto address = Address::parse(actor.path());
  if (node.registry() == nullptr || !address) return actor;
  const bool is_registered =
      address->parent_name().empty() && !names::is_reserved(address->name()) &&
      (actor.is_local() || node.registry()->directory.is_member(address->host_port()));
  return is_registered ? Ref(address->name()) : Ref(actor);
}

// Returns the handle of an actor, or a grain, which need not be active.
Result<Ref> find_target(const std::string& text, const operations::LocalNode& node) {
  if (const auto grain = GrainId::from_text(text)) {
    GOAKT_CHECK(check_can_activate(*grain, node));
    return Ref(*grain);
  }
  GOAKT_TRY(const Pid actor, find_on_any_node(node, text));
  return Ref(actor);
}

bool is_past_hand_over(const operations::LocalNode& node) {
  return node.registry() != nullptr &&
         node.registry()->maintenance.placement().states()->own().state ==
             cluster::NodeState::leaving;
}

// {"target", "ref", "inMs" | "everyMs" | "cron", "type", "message", "raw"}
Prepared add(const Request& request, const operations::LocalNode& node,
             const schema::CurrentTypes& types) {
  std::string target;
  std::optional<std::int64_t> in, every;
  std::optional<std::string> cron;
  ScheduleOptions options;
  auto body = MessageBody::of_operator(request.body, types.get(), [&](Fields& fields) {
    target = fields.required_text("target");
    in = fields.integer("inMs", 0, kMaxScheduleMs);
    every = fields.integer("everyMs", 1, kMaxScheduleMs);
    cron = fields.text("cron");
    options.reference = fields.text("ref");
    if (const auto zone = fields.word("zone", {"local", "utc"}))
      options.zone = *zone == "utc" ? Zone::utc : Zone::local;
    if (int{in.has_value()} + int{every.has_value()} + int{cron.has_value()} != 1)
      fields.add_error("inMs", "or everyMs or cron is required, and only one of them");
  });
  if (!body) return problem(body.error());
  const auto found = find_target(target, node);
  if (!found) return problem(found.error());
  auto message = body->parse_for(await_kind_of(*found, node));
  if (!message) return problem(message.error());
  if (cron) {
    const auto parsed = CronExpression::parse(*cron);
    if (!parsed) return problem(parsed.error());
    const auto now = std::chrono::floor<std::chrono::seconds>(SystemClock::instance().wall());
    if (!parsed->next_after(now, options.zone.value_or(Zone::local)))
      return problem(Error(ErrorCode::trigger_expired).with_hint("no date matches " + *cron));
  }
  if (options.reference && node.system().find_schedule(*options.reference))
    return problem(Problem::already_exists, "the schedule " + *options.reference + " exists");
  if (is_past_hand_over(node))
    return problem(ProblemDetails(Problem::wrong_state, node.name() + " is leaving the cluster")
                       .with_hint("create the schedule on another member"));
  const Ref to = found->handle() != nullptr ? lasting_address(*found->handle(), node) : *found;
  const auto sent = std::make_shared<Message>(*std::move(message));
  const std::string when = in      ? "once in " + std::to_string(*in) + " ms"
                           : every ? "every " + std::to_string(*every) + " ms"
                                   : "at " + *cron;
  return PlannedChange{
      "schedule.add", options.reference.value_or(""),
      "would send a " + std::string(sent->type_name()) + " to " + target + " " + when,
      [=, options = std::move(options), &node]() -> HandlerResult {
        ActorSystem& system = node.system();
        auto reference =
            in ? system.schedule_once(to, std::move(*sent), std::chrono::milliseconds(*in), options)
            : every
                ? system.schedule(to, std::move(*sent), std::chrono::milliseconds(*every), options)
                : system.schedule_cron(to, std::move(*sent), *cron, options);
        if (!reference) return problem(reference.error());
        ScheduleAccess(system).set_by_operator(*reference);
        auto schedule = system.find_schedule(*reference);
        if (!schedule) {  // it has already fired
          schedule = ScheduleInfo();
          schedule->reference = *reference;
          schedule->target = to.handle() != nullptr ? to.handle()->path() : to.to_string();
        }
        Response response = json_response(schedule_json(*schedule, node.name()), 201);
        response.set_header("Location", "/v1/schedules/" + *reference);
        return response;
      }};
}

// Creates the handler of a request that changes an existing schedule.
template <class Done>
Preparer on_schedule(const operations::LocalNode& node, const char* verb,
                     Status (ActorSystem::*act)(std::string_view), Done done) {
  return [=, &node](const Request& request) -> Prepared {
    const std::string reference(request.param("ref"));
    const auto schedule = node.system().find_schedule(reference);
    if (!schedule) return problem(not_found(reference).error());
    const std::string_view word(verb);
    if (request.dry_run && (word == "pause" || word == "resume") &&
        schedule->paused == (word == "pause"))
      return problem(Problem::wrong_state,
                     "the schedule " + reference + (schedule->paused ? " is paused" : " runs"));
    return PlannedChange{std::string("schedule.") + verb, reference,
                         std::string("would ") + verb + " the schedule " + reference,
                         [=, &node]() -> HandlerResult {
                           if (const Status status = (node.system().*act)(reference); !status)
                             return problem(status.error());
                           return done(reference);
                         }};
  };
}

}  // namespace

void add_schedule_routes(Router& router, const operations::LocalNode& node,
                         const schema::CurrentTypes& types) {
  router.add("GET", "/v1/schedules", Role::viewer,
             [&node](const Request& request) { return list_schedules(request, node); });
  router.change("POST", "/v1/schedules", Role::operate,
                [&node, &types](const Request& request) { return add(request, node, types); });
  router.add("GET", "/v1/schedules/{ref}", Role::viewer,
             [&node](const Request& request) { return one(node, request.param("ref"), 200); });
  router.change("DELETE", "/v1/schedules/{ref}", Role::operate,
                on_schedule(node, "cancel", &ActorSystem::cancel_schedule,
                            [](const std::string&) -> HandlerResult { return no_content(); }));
  const auto as_it_is = [&node](const std::string& reference) { return one(node, reference, 200); };
  router.change("POST", "/v1/schedules/{ref}/pause", Role::operate,
                on_schedule(node, "pause", &ActorSystem::pause_schedule, as_it_is));
  router.change("POST", "/v1/schedules/{ref}/resume", Role::operate,
                on_schedule(node, "resume", &ActorSystem::resume_schedule, as_it_is));
}

}  // namespace goakt::admin
