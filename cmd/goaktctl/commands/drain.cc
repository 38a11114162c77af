#include "commands/drain.h"

#include "command.h"
#include "exit_codes.h"
#include "output/text.h"
#include "requests/operation.h"
#include "requests/query.h"
#include "requests/simple_command.h"
#include "session.h"

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <variant>
#include <vector>

// Commands that take a node out of service.

namespace goaktctl {

namespace {

const RequestPart kNodeArgument{"NODE", "node", As::path, "the node to drain", "@node"};
const RequestPart kReason{"--reason", "reason", As::text, "reason, shown to other operators"};
const RequestPart kRequireLossless{"--require-lossless", "requireLossless", As::on,
                                   kRequireLosslessHelp};

// A drain is an operation: finds the one that runs for the node and cancels it.
int cancel_drain(Session& session, const std::string& node) {
  int exit = Exit::ok;
  if (!session.get("/v1/cluster", exit)) return exit;  // reports that the node is not clustered
  Query query("/v1/operations?type=node.drain&running=true");
  const auto list = session.get(query.add("node", node).target(), exit);
  if (!list) return exit;
  const auto drains = list->items("items");
  if (drains.empty())
    return session.fail(Exit::not_found, "operation-not-found",
                        "node " + printable(node) + " is not being drained");
  auto cancelled = session.post(item_target("/v1/operations", drains[0].text("id"), "/cancel"),
                                Json::object(), exit);
  if (!cancelled) return exit;
  // The moves in progress end first.
  if (const int waited = await_operation(session, *cancelled); !is_finished(*cancelled))
    return waited;
  session.out().object(schema_of("op"), *cancelled);
  return exit;
}

template <class Value>
Value* target_of(const Command& command, std::string_view name) {
  return std::get<Value*>(std::ranges::find(command.flags, name, &Flag::names)->target);
}

// Adds --no-move to `drain`. The admin API has a separate route for leaving without a drain.
void add_no_move_flag(Command& drain) {
  auto skips_moves = std::make_shared<bool>();
  drain.flags.push_back(Flag{"--no-move", skips_moves.get(),
                             "with --leave: leave at once, without moving actors first"}
                            .needing({"--leave"})
                            .excluding({"--deadline", "--actor-grace", "--concurrency", "--to",
                                        "--keep-cordoned", "--force"}));
  drain.http = "POST /v1/nodes/{node}/drain, POST /v1/nodes/{node}/leave";
  drain.run = [skips_moves, node = target_of<std::string>(drain, "NODE"),
               reason = target_of<std::string>(drain, "--reason"),
               leaves = target_of<bool>(drain, "--leave"),
               is_lossless = target_of<bool>(drain, "--require-lossless"),
               accepts_losses = target_of<bool>(drain, "--accept-losses"),
               start = std::move(drain.run)](Session& session) -> int {
    if (!*skips_moves) return start(session);
    if (!*leaves) return session.usage("--no-move requires --leave");
    Json body = Json::object();
    if (!reason->empty()) body["reason"] = *reason;
    body["drain"] = false;
    if (*is_lossless) body["requireLossless"] = true;
    if (*accepts_losses) body["acceptLosses"] = true;
    const std::string target = item_target("/v1/nodes", *node, "/leave");
    if (const auto exit = session.confirm_moves("leave " + *node, *node, target, body.dump()))
      return *exit;
    return start_operation(session, target, body);
  };
}

// Adds --cancel as an alternative to all other flags of `drain`.
void add_cancel_flag(Command& drain) {
  auto cancels = std::make_shared<bool>();
  drain.alternatives = {{"--cancel"}, {}};
  for (const Flag& flag : drain.flags)
    if (!flag.is_argument()) drain.alternatives.back().push_back(flag.names);
  drain.flags.push_back(
      {"--cancel", cancels.get(),
       "cancel the drain of the node; actors that have moved stay where they are"});
  drain.adjust = [cancels](Uses& uses) { uses.detaches = !*cancels; };
  drain.examples.emplace_back("goaktctl drain n2 --cancel");
  drain.run = [cancels, node = target_of<std::string>(drain, "NODE"),
               start = std::move(drain.run)](Session& session) -> int {
    return *cancels ? cancel_drain(session, *node) : start(session);
  };
}

std::vector<RequestPart> drain_parts() {
  std::vector<RequestPart> parts = {kNodeArgument, kReason};
  for (const RequestPart& option : drain_options()) parts.push_back(option);
  parts.insert(
      parts.end(),
      {{"--to", "to", As::list, "target nodes (default: all others); repeatable", "@node"},
       {"--leave", "leave", As::on, "leave the cluster and stop the node afterwards"},
       {"--keep-cordoned", "keepCordoned", As::unless, "keep the node cordoned if the drain fails"},
       {"--force", "force", As::on,
        "skip the checks, override pins and policies, and leave even if actors remain"}});
  return parts;
}

}  // namespace

std::vector<RequestPart> drain_options() {
  return {{"--deadline", "deadlineMs", As::time, "timeout of the whole drain"},
          {"--actor-grace", "actorGraceMs", As::time,
           "time for an actor to finish its current message"},
          {"--concurrency", "concurrency", As::number,
           "maximum number of actors that move at the same time"},
          {"--accept-losses", "acceptLosses", As::on, kAcceptLossesHelp},
          kRequireLossless};
}

std::vector<Command> drain_commands() {
  std::vector<Command> commands = make_commands({
      {
          .noun = "drain",
          .summary = "Drain a node: move its actors to other nodes",
          .method = "POST",
          .path = "/v1/nodes/{node}/drain",
          .example = "goaktctl drain n2 --deadline 5m --leave",
          .parts = drain_parts(),
          .confirms = true,
          .moves = true,
          .exits = {Exit::not_found, Exit::conflict, Exit::wait_timeout, Exit::impossible,
                    Exit::partial},
      },
      {
          .noun = "node",
          .verb = "forget",
          .summary = "Remove a failed node from the list of members",
          .method = "POST",
          .path = "/v1/nodes/{node}/forget",
          .example = "goaktctl node forget node-c",
          .parts = {{"NODE", "node", As::path, "the failed node", "@node"}},
          .prints = "node",
          .exits = {Exit::not_found, Exit::conflict},
      },
  });
  Command& drain = *std::ranges::find(commands, std::string_view("drain"), &Command::noun);
  add_no_move_flag(drain);
  add_cancel_flag(drain);
  return commands;
}

}  // namespace goaktctl
