#include "goakt/admin/resources/actor_json.h"
#include "goakt/admin/resources/needs.h"
#include "goakt/admin/routes/routes.h"
#include "goakt/cluster/placement/io/relocation_service.h"
#include "goakt/manage/local_node.h"

#include <string>
#include <utility>

// The actors that no node starts, because they have crashed processes.
namespace goakt::admin {

namespace {

Json quarantined_json(const cluster::ActorRecord& record) {
  Json json;
  json.set("kind", "QuarantinedActor").set("name", record.address.name());
  json.set("actorKind", record.kind).set("crashedAt", time_text(record.crashes.last));
  json.set("crashedOn", record.owner.node.text()).set("cause", record.crashes.cause);
  return json;
}

HandlerResult list_quarantined(const Request&, const manage::Registry& registry) {
  const auto actors = registry.relocator.waiting_actors().quarantined();
  if (!actors) return problem(actors.error());
  Json items = Json::array();
  for (const cluster::WaitingActor& actor : *actors)
    items.push_back(quarantined_json(actor.record));
  return json_response(list_json(std::move(items)));
}

Prepared release_quarantined(const Request& request, const manage::Registry& registry) {
  cluster::RelocationService& relocator = registry.relocator;
  const std::string name(request.param("name"));
  const auto found = relocator.waiting_actors().find(name);
  if (!found) return problem(found.error());
  if (!*found || !(*found)->record.crashes.is_quarantined())
    return problem(ProblemDetails(Problem::actor_not_found, "no actor " + name + " is quarantined")
                       .with_hint("goaktctl quarantine list"));
  return PlannedChange{"quarantine.release", name, "would release " + name,
                       [&relocator, actor = **found]() -> HandlerResult {
                         const Status released = relocator.waiting_actors().release(actor);
                         if (!released) return problem(released.error());
                         relocator.wake();
                         return json_response(quarantined_json(actor.record));
                       }};
}

}  // namespace

void add_quarantine_routes(Router& router, const manage::LocalNode& node) {
  router.add("GET", "/v1/quarantine", Role::viewer,
             with_part(node, need_registry, list_quarantined));
  router.change("POST", "/v1/quarantine/{name}/release", Role::operate,
                with_part(node, need_registry, release_quarantined));
}

}  // namespace goakt::admin
