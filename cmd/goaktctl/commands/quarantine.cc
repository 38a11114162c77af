#include "command.h"
#include "exit_codes.h"
#include "goakt/base/formats/percent_encoding.h"
#include "requests/each_target.h"
#include "requests/query.h"
#include "session.h"

#include <memory>
#include <string>
#include <vector>

namespace goaktctl {

namespace {

Command quarantine_list_command() {
  return {
      .noun = "quarantine",
      .verb = "list",
      .summary = "List the actors, grains and types of messages that are quarantined or held off",
      .http = "GET /v1/quarantine",
      .examples = {"goaktctl quarantine list", "goaktctl quarantine list -o json"},
      .run = [](Session& session) -> int {
        int exit = Exit::ok;
        const auto actors = session.get("/v1/quarantine", exit);
        if (actors) session.out().list(schema_of("QuarantinedActor"), actors->items("items"));
        return exit;
      },
  };
}

Command quarantine_release_command() {
  auto names = std::make_shared<std::vector<std::string>>();
  return {
      .noun = "quarantine",
      .verb = "release",
      .summary = "Lift a quarantine or hold-off; to remove the actor instead, use goaktctl stop",
      .http = "POST /v1/quarantine/{name}/release",
      .examples = {"goaktctl quarantine release order-7"},
      .flags = {{"NAME", names.get(), "names as the list shows them, also in the form actor/NAME",
                 true, "@quarantined"}},
      .run = [names](Session& session) -> int {
        return change_each(
            session, *names,
            {.objects = "actors",
             .schema = schema_of("QuarantinedActor"),
             .request = [](const std::string& name) -> goakt::admin::Call {
               const std::string target =
                   "/v1/quarantine/" + goakt::percent_encode(plain_name(name)) + "/release";
               return {"POST", target, "{}", "application/json", {}};
             },
             .line = [](const Json& actor) { return "released " + actor.text("name"); }});
      },
      .exits = {Exit::not_found, Exit::partial},
  };
}

}  // namespace

std::vector<Command> quarantine_commands() {
  return {quarantine_list_command(), quarantine_release_command()};
}

}  // namespace goaktctl
