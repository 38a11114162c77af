#include "command.h"
#include "exit_codes.h"
#include "requests/each_target.h"
#include "requests/nodes.h"
#include "requests/paging.h"
#include "requests/query.h"
#include "requests/watch.h"
#include "session.h"

#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

namespace goaktctl {

namespace {

std::string data_target(const std::string& key) {
  return item_target("/v1/data", key);
}

Command data_list_command() {
  auto prefix = std::make_shared<std::string>();
  auto paging = std::make_shared<Paging>(Paging{.order = "id"});
  return {
      .noun = "data",
      .verb = "list",
      .summary = "List the keys of replicated data; copies with the same hash have converged",
      .http = "GET /v1/data",
      .examples = {"goaktctl data list", "goaktctl data list online --node all"},
      .flags = with_list_flags({{"PREFIX", prefix.get(), "only keys that begin with this text"}},
                               *paging),
      .nodes = several_nodes(paging->nodes, DefaultNodes::endpoint),
      .run = [prefix, paging](Session& session) -> int {
        return print_pages(session, schema_of("data"), Query("/v1/data").add("prefix", *prefix),
                           *paging);
      },
      .exits = {Exit::partial},
  };
}

Command data_get_command() {
  struct Options {
    std::string key;
    bool watch = false;
    std::chrono::milliseconds interval{2'000};
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "data",
      .verb = "get",
      .summary = "Show the value that a node has for a key",
      .http = "GET /v1/data/{key}",
      .examples = {"goaktctl data get online", "goaktctl data get online --jq .value",
                   "goaktctl data get online -w"},
      .flags = {{"KEY", &o->key, "the key", true, "@data"},
                {"-w,--watch", &o->watch, "refresh until interrupted"},
                interval_flag(o->interval)},
      .run = [o](Session& session) -> int {
        const Schema& schema = schema_of("data");
        const std::string target = data_target(o->key);
        const auto describe = [&](const Json& key) {
          const Json* const value = key.find("value");
          return session.out().table(schema, std::span(&key, 1)) + "\n" +
                 (value != nullptr ? value->dump(2) : "null") + "\n";
        };
        const bool is_plain = session.out().is_plain_table();
        if (o->watch && !is_plain) return watch_object(session, schema, o->interval, target);
        if (o->watch)
          return watch_text(session, o->key, o->interval, [&](int& exit) {
            const auto key = session.get(target, exit);
            return key ? std::optional(describe(*key)) : std::nullopt;
          });
        int exit = Exit::ok;
        const auto key = session.get(target, exit);
        if (key && is_plain)
          session.out().raw(describe(*key));
        else if (key)
          session.out().object(schema, *key);
        return exit;
      },
      .exits = {Exit::not_found},
  };
}

Command data_delete_command() {
  auto keys = std::make_shared<std::vector<std::string>>();
  return {
      .noun = "data",
      .verb = "delete",
      .summary =
          "Delete keys on all nodes; their updates fail until replication.tombstone-ttl ends",
      .http = "DELETE /v1/data/{key}",
      .examples = {"goaktctl data delete online -y"},
      .flags = {{"KEY", keys.get(), "the keys", true, "@data"}},
      .run = [keys](Session& session) -> int {
        const std::string first(keys->front());
        const std::string what =
            keys->size() == 1 ? "the key " + first : std::to_string(keys->size()) + " keys";
        if (const auto exit = session.confirm("Delete " + what, first)) return *exit;
        return change_each(session, *keys,
                           {.objects = "keys",
                            .schema = schema_of("data"),
                            .request = [](const std::string& key) -> goakt::admin::Call {
                              return {"DELETE", data_target(key), {}, {}, {}};
                            },
                            .line = [](const Json& key) { return "deleted " + key.text("id"); }});
      },
      .exits = {Exit::not_found, Exit::partial},
  };
}

}  // namespace

std::vector<Command> data_commands() {
  return {data_list_command(), data_get_command(), data_delete_command()};
}

}  // namespace goaktctl
