#include "command.h"
#include "exit_codes.h"
#include "requests/each_target.h"
#include "requests/message_flags.h"
#include "requests/nodes.h"
#include "requests/object.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/receiver.h"
#include "session.h"

#include <map>
#include <memory>

namespace goaktctl {

namespace {

std::string schedule_target(const std::string& ref, std::string_view rest = {}) {
  return item_target("/v1/schedules", ref, rest);
}

// A change of existing schedules.
struct ScheduleChange {
  const char* method;
  const char* path;            // follows the reference in the target
  std::optional<bool> paused;  // afterwards; nothing if the schedule ends
};

// Returns {"ref", "node"} for each copy of the schedule that the change affects. Several members
// can have a copy, and a shared cron schedule fires as long as one of them is active. `exit` is
// made worse if a member does not say whether it has one.
std::vector<Json> affected_copies(Session& session, const std::string& ref,
                                  const ScheduleChange& change, int& exit) {
  const auto found = try_nodes(session, Query(schedule_target(ref)), {"all"});
  if (!found && found.error().exit == Exit::not_found)
    return {Json{{"ref", ref}}};  // its request fails like that for any unknown reference
  if (!found) {
    exit = worse(exit, session.report(found.error()));
    return {};
  }
  if (!found->missing.empty()) to_stderr(missing_text(*found));
  exit = worse(exit, found->exit);
  std::vector<Json> copies;
  for (const Json& copy : found->documents)
    if (change.paused != copy.is_true("paused"))
      copies.push_back({{"ref", ref}, {"node", copy.text("node")}});
  // If no copy needs the change, the result is what it would be on a single node.
  if (copies.empty())
    copies.push_back({{"ref", ref}, {"node", found->documents.front().text("node")}});
  return copies;
}

int change_schedules(Session& session, const std::vector<std::string>& refs,
                     const ScheduleChange& change) {
  std::vector<std::string> nodes;
  if (const auto exit = default_to_all_nodes(session, nodes)) return *exit;
  const bool is_clustered = !nodes.empty();
  int exit = Exit::ok;
  std::vector<std::string> targets;
  std::map<std::string, Json> copies;  // by target
  for (const std::string& ref : refs) {
    for (const Json& copy : is_clustered ? affected_copies(session, ref, change, exit)
                                         : std::vector<Json>(1, Json{{"ref", ref}})) {
      targets.push_back(copy.find("node") ? ref + " on " + copy.text("node") : ref);
      copies[targets.back()] = copy;
    }
  }
  if (targets.empty()) return exit;
  const Schema schema =
      is_clustered ? with_node_column(schema_of("schedule")) : schema_of("schedule");
  EachTarget each{
      .objects = "schedules",
      .schema = schema,
      .request = [&](const std::string& target) -> goakt::admin::Call {
        const Json& copy = copies.at(target);
        Query query(schedule_target(copy.text("ref"), change.path));
        return {change.method, query.add("node", copy.text("node")).target(), {}, {}, {}};
      }};
  if (is_clustered) each.on_node = [&](const std::string& target) { return copies.at(target); };
  if (!change.paused) {
    each.result = [&](const std::string& target, const Json&) -> Json {
      return Json(copies.at(target)).set("state", "cancelled");
    };
    each.line = [](const Json& copy) {
      return "cancelled " + copy.text("ref") +
             (copy.find("node") ? " on " + copy.text("node") : "");
    };
  }
  return worse(exit, change_each(session, targets, each, is_clustered));
}

Command schedule_list_command() {
  auto paging = std::make_shared<Paging>();
  return {
      .noun = "schedule",
      .verb = "list",
      .summary = "List schedules",
      .http = "GET /v1/schedules",
      .examples = {"goaktctl schedule list", "goaktctl schedule list -o name"},
      .flags = with_list_flags({}, *paging),
      .nodes = several_nodes(paging->nodes),
      .run = [paging](Session& session) -> int {
        return print_cluster_pages(session, schema_of("schedule"), Query("/v1/schedules"), *paging);
      },
      .exits = {Exit::partial},
  };
}

Command schedule_get_command() {
  auto ref = std::make_shared<std::string>();
  return {
      .noun = "schedule",
      .verb = "get",
      .summary = "Show a schedule; in a cluster, its copy on each member that has one",
      .http = "GET /v1/schedules/{ref}",
      .examples = {"goaktctl schedule get nightly -o json"},
      .flags = {{"REF", ref.get(), "reference of the schedule", true, "@schedule"}},
      .run = [ref](Session& session) -> int {
        std::vector<std::string> nodes;
        if (const auto exit = default_to_all_nodes(session, nodes)) return *exit;
        if (nodes.empty()) return get_object(session, schema_of("schedule"), schedule_target(*ref));
        int exit = Exit::ok;
        const auto copies = get_from_nodes(session, Query(schedule_target(*ref)), nodes, exit);
        if (!copies) return exit;
        session.out().list(with_node_column(schema_of("schedule")), copies->documents);
        if (!copies->missing.empty()) to_stderr(missing_text(*copies));
        return exit;
      },
      .exits = {Exit::not_found, Exit::partial},
  };
}

Command schedule_create_command() {
  struct Options {
    std::string name, ref, cron, zone;
    std::chrono::milliseconds delay{-1};
    std::chrono::milliseconds interval{-1};
    MessageFlags message;
  };

  auto o = std::make_shared<Options>();
  std::vector<Flag> flags = {
      receiver_argument(o->name),
      {"--in", &o->delay, "send the message once, after this delay"},
      {"--every", &o->interval, "send the message periodically, at this interval"},
      {"--cron", &o->cron,
       "send the message at these times: minute hour day month weekday (1 is Monday), or six "
       "fields that begin with the second (1 is Sunday)"},
      Flag{"--zone", &o->zone,
           "time zone of --cron: utc, local, or a name such as Europe/Berlin (default: utc)"}
          .excluding({"--in", "--every"}),
      {"--ref", &o->ref, "reference of the new schedule (default: generated)"}};
  for (Flag& flag : o->message.flags()) flags.push_back(std::move(flag));
  return {
      .noun = "schedule",
      .verb = "create",
      .summary = "Send a message later, periodically or at the times of a cron expression",
      .http = "POST /v1/schedules",
      .examples = {"goaktctl schedule create hello --in 10s --string hi",
                   "goaktctl schedule create sum --every 1m --int 1 --ref tick",
                   "goaktctl schedule create sum --cron '0 3 * * *' --int 1 --ref nightly"},
      .flags = std::move(flags),
      .alternatives = {{"--in"}, {"--every"}, {"--cron"}},
      .run = [o](Session& session) -> int {
        std::string error;
        auto body = o->message.document(error);
        if (!body) return session.usage(error);
        (*body)["target"] = plain_name(o->name);
        if (!o->ref.empty()) (*body)["ref"] = o->ref;
        if (!o->zone.empty()) (*body)["zone"] = o->zone;
        if (o->delay.count() >= 0)
          (*body)["inMs"] = o->delay.count();
        else if (o->interval.count() >= 0)
          (*body)["everyMs"] = o->interval.count();
        else if (!o->cron.empty())
          (*body)["cron"] = o->cron;
        else
          return session.usage("--in, --every or --cron is required");
        return post_object(session, schema_of("schedule"), "/v1/schedules", *body);
      },
      .exits = {Exit::not_found, Exit::conflict},
  };
}

Command schedule_cancel_command() {
  auto refs = std::make_shared<std::vector<std::string>>();
  return {
      .noun = "schedule",
      .verb = "cancel",
      .summary = "Cancel schedules",
      .http = "DELETE /v1/schedules/{ref}",
      .examples = {"goaktctl schedule cancel nightly -y"},
      .flags = {{"REF", refs.get(), "references of schedules", true, "@schedule"}},
      .run = [refs](Session& session) -> int {
        const std::string first(refs->front());
        const std::string what =
            refs->size() == 1 ? "schedule " + first : std::to_string(refs->size()) + " schedules";
        if (const auto exit = session.confirm("Cancel " + what, first)) return *exit;
        return change_schedules(session, *refs, {"DELETE", "", std::nullopt});
      },
      .exits = {Exit::not_found, Exit::partial},
  };
}

// Completes `schedule pause` and `schedule resume`.
Command with_reference(Command command, ScheduleChange change) {
  auto ref = std::make_shared<std::string>();
  command.noun = "schedule";
  command.flags = {{"REF", ref.get(), "reference of the schedule", true, "@schedule"}};
  command.run = [ref, change](Session& session) -> int {
    return change_schedules(session, {*ref}, change);
  };
  command.exits = {Exit::not_found, Exit::conflict, Exit::partial};
  return command;
}

}  // namespace

std::vector<Command> schedule_commands() {
  return {schedule_list_command(),
          schedule_get_command(),
          schedule_create_command(),
          with_reference({.verb = "pause",
                          .summary = "Pause a schedule",
                          .http = "POST /v1/schedules/{ref}/pause",
                          .examples = {"goaktctl schedule pause nightly"}},
                         {"POST", "/pause", true}),
          with_reference({.verb = "resume",
                          .summary = "Resume a paused schedule",
                          .http = "POST /v1/schedules/{ref}/resume",
                          .examples = {"goaktctl schedule resume nightly"}},
                         {"POST", "/resume", false}),
          schedule_cancel_command()};
}

}  // namespace goaktctl
