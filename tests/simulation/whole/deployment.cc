#include "tests/simulation/whole/deployment.h"

#include "goakt/base/async/strand.h"
#include "goakt/cluster/placement/io/relocation_service.h"
#include "goakt/cluster/placement/io/shared_rules.h"
#include "goakt/node/cluster_services.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/findings/checks.h"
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
  for (const goakt::admin::Finding& finding : goakt::admin::run_standalone_checks(node, health))
    if (finding.info().severity == goakt::admin::Severity::critical)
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
    std::string finding = check_links(node);
    if (finding.empty() && cluster.is_up(node)) finding = check_workload(process(node));
    if (!finding.empty()) return finding;
  }
  return {};
}

// Stands for the checks that use gossip and sockets. A retired node that is down is no finding, as
// after `goaktctl node forget`.
std::string Deployment::check_links(Machine node) {
  if (!cluster.is_up(node)) return retired.contains(node) ? "" : "failed";
  for (Machine other = 0; other < cluster.size(); ++other)
    if (cluster.is_up(other) && !world.are_connected(node, other)) return "port";
  return world.are_connected(node, goakt::testkit::kRegistryServer) ? "" : "store";
}

}  // namespace sim::features
