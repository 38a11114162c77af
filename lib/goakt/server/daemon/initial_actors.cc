#include "goakt/server/daemon/initial_actors.h"

#include "goakt/base/async/poll_loop.h"
#include "goakt/base/text.h"
#include "goakt/cluster/members/node_meta.h"
#include "goakt/config/actors.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/topology.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/node/lease_keeper.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/plugin/application.h"
#include "goakt/server/admin/resources/spawn_body.h"

#include <algorithm>
#include <chrono>
#include <set>
#include <string>
#include <utility>

namespace goakt::daemon {

namespace {

using operations::SpawnRequest;

// The message begins with the key, so that report_error() adds its location.
Error actor_error(const SpawnRequest& actor, const std::string& why) {
  return Error(ErrorCode::invalid_argument, "actors: " + actor.full_name() + ": " + why);
}

Error unknown_kind(const SpawnRequest& actor, const Kinds& kinds) {
  const std::string near = nearest(actor.kind, kinds.names());
  return actor_error(actor, "no kind \"" + actor.kind + "\" is registered")
      .with_hint(near.empty() ? "`goaktd kinds` lists the kinds of the plugins in plugins.load; "
                                "demo.kinds = true adds the demo kinds"
                              : "did you mean " + near + "?");
}

// Returns null unless the entry of the list is a grain.
const GrainOptions* grain_options_of(const SpawnRequest& actor, const Kinds& kinds) {
  const Kind* const kind = kinds.find(actor.kind);
  return kind != nullptr && kind->grain ? &kind->grain->options : nullptr;
}

Status check_initial_grain(const SpawnRequest& grain, const Json& entry) {
  if (const Status valid = GrainId(grain.kind, grain.name).validate(); !valid)
    return unexpected(actor_error(grain, valid.error().message()));
  if (entry.members().size() == 2) return {};
  return unexpected(
      actor_error(grain, "a grain has only a name and a kind")
          .with_hint("its options are those with which the plugin registers " + grain.kind));
}

// Starts the initial actors that the configuration lists. It remembers which actors it has skipped,
// such as those that run on another node, so that it can skip their children too.
class ActorStarter {
 public:
  ActorStarter(node::Node& node, const Logger& log)
      : node_(node),
        log_(log),
        is_clustered_(config::topology_of(node.reloader().settings()).is_cluster) {}

  Status start(const SpawnRequest& actor) {
    if (const GrainOptions* const options = grain_options_of(actor, node_.local().kinds()))
      return activate(actor, *options);
    const std::string name = actor.full_name();
    if (skipped_.contains(actor.parent)) {
      skip(name, "its parent does not run on this node");
      return {};
    }
    if (!has_role(actor.options.role)) {
      skip(name, "this node does not have the role " + actor.options.role);
      return {};
    }
    const auto pid = node_.spawner().spawn(actor);
    if (pid && pid->is_local()) return {};
    if (!pid && skips_after_crash(name, pid.error())) return {};
    // Only top-level actors have names in the whole cluster.
    const auto other = find_other_node(node_.local(), name.substr(0, name.find('/')));
    if (pid || (other && *other)) {
      skip(name, "it runs on " + (other && *other ? "the node " + node_.local().name_of(**other)
                                                  : "another node"));
      return {};
    }
    if (!actor.parent.empty() && !find_here(node_.local(), actor.parent)) {
      return unexpected(actor_error(actor, "its parent " + actor.parent + " does not exist")
                            .with_hint("list the parent before its children"));
    }
    return unexpected(actor_error(actor, "cannot be started: " + pid.error().message())
                          .with_hint(std::string(pid.error().hint())));
  }

 private:
  // In a cluster, a failure may be that of another member, or its record that of a node whose end
  // has not been noticed yet. Neither must keep this node from starting.
  Status activate(const SpawnRequest& grain, const GrainOptions& options) {
    const GrainId id(grain.kind, grain.name);
    const Duration timeout =
        std::min<Duration>(options.activation_timeout, std::chrono::hours(24)) +
        node_.local().ask_timeout();
    const auto active = node_.system().ask(id, ActivateGrain(), timeout);
    if (active) return {};
    const Error& error = active.error();
    if (skips_after_crash(id.text(), error)) return {};
    if (!is_clustered_ || !node_.system().is_running())
      return unexpected(actor_error(grain, "cannot be started: " + error.message())
                            .with_hint(std::string(error.hint())));
    log_.warn("grain not activated", {{"actor", id.text()}, {"reason", error.message()}});
    return {};
  }

