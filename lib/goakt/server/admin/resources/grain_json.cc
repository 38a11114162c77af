#include "goakt/server/admin/resources/grain_json.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/resources/actor_json.h"

namespace goakt::admin {

namespace {

const char* state_of_grain(const Pid& actor, const operations::LocalNode& node) {
  if (actor.is_stopping()) return "deactivating";
  // A grain is never left suspended, so this one is starting or restarting.
  if (actor.is_suspended()) return "activating";
  if (!actor.is_running()) return "inactive";
  return node.is_paused() ? "paused" : "active";
}

// `of_actor` is a document of the grain's actor.
Json live_grain(const GrainId& id, const Pid& actor, Json of_actor,
                const operations::LocalNode& node) {
  Json json = grain_in_state(id, state_of_grain(actor, node));
  for (const char* const key : {"node", "impl", "address", "metrics"})
    json.set(key, std::move(of_actor[key]));
  json.set("source", "live");
  return json;
}

}  // namespace

std::optional<GrainId> grain_of(const Pid& actor) {
  return GrainId::from_text(actor.path());
}

Json grain_in_state(const GrainId& id, const char* state) {
  Json json;
  json.set("kind", "Grain").set("id", id.to_string()).set("grainKind", id.kind());
  json.set("name", id.name()).set("state", state);
  return json;
}

Json grain_summary(const GrainId& id, const Pid& actor, const operations::LocalNode& node) {
  return live_grain(id, actor, actor_summary(actor, node), node);
}

Json grain_document(const GrainId& id, const Pid& actor, const operations::LocalNode& node,
                    Rates& rates) {
  Json json =
      live_grain(id, actor, actor_document(actor, node, server::Role::viewer, &rates), node);
  const GrainOptions& options = *GrainAccess(node.system()).options_of(id.kind());
  json.set("eager", options.eager);
  if (!options.actor.role.empty()) json.set("role", options.actor.role);
  if (options.deactivate_after.count() != 0)
    json.set("deactivateAfterMs", options.deactivate_after.count());
  return json;
}

Json registered_grain(const GrainId& id, const cluster::ActorRecord& record,
                      const operations::LocalNode& node) {
  Json json = grain_in_state(id, "active");
  json.set("node", node.name_of(record.owner.node.text()));
  json.set("impl", record.owner.is_goaktd() ? "cpp" : "go").set("eager", record.is_eager);
  if (record.role && !record.role->empty()) json.set("role", *record.role);
  json.set("source", "registry");
  return json;
}

}  // namespace goakt::admin
