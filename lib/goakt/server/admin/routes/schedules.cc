#include "goakt/actor/lookup.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/formats/cron.h"
#include "goakt/base/names.h"
#include "goakt/base/text.h"
#include "goakt/base/uuid.h"
#include "goakt/durable/transactions/state_access.h"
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

// A schedule of this node's actor system, or one that is stored in the placement rules.
struct KnownSchedule : ScheduleInfo {
  bool is_stored = false;
};

// Returns nothing if the schedule has no run left.
std::optional<KnownSchedule> describe_rule(const std::string& reference,
                                           const cluster::ScheduleRule& rule) {
  const WallTime now = SystemClock::instance().wall();
  const auto due = operations::next_run(rule, now);
  if (!due) return std::nullopt;
  const auto kind = !rule.cron.empty()  ? ScheduleInfo::Kind::cron
                    : rule.every_ms > 0 ? ScheduleInfo::Kind::interval
                                        : ScheduleInfo::Kind::once;
  return KnownSchedule{{reference, rule.target, kind, rule.is_paused, *due - now,
                        std::chrono::milliseconds(rule.every_ms), rule.cron, rule.zone},
                       /*is_stored=*/true};
}

// Returns the rules with the stored schedules that a request can see.
cluster::PlacementRules rules_with_schedules(const Request& request,
                                             const operations::LocalNode& node) {
  // If all members are asked, only the one with the client reports what they have in common.
  if (node.schedules() == nullptr || (request.is_forwarded && !request.has_query("node")))
    return {};
  constexpr std::chrono::seconds kRulesTimeout{2};
  cluster::CurrentRules& rules = node.schedules()->rules();
  return coro::block_on([&] { return rules.fetch(); }, kRulesTimeout).value_or(*rules.cached());
}

std::optional<KnownSchedule> find_known_schedule(const std::string& reference,
                                                 const Request& request,
                                                 const operations::LocalNode& node) {
  if (auto own = node.system().find_schedule(reference)) return KnownSchedule{*std::move(own)};
  const auto stored = rules_with_schedules(request, node).schedules;
  const auto found = stored.find(reference);
  return found == stored.end() ? std::nullopt : describe_rule(reference, found->second);
}

// Changes the stored schedules atomically, unless `change` fails.
template <class Change>
Status change_stored_schedules(const operations::LocalNode& node, const Change& change) {
  operations::StoredSchedules& schedules = *node.schedules();
  Status changed;
  GOAKT_CHECK(schedules.rules().update([&](cluster::PlacementRules& rules) {
    changed = change(rules.schedules);
    return changed.has_value();
  }));
  schedules.wake();
  return changed;
}

Json schedule_json(const KnownSchedule& schedule, const std::string& node_name) {
  using std::chrono::duration_cast;
  using std::chrono::milliseconds;
  Json json;
  json.set("ref", schedule.reference).set("target", schedule.target);
  json.set("kind", kind_text(schedule.kind)).set("node", node_name);
  if (!schedule.cron.empty())
    json.set("expression", schedule.cron)
        .set("zone", schedule.zone.empty() ? "utc" : schedule.zone);
  if (schedule.interval.count() > 0)
    json.set("everyMs", duration_cast<milliseconds>(schedule.interval).count());
  json.set("paused", schedule.paused).set("stored", schedule.is_stored);
  if (!schedule.paused)
    json.set("next", time_text(SystemClock::instance().wall() + schedule.due_in));
  json.set("dueInMs", duration_cast<milliseconds>(schedule.due_in).count());
  return json;
}

HandlerResult not_found(std::string_view reference) {
  return problem(Problem::schedule_not_found, "no schedule \"" + std::string(reference) + "\"");
}

HandlerResult get_schedule(const Request& request, const operations::LocalNode& node) {
  const std::string reference(request.param("ref"));
  const auto schedule = find_known_schedule(reference, request, node);
  if (!schedule) return not_found(reference);
  return json_response(schedule_json(*schedule, node.name()));
}

HandlerResult list_schedules(const Request& request, const operations::LocalNode& node) {
  std::vector<KnownSchedule> schedules;
  for (ScheduleInfo& own : node.system().list_schedules()) schedules.push_back({std::move(own)});
  const cluster::PlacementRules rules = rules_with_schedules(request, node);
  for (const auto& [reference, rule] : rules.schedules)
    if (auto stored = describe_rule(reference, rule)) schedules.push_back(*std::move(stored));
  std::ranges::stable_sort(schedules, {}, &ScheduleInfo::reference);
  const auto target = ActorSelector::of<KnownSchedule>(request.query_value("target"), node,
                                                       schedules, &ScheduleInfo::target);
  if (!target) return problem(target.error());
  Json items = Json::array();
  for (const KnownSchedule& schedule : schedules)
    if (target->matches(schedule.target)) items.push_back(schedule_json(schedule, node.name()));
  return json_response(list_json(std::move(items)));
}

