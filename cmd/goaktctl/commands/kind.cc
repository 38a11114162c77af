#include "command.h"
#include "exit_codes.h"
#include "requests/object.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

Command kind_get_command() {
  auto name = std::make_shared<std::string>();
  return {
      .noun = "kind",
      .verb = "get",
      .summary = "Show a kind of actor or grain, and the nodes that have registered it",
      .http = "GET /v1/kinds/{kind}",
      .examples = {"goaktctl kind get demo.echo -o json"},
      .flags = {{"KIND", name.get(), "name of the kind; see goaktctl kind list", true, "@kind"}},
      .run = [name](Session& session) -> int {
        return get_object(session, schema_of("kind"),
                          item_target("/v1/kinds", plain_id("kind", *name)));
      },
      .exits = {Exit::not_found},
  };
}

// Prints a template of the message that can be edited and passed to `ask --json`.
Command type_show_command() {
  auto name = std::make_shared<std::string>();
  return {
      .noun = "type",
      .verb = "show",
      .summary = "Show the fields of a message type as a JSON template",
      .http = "GET /v1/types/{name}",
      .examples = {"goaktctl type show bank.Transfer", "goaktctl type show bank.Transfer -o json"},
      .flags = {{"NAME", name.get(), "full name of the message type", true, "@type"}},
      .run = [name](Session& session) -> int {
        int exit = Exit::ok;
        const auto type = session.get(item_target("/v1/types", plain_id("type", *name)), exit);
        if (!type) return exit;
        const Json* skeleton = type->find("skeleton");
        if (session.out().is_plain_table() && skeleton)
          session.out().raw(skeleton->dump(2) + "\n");
        else
          session.out().object(schema_of("type"), *type);
        return exit;
      },
      .exits = {Exit::not_found},
  };
}

}  // namespace

std::vector<Command> kind_commands() {
  struct Options {
    std::string prefix;
    Paging paging;
  };

  auto kinds = std::make_shared<Options>();
  auto types = std::make_shared<Options>();
  return {{
              .noun = "kind",
              .verb = "list",
              .aliases = {"kinds"},
              .summary = "List the kinds of actors that can be spawned, and those of grains",
              .http = "GET /v1/kinds",
              .examples = {"goaktctl kind list", "goaktctl kinds -o name"},
              .flags = with_list_flags({}, kinds->paging),
              .run = [kinds](Session& session) -> int {
                // The list has the kinds of one node.
                return print_pages(session, without_column(schema_of("kind"), "nodes"),
                                   Query("/v1/kinds"), kinds->paging);
              },
          },
          kind_get_command(),
          {
              .noun = "type",
              .verb = "list",
              .summary = "List the message types that are known to the node",
              .http = "GET /v1/types",
              .examples = {"goaktctl type list bank."},
              .flags = with_list_flags(
                  {{"PREFIX", &types->prefix, "only types whose name starts with this prefix",
                    false, "@type"}},
                  types->paging),
              .run = [types](Session& session) -> int {
                Query query("/v1/types");
                query.add("prefix", types->prefix);
                return print_pages(session, schema_of("type"), query, types->paging);
              },
          },
          type_show_command()};
}

}  // namespace goaktctl
