#include "commands/drain.h"
#include "exit_codes.h"
#include "requests/operation.h"
#include "requests/query.h"
#include "requests/simple_command.h"
#include "session.h"

#include <memory>
#include <string>
#include <vector>

namespace goaktctl {

namespace {

const RequestPart kPlacementKind{
    "--kind", "kind", As::path,
    "kind to which the rule applies (default: all kinds without a rule)", "@kind"};

Command move_command() {
  struct Options {
    std::string name, from, to, kind;
    std::int64_t limit = -1;
    bool allow_stop_start = false;
    bool accepts_losses = false;
    bool requires_lossless = false;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "move",
      .summary = "Move an actor, a grain, or those of a node, to another node",
      .http =
          "POST /v1/actors/{name}/move, POST /v1/grains/{kind}/{name}/move, POST "
          "/v1/placement/move",
      .examples = {"goaktctl move order-7 --to n2", "goaktctl move --from n2 --limit 100"},
      .flags = {{"NAME", &o->name, "name of a top-level actor, or KIND/NAME of a grain", false,
                 "@receiver"},
                {"--from", &o->from, "move the actors and grains of this node", false, "@node"},
                {"--kind", &o->kind, "with --from: only actors or grains of this kind", false,
                 "@kind"},
                {"--limit", &o->limit, "with --from: maximum number of actors to move"},
                {"--to", &o->to, "the target node", false, "@node"},
                {"--allow-stop-start", &o->allow_stop_start,
                 "stop an actor and start it on the target node if it cannot be moved live"},
                {"--accept-losses", &o->accepts_losses, kAcceptLossesHelp},
                {"--require-lossless", &o->requires_lossless, kRequireLosslessHelp}},
      .alternatives = {{"NAME"}, {"--from", "--kind", "--limit"}},
      .run = [o](Session& session) -> int {
        Json body = Json::object();
        if (!o->to.empty()) body["to"] = o->to;
        if (o->allow_stop_start) body["allowStopStart"] = true;
        if (o->accepts_losses) body["acceptLosses"] = true;
        if (o->requires_lossless) body["requireLossless"] = true;
        if (is_grain_text(o->name))
          return start_operation(session, grain_target(o->name, "/move"), body);
        if (!o->name.empty())
          return start_operation(session, item_target("/v1/actors", plain_name(o->name), "/move"),
                                 body);
        if (o->from.empty()) return session.usage("NAME or --from is required");
        const std::string from(o->from);
        body["from"] = from;
        if (!o->kind.empty()) body["kind"] = o->kind;
        if (o->limit >= 0) body["limit"] = o->limit;
        const std::string target = "/v1/placement/move";
        if (const auto exit =
                session.confirm_moves("Move actors away from " + from, from, target, body.dump()))
          return *exit;
        return start_operation(session, target, body);
      },
      .exits = {Exit::not_found, Exit::conflict, Exit::wait_timeout, Exit::impossible,
                Exit::partial, Exit::unsupported},
      .takes_node = false,
  };
}

}  // namespace

std::vector<Command> placement_commands() {
  std::vector<Command> commands = make_commands({
      {
          .noun = "placement",
          .verb = "set",
          .summary = "Change the given fields of the placement rule for a kind",
          .method = "PATCH",
          .path = "/v1/placement/{kind}",
          .example = "goaktctl placement set --kind order --strategy least-load",
          .parts =
              {kPlacementKind,
               {"--strategy", "strategy", As::text,
                "strategy: rr, random, local, least-load, weighted or hash",
                "rr|random|local|least-load|weighted|hash"},
               {"--role", "role", As::text, "only nodes with this role"},
               {"--exclude", "exclude", As::list,
                "node that is not chosen; repeatable; replaces the list", "@node"},
               {"--prefer-node-zone", "preferNodeZones", As::list,
                "node zone that is chosen while it can be; repeatable; replaces the list",
                "@node-zone"},
               {"--exclude-node-zone", "excludeNodeZones", As::list,
                "node zone that is not chosen; repeatable; replaces the list", "@node-zone"},
               {"--spread-node-zones", "spreadNodeZones", As::on,
                "give each node zone the same share of the kind"},
               {"--reset", "reset", As::list, "field that returns to its default; repeatable",
                "strategy|role|exclude|preferNodeZones|excludeNodeZones|spreadNodeZones"},
               {"--force", "force", As::on,
                "accept an unknown node, node zone or kind, or a rule that no member satisfies"},
               {"--if-version", "version", As::if_match,
                "fail unless this is the current version of the rule"}},
          .prints = "placement",
      },
      {
          .noun = "placement",
          .verb = "unset",
          .summary = "Remove a placement rule and return to the default",
          .method = "DELETE",
          .path = "/v1/placement/{kind}",
          .example = "goaktctl placement unset --kind order",
          .parts = {kPlacementKind},
          .prints = "placement",
      },
      {
          .noun = "placement",
          .verb = "explain",
          .summary = "Show for each node whether something may run there, and why",
          .method = "GET",
          .path = "/v1/placement/explain/{target}",
          .example = "goaktctl placement explain order-7",
          .parts = {{"TARGET", "target", As::path,
                     "name of an actor, KIND/NAME of a grain, or kind/KIND", "@receiver"}},
          .prints = "verdict",
          .exits = {Exit::not_found},
      },
      {
          .noun = "placement",
          .verb = "rebalance",
          .summary = "Move actors and grains to even out their counts or their work",
          .method = "POST",
          .path = "/v1/placement/rebalance",
          .example = "goaktctl placement rebalance --limit 100",
          .parts =
              {{"--by", "by", As::text, "what to even out: count or work (default: count)",
                "count|work"},
               {"--kind", "kind", As::text, "only actors of this kind", "@kind"},
               {"--limit", "maxMoves", As::number, "maximum number of actors to move"},
               {"--tolerance", "tolerance", As::text,
                "difference in count, or in utilization, that is tolerated (default: 10%)"},
               {"--min-age", "minAgeMs", As::time,
                "do not move actors that have started or moved within this time (default: 60s)"},
               {"--concurrency", "concurrency", As::number,
                "maximum number of actors that move at the same time"},
               {"--accept-losses", "acceptLosses", As::on, kAcceptLossesHelp},
               {"--require-lossless", "requireLossless", As::on, kRequireLosslessHelp}},
          .confirms = true,
          .exits = {Exit::conflict, Exit::wait_timeout, Exit::impossible, Exit::partial},
      },
      {
          .noun = "placement",
          .verb = "pin",
          .summary = "Pin an actor or a grain to a node",
          .method = "PUT",
          .path = "/v1/placement/pins/{actor}",
          .example = "goaktctl placement pin order-7 n2",
          .parts = {{"NAME", "actor", As::path, "name of the actor, or KIND/NAME of the grain",
                     "@receiver"},
                    {"NODE", "node", As::text, "the node on which it is to stay", "@node"},
                    {"--force", "force", As::on, "pin it even if the node lacks its kind or role"}},
          .prints = "placement",
      },
      {
          .noun = "placement",
          .verb = "unpin",
          .summary = "Remove the pin of an actor or a grain",
          .method = "DELETE",
          .path = "/v1/placement/pins/{actor}",
          .example = "goaktctl placement unpin order-7",
          .parts = {{"NAME", "actor", As::path, "name of the actor, or KIND/NAME of the grain",
                     "@receiver"}},
          .prints = "placement",
      },
  });
  commands.insert(commands.begin(), move_command());
  return commands;
}

}  // namespace goaktctl