// Returns the name by which every member finds the actor, wherever it moves. `text` is that by
// which this node has found it. An actor of the runtime has only its handle.
Ref lasting_address(const Pid& actor, const std::string& text) {
  if (!actor.is_local()) return text;
  // On its own node, a child is also found by a path that omits its top-level actor.
  const std::string address = actor.path();
  const std::string_view path = exact_name(address);
  if (path.empty() || names::is_reserved(path)) return actor;
  return std::string(path);
}

// Returns the handle of an actor, or a grain, which need not be active.
Result<Ref> find_target(const std::string& text, const operations::LocalNode& node) {
  if (const auto grain = GrainId::from_text(text)) {
    GOAKT_CHECK(grain->validate_local());
    GOAKT_CHECK(check_can_activate(*grain, node));
    return Ref(*grain);
  }
  GOAKT_TRY(const Pid actor, find_on_any_node(node, text));
  return Ref(actor);
}

// When a new schedule runs. Exactly one of the first three is set.
struct ScheduleTimes {
  std::optional<std::int64_t> in, every;  // milliseconds
  std::optional<std::string> cron;
  ScheduleOptions options;
};

Result<KnownSchedule> add_own_schedule(const operations::LocalNode& node, const Ref& to,
                                       Message message, const ScheduleTimes& times) {
  using std::chrono::milliseconds;
  ActorSystem& system = node.system();
  const auto& [in, every, cron, options] = times;
  auto reference = in ? system.schedule_once(to, std::move(message), milliseconds(*in), options)
                   : every ? system.schedule(to, std::move(message), milliseconds(*every), options)
                           : system.schedule_cron(to, std::move(message), *cron, options);
  if (!reference) return unexpected(std::move(reference).error());
  const ScheduleInfo fired{*reference,
                           to.handle() != nullptr ? to.handle()->path() : to.to_string()};
  return KnownSchedule{system.find_schedule(*reference).value_or(fired)};
}

Result<KnownSchedule> add_stored_schedule(const operations::LocalNode& node, const Ref& to,
                                          const Message& message, const ScheduleTimes& times) {
  const std::string reference = times.options.reference.value_or(Uuid::random().to_string());
  if (reference.empty()) return fail(ErrorCode::schedule_reference_empty);
  GOAKT_TRY(const std::string bytes, message.serialize());
  cluster::ScheduleRule rule{.target = to.to_string(),
                             .every_ms = times.every.value_or(0),
                             .cron = times.cron.value_or(""),
                             .type = std::string(message.type_name()),
                             .raw = base64_encode(bytes)};
  if (!times.cron)
    rule.at_ms = SystemClock::instance().wall().time_since_epoch() / std::chrono::milliseconds(1) +
                 times.in.value_or(rule.every_ms);
  else if (*times.options.zone != Zone::utc)
    rule.zone = times.options.zone->name();
  if (const MessageContext* const context = message.get()->context)
    rule.meta.insert(context->values.begin(), context->values.end());
  if (const std::string_view key = message.idempotency_key(); !key.empty())
    rule.meta.emplace(kIdempotencyKeyHeader, key);
  const auto added = describe_rule(reference, rule);
  if (!added) return fail(ErrorCode::trigger_expired);
  GOAKT_CHECK(change_stored_schedules(node, [&](auto& stored) -> Status {
    if (stored.contains(reference) && describe_rule(reference, stored.at(reference)))
      return fail(ErrorCode::schedule_already_exists);
    stored[reference] = rule;
    return {};
  }));
  return *added;
}

