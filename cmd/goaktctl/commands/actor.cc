#include "command.h"
#include "commands/actor_description.h"
#include "commands/declarations.h"
#include "exit_codes.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/plain_text.h"
#include "output/text.h"
#include "requests/each_target.h"
#include "requests/message_flags.h"
#include "requests/nodes.h"
#include "requests/object.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/read_argument.h"
#include "requests/receiver.h"
#include "requests/watch.h"
#include "session.h"

#include <memory>

namespace goaktctl {

namespace {

const Schema& actor_schema() {
  return schema_of("actor");
}

// Most applications consist of grains, so a list of actors alone suggests that nothing runs. The
// notes are for people, and their requests must not fail the command.
void note_what_list_lacks(Session& session, Query grains, const std::vector<std::string>& nodes) {
  if (session.quiet() || !session.out().is_plain_table() || !session.out().options().headers)
    return;
  note_missing_actors(session);
  grains.add("limit", 1);
  bool has_grains = false;
  if (!nodes.empty()) {
    const auto responses = try_nodes(session, std::move(grains), nodes);
    has_grains = responses && !responses->items().empty();
  } else {
    const auto list = Session::parse(session.client().get(session.with_node(grains.target())));
    has_grains = list && !list->items("items").empty();
  }
  if (has_grains && session.out().flush())
    session.info("active grains are not shown; list them with: goaktctl ls --grains");
}

Command actor_list_command() {
  struct Options {
    std::string prefix, kind, state, parent, role, filter, sort;
    bool system = false;
    bool singletons = false;
    bool grains = false;
    bool declared = false;
    Paging paging;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "ls",
      .summary = "List actors, or the active grains, in no particular order",
      .http = "GET /v1/actors, GET /v1/grains, GET /v1/declared-actors",
      .examples = {"goaktctl ls", "goaktctl ls order- --state suspended", "goaktctl ls --node self",
                   "goaktctl ls --singleton", "goaktctl ls -l 'metrics.mailbox>1000'",
                   "goaktctl ls -o name | wc -l", "goaktctl ls -w", "goaktctl ls --grains",
                   "goaktctl ls --grains cart/47 -o name", "goaktctl ls --declared"},
      .flags = with_list_flags(
          {{"PREFIX", &o->prefix, "only those whose name, or KIND/NAME, starts with this prefix",
            false, "@actor"},
           {"--grains", &o->grains, "list the active grains instead of actors"},
           Flag{"--declared", &o->declared,
                "list the declarations: how many actors are wanted and running, and why not"}
               .excluding({"--limit", "--all", "--page", "--watch"}),
           {"--kind", &o->kind, "only those of this kind", false, "@kind"},
           {"--state", &o->state,
            "only actors in this state: running, paused, suspended or stopping", false,
            "running|paused|suspended|stopping"},
           {"--parent", &o->parent, "only children of this actor", false, "@actor"},
           {"--role", &o->role, "only actors that require this node role"},
           {"-l,--filter", &o->filter,
            "only actors that match all comma-separated terms: kind=a,name~^o,metrics.mailbox>9"},
           {"--sort", &o->sort, "sort by name, node or kind; the result must fit on one page",
            false, "name|node|kind"},
           {"--singleton", &o->singletons, "only cluster singletons"},
           {"--system", &o->system, "include system actors"}},
          o->paging),
      .nodes = several_nodes(o->paging.nodes),
      .alternatives = {{"--grains"},
                       {"--declared"},
                       {"--state", "--parent", "--role", "--filter", "--sort", "--singleton",
                        "--system"}},
      .run = [o](Session& session) -> int {
        if (o->declared && !o->paging.nodes.empty())
          return session.usage("--declared and --node exclude each other");
        if (o->declared) return print_declared_actors(session, o->prefix, o->kind);
        Query grains("/v1/grains");
        grains.add("prefix", plain_grain_id(o->prefix)).add("kind", o->kind);
        const bool prints_names =
            session.out().format() == Format::name && !o->paging.watch && o->sort.empty();
        if (prints_names) grains.add("fields", "kind,id");
        if (o->grains) return print_cluster_pages(session, schema_of("grain"), grains, o->paging);
        if (o->singletons) o->filter += o->filter.empty() ? "singleton=true" : ",singleton=true";
        Query query("/v1/actors");
        query.add("prefix", plain_name(o->prefix)).add("kind", o->kind).add("state", o->state);
        query.add("parent", plain_name(o->parent)).add("role", o->role).add("filter", o->filter);
        query.add("sort", o->sort).add_switch("system", o->system);
        if (prints_names) query.add("fields", "name,parent,path,datacenter");
        o->paging.order = o->sort == "kind" ? "actorKind" : o->sort;
        // The endpoint finds the node of a parent, which has all of its children.
        // The token of a page belongs to one node, too.
        if (!o->parent.empty() || !o->paging.page.empty())
          return print_pages(session, actor_schema(), query, o->paging);
        if (const auto exit = default_to_all_nodes(session, o->paging.nodes)) return *exit;
        const int exit = print_pages(session, actor_schema(), query, o->paging);
        const bool asks_for_actors = !o->state.empty() || !o->role.empty() || !o->filter.empty();
        if (exit == Exit::ok && !asks_for_actors)
          note_what_list_lacks(session, std::move(grains), o->paging.nodes);
        return exit;
      },
      .exits = {Exit::partial},
  };
}

// Returns the nodes on which the members find the name, separated by commas. A request for an actor
// follows only the registry, which a cluster may lack, and which has no short names of children.
std::string nodes_that_run(Session& session, const std::string& name) {
  if (!session.node().empty() || is_actor_address(name)) return {};
  Query lookup("/v1/partitions/lookup");
  const auto places =
      Session::parse(session.client().get(lookup.add("actor", plain_name(name)).target()));
  std::string nodes;
  if (places)
    for (const Json& place : places->items("items"))
      if (place.text("source") == "live") nodes += (nodes.empty() ? "" : ", ") + place.text("node");
  return nodes;
}

// Returns what the events of the members say about the end of an actor, if anything.
std::string known_end(Session& session, const std::string& name) {
  Query events("/v1/events");
  events.add("actor", plain_name(name)).add("type", kLifecycleEvents).add("limit", 2);
  const auto histories =
      try_nodes(session, std::move(events), {session.node().empty() ? "all" : session.node()});
  return histories ? describe_end(histories->documents) : "";
}

// Gets an actor. If there is none, the error names the nodes that have an actor of that name, or
// says how the actor has ended.
std::optional<Json> fetch_actor(Session& session, const std::string& name, int& exit) {
  auto answer = session.client().get(session.with_node(actor_target(name)));
  if (answer || answer.error().code != "actor-not-found")
    return session.document(std::move(answer), exit);
  goakt::admin::CallFailure failure = std::move(answer).error();
  Json problem = Json::parse(failure.document).value_or(Json::object());
  if (const std::string nodes = nodes_that_run(session, name); !nodes.empty()) {
    problem.set("hint", "an actor of that name runs on " + nodes + "; choose the node with --node");
    failure = goakt::admin::CallFailure::from_answer(failure.status, problem.dump());
  } else if (const std::string end = known_end(session, name); !end.empty()) {
    problem.set("detail", end)
        .set("hint", "see its history with: goaktctl events --actor " +
                         goakt::hint_word("actor", plain_name(name)));
    failure = goakt::admin::CallFailure::from_answer(failure.status, problem.dump());
  }
  exit = session.report(failure);
  return std::nullopt;
}

int print_actor(Session& session, const std::string& name) {
  int exit = Exit::ok;
  const auto actor = fetch_actor(session, name, exit);
  if (!actor) return exit;
  if (session.out().is_plain_table())
    session.out().raw(describe_actor(*actor));
  else
    session.out().object(actor_schema(), *actor);
  return exit;
}

int watch_actor(Session& session, const std::string& given, std::chrono::milliseconds interval) {
  std::string name = given;
  if (plain_name(given).find('/') == std::string_view::npos) {
    int exit = Exit::ok;
    const auto actor = fetch_actor(session, given, exit);
    if (!actor) return exit;
    name = id_of(actor_schema(), *actor);
  }
  const std::string target = exact_actor_target(name == given ? name : "actor/" + name);
  if (!session.out().is_plain_table())
    return watch_object(session, actor_schema(), interval, target);
  return watch_text(session, name, interval, [&](int& exit) -> std::optional<std::string> {
    const auto actor = session.get(target, exit);
    if (!actor) return std::nullopt;
    return describe_actor(*actor);
  });
}

Command actor_get_command() {
  struct Options {
    std::string name;
    bool watch = false;
    std::chrono::milliseconds interval{2'000};
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "get",
      .summary = "Show an actor or an active grain, and the node on which it runs",
      .http = "GET /v1/actors/{name}, GET /v1/grains/{kind}/{name}",
      .examples = {"goaktctl get order-7", "goaktctl get order-7 -o json",
                   "goaktctl get order-7 --jq .node",
                   "goaktctl get orders/order-7 --jq .metrics.mailbox", "goaktctl get order-7 -w",
                   "goaktctl get cart/4711"},
      .flags = {receiver_argument(o->name),
                {"-w,--watch", &o->watch, "refresh until interrupted"},
                interval_flag(o->interval)},
      .run = [o](Session& session) -> int {
        if (is_grain_text(o->name)) {
          const std::string target = grain_target(o->name);
          return o->watch ? watch_object(session, schema_of("grain"), o->interval, target)
                          : get_object(session, schema_of("grain"), target);
        }
        return o->watch ? watch_actor(session, o->name, o->interval)
                        : print_actor(session, o->name);
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::unsupported},
  };
}

Command actor_spawn_command() {
  struct Options {
    std::string name, kind, parent, role, supervisor;
    std::vector<std::string> dependencies;
    std::chrono::milliseconds passivate_after{0};
    std::chrono::milliseconds init_timeout{0};
    std::int64_t passivate_messages = 0;
    bool long_lived = false;
    bool relocatable = true;
    bool stash = false;
    bool if_absent = false;
    // Effective in clusters only.
    std::string placement, region, zone;
    std::vector<std::string> dc_labels;
    bool singleton = false;
    std::chrono::milliseconds spawn_timeout{0};
    std::chrono::milliseconds wait_interval{0};
    std::int64_t max_retries = 0;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "spawn",
      .summary = "Spawn an actor of a registered kind",
      .http = "POST /v1/actors",
      .examples = {"goaktctl spawn hello --kind demo.echo",
                   "goaktctl spawn hello --kind demo.echo --if-absent",
                   "goaktctl spawn hello --kind demo.echo --placement local",
                   "goaktctl spawn cache --kind demo.echo --passivate-after 30s",
                   "goaktctl spawn flaky --kind demo.echo --supervisor '{\"directives\": "
                   "[{\"error\": \"*\", \"directive\": \"restart\"}], \"maxRetries\": 3, "
                   "\"windowMs\": 10000}'"},
      .flags =
          {{"NAME", &o->name, "name of the new actor", true},
           {"--kind", &o->kind, "kind of the new actor; see goaktctl kinds", true, "@kind"},
           {"--parent", &o->parent, "parent of the new actor", false, "@actor"},
           {"--role", &o->role, "node role that the actor requires"},
           {"--relocatable", &o->relocatable, "allow relocation to another node"},
           {"--long-lived", &o->long_lived, "never passivate the actor"},
           Flag{"--passivate-after", &o->passivate_after,
                "passivate the actor after this idle time"}
               .positive(),
           Flag{"--passivate-messages", &o->passivate_messages,
                "passivate the actor after this number of messages"}
               .positive(),
           {"--stash", &o->stash, "give the actor a stash"},
           {"--supervisor", &o->supervisor, "supervisor strategy and directives as JSON, or @FILE"},
           {"--dependency", &o->dependencies,
            "dependency as JSON {\"type\": TYPE, \"text\"|\"raw\": VALUE}, or @FILE; repeatable"},
           Flag{"--init-timeout", &o->init_timeout, "timeout of the actor's pre_start hook"}
               .positive(),
           {"--if-absent", &o->if_absent, "succeed if an actor of the same name and kind exists"},
           {"--placement", &o->placement,
            "how to choose the node: least-load (the default, unless a policy has a strategy), rr "
            "(round robin), random, hash (of the name) or local (the node of the endpoint)",
            false, "rr|random|local|least-load|hash", true},
           {"--region", &o->region, "only datacenters in this region", false, "", true},
           {"--zone", &o->zone, "only datacenters in this zone (not a node zone)", false, "", true},
           {"--dc-label", &o->dc_labels, "only datacenters with this label, KEY=VALUE; repeatable",
            false, "", true},
           {"--singleton", &o->singleton, "spawn the actor as a cluster singleton", false, "",
            true},
           Flag{"--spawn-timeout", &o->spawn_timeout, "singleton: timeout of the whole spawn"}
               .positive()
               .needing({"--singleton"}),
           Flag{"--wait-interval", &o->wait_interval, "singleton: time between two attempts"}
               .positive()
               .needing({"--singleton"}),
           Flag{"--max-retries", &o->max_retries, "singleton: maximum number of attempts"}
               .positive()
               .needing({"--singleton"})},
      .alternatives = {{"--long-lived"}, {"--passivate-after"}, {"--passivate-messages"}},
      .run = [o](Session& session) -> int {
        Json body = {{"name", o->name}, {"kind", o->kind}};
        if (!o->parent.empty()) body["parent"] = plain_name(o->parent);
        if (!o->role.empty()) body["role"] = o->role;
        if (!o->relocatable) body["relocatable"] = false;
        if (o->long_lived) body["longLived"] = true;
        if (o->passivate_after.count() > 0) body["passivateAfterMs"] = o->passivate_after.count();
        if (o->passivate_messages > 0) body["passivateMessages"] = o->passivate_messages;
        if (o->stash) body["stash"] = true;
        if (o->init_timeout.count() > 0) body["initTimeoutMs"] = o->init_timeout.count();
        if (o->if_absent) body["ifAbsent"] = true;
        if (!o->placement.empty()) body["placement"] = o->placement;
        // The endpoint places the actor in the datacenter, which respects a drain and also works
        // with GoAkt (Go). Only a member of that datacenter can make these choices.
        const bool needs_member =
            !o->parent.empty() || !o->role.empty() || o->singleton || !session.node().empty();
        if (!session.datacenter().empty() && !needs_member) {
          body["dc"] = session.datacenter();
          session.use_datacenter({});
        }
        if (!o->region.empty()) body["region"] = o->region;
        if (!o->zone.empty()) body["zone"] = o->zone;
        if (const auto error = add_pairs(body, "dcLabels", o->dc_labels))
          return session.usage("--dc-label: " + *error);
        if (o->singleton) {
          body["singleton"] = true;
          // The node retries until the spawn's timeout, and then reports the cause.
          using std::chrono::seconds;
          const auto retries = o->spawn_timeout.count() > 0 ? o->spawn_timeout : seconds(30);
          session.client().set_timeout(retries + session.settings().duration("timeout"));
        }
        if (o->spawn_timeout.count() > 0) body["spawnTimeoutMs"] = o->spawn_timeout.count();
        if (o->wait_interval.count() > 0) body["waitIntervalMs"] = o->wait_interval.count();
        if (o->max_retries > 0) body["maxRetries"] = o->max_retries;
        std::string error;
        if (!o->supervisor.empty()) {
          auto supervisor = json_argument(o->supervisor, error);
          if (!supervisor) return session.usage("--supervisor: " + error);
          body["supervisor"] = std::move(*supervisor);
        }
        for (const std::string& text : o->dependencies) {
          auto dependency = json_argument(text, error);
          if (!dependency) return session.usage("--dependency: " + error);
          body["dependencies"].push_back(std::move(*dependency));
        }
        const Schema& schema = actor_schema();
        return post_object(session, o->placement.empty() ? schema : with_node_column(schema),
                           "/v1/actors", body);
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::unsupported},
  };
}

// Returns the names from the arguments and from the file of -f, which may be empty: a list without
// matches is no error. Without arguments and a file, reports an error.
std::optional<std::vector<std::string>> names_of(Session& session,
                                                 const std::vector<std::string>& given,
                                                 const std::string& file, int& exit) {
  std::vector<std::string> names = given;
  if (!file.empty()) {
    const auto text = read_text_input(file);
    if (!text) {
      exit = session.usage(text.error().message());
      return std::nullopt;
    }
    for (std::string& line : goakt::nonblank_lines(*text))
      names.push_back(from_name_word("@actor", std::move(line)));
  }
  if (!names.empty() || !file.empty()) return names;
  exit = session.usage("NAME is required", "pass names as arguments or in a file with -f");
  return std::nullopt;
}

EachTarget stop_request(const Session& session, bool if_exists) {
  const auto state_of = [](const std::string& name, const char* state) -> Json {
    return {{"name", plain_name(name)}, {"state", state}};
  };
  EachTarget stop{
      .objects = "actors",
      .schema = actor_schema(),
      .request = [plans = if_exists && session.settings().on("dry-run")](
                     const std::string& name) -> goakt::admin::Call {
        // Only for the plan: the response to a change would not tell whether the actor existed.
        return {
            "DELETE", Query(actor_target(name)).add_switch("ifExists", plans).target(), {}, {}, {}};
      },
      .result = [state_of](const std::string& name,
                           const Json&) { return state_of(name, "stopped"); },
      .line =
          [](const Json& actor) {
            return actor.text("state") == "absent" ? actor.text("name") + " does not exist"
                                                   : "stopped " + actor.text("name");
          }};
  if (if_exists)
    stop.accept = [state_of](const std::string& name,
                             const goakt::admin::CallFailure& failure) -> std::optional<Json> {
      // A name is ambiguous if only children of other actors have it.
      if (failure.code != "actor-not-found" && failure.code != "ambiguous-name")
        return std::nullopt;
      return state_of(name, "absent");
    };
  return stop;
}

Command actor_stop_command() {
  struct Options {
    std::vector<std::string> names;
    std::string file;
    bool if_exists = false;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "stop",
      .summary = "Stop actors and their children",
      .http = "DELETE /v1/actors/{name}",
      .examples = {"goaktctl stop order-7", "goaktctl ls tmp- -o name | xargs -r goaktctl stop -y",
                   "goaktctl ls tmp- -o name | goaktctl stop -y -f -"},
      .flags = {{"NAME", &o->names, "names of actors, also in the form actor/NAME", false,
                 "@actor"},
                {"-f,--file", &o->file, "file with one name per line, or - for stdin", false,
                 "@file"},
                {"--if-exists", &o->if_exists, "succeed if the actor does not exist"}},
      .run = [o](Session& session) -> int {
        int exit = Exit::ok;
        const auto names = names_of(session, o->names, o->file, exit);
        if (!names) return exit;
        if (!names->empty()) {
          const std::string first(plain_name(names->front()));
          const std::string what = names->size() == 1 ? first + " and its descendants"
                                                      : with_thousands(names->size()) + " actors";
          if (const auto exit_code = session.confirm("Stop " + what, first)) return *exit_code;
        }
        return change_each(session, *names, stop_request(session, o->if_exists), !o->file.empty());
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::partial},
  };
}

// Completes a command that sends the same POST request for each name. `path` follows the name in
// the target of the request.
Command with_names(Command command, const char* path) {
  auto names = std::make_shared<std::vector<std::string>>();
  command.flags = {
      {"NAME", names.get(), "names of actors, also in the form actor/NAME", true, "@actor"}};
  command.run = [names, path](Session& session) -> int {
    return change_each(session, *names,
                       {.objects = "actors",
                        .schema = actor_schema(),
                        .request = [&](const std::string& name) -> goakt::admin::Call {
                          return {"POST", actor_target(name, path), "{}", "application/json", {}};
                        }});
  };
  command.exits = {Exit::not_found, Exit::conflict, Exit::partial};
  return command;
}

}  // namespace

std::vector<Command> actor_commands() {
  return {
      actor_list_command(),
      actor_get_command(),
      actor_spawn_command(),
      actor_stop_command(),
      with_names({.noun = "restart",
                  .summary = "Restart actors; children they spawned stop",
                  .http = "POST /v1/actors/{name}/restart",
                  .examples = {"goaktctl restart order-7"}},
                 "/restart"),
      with_names({.noun = "suspend",
                  .summary = "Suspend actors until they are reinstated; their messages wait",
                  .http = "POST /v1/actors/{name}/suspend",
                  .examples = {"goaktctl suspend order-7"}},
                 "/suspend"),
      with_names(
          {.noun = "reinstate",
           .summary = "Reinstate suspended actors",
           .http = "POST /v1/actors/{name}/reinstate",
           .examples = {"goaktctl ls --state suspended -o name | xargs -r goaktctl reinstate"}},
          "/reinstate"),
  };
}

}  // namespace goaktctl
