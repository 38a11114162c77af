#include "command.h"
#include "commands/message.h"
#include "exit_codes.h"
#include "requests/each_target.h"
#include "requests/nodes.h"
#include "requests/object.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "session.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goaktctl {

namespace {

// The node checks the kind and the name. Without both of them, the path would be another one.
std::optional<int> check_grain_ids(Session& session, const std::vector<std::string>& ids) {
  for (const std::string& given : ids) {
    const std::string_view id = plain_grain_id(given);
    const auto slash = id.find('/');
    if (slash == 0 || slash == std::string_view::npos || slash + 1 == id.size())
      return session.usage("the id of a grain must have the form KIND/NAME",
                           "goaktctl kind list shows the kinds of grains");
  }
  return std::nullopt;
}

Flag grain_id_argument(std::string& id) {
  return {"ID", &id, "KIND/NAME of the grain", true, "@grain"};
}

Flag grain_ids_argument(std::vector<std::string>& ids) {
  return {"ID", &ids, "KIND/NAME of each grain, also in the form grain/KIND/NAME", true, "@grain"};
}

Command grain_list_command() {
  struct Options {
    std::string prefix, kind;
    Paging paging;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "grain",
      .verb = "list",
      .aliases = {"grains"},
      .summary = "List the active grains in no particular order",
      .http = "GET /v1/grains",
      .examples = {"goaktctl grain list", "goaktctl grain list --kind cart --node self",
                   "goaktctl grain list cart/47 -o name"},
      .flags =
          with_list_flags({{"PREFIX", &o->prefix,
                            "only grains whose KIND/NAME starts with this prefix", false, "@grain"},
                           {"--kind", &o->kind, "only grains of this kind", false, "@grain-kind"},
                           nodes_flag(o->paging.nodes)},
                          o->paging),
      .run = [o](Session& session) -> int {
        Query query("/v1/grains");
        query.add("prefix", plain_grain_id(o->prefix)).add("kind", o->kind);
        return print_cluster_pages(session, schema_of("grain"), query, o->paging);
      },
      .exits = {Exit::partial},
  };
}

Command grain_get_command() {
  auto id = std::make_shared<std::string>();
  return {
      .noun = "grain",
      .verb = "get",
      .summary = "Show a grain if it is active, without activating it",
      .http = "GET /v1/grains/{kind}/{name}",
      .examples = {"goaktctl grain get cart/4711", "goaktctl grain get cart/4711 --jq .node"},
      .flags = {grain_id_argument(*id)},
      .run = [id](Session& session) -> int {
        if (const auto exit = check_grain_ids(session, {*id})) return *exit;
        return get_object(session, schema_of("grain"), grain_target(*id));
      },
      .exits = {Exit::not_found},
  };
}

Command grain_ask_command() {
  auto id = std::make_shared<std::string>();
  auto o = std::make_shared<AskOptions>();
  return {
      .noun = "grain",
      .verb = "ask",
      .summary = "Send a message to a grain and print the reply",
      .http = "POST /v1/grains/{kind}/{name}/ask",
      .examples = {"goaktctl grain ask cart/4711 --json '{\"amount\": 1}'",
                   "goaktctl grain ask cart/ada@example.com --json '{\"amount\": 1}' "
                   "--idempotency-key add-17"},
      .flags = o->flags_after({grain_id_argument(*id)}),
      .run = [id, o](Session& session) -> int {
        if (const auto exit = check_grain_ids(session, {*id})) return *exit;
        return o->ask(session, grain_target(*id, "/ask"));
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::actor_error},
  };
}

Command grain_send_command() {
  auto id = std::make_shared<std::string>();
  auto o = std::make_shared<SendOptions>();
  return {
      .noun = "grain",
      .verb = "send",
      .summary =
          "Send a message to a grain, waiting for its activation and, if it is durable, its commit",
      .http = "POST /v1/grains/{kind}/{name}/messages",
      .examples = {"goaktctl grain send cart/4711 --json '{\"amount\": 1}'"},
      .flags = o->flags_after({grain_id_argument(*id)}),
      .run = [id, o](Session& session) -> int {
        if (const auto exit = check_grain_ids(session, {*id})) return *exit;
        return o->send(session, grain_target(*id, "/messages"));
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::partial, Exit::actor_error},
  };
}

EachTarget each_grain(const char* action) {
  return {.objects = "grains",
          .schema = schema_of("grain"),
          .request = [action](const std::string& id) -> goakt::admin::Call {
            return {"POST", grain_target(id, action), "{}", "application/json", {}};
          }};
}

Command grain_activate_command() {
  auto ids = std::make_shared<std::vector<std::string>>();
  return {
      .noun = "grain",
      .verb = "activate",
      .summary = "Activate grains without sending them a message",
      .http = "POST /v1/grains/{kind}/{name}/activate",
      .examples = {"goaktctl grain activate cart/4711 cart/4712"},
      .flags = {grain_ids_argument(*ids)},
      .run = [ids](Session& session) -> int {
        if (const auto exit = check_grain_ids(session, *ids)) return *exit;
        return change_each(session, *ids, each_grain("/activate"));
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::partial, Exit::actor_error},
  };
}

Command grain_deactivate_command() {
  struct Options {
    std::vector<std::string> ids;
    bool if_active = false;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "grain",
      .verb = "deactivate",
      .summary = "Deactivate grains; their next message activates them again",
      .http = "POST /v1/grains/{kind}/{name}/deactivate",
      .examples = {"goaktctl grain deactivate cart/4711",
                   "goaktctl grain list --kind cart -o name | xargs -d '\\n' goaktctl grain "
                   "deactivate --if-active"},
      .flags = {grain_ids_argument(o->ids),
                {"--if-active", &o->if_active, "succeed if the grain is not active"}},
      .run = [o](Session& session) -> int {
        if (const auto exit = check_grain_ids(session, o->ids)) return *exit;
        EachTarget deactivate = each_grain("/deactivate");
        deactivate.line = [](const Json& grain) {
          return grain.text("state") == "inactive" ? grain.text("id") + " is not active"
                                                   : "deactivated " + grain.text("id");
        };
        if (o->if_active)
          deactivate.accept = [](const std::string& id,
                                 const goakt::admin::CallFailure& failure) -> std::optional<Json> {
            if (failure.code != "not-found") return std::nullopt;
            return Json{{"kind", "Grain"}, {"id", plain_grain_id(id)}, {"state", "inactive"}};
          };
        return change_each(session, o->ids, deactivate);
      },
      .exits = {Exit::not_found, Exit::partial, Exit::unsupported},
  };
}

}  // namespace

std::vector<Command> grain_commands() {
  return {grain_list_command(), grain_get_command(),      grain_ask_command(),
          grain_send_command(), grain_activate_command(), grain_deactivate_command()};
}

}  // namespace goaktctl