// {"target", "ref", "inMs" | "everyMs" | "cron", "zone", "stored", "type", "message", "raw"}
Prepared add(const Request& request, const operations::LocalNode& node,
             const schema::CurrentTypes& types) {
  std::string target;
  std::optional<std::int64_t> in, every;
  std::optional<std::string> cron, zone;
  ScheduleOptions options;
  bool may_store = true;
  auto body = MessageBody::of_operator(request.body, types.get(), [&](Fields& fields) {
    target = fields.required_text("target");
    in = fields.integer("inMs", 0, kMaxScheduleMs);
    every = fields.integer("everyMs", 1, kMaxScheduleMs);
    cron = fields.text("cron");
    options.reference = fields.text("ref");
    may_store = fields.flag("stored").value_or(true);
    zone = fields.text("zone");
    const auto given = [&](std::string_view key) { return fields.raw(key) ? 1 : 0; };
    if (given("inMs") + given("everyMs") + given("cron") != 1)
      fields.add_error("inMs", "or everyMs or cron is required, and only one of them");
  });
  if (!body) return problem(body.error());
  // The default of the library depends on the node's time zone and on whether it has a cluster.
  options.zone = Zone::utc;
  if (zone) {
    const auto named = Zone::named(*zone);
    if (!named) return problem(named.error());
    options.zone = *named;
  }
  const auto found = find_target(target, node);
  if (!found) return problem(found.error());
  auto message = body->parse_for(await_kind_of(*found, node));
  if (!message) return problem(message.error());
  // A standalone node without a database may share its records with other programs of the user.
  if (node.registry() == nullptr && state_client(node.system()) == nullptr) may_store = false;
  const Ref to =
      may_store && found->handle() != nullptr ? lasting_address(*found->handle(), target) : *found;
  const bool is_stored = may_store && to.handle() == nullptr;
  if (cron && is_stored) {
    const auto stored = operations::zone_to_store(*options.zone);
    if (!stored) return problem(stored.error());
    options.zone = *stored;
  }
  if (cron) {
    const auto parsed = CronExpression::parse(*cron);
    if (!parsed) return problem(parsed.error());
    const auto now = std::chrono::floor<std::chrono::seconds>(SystemClock::instance().wall());
    if (!parsed->next_after(now, *options.zone))
      return problem(Error(ErrorCode::trigger_expired).with_hint("no date matches " + *cron));
    cron = parsed->text();
  }
  if (options.reference && find_known_schedule(*options.reference, request, node))
    return problem(Problem::already_exists, "the schedule " + *options.reference + " exists");
  const auto sent = std::make_shared<Message>(*std::move(message));
  const std::string when =
      in      ? "once in " + std::to_string(*in) + " ms"
      : every ? "every " + std::to_string(*every) + " ms"
              : "at " + *cron + (zone ? " in " + std::string(options.zone->name()) : "");
  return PlannedChange{
      "schedule.add", options.reference.value_or(""),
      "would send a " + std::string(sent->type_name()) + " to " + target + " " + when,
      [=, times = ScheduleTimes{in, every, cron, options}, &node]() -> HandlerResult {
        const auto schedule = is_stored ? add_stored_schedule(node, to, *sent, times)
                                        : add_own_schedule(node, to, std::move(*sent), times);
        if (!schedule) return problem(schedule.error());
        Response response = json_response(schedule_json(*schedule, node.name()), 201);
        response.set_header("Location", "/v1/schedules/" + schedule->reference);
        return response;
      }};
}

// Pauses or resumes a schedule, or cancels it if `paused` is empty.
Status change_schedule(const operations::LocalNode& node, const KnownSchedule& schedule,
                       std::optional<bool> paused) {
  const std::string& reference = schedule.reference;
  if (!schedule.is_stored) {
    ActorSystem& system = node.system();
    if (!paused) return system.cancel_schedule(reference);
    return *paused ? system.pause_schedule(reference) : system.resume_schedule(reference);
  }
  return change_stored_schedules(node, [&](auto& stored) -> Status {
    if (!stored.contains(reference)) return fail(ErrorCode::schedule_reference_not_found);
    if (!paused)
      stored.erase(reference);
    else if (std::exchange(stored[reference].is_paused, *paused) == *paused)
      return fail(*paused ? ErrorCode::schedule_suspended : ErrorCode::schedule_active);
    return {};
  });
}

// Creates the handler of a request that calls change_schedule().
Preparer on_schedule(const operations::LocalNode& node, const std::string& verb,
                     std::optional<bool> paused) {
  return [=, &node](const Request& request) -> Prepared {
    const std::string reference(request.param("ref"));
    const auto schedule = find_known_schedule(reference, request, node);
    if (!schedule) return problem(not_found(reference).error());
    if (request.dry_run && paused == schedule->paused)
      return problem(Problem::wrong_state,
                     "the schedule " + reference + (schedule->paused ? " is paused" : " runs"));
    const auto change = [=, &node, &request]() -> HandlerResult {
      if (const Status changed = change_schedule(node, *schedule, paused); !changed)
        return problem(changed.error());
      if (!paused) return no_content();
      // A one-time schedule that is overdue ends as soon as it is resumed.
      KnownSchedule after = find_known_schedule(reference, request, node).value_or(*schedule);
      after.paused = *paused;
      return json_response(schedule_json(after, node.name()));
    };
    return PlannedChange{"schedule." + verb, reference,
                         "would " + verb + " the schedule " + reference, change};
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
             [&node](const Request& request) { return get_schedule(request, node); });
  router.change("DELETE", "/v1/schedules/{ref}", Role::operate,
                on_schedule(node, "cancel", std::nullopt));
  router.change("POST", "/v1/schedules/{ref}/pause", Role::operate,
                on_schedule(node, "pause", /*paused=*/true));
  router.change("POST", "/v1/schedules/{ref}/resume", Role::operate,
                on_schedule(node, "resume", /*paused=*/false));
}

}  // namespace goakt::admin
