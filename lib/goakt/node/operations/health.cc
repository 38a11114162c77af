#include "goakt/node/operations/health.h"

#include "goakt/actor/inspection/inspect.h"
#include "goakt/cluster/discovery/peer_finder.h"
#include "goakt/cluster/members/io/authority.h"
#include "goakt/cluster/members/io/membership.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/node/datacenter_role.h"
#include "goakt/node/lease_keeper.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/plugin/application.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::operations {

namespace {

void add_store_checks(const LocalNode& node, std::vector<Check>& checks) {
  const node::LeaseKeeper* const keeper = node.store_lease();
  if (const node::DatacenterRole* const datacenter = node.datacenter_role()) {
    const node::RoleStatus role = datacenter->status();
    // An evacuation must not leave a load balancer without any node.
    if (datacenter->router()->reaches_successor())
      checks.push_back({"datacenter", false, Problem::stopping,
                        "the datacenter is evacuated to " + role.successor});
    // A standby stays ready during a hand-over, so that calls wait instead of finding no node.
    if (role.forwards_durable() && (role.can_forward || role.is_in_transit)) return;
    if (role.forwards_durable())
      return checks.push_back(
          {"store-lease", false, Problem::state_unavailable, role.why_unserved()});
  }
  if (const storage::Client* const database = state_client(node.system())) {
    const Status health = database->readiness();
    checks.push_back({"state-store", health.has_value(), Problem::state_unavailable,
                      health ? "" : health.error().message()});
  }
  if (keeper != nullptr && node.system().is_running())
    if (const cluster::LeaseStatus lease = keeper->status(); !lease.is_held())
      checks.push_back({"store-lease", false, Problem::state_unavailable, lease.reason()});
}

// Returns true if this node has lost the database that it has used, and no member in service can
// use it either. A node that misses commits does not count as that. Nor does one of a datacenter,
// because another datacenter may serve the store.
bool shares_outage(const LocalNode& node) {
  const storage::Client* const database = state_client(node.system());
  if (database == nullptr || database->readiness() || !database->has_been_served() ||
      database->fitness() == storage::Fitness::behind || node.datacenter_role() != nullptr)
    return false;
  const cluster::ClusterView view = node.view();
  return std::ranges::none_of(view.members(), [](const cluster::Member& member) {
    const cluster::MemberStatus& status = member.status;
    return member.is_peer() && member.is_working() && cluster::is_in_service(member) &&
           !status.database.empty() && !status.lacks_database;
  });
}

// Returns a clause for each provider that fails, which may be why members are missing.
std::string provider_errors(const Health& health) {
  std::string text;
  for (const discovery::ProviderStatus& status : health.providers())
    if (status.failing_since)
      text += "; the discovery provider " + status.provider + " fails: " + status.last_error;
  return text;
}

}  // namespace

std::string Health::awaited() const {
  const std::string text = has_started() ? std::string() : lifecycle_.awaited.get();
  return text.empty() ? text : text + provider_errors(*this);
}

std::vector<discovery::ProviderStatus> Health::providers() const {
  const auto finder = lifecycle_.peer_finder.get().lock();
  return finder ? finder->status() : std::vector<discovery::ProviderStatus>();
}

bool Health::is_alive() const {
  if (has_failed()) return false;
  if (!node_.system().is_running()) return true;
  const auto answer = ping(node_.system(), std::chrono::seconds(2));
  return answer || !answer.error().is(ErrorCode::request_timeout);
}

std::vector<Check> Health::readiness() const {
  const bool running = node_.system().is_running();
  const bool stops = has_started();
  std::vector<Check> checks = {{"actor-system", running,
                                stops ? Problem::stopping : Problem::starting,
                                running ? ""
                                : stops ? "the node is stopping"
                                        : "the node is starting"}};
  if (are_all_workers_stalled(node_.system()))
    checks.push_back({"stalled", false, Problem::overloaded,
                      "all workers are stalled in handlers that do not return"});
  const Cluster* const joined = node_.cluster();
  if (joined != nullptr) {
    const cluster::ClusterView view = node_.view();
    checks.push_back(
        {"quorum", view.has_quorum(), Problem::no_quorum,
         std::to_string(view.size()) + " of " + std::to_string(view.quorum()) + " members"});
    if (!checks.back().ok) checks.back().detail += provider_errors(*this);
    if (const std::string links = joined->gossip.isolation(); !links.empty())
      checks.push_back(
          {"links", false, Problem::no_quorum,
           "this node has isolated itself, because links to other members are broken: " + links});
  }
  if (const Status active = joined != nullptr && running ? joined->authority.check() : Status();
      !active)
    checks.push_back({"split-brain", false, Problem::no_quorum, active.error().message()});
  else if (node_.is_paused())
    checks.push_back({"names", false, Problem::no_quorum,
                      "the actor registry does not respond; the actors of this node are paused"});
  add_store_checks(node_, checks);
  if (const Registry* const registry = node_.registry()) {
    const cluster::NodeState state = registry->maintenance.placement().states()->own().state;
    if (state != cluster::NodeState::active && state != cluster::NodeState::cordoned)
      checks.push_back(
          {"state", false, Problem::stopping, "the node is " + std::string(to_string(state))});
  }
  if (lifecycle_.is_stopping) {
    checks.push_back({"shutdown", false, Problem::stopping, "the node is stopping"});
    return checks;
  }
  if (std::optional<Check> failed = new_version.get()) checks.push_back(*std::move(failed));
  for (const auto& [name, failure] : application_.readiness())
    checks.push_back({name, failure.empty(), Problem::application_not_ready,
                      failure.empty() ? "" : "the readiness check " + name + " fails", failure});
  return checks;
}

std::vector<Check> Health::readiness_for_traffic() const {
  std::vector<Check> checks = readiness();
  if (shares_outage(node_))
    std::erase_if(checks,
                  [](const Check& check) { return check.problem == Problem::state_unavailable; });
  return checks;
}

bool Health::is_ready() const {
  return std::ranges::all_of(readiness(), &Check::ok);
}

}  // namespace goakt::operations
