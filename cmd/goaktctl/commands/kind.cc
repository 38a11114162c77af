#include "command.h"
#include "exit_codes.h"
#include "requests/object.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

Command kinds_command() {
  struct Options {
    std::string name;
    Paging paging;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "kinds",
      .summary = "List the kinds of actors and grains, or show one and the nodes that have it",
      .http = "GET /v1/kinds, GET /v1/kinds/{kind}",
      .examples = {"goaktctl kinds", "goaktctl kinds demo.echo -o wide"},
      .flags = with_list_flags({{"KIND", &o->name, "the kind to show", false, "@kind"}}, o->paging),
      .alternatives = {{"KIND"}, {"--limit", "--all", "--page", "--watch"}},
      .run = [o](Session& session) -> int {
        const Schema& schema = schema_of("kind");
        if (!o->name.empty())
          return get_object(session, schema, item_target("/v1/kinds", o->name, "?outcomes=true"));
        Query query("/v1/kinds");
        query.add_switch("outcomes", true);
        // The list has the kinds of one node.
        return print_pages(session, without_column(schema, "nodes"), query, o->paging);
      },
      .exits = {Exit::not_found},
  };
}

// Prints a template of the message that can be edited and passed to `ask --json`.
int print_type(Session& session, const std::string& name) {
  int exit = Exit::ok;
  const auto type = session.get(item_target("/v1/types", name), exit);
  if (!type) return exit;
  const Json* skeleton = type->find("skeleton");
  if (session.out().is_plain_table() && skeleton)
    session.out().raw(skeleton->dump(2) + "\n");
  else
    session.out().object(schema_of("type"), *type);
  return exit;
}

Command types_command() {
  struct Options {
    std::string name, prefix;
    Paging paging;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "types",
      .summary = "List the known message types, or show the fields of one as a JSON template",
      .http = "GET /v1/types, GET /v1/types/{name}",
      .examples = {"goaktctl types --prefix bank.", "goaktctl types bank.Transfer"},
      .flags = with_list_flags({{"TYPE", &o->name, "full name of the type to show", false, "@type"},
                                {"--prefix", &o->prefix,
                                 "only types whose name starts with this prefix", false, "@type"}},
                               o->paging),
      .alternatives = {{"TYPE"}, {"--prefix", "--limit", "--all", "--page", "--watch"}},
      .run = [o](Session& session) -> int {
        if (!o->name.empty()) return print_type(session, o->name);
        Query query("/v1/types");
        return print_pages(session, schema_of("type"), query.add("prefix", o->prefix), o->paging);
      },
      .exits = {Exit::not_found},
  };
}

}  // namespace

std::vector<Command> kind_commands() {
  return {kinds_command(), types_command()};
}

}  // namespace goaktctl
