#include "command.h"
#include "exit_codes.h"
#include "node_flag.h"
#include "output/text.h"
#include "requests/nodes.h"
#include "requests/query.h"
#include "requests/simple_command.h"
#include "session.h"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

// Commands for clusters. Except for `check`, a node that runs alone responds with the problem
// "not-clustered", and goaktctl exits with 13.

namespace goaktctl {

namespace {

// Returns for example "port: b does not respond to map on port 3320 (seen by a, c)".
std::string finding_line(const Json& finding) {
  std::string observers;
  for (const Json& node : finding.items("nodes"))
    observers += (observers.empty() ? "" : ", ") + node.text();
  return printable(finding.text("check") + ": " + finding.text("detail")) + " (seen by " +
         printable(observers) + ")\n";
}

// Lines for people: the verdict, each finding above its consequences, and a remedy after the
// findings of each kind.
std::string check_text(const Json& check) {
  const auto findings = check.items("findings");
  std::string text = !check.is_true("healthy") ? "UNHEALTHY\n"
                     : findings.empty()        ? "healthy\n"
                                               : "healthy, with warnings\n";
  const std::string margin(12, ' ');
  for (std::size_t i = 0; i < findings.size(); ++i) {
    const Json& finding = findings[i];
    text += finding.text("severity") == "warning" ? "  warning   " : "  critical  ";
    text += finding_line(finding);
    for (const Json& consequence : finding.items("consequences"))
      text += margin + "  " + finding_line(consequence);
    if (i + 1 == findings.size() || findings[i + 1].text("check") != finding.text("check"))
      text += margin + "remedy: " + printable(finding.text("remedy")) + "\n";
  }
  return text;
}

// Lines for people: "members:  3 active, 1 failed".
std::string status_text(const Json& cluster) {
  std::string members;
  const Json* const counts = cluster.find("members");
  for (const auto& [state, count] : counts ? counts->members() : std::span<const Json::Member>())
    if (count.count().value_or(0) > 0)
      members += (members.empty() ? "" : ", ") + cell_text(count) + " " + printable(state);
  const std::string node = cluster.text("node");
  const std::string leader = cluster.text("leader");
  std::string text = "system:   " + printable(cluster.text("system", "-")) + "\n";
  text += "node:     " + printable(node) + "\n";
  std::string obstacles;
  for (const Json& obstacle : cluster.items("notReady"))
    obstacles += (obstacles.empty() ? "NO, " : "; ") + printable(obstacle.text());
  text += "ready:    " + (obstacles.empty() ? "yes" : obstacles) + "\n";
  text += "leader:   " + (leader.empty() ? "none" : printable(leader)) +
          (leader == node ? " (this node)" : "") + "\n";
  text += "members:  " + members + "\n";
  text += std::string("quorum:   ") + (cluster.is_true("hasQuorum") ? "yes" : "NO") + ", " +
          cell_at(cluster, "quorum") + " required\n";
  if (const Json* const split = cluster.find("splitBrain"))
    text += "resolver: " + printable(split->text("strategy")) + ", " +
            printable(split->text("detail")) + "\n";
  if (const Json* const lease = cluster.find("storeLease")) {
    const std::string reason = printable(lease->text("reason"));
    text += std::string("lease:    ") + (lease->is_true("held") ? "held" : "NOT HELD") +
            ", epoch " + cell_at(*lease, "epoch") + (reason.empty() ? "" : ": " + reason) + "\n";
  }
  return text;
}

// A standalone node has no summary. That is no error, because it can still be checked.
std::optional<Json> get_summary(Session& session, int& exit) {
  auto answer = session.client().get(session.with_node("/v1/cluster"));
  if (!answer && answer.error().code == "not-clustered") return std::nullopt;
  return session.document(std::move(answer), exit);
}

// Prints the result of the checks. The exit code tells whether the cluster is healthy.
Command cluster_check_command() {
  struct Options {
    std::int64_t members = 0;
    bool no_drains = false;
    bool summary = false;
    std::chrono::milliseconds settled{0};
    std::string dead_letters;
    std::string fail_on = "critical";
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "cluster",
      .verb = "check",
      .summary = "Check the health of the cluster; exits with 11 if a finding is critical",
      .http = "GET /v1/cluster/check, GET /v1/cluster",
      .examples = {"goaktctl cluster check", "goaktctl cluster check --min-members 3 --settled 10s",
                   "goaktctl cluster check --fail-on warning", "goaktctl cluster check --summary"},
      .flags = {{"--summary", &o->summary,
                 "also show the readiness, leader, members, quorum and store lease as the node "
                 "sees them"},
                {"--fail-on", &o->fail_on,
                 "lowest severity that fails the check: critical or warning", false,
                 "critical|warning"},
                {"--min-members", &o->members, "minimum number of members"},
                {"--no-drains", &o->no_drains, "fail if a node is being drained"},
                {"--settled", &o->settled,
                 "time for which no member may have joined, left or failed"},
                {"--max-dead-letters-rate", &o->dead_letters,
                 "maximum number of dead letters per second"}},
      .run = [o](Session& session) -> int {
        if (o->fail_on != "critical" && o->fail_on != "warning")
          return session.usage("--fail-on must be critical or warning, not " +
                               printable(o->fail_on));
        Query query("/v1/cluster/check");
        if (o->members > 0) query.add("minMembers", o->members);
        query.add_switch("noDrains", o->no_drains);
        if (o->settled.count() > 0) query.add("settledMs", o->settled.count());
        query.add("maxDeadLettersRate", o->dead_letters);
        int exit = Exit::ok;
        const auto cluster = o->summary ? get_summary(session, exit) : std::nullopt;
        if (exit != Exit::ok) return exit;
        // The summary comes first, because it is needed most when the check itself times out.
        if (cluster && session.out().is_plain_table()) {
          session.out().raw(status_text(*cluster) + "\n");
          if (!session.out().flush()) return Exit::broken_pipe;
        }
        // Each member needs up to four seconds to find out which others do not respond.
        session.client().set_timeout(
            std::max(session.settings().duration("timeout"), std::chrono::milliseconds(6'000)));
        auto answer = session.get(query.target(), exit);
        if (!answer) return exit;
        if (cluster) answer->set("cluster", *cluster);
        if (session.out().is_plain_table())
          session.out().raw(check_text(*answer));
        else
          session.out().document(*answer);
        const bool passes = o->fail_on == "warning" ? answer->items("findings").empty()
                                                    : answer->is_true("healthy");
        return passes ? Exit::ok : Exit::unhealthy;
      },
      .exits = {Exit::unhealthy, Exit::unsupported},
      .prints = Prints::document,
  };
}

Command down_unreachable_command() {
  return {
      .noun = "cluster",
      .verb = "down-unreachable",
      .summary =
          "Resolve a split brain in favour of this side; the unreachable members must be down",
      .http = "POST /v1/cluster/down-unreachable",
      .examples = {"goaktctl cluster down-unreachable",
                   "goaktctl cluster down-unreachable --dry-run"},
      .run = [](Session& session) -> int {
        // Each side of the split has a leader, and the side that responds continues.
        if (session.node().empty() || session.node() == "leader")
          if (const auto refused = require_one_endpoint(session)) return *refused;
        if (const auto refused =
                session.confirm("continue without the unreachable members", "unreachable"))
          return *refused;
        int exit = Exit::ok;
        const auto downed = session.post("/v1/cluster/down-unreachable", Json::object(), exit);
        if (downed) session.out().document(*downed);
        return exit;
      },
      .exits = {Exit::unsupported},
      .prints = Prints::document,
  };
}

// Lists the partitions of the distributed map. Each is described by its owner, which alone knows
// the number of entries.
Command partitions_command() {
  struct Options {
    std::string name;
    bool moving = false;
  };

  auto o = std::make_shared<Options>();
  return {
      .noun = "cluster",
      .verb = "partitions",
      .summary = "List the partitions of the actor registry, their owners and backups",
      .http = "GET /v1/partitions",
      .examples = {"goaktctl cluster partitions", "goaktctl cluster partitions --actor order-7",
                   "goaktctl cluster partitions --moving -o json"},
      .flags = {{"--actor", &o->name, "only the partition that has the name of this actor", false,
                 "@actor"},
                {"--moving", &o->moving, "only partitions whose entries are being moved"}},
      .run = [o](Session& session) -> int {
        Query query("/v1/partitions");
        query.add("actor", plain_name(o->name)).add_switch("moving", o->moving);
        query.add_switch("owned", true);
        int exit = Exit::ok;
        const std::string owner = session.node().empty() ? "all" : session.node();
        const auto responses = get_from_nodes(session, std::move(query), {owner}, exit);
        if (!responses) return exit;
        std::vector<Json> partitions = responses->items();
        std::sort(partitions.begin(), partitions.end(), [](const Json& a, const Json& b) {
          return a.count("id").value_or(0) < b.count("id").value_or(0);
        });
        session.out().list(schema_of("partition"), partitions);
        if (!responses->missing.empty()) to_stderr(missing_text(*responses));
        return exit;
      },
      .exits = {Exit::partial, Exit::unsupported},
      .merges_nodes = true,
  };
}

Command discovery_command() {
  return {
      .noun = "cluster",
      .verb = "discovery",
      .summary = "Show how a node finds the other members: providers, addresses and errors",
      .http = "GET /v1/discovery",
      .examples = {"goaktctl cluster discovery", "goaktctl cluster discovery -o json"},
      .run = [](Session& session) -> int {
        int exit = Exit::ok;
        const auto providers = session.get("/v1/discovery", exit);
        if (providers) session.out().list(schema_of("provider"), providers->items("items"));
        return exit;
      },
      .exits = {Exit::unsupported},
  };
}

std::vector<Command> simple_commands() {
  return make_commands({
      {
          .noun = "cluster",
          .verb = "upgrade-order",
          .summary = "List the members in the order in which to replace them, the leader last",
          .method = "GET",
          .path = "/v1/cluster/upgrade-order",
          .example = "goaktctl cluster upgrade-order --app-version 1.5.0",
          .parts = {{"--app-version", "appVersion", As::query,
                     "omit the members that already have this cluster.app-version"}},
          .prints = "node",
          .columns = {"name", "state", "leader", "roles", "impl", "appVersion"},
      },
  });
}

}  // namespace

std::vector<Command> cluster_commands() {
  std::vector<Command> commands = {cluster_check_command(), partitions_command(),
                                   down_unreachable_command(), discovery_command()};
  for (Command& command : simple_commands()) commands.push_back(std::move(command));
  return commands;
}

}  // namespace goaktctl
