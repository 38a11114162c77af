#include "command.h"
#include "exit_codes.h"
#include "output/text.h"
#include "requests/each_target.h"
#include "requests/query.h"
#include "requests/receiver.h"
#include "session.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goaktctl {

namespace {

goakt::admin::Call post_call(std::string target, const Json& body = Json::object()) {
  return {"POST", std::move(target), body.dump(), "application/json", {}};
}

Command activate_command() {
  auto ids = std::make_shared<std::vector<std::string>>();
  return {
      .noun = "activate",
      .summary = "Activate grains without sending them a message",
      .http = "POST /v1/grains/{kind}/{name}/activate",
      .examples = {"goaktctl activate cart/4711 cart/4712"},
      .flags = {{"GRAIN", ids.get(), "KIND/NAME of each grain", true, "@grain"}},
      .run = [ids](Session& session) -> int {
        // The node checks the kind and the name. Without both, the path would be another one.
        for (const std::string& given : *ids) {
          const std::string_view id = plain_grain_id(given);
          const auto slash = id.find('/');
          if (slash == 0 || slash == std::string_view::npos || slash + 1 == id.size())
            return session.usage("the id of a grain must have the form KIND/NAME",
                                 "goaktctl kinds shows the kinds of grains");
        }
        return change_each(session, *ids,
                           {.objects = "grains",
                            .schema = schema_of("grain"),
                            .request = [](const std::string& id) {
                              return post_call(grain_target(id, "/activate"));
                            }});
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::partial, Exit::actor_error},
  };
}

int passivate_now(Session& session, const std::vector<std::string>& names, bool if_exists) {
  const bool has_only_grains = std::ranges::all_of(names, is_grain_text);
  EachTarget passivate{.objects = has_only_grains ? "grains" : "actors",
                       .schema = schema_of(has_only_grains ? "grain" : "actor"),
                       .request =
                           [](const std::string& name) {
                             return post_call(receiver_target(
                                 name, is_grain_text(name) ? "/deactivate" : "/passivate"));
                           },
                       .line = [](const Json& object) -> std::string {
                         const bool is_grain = object.text("kind") == "Grain";
                         const std::string name = object.text(is_grain ? "id" : "name");
                         if (object.text("state") == "inactive") return name + " is not active";
                         return is_grain ? "deactivated " + name : std::string();
                       }};
  if (if_exists)
    passivate.accept = [](const std::string& name,
                          const goakt::admin::CallFailure& failure) -> std::optional<Json> {
      if (is_grain_text(name) && failure.code == "not-found")
        return Json{{"kind", "Grain"}, {"id", plain_grain_id(name)}, {"state", "inactive"}};
      if (failure.code == "actor-not-found")
        return Json{{"name", plain_name(name)}, {"state", "inactive"}};
      return std::nullopt;
    };
  return change_each(session, names, passivate);
}

int pause_passivation(Session& session, const std::vector<std::string>& names, bool paused) {
  if (const auto grain = std::ranges::find_if(names, is_grain_text); grain != names.end())
    return session.usage("--pause and --resume apply to actors, not to " + in_quotes(*grain));
  return change_each(session, names,
                     {.objects = "actors",
                      .schema = schema_of("actor"),
                      .request = [paused](const std::string& name) {
                        return post_call(actor_target(name, "/passivation"), {{"paused", paused}});
                      }});
}

Command passivate_command() {
  struct Options {
    std::vector<std::string> names;
    bool if_exists = false;
    bool pause = false;
    bool resume = false;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "passivate",
      .summary = "Passivate actors and grains now; the next message activates a grain again",
      .http = "POST /v1/actors/{name}/passivate, POST /v1/grains/{kind}/{name}/deactivate",
      .examples = {"goaktctl passivate order-7", "goaktctl passivate cart/4711",
                   "goaktctl ls --grains --kind cart -o name | xargs -r goaktctl passivate "
                   "--if-exists",
                   "goaktctl passivate order-7 --pause"},
      .flags = {receivers_argument(o->names),
                {"--if-exists", &o->if_exists,
                 "succeed if the actor does not exist, or the grain is not active"},
                {"--pause", &o->pause, "instead, keep the actors from being passivated when idle"},
                {"--resume", &o->resume, "instead, undo --pause"}},
      .alternatives = {{"--if-exists"}, {"--pause"}, {"--resume"}},
      .run = [o](Session& session) -> int {
        return o->pause || o->resume ? pause_passivation(session, o->names, o->pause)
                                     : passivate_now(session, o->names, o->if_exists);
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::partial, Exit::unsupported},
  };
}

}  // namespace

std::vector<Command> activation_commands() {
  return {passivate_command(), activate_command()};
}

}  // namespace goaktctl
