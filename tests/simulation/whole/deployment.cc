#include "tests/simulation/whole/deployment.h"

#include "goakt/base/async/strand.h"
#include "goakt/cluster/members/current_view.h"
#include "goakt/cluster/placement/io/current_rules.h"
#include "goakt/cluster/placement/io/relocation_service.h"
#include "goakt/node/cluster_services.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/findings/checks.h"
#include "goakt/server/admin/findings/failure_history.h"
#include "tests/simulation/whole/history.h"
#include "tests/whole/application/application.h"
#include "whole.pb.h"

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <utility>

namespace sim::features {

using namespace std::chrono_literals;

namespace {

goakt::TestClusterOptions options_of_nodes(Machine big_node, std::ostream* history) {
  goakt::TestClusterOptions options{
      .settings = {{"state.event-retention", "10m"}, {"cluster.app-version", "1"}},
      .log = logger_of(history)};
  for (Machine node = 0; node < Deployment::kMaxNodes; ++node)
    options.node_settings[node].emplace_back("node.name", "n" + std::to_string(node));
  options.node_settings[big_node].emplace_back("cluster.roles", whole::kBigRole);
  return options;
}

// Runs the checks of goaktd that need neither gossip nor sockets.
std::string check_workload(Process& process) {
  const goakt::operations::LocalNode node(process.kit().system(), process.kinds(),
                                          *process.services().view(), {}, nullptr);
  const goakt::operations::Lifecycle lifecycle;
  const goakt::operations::Health health(node, lifecycle, process.application());
  goakt::admin::FailureHistory failures;
  // Only the successes of the other members can refute kind_broken, and this node cannot ask them.
  for (const goakt::admin::Finding& finding :
       goakt::admin::run_standalone_checks(node, health, failures))
    if (finding.info().severity == goakt::admin::Severity::critical &&
        finding.kind != goakt::admin::FindingKind::kind_broken)
      return std::string(finding.info().name);
  return process.services().relocator()->status(0).waiting > 0 ? "waiting" : "";
}

}  // namespace

Deployment::Deployment(std::uint64_t seed, std::ostream* history)
    : big_node(goakt::Rng(seed).below(3)),
      cluster(seed, options_of_nodes(big_node, history),
              [this](goakt::Plugin& plugin) {
                whole::register_application(plugin);
                travellers.register_kinds(plugin);
              }),
      verdict(world.clock(), history) {
  // A grain fails when it is fenced, for example. The probes judge the effects.
  cluster.node(0).allow_failures();
}

Deployment::~Deployment() {
  world.close();
  for (Machine node = 0; node < cluster.size(); ++node) process(node).crash();
}

std::vector<Machine> Deployment::serving() {
  std::vector<Machine> nodes;
  for (Machine node = 0; node < cluster.size(); ++node)
    if (cluster.is_up(node) && !process(node).is_frozen() && !retired.contains(node))
      nodes.push_back(node);
  return nodes;
}

goakt::GrainId Deployment::prober_of(Machine node) {
  if (std::ranges::count(probed_, &process(node)) == 0) probed_.push_back(&process(node));
  return goakt::GrainId(
      whole::kProberKind,
      std::to_string(std::ranges::find(probed_, &process(node)) - probed_.begin()));
}

bool Deployment::start_application() {
  const std::vector<Machine> nodes = serving();
  if (nodes.empty()) return false;
  const auto outcome = std::make_shared<std::optional<bool>>();
  cluster.node(nodes[0]).system().ask_async(
      prober_of(nodes[0]), whole::Setup(), 10s,
      [outcome](goakt::Result<goakt::Message> reply) { *outcome = reply.has_value(); });
  world.run_until([&] { return outcome->has_value(); }, 10s);
  return outcome->value_or(false) && travellers.spawn(*this);
}

void Deployment::set_rules() {
  const auto change = [this](goakt::cluster::PlacementRules& rules) {
    rules.set_policy(std::string(whole::kPlacedKind), {.role = std::string(whole::kBigRole)});
    rules.schedules["beat"] = {.target = "grain/" + std::string(whole::kWitnessKind) + "/schedule",
                               .at_ms = world.clock().wall().time_since_epoch() / 1ms,
                               .every_ms = 2'000,
                               .type = "whole.Beat"};
    return true;
  };
  const auto strand = std::make_shared<goakt::coro::Strand>(
      world.clock(), [this](Duration delay, auto task) { world.after(delay, std::move(task)); });
  bool is_set = false;
  strand->serve<bool>([&](goakt::Result<bool> result) { is_set = result.has_value(); },
                      [&] { return process(0).services().rules().apply(change); });
  world.run_until([&] { return is_set; }, 10s);
  strand->close();
  if (!is_set) cluster.fail("the rules cannot be set");
}

std::string Deployment::check() {
  if (serving().empty()) return "responds";
  for (Machine node = 0; node < cluster.size(); ++node) {
    if (!cluster.is_up(node) || process(node).is_frozen()) continue;
    std::string finding = check_members(node);
    if (finding.empty()) finding = check_workload(process(node));
    if (!finding.empty()) return finding;
  }
  return {};
}

// Stands for the checks that use gossip and sockets, which the scenario check-names-faults of
// ../goaktd runs. It uses only what the node has noticed itself, so a fault that no node notices
// excuses nothing. A retired node that is down is no finding, as after `goaktctl node forget`.
std::string Deployment::check_members(Machine node) {
  const goakt::cluster::ClusterView view = process(node).services().view()->get();
  for (const goakt::cluster::Member& member : view.members()) {
    const auto is_forgotten = [&](Machine other) {
      return !cluster.is_up(other) && member.address().text() == goakt::testkit::address_of(other);
    };
    if (member.has_failed() && std::ranges::none_of(retired, is_forgotten)) return "failed";
    if (member.standing == goakt::cluster::Standing::no_session) return "paused";
  }
  return process(node).is_paused() ? "store" : "";
}

}  // namespace sim::features
