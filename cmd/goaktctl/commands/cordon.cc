#include "command.h"
#include "exit_codes.h"
#include "requests/each_target.h"
#include "requests/object.h"
#include "requests/query.h"
#include "session.h"

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace goaktctl {

namespace {

// Looks up all names first, so that a mistyped one changes nothing.
int post_to_each_node(Session& session, const std::vector<std::string>& names, const char* path,
                      const Json& body) {
  std::vector<std::string> targets;  // one name for each node
  std::map<std::string, std::string> id_by_name;
  std::set<std::string> ids;
  for (const std::string& name : names) {
    int exit = Exit::ok;
    const auto node = session.get(item_target("/v1/nodes", name), exit);
    if (!node) {
      if (session.out().is_table()) session.info("no node was changed");
      return exit;
    }
    id_by_name[name] = node->text("id");
    if (ids.insert(node->text("id")).second) targets.push_back(name);
  }
  const EachTarget change{.objects = "nodes",
                          .schema = schema_of("node"),
                          .request = [&](const std::string& name) -> goakt::admin::Call {
                            return {"POST",
                                    item_target("/v1/nodes", id_by_name.at(name), path),
                                    body.dump(),
                                    "application/json",
                                    {}};
                          },
                          .on_node = [&](const std::string& name) -> Json {
                            return {{"name", name}, {"id", id_by_name.at(name)}};
                          }};
  return change_each(session, targets, change, /*is_list=*/true);
}

// Completes a command that sends the same POST request for each node. `path` follows the node in
// the target of the request.
Command with_nodes(Command command, const char* path) {
  struct Options {
    std::vector<std::string> names;
    std::string reason;
  };

  auto o = std::make_shared<Options>();
  command.flags = {{"NODE", &o->names, "the nodes", true, "@node"},
                   {"--reason", &o->reason, "reason, shown to other operators"}};
  command.run = [o, path](Session& session) -> int {
    Json body = Json::object();
    if (!o->reason.empty()) body["reason"] = o->reason;
    if (o->names.size() > 1) return post_to_each_node(session, o->names, path, body);
    return post_object(session, schema_of("node"), item_target("/v1/nodes", o->names.front(), path),
                       body);
  };
  command.exits = {Exit::not_found, Exit::conflict, Exit::partial, Exit::unsupported};
  command.takes_node = false;
  return command;
}

}  // namespace

std::vector<Command> cordon_commands() {
  return {
      with_nodes({.noun = "cordon",
                  .summary = "Cordon nodes: place no new actors on them",
                  .http = "POST /v1/nodes/{node}/cordon",
                  .examples = {"goaktctl cordon n2", "goaktctl cordon n2 n3 --reason 'new rack'"}},
                 "/cordon"),
      with_nodes({.noun = "uncordon",
                  .summary = "Uncordon nodes: allow new actors on them again",
                  .http = "POST /v1/nodes/{node}/uncordon",
                  .examples = {"goaktctl uncordon n2", "goaktctl uncordon n2 n3"}},
                 "/uncordon"),
  };
}

}  // namespace goaktctl
