#include "goakt/rest/gateway/readiness.h"

#include "goakt/actor/durability/state_access.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/members/split_brain_resolver.h"
#include "goakt/maintenance/maintenance.h"
#include "goakt/node/node.h"
#include "goakt/plugin/application.h"
#include "goakt/state/client.h"

#include <algorithm>

namespace goakt::rest {

std::vector<Check> check_readiness(node::Node& node) {
  const bool running = node.system().is_running();
  const bool stops = node.has_started();
  std::vector<Check> checks = {{"actor-system", running,
                                stops ? Problem::stopping : Problem::starting,
                                running ? ""
                                : stops ? "the node is stopping"
                                        : "the node is starting"}};
  if (const auto* cluster = node.cluster()) {
    checks.push_back({"quorum", cluster->has_quorum(), Problem::no_quorum,
                      std::to_string(cluster->size()) + " of " + std::to_string(cluster->quorum()) +
                          " members"});
    if (const std::string links = cluster->isolation(); !links.empty())
      checks.push_back(
          {"links", false, Problem::no_quorum,
           "this node has isolated itself, because links to other members are broken: " + links});
  }
  auto* const resolver = node.cluster() != nullptr ? node.cluster()->resolver() : nullptr;
  if (const Status active = resolver != nullptr && running ? resolver->check() : Status(); !active)
    checks.push_back({"split-brain", false, Problem::no_quorum, active.error().message()});
  else if (node.is_paused())
    checks.push_back({"names", false, Problem::no_quorum,
                      "the store of names does not respond; the actors of this node are paused"});
  if (const state::Client* const database = state_client(node.system())) {
    const Status health = database->readiness();
    checks.push_back({"state-store", health.has_value(), Problem::state_unavailable,
                      health ? "" : health.error().message()});
  }
  if (maintenance::Maintenance* const maintenance = node.maintenance()) {
    const cluster::NodeState state = maintenance->placement().states()->own().state;
    if (state != cluster::NodeState::active && state != cluster::NodeState::cordoned)
      checks.push_back(
          {"state", false, Problem::stopping, "the node is " + std::string(to_string(state))});
    if (maintenance->rebalancer().is_joining())
      checks.push_back(
          {"rebalance", false, Problem::starting, "the node is receiving its share of the actors"});
  }
  if (node.is_stopping()) {
    checks.push_back({"shutdown", false, Problem::stopping, "the node is stopping"});
    return checks;
  }
  for (const auto& [name, failure] : node.application().readiness())
    checks.push_back({name, failure.empty(), Problem::application_not_ready,
                      failure.empty() ? "" : "the readiness check " + name + " fails", failure});
  return checks;
}

bool is_ready(node::Node& node) {
  const std::vector<Check> checks = check_readiness(node);
  return std::all_of(checks.begin(), checks.end(), [](const Check& check) { return check.ok; });
}

}  // namespace goakt::rest