  // The node must start nevertheless, because operators need it for the repair.
  bool skips_after_crash(const std::string& name, const Error& error) {
    const bool is_held_off = error.is(ErrorCode::held_off);
    if (!is_held_off && !error.is(ErrorCode::quarantined)) return false;
    skip(name, is_held_off ? "it is held off" : "it is quarantined");
    return true;
  }

  bool has_role(const std::string& role) const {
    return !is_clustered_ ||
           cluster::has_role(node_.reloader().settings().get(config::kClusterRoles), role);
  }

  void skip(const std::string& name, const std::string& reason) {
    log_.info("actor not started", {{"actor", name}, {"reason", reason}});
    skipped_.insert(name);
  }

  node::Node& node_;
  const Logger& log_;
  const bool is_clustered_;
  std::set<std::string> skipped_;
};

// After a migration, the store refuses a member until its next exchange with the lease.
bool is_entering_lease(const node::LeaseKeeper* keeper) {
  if (keeper == nullptr) return false;
  const cluster::LeaseStatus lease = keeper->status();
  if (!lease.error.empty()) return keeper->has_met_migration();
  return !lease.is_held() && lease.state != cluster::LeaseState::foreign &&
         keeper->contenders().empty();
}

}  // namespace

InitialActors read_initial_actors(const config::Settings& settings, const Kinds& kinds) {
  InitialActors actors;
  for (const std::string& request : config::spawn_requests(settings.text(config::kActors))) {
    const auto json = Json::parse(request);
    if (!json) continue;  // spawn_requests() returns valid JSON.
    server::Fields fields(*json);
    SpawnRequest actor = admin::read_actor(fields, kinds);
    // A start hook, or another member of the cluster, may have started the actor already.
    actor.if_absent = true;
    for (const FieldError& wrong : fields.finish())
      actors.errors.push_back(actor_error(actor, wrong.pointer.substr(1) + " " + wrong.detail));
    if (kinds.find(actor.kind) == nullptr) actors.errors.push_back(unknown_kind(actor, kinds));
    if (grain_options_of(actor, kinds) != nullptr)
      if (Status valid = check_initial_grain(actor, *json); !valid)
        actors.errors.push_back(std::move(valid).error());
    actors.requests.push_back(std::move(actor));
  }
  return actors;
}

void await_store_migration(node::Node& node, const std::vector<SpawnRequest>& actors,
                           const std::function<void(const std::string&)>& on_progress) {
  const storage::Client* const client = state_client(node.system());
  if (client == nullptr || !client->options().engine) return;
  if (actors.empty() &&
      std::ranges::count(node.local().kinds().hooks, HookTime::start, &Hook::time) == 0)
    return;
  const storage::Engine& engine = *client->options().engine;
  const auto database = client->connect(node.system().name());
  for (PollLoop poll(std::chrono::milliseconds(200)); node.system().is_running(); poll.pause()) {
    const bool is_entering = is_entering_lease(node.local().store_lease());
    const std::uint64_t waits = engine.migration_waits();
    const auto store = database->store_id();
    if (store) return;
    // If a hook failed, the node would end before an operator could accept a loss.
    if (engine.migration_waits() != waits || client->fitness() == storage::Fitness::behind)
      on_progress(store.error().message());
    else if (!is_entering)
      return;
  }
}

Status start_initial_actors(node::Node& node, const std::vector<SpawnRequest>& actors,
                            const Logger& log) {
  GOAKT_CHECK(node.application().start(node.system()));
  ActorStarter starter(node, log);
  for (const SpawnRequest& actor : actors) GOAKT_CHECK(starter.start(actor));
  return {};
}

}  // namespace goakt::daemon
