#include "goakt/durable/storage/projections.h"

#include "goakt/base/clock.h"
#include "goakt/base/formats/counted.h"
#include "goakt/base/text.h"
#include "goakt/durable/projections/projection.h"
#include "goakt/durable/storage/retention.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/server/admin/resources/visibility.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/gateway/state_store.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

// The projections that this node has or whose positions are stored, wherever they run.
namespace goakt::admin {

namespace {

using storage::ProjectionStatus;

std::vector<std::string> registered_projections(const StateStore& store) {
  return state_client(store.node.system())->projections().ids();
}

// Returns true if no member has the kind of the projection.
bool is_abandoned(const StateStore& store, const ProjectionStatus& status) {
  if (std::ranges::count(registered_projections(store), status.id) != 0) return false;
  const auto has_kind = [kind = lower_case(status.kind())](const cluster::MemberStatus& member) {
    return member.has_grain_kind(kind);
  };
  return store.node.registry() == nullptr || !store.node.view().any_peer(has_kind);
}

OrProblem<ProjectionStatus> read_projection(const StateStore& store, const std::string& id) {
  auto status = storage::read_projection(*store.database, id, SystemClock::instance().wall());
  if (!status) return read_problem(status.error());
  return *std::move(status);
}

OrProblem<ProjectionStatus> named_projection(const Request& request, const StateStore& store) {
  const std::string name(request.param("name"));
  const std::string id = stored_id(store.node, name + "/" + std::string(kProjectionName));
  const auto ids = storage::all_projections(*store.database, registered_projections(store));
  if (!ids) return read_problem(ids.error());
  if (std::ranges::count(*ids, id) == 0)
    return problem(ProblemDetails(Problem::not_found, "there is no projection \"" + name + "\"")
                       .with_hint("goaktctl projection list"));
  return read_projection(store, id);
}

Json projection_json(const StateStore& store, const ProjectionStatus& status, Role role) {
  const auto* const failure = status.failure();
  Json json;
  json.set("kind", "Projection").set("name", status.kind());
  json.set("status", is_abandoned(store, status) ? "abandoned"
                     : failure                   ? "stopped"
                     : status.position           ? "running"
                                                 : "starting");
  json.set("cursor", storage::EventCursor{status.next() - 1}.text()).set("lag", status.lag);
  json.set("lagSeconds", std::chrono::duration<double>(status.lag_time).count());
  if (failure == nullptr) return json;
  Json& stop = json["failure"];
  stop.set("cursor", status.next_cursor());
  if (!failure->event_type.empty()) stop.set("eventType", failure->event_type);
  stop.set("error", visible_error(failure->error, role)).set("attempts", failure->attempts);
  return json;
}

HandlerResult show_projection(const StateStore& store, const OrProblem<ProjectionStatus>& status,
                              Role role) {
  if (!status) return problem(status.error());
  return json_response(projection_json(store, *status, role));
}

HandlerResult list_projections(const Request& request, const StateStore& store) {
  std::vector<Json> items;
  const auto ids = storage::all_projections(*store.database, registered_projections(store));
  if (!ids) return read_problem(ids.error());
  for (const std::string& id : *ids) {
    const auto status = read_projection(store, id);
    if (!status) return problem(status.error());
    items.push_back(projection_json(store, *status, request.role));
  }
  return json_response(Json().set("items", std::move(items)));
}

HandlerResult get_projection(const Request& request, const StateStore& store) {
  return show_projection(store, named_projection(request, store), request.role);
}

// {"force"}
Prepared reset_projection(const Request& request, const StateStore& store) {
  const auto body = Json::parse(request.body.empty() ? "{}" : request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  const bool is_forced = fields.flag("force").value_or(false);
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  const auto status = named_projection(request, store);
  if (!status) return problem(status.error());
  const std::string name(status->kind());
  if (status->expired > 0 && !is_forced)
    return problem(ProblemDetails(Problem::wrong_state,
                                  "the first " + std::to_string(status->expired) +
                                      " events have expired, so " + name + " would lack them")
                       .with_hint("to reset it nevertheless, add --force"));
  const auto run = [store, id = status->id]() -> HandlerResult {
    // A projection that has stored nothing is reset already.
    const ProblemDetails is_empty(Problem::not_found, id + " has stored nothing");
    const auto reset = run_repair(store, storage::delete_state(id), is_empty);
    if (!reset && reset.error().code() != is_empty.code()) return problem(reset.error());
    return show_projection(store, read_projection(store, id), Role::operate);
  };
  return PlannedChange{
      "projection.reset", name,
      "would erase the state of " + name + ", and replay the feed from its oldest event", run};
}

Prepared drop_projection(const Request& request, const StateStore& store) {
  const auto status = named_projection(request, store);
  if (!status) return problem(status.error());
  const std::string name(status->kind());
  if (!is_abandoned(store, *status))
    return problem(ProblemDetails(Problem::wrong_state,
                                  "a member has the kind " + name + ", and would start it again")
                       .with_hint("first deploy the application without the projection"));
  const auto run = [store, last = *status]() -> HandlerResult {
    // Unlike run_repair(), this wakes no grain.
    const auto dropped = storage::apply_repair(*store.database, storage::delete_state(last.id));
    if (!dropped) return problem(dropped.error());
    Json json = projection_json(store, last, Role::operate);
    json["status"] = "dropped";
    return json_response(json);
  };
  return PlannedChange{
      "projection.drop", name,
      "would erase the state and the position of " + name + ", and keep no events for it", run};
}

std::string describe_skip(const ProjectionStatus& status) {
  if (const std::string& type = status.failure()->event_type; !type.empty())
    return "skip event " + status.next_cursor() + " (" + type + ")";
  if (const std::int64_t lost = status.end_of_skip() - status.next() + 1; lost > 0)
    return "skip " + counted(lost, "lost event");
  return "continue after " + storage::EventCursor{status.end_of_skip()}.text();
}

// {"cursor"}. It makes the request safe to repeat.
Prepared skip_in_projection(const Request& request, const StateStore& store) {
  const auto body = Json::parse(request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  const auto cursor = storage::EventCursor::parse(fields.text("cursor").value_or(""));
  if (!cursor) fields.add_error("cursor", "must be the cursor at which the projection has stopped");
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  const auto status = named_projection(request, store);
  if (!status) return problem(status.error());
  const std::string name(status->kind());
  const auto elsewhere =
      ProblemDetails(Problem::wrong_state, name + " has not stopped at event " + cursor->text())
          .with_hint("goaktctl projection list");
  // Without a cursor, the position is unreadable, and only a reset helps.
  if (!status->failure() || !status->position->after || status->next() != cursor->position)
    return problem(elsewhere);
  const auto run = [store, elsewhere, stopped = *status]() -> HandlerResult {
    const auto skipped = run_repair(store, storage::skip_failure(stopped), elsewhere);
    if (!skipped) return problem(skipped.error());
    return show_projection(store, read_projection(store, stopped.id), Role::operate);
  };
  return PlannedChange{"projection.skip", name + "/" + cursor->text(),
                       "would make " + name + " " + describe_skip(*status), run};
}

}  // namespace

void add_projection_routes(Router& router, const operations::LocalNode& node,
                           const schema::CurrentTypes& types) {
  const auto with = [&node, &types](auto function) { return with_store(node, types, function); };
  router.add("GET", "/v1/projections", Role::viewer, with(list_projections));
  router.add("GET", "/v1/projections/{name}", Role::viewer, with(get_projection));
  router.change("DELETE", "/v1/projections/{name}", Role::admin, with(drop_projection));
  router.change("POST", "/v1/projections/{name}/reset", Role::admin, with(reset_projection));
  router.change("POST", "/v1/projections/{name}/skip", Role::admin, with(skip_in_projection));
}

}  // namespace goakt::admin
