#include "exit_codes.h"
#include "requests/simple_command.h"

namespace goaktctl {

namespace {

const RequestPart kMoveTo{"--to", "to", As::text, "id of the target node", "@node"};
const RequestPart kStopStart{
    "--allow-stop-start", "allowStopStart", As::on,
    "stop the actor and start it on the target node if it cannot be moved live"};
const RequestPart kOfKind{"--kind", "kind", As::text, "only actors of this kind", "@kind"};
const RequestPart kMaxMoves{"--max-moves", "maxMoves", As::number,
                            "maximum number of actors to move"};
const RequestPart kTolerance{"--tolerance", "tolerance", As::text,
                             "difference in load that is tolerated (default: 10%)"};
const RequestPart kMinAge{
    "--min-age", "minAgeMs", As::time,
    "spare actors that have started or moved within this time (default: 60s)"};
const RequestPart kPlacementKind{
    "--kind", "kind", As::path,
    "kind to which the rule applies (default: all kinds without a rule)", "@kind"};

}  // namespace

std::vector<Command> placement_commands() {
  return make_commands({
      {
          .noun = "actor",
          .verb = "move",
          .summary = "Move an actor to another node",
          .method = "POST",
          .path = "/v1/actors/{name}/move",
          .example = "goaktctl actor move order-7 --to 10.0.0.4:3320",
          .parts = {{"NAME", "name", As::path, "name of a top-level actor", "@actor"},
                    kMoveTo,
                    kStopStart},
          .exits = {Exit::not_found, Exit::conflict, Exit::wait_timeout, Exit::impossible},
      },
      {
          .noun = "placement",
          .verb = "get",
          .summary = "Show the placement rules",
          .method = "GET",
          .path = "/v1/placement",
          .example = "goaktctl placement get",
          .parts = {{"--kind", "kind", As::query, "only rules for this kind", "@kind"}},
          .prints = "placement",
      },
      {
          .noun = "placement",
          .verb = "set",
          .summary = "Set the placement rule for new actors",
          .method = "PUT",
          .path = "/v1/placement/{kind}",
          .example = "goaktctl placement set --kind order --strategy least-load",
          .parts = {kPlacementKind,
                    {"--strategy", "strategy", As::text,
                     "strategy: rr, random, local, least-load or weighted",
                     "rr|random|local|least-load|weighted"},
                    {"--role", "role", As::text, "only nodes with this role"},
                    {"--exclude", "exclude", As::list, "node that is never chosen; repeatable",
                     "@node"},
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
          .verb = "plan",
          .summary = "Show what a rebalance would move",
          .method = "POST",
          .path = "/v1/placement/rebalance?dryRun=true",
          .example = "goaktctl placement plan",
          .parts = {kOfKind, kMaxMoves, kTolerance, kMinAge},
      },
      {
          .noun = "placement",
          .verb = "rebalance",
          .summary = "Balance the load of the nodes by moving actors and grains",
          .method = "POST",
          .path = "/v1/placement/rebalance",
          .example = "goaktctl placement rebalance --max-moves 100",
          .parts = {kOfKind,
                    kMaxMoves,
                    kTolerance,
                    kMinAge,
                    {"--concurrency", "concurrency", As::number,
                     "maximum number of actors that move at the same time"}},
          .confirms = true,
          .exits = {Exit::conflict, Exit::wait_timeout, Exit::impossible, Exit::partial},
      },
      {
          .noun = "placement",
          .verb = "move",
          .summary = "Move actors away from a node",
          .method = "POST",
          .path = "/v1/placement/move",
          .example = "goaktctl placement move --from 10.0.0.4:3320 --limit 100",
          .parts = {{"--from", "from", As::text, "node that currently hosts the actors", "@node"},
                    kMoveTo,
                    kOfKind,
                    {"--limit", "limit", As::number, "maximum number of actors to move"},
                    kStopStart},
          .confirms = true,
          .exits = {Exit::not_found, Exit::conflict, Exit::wait_timeout, Exit::impossible,
                    Exit::partial},
      },
      {
          .noun = "placement",
          .verb = "pin",
          .summary = "Pin an actor to a node",
          .method = "PUT",
          .path = "/v1/placement/pins/{actor}",
          .example = "goaktctl placement pin order-7 10.0.0.4:3320",
          .parts = {{"NAME", "actor", As::path, "name of the actor", "@actor"},
                    {"NODE", "node", As::text, "id of the node", "@node"}},
          .prints = "placement",
      },
      {
          .noun = "placement",
          .verb = "unpin",
          .summary = "Remove the pin of an actor",
          .method = "DELETE",
          .path = "/v1/placement/pins/{actor}",
          .example = "goaktctl placement unpin order-7",
          .parts = {{"NAME", "actor", As::path, "name of the actor", "@actor"}},
          .prints = "placement",
      },
  });
}

}  // namespace goaktctl
