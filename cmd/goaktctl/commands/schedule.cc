#include "command.h"
#include "exit_codes.h"
#include "requests/each_target.h"
#include "requests/message_flags.h"
#include "requests/nodes.h"
#include "requests/object.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

std::string schedule_target(const std::string& ref, std::string_view rest = {}) {
  return item_target("/v1/schedules", plain_id("schedule", ref), rest);
}

Command schedule_list_command() {
  auto paging = std::make_shared<Paging>();
  return {
      .noun = "schedule",
      .verb = "list",
      .summary = "List schedules",
      .http = "GET /v1/schedules",
      .examples = {"goaktctl schedule list", "goaktctl schedule list -o name"},
      .flags = with_list_flags({nodes_flag(paging->nodes)}, *paging),
      .run = [paging](Session& session) -> int {
        return print_pages(session, schema_of("schedule"), Query("/v1/schedules"), *paging);
      },
      .exits = {Exit::partial},
  };
}

Command schedule_get_command() {
  auto ref = std::make_shared<std::string>();
  return {
      .noun = "schedule",
      .verb = "get",
      .summary = "Show a schedule",
      .http = "GET /v1/schedules/{ref}",
      .examples = {"goaktctl schedule get nightly -o json"},
      .flags = {{"REF", ref.get(), "reference of the schedule", true, "@schedule"}},
      .run = [ref](Session& session) -> int {
        return get_object(session, schema_of("schedule"), schedule_target(*ref));
      },
      .exits = {Exit::not_found},
  };
}

// Creates `schedule once`, `schedule every` and `schedule cron`, which differ in one flag.
Command schedule_create_command(const char* verb, const char* summary, const char* example) {
  struct Options {
    std::string name, ref, cron;
    std::chrono::milliseconds time{0};
    MessageFlags message;
  };

  auto o = std::make_shared<Options>();
  const std::string kind = verb;
  std::vector<Flag> flags = {
      {"NAME", &o->name, "name of the receiving actor", true, "@actor"},
      {"--ref", &o->ref, "reference of the new schedule (default: generated)"}};
  if (kind == "once") flags.push_back({"--in", &o->time, "delay before the message is sent", true});
  if (kind == "every")
    flags.push_back({"--every", &o->time, "interval between two messages", true});
  if (kind == "cron")
    flags.push_back(
        {"--cron", &o->cron, "cron expression: second minute hour day month weekday", true});
  for (Flag& flag : o->message.flags()) flags.push_back(std::move(flag));
  return {
      .noun = "schedule",
      .verb = verb,
      .summary = summary,
      .http = "POST /v1/schedules",
      .examples = {example},
      .flags = std::move(flags),
      .run = [o, kind](Session& session) -> int {
        std::string error;
        auto body = o->message.document(error);
        if (!body) return session.usage(error);
        (*body)["target"] = plain_name(o->name);
        if (!o->ref.empty()) (*body)["ref"] = o->ref;
        if (kind == "once") (*body)["inMs"] = o->time.count();
        if (kind == "every") (*body)["everyMs"] = o->time.count();
        if (kind == "cron") (*body)["cron"] = o->cron;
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
        const std::string first(plain_id("schedule", refs->front()));
        const std::string what =
            refs->size() == 1 ? "schedule " + first : std::to_string(refs->size()) + " schedules";
        if (const auto exit = session.confirm("Cancel " + what, first)) return *exit;
        return change_each(
            session, *refs,
            {.objects = "schedules",
             .schema = schema_of("schedule"),
             .request = [](const std::string& ref) -> goakt::admin::Call {
               return {"DELETE", schedule_target(ref), {}, {}, {}};
             },
             .result = [](const std::string& ref, const Json&) -> Json {
               return {{"ref", plain_id("schedule", ref)}, {"state", "cancelled"}};
             },
             .line = [](const Json& schedule) { return "cancelled " + schedule.text("ref"); }});
      },
      .exits = {Exit::not_found, Exit::partial},
  };
}

// Completes `schedule pause` and `schedule resume`. `path` follows the reference in the target.
Command with_reference(Command command, const char* path) {
  auto ref = std::make_shared<std::string>();
  command.noun = "schedule";
  command.flags = {{"REF", ref.get(), "reference of the schedule", true, "@schedule"}};
  command.run = [ref, path](Session& session) -> int {
    return post_object(session, schema_of("schedule"), schedule_target(*ref, path));
  };
  command.exits = {Exit::not_found, Exit::conflict};
  return command;
}

}  // namespace

std::vector<Command> schedule_commands() {
  return {schedule_list_command(),
          schedule_get_command(),
          schedule_create_command("once", "Send a message once, after a delay",
                                  "goaktctl schedule once hello --in 10s --string hi"),
          schedule_create_command("every", "Send a message periodically",
                                  "goaktctl schedule every sum --every 1m --int 1 --ref tick"),
          schedule_create_command(
              "cron", "Send a message at the times of a cron expression",
              "goaktctl schedule cron sum --cron '0 0 3 * * *' --int 1 --ref nightly"),
          with_reference({.verb = "pause",
                          .summary = "Pause a schedule",
                          .http = "POST /v1/schedules/{ref}/pause",
                          .examples = {"goaktctl schedule pause nightly"}},
                         "/pause"),
          with_reference({.verb = "resume",
                          .summary = "Resume a paused schedule",
                          .http = "POST /v1/schedules/{ref}/resume",
                          .examples = {"goaktctl schedule resume nightly"}},
                         "/resume"),
          schedule_cancel_command()};
}

}  // namespace goaktctl
