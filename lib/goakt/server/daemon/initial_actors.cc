#include "goakt/server/daemon/initial_actors.h"

#include "goakt/base/async/poll_loop.h"
#include "goakt/base/text.h"
#include "goakt/cluster/members/node_meta.h"
#include "goakt/config/actors.h"
#include "goakt/config/node_keys.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/node/declarations/declared_actors.h"
#include "goakt/node/lease_keeper.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/plugin/application.h"
#include "goakt/server/admin/resources/declarations_document.h"
#include "goakt/server/admin/resources/spawn_body.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace goakt::daemon {

namespace {

using operations::SpawnRequest;

// The message begins with the key, so that report_error() adds its location.
Error actor_error(const SpawnRequest& actor, const std::string& why) {
  return Error(ErrorCode::invalid_argument, "actors: " + actor.full_name() + ": " + why);
}

Error listed_start_error(const SpawnRequest& actor, const Error& error) {
  return actor_error(actor, "cannot be started: " + error.message())
      .with_hint(std::string(error.hint()));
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

// The node must start nevertheless, because operators need it for the repair.
const char* crash_verdict(const Error& error) {
  if (error.is(ErrorCode::held_off)) return "it is held off";
  return error.is(ErrorCode::quarantined) ? "it is quarantined" : nullptr;
}

// These return why the entry is not started here, or an empty text. In a cluster, the failure of a
// grain may be that of another member, or its record that of a node whose end has not been noticed
// yet. Neither must keep this node from starting.
Result<std::string> activate_listed(node::Node& node, const SpawnRequest& grain,
                                    const GrainOptions& options, const Logger& log) {
  const GrainId id(grain.kind, grain.name);
  const Duration timeout = std::min<Duration>(options.activation_timeout, std::chrono::hours(24)) +
                           node.local().ask_timeout();
  const auto active = node.system().ask(id, ActivateGrain(), timeout);
  if (active) return std::string();
  const Error& error = active.error();
  if (const char* const verdict = crash_verdict(error)) return std::string(verdict);
  if (node.local().cluster() == nullptr || !node.system().is_running())
    return unexpected(listed_start_error(grain, error));
  log.warn("grain not activated", {{"actor", id.text()}, {"reason", error.message()}});
  return std::string();
}

Result<std::string> spawn_listed(node::Node& node, const SpawnRequest& actor,
                                 const declarations::Declarations& earlier) {
  const operations::LocalNode& local = node.local();
  const std::string path = actor.full_name();
  const records::Snapshot stored = node.records().cached();
  if (const auto other = stored.get(declarations::kDeclarations, path);
      other && other->value.source != declarations::kConfiguration)
    return unexpected(actor_error(actor, "is declared by the source " + other->value.source)
                          .with_hint("remove it from the configuration, or from that source"));
  if (declarations::hold_of(stored, path) == declarations::Hold::stopped)
    return std::string(
        "an operator has stopped it; the next apply starts it again, even an empty one: "
        "echo {} | goaktctl apply --source none -f -");
  const bool lacks_parent = !actor.parent.empty() && !find_here(local, actor.parent);
  const cluster::ClusterView view = local.view();
  const bool is_clustered = local.cluster() != nullptr;
  if (lacks_parent && (earlier.contains(actor.parent) ||
                       declarations::is_declared(actor.parent, stored, view, is_clustered)))
    return std::string("its parent does not run on this node");
  if (is_clustered && !cluster::has_role(view.self().node.roles, actor.options.role))
    return "this node does not have the role " + actor.options.role;
  const auto pid = node.spawner().spawn(actor);
  if (pid && pid->is_local()) return std::string();
  if (const char* const verdict = pid ? nullptr : crash_verdict(pid.error()))
    return std::string(verdict);
  // The cluster keeps trying, and only a running node lets an operator discard that state.
  if (!pid &&
      (pid.error().is(ErrorCode::state_unreadable) || pid.error().is(ErrorCode::state_unavailable)))
    return "it waits for its stored state: " + pid.error().message();
  // Only top-level actors have names in the whole cluster.
  if (const auto other = find_other_node(local, declarations::top_of(path)); other && *other)
    return "it runs on the node " + local.name_of(**other);
  if (pid) return std::string("it runs on another node");
  if (lacks_parent)
    return unexpected(actor_error(actor, "its parent " + actor.parent + " does not exist")
                          .with_hint("list the parent before its children"));
  Error error = listed_start_error(actor, pid.error());
  if (pid.error().is(ErrorCode::actor_already_exists) && !actor.parent.empty())
    error = std::move(error).with_hint("start without this entry, and run: goaktctl stop " + path);
  return unexpected(std::move(error));
}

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
  declarations::Declarations listed;
  for (const SpawnRequest& actor : actors) {
    const GrainOptions* const grain = grain_options_of(actor, node.local().kinds());
    GOAKT_TRY(const std::string why_not, grain != nullptr
                                             ? activate_listed(node, actor, *grain, log)
                                             : spawn_listed(node, actor, listed));
    const std::string name =
        grain != nullptr ? GrainId(actor.kind, actor.name).text() : actor.full_name();
    if (!why_not.empty()) log.info("actor not started", {{"actor", name}, {"reason", why_not}});
    if (grain != nullptr) continue;
    GOAKT_TRY(listed[name], admin::declaration_of(actor, declarations::kConfiguration));
  }
  node.declared().open(std::move(listed));
  return {};
}

}  // namespace goakt::daemon
