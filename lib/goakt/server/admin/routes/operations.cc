#include "goakt/cluster/records/records.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/operations/operation_history.h"
#include "goakt/node/roll/as_operation.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/cursor.h"
#include "goakt/server/admin/resources/operation_json.h"
#include "goakt/server/admin/resources/recent_records.h"
#include "goakt/server/admin/resources/stream_pump.h"
#include "goakt/server/admin/resources/visibility.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <set>

namespace goakt::admin {

using operations::OperationPtr;
using operations::OperationStatus;

namespace {

Json progress_json(const OperationStatus& status) {
  Json json;
  json.set("total", status.total).set("done", status.done);
  json.set("failed", status.failed).set("skipped", status.skipped);
  if (!status.started || status.state == operations::OperationState::unknown) return json;
  const WallTime end = status.finished.value_or(SystemClock::instance().wall());
  const double seconds = std::chrono::duration<double>(end - *status.started).count();
  if (seconds <= 0 || status.done == 0) return json;
  const double rate = static_cast<double>(status.done) / seconds;
  json.set("ratePerSecond", rate);
  const std::uint64_t finished = status.done + status.failed + status.skipped;
  if (!status.finished && status.total > finished)
    json.set("etaSeconds", static_cast<double>(status.total - finished) / rate);
  return json;
}

// The reason why an actor has not moved can be an error of that actor.
void restrict_reasons(Json& json, Role role) {
  for (Json& item : json.items()) restrict_reasons(item, role);
  for (auto& [key, value] : json.members()) {
    if (key == "reason") value = visible_error(value.text(), role);
    restrict_reasons(value, role);
  }
}

Json problem_json(const Error& error, Role role) {
  if (may_read_payloads(role)) return ProblemDetails::from_error(error).to_json();
  return ProblemDetails(problem_of(error.code()),
                        visible_error(error.message(), role, error.code()))
      .to_json();
}

Json failure_json(const operations::OperationFailure& failure, Role role) {
  Json json;
  json.set("id", failure.id).set("kind", failure.kind);
  json.set("code", problem_code(failure.code)).set("detail", visible_error(failure.detail, role));
  return json;
}

// The node stops even without this drain, and its actors would then lose their state. Unlike the
// operations of callers, it has no request.
bool is_drain_of_shutdown(const OperationStatus& status) {
  return status.by == "shutdown" && status.request_id.empty();
}

Json operation_json(const OperationStatus& status, Role role) {
  Json json;
  json.set("kind", "Operation").set("id", status.id).set("type", status.type);
  json.set("target", status.target).set("state", to_string(status.state));
  if (!status.node.empty()) json.set("node", status.node);
  if (!status.phase.empty()) json.set("phase", status.phase);
  json.set("by", status.by).set("requestId", status.request_id);
  json.set("createdAt", time_text(status.created));
  if (status.started) json.set("startedAt", time_text(*status.started));
  if (status.finished) json.set("finishedAt", time_text(*status.finished));
  if (status.deadline) json.set("deadline", time_text(*status.deadline));
  json.set("cancellable", !is_finished(status.state) && !is_drain_of_shutdown(status) &&
                              status.type != roll::kOperationType);
  json.set("progress", progress_json(status));
  Json failures = Json::array();
  for (const auto& failure : status.failures) failures.push_back(failure_json(failure, role));
  json.set("failures", std::move(failures));
  json.set("failuresTruncated", status.failure_count - status.failures.size());
  if (status.problem) json.set("problem", problem_json(*status.problem, role));
  if (status.result) json.set("result", *status.result);
  restrict_reasons(json, role);
  return json;
}

}  // namespace

Response accepted_response(const operations::Operation& operation) {
  Response response = json_response(operation_json(operation.status(), Role::operate), 202);
  response.set_header("Location", "/v1/operations/" + operation.id());
  response.set_header("Retry-After", "1");
  return response;
}

namespace {

// Sends the operation after each change, at most five times a second, and always the final state.
StreamPump::Source operation_changes(const OperationPtr& operation, Role role) {
  return [operation, role, sent = UINT64_MAX](StreamBatch& batch) mutable {
    const OperationStatus status = operation->status();
    if (std::exchange(sent, status.version) != status.version)
      batch.put(operation_json(status, role), {}, "operation");
    if (is_finished(status.state)) batch.end = "";  // The final state is the last object.
    return std::chrono::milliseconds(200);
  };
}

// Returns the operations of this node, also of its earlier processes, newest first. If all members
// are asked, the one with the client adds those of the nodes that are not members any more.
std::vector<OperationStatus> known_operations(const Request& request,
                                              const operations::LocalNode& node,
                                              const operations::Operations& operations) {
  // An operation that begins between the two reads must not pass for that of an earlier process.
  const records::Snapshot stored = recent_records(node);
  std::vector<OperationStatus> known;
  std::set<std::string> ids;
  for (const OperationPtr& operation : operations.all()) {
    known.push_back(operation->status());
    ids.insert(operation->id());
  }
  std::set<std::string> peers;
  const cluster::ClusterView view = node.view();
  for (const cluster::Member& peer : view.peers())
    peers.insert(operations::Operations::member_tag(peer.address().text()));
  const bool adds_absent = !request.is_forwarded && !request.has_query("node");
  if (auto rolling = roll::unfinished_operation(stored); rolling && adds_absent)
    known.push_back(*std::move(rolling));
  const auto is_wanted = [&](const std::string& id, const std::string& owner) {
    return !ids.contains(id) &&
           (owner == operations.owner_tag() || (adds_absent && !peers.contains(owner)));
  };
  for (OperationStatus& past : operations::list_past_operations(stored, is_wanted))
    known.push_back(std::move(past));
  std::ranges::stable_sort(known, std::ranges::greater(), &OperationStatus::created);
  return known;
}

// Returns true if an object in the result has that name, as those of moves and losses have.
bool has_item_named(const Json& json, std::string_view name) {
  const auto has_it = [&](const Json& part) { return has_item_named(part, name); };
  return (json.is_object() && json.text("name") == name) ||
         std::ranges::any_of(json.items(), has_it) ||
         std::ranges::any_of(json.members(), has_it, &Json::Member::value);
}

bool concerns_actor(const OperationStatus& status, std::string_view actor) {
  // The result of a roll names nodes.
  return status.type != roll::kOperationType &&
         ((status.result && has_item_named(*status.result, actor)) ||
          std::ranges::count(status.failures, actor, &operations::OperationFailure::id) != 0);
}

HandlerResult list_operations(const Request& request, const operations::LocalNode& node,
                              const operations::Operations& operations) {
  const auto limit = query_number(request, "limit", 100, 1, 1'000);
  if (!limit) return problem(limit.error());
  const bool running = query_flag(request, "running");
  const std::string_view state = request.query_value("state");
  const std::string_view type = request.query_value("type");
  const std::string_view actor = request.query_value("actor");
  Json items = Json::array();
  for (const OperationStatus& status : known_operations(request, node, operations)) {
    if (items.items().size() == static_cast<std::size_t>(*limit)) break;
    if ((running && is_finished(status.state)) ||
        (!state.empty() && to_string(status.state) != state) ||
        (!type.empty() && status.type != type) ||
        (!actor.empty() && !concerns_actor(status, actor)))
      continue;
    items.push_back(operation_json(status, request.role));
  }
  return json_response(list_json(std::move(items)));
}

HandlerResult failures(const Request& request, const OperationPtr& operation) {
  const auto limit = query_number(request, "limit", 100, 1, 1'000);
  if (!limit) return problem(limit.error());
  const WallTime now = SystemClock::instance().wall();
  auto cursor = Cursor::parse(request.query_value("page"), operation->id(), now);
  if (!cursor) return problem(cursor.error());
  const auto page = operation->failures(cursor->position, static_cast<std::size_t>(*limit) + 1);
  Json items = Json::array();
  for (std::size_t i = 0; i < page.size() && i < static_cast<std::size_t>(*limit); ++i)
    items.push_back(failure_json(page[i], request.role));
  cursor->position += items.items().size();
  const bool more = page.size() > static_cast<std::size_t>(*limit);
  return json_response(
      list_json(std::move(items), more ? cursor->to_text(operation->id(), now) : std::string()));
}

Prepared cancel(operations::Operations& operations, const OperationPtr& operation) {
  const auto already_finished = [] {
    return problem(Problem::wrong_state, "the operation has finished");
  };
  if (is_finished(operation->status().state)) return already_finished();
  if (is_drain_of_shutdown(operation->status()))
    return problem(Problem::wrong_state, "the node is stopping, so its drain cannot be cancelled",
                   "a second SIGTERM ends the drain, but the remaining actors lose their state");
  return PlannedChange{"operation.cancel", operation->id(), "would cancel " + operation->id(),
                       [operation, already_finished, &operations]() -> HandlerResult {
                         if (!operations.cancel(*operation)) return already_finished();
                         return accepted_response(*operation);
                       }};
}

// Responds with the file that the operation has attached.
HandlerResult result(const OperationPtr& operation) {
  const auto attachment = operation->attachment();
  if (!attachment) {
    return is_finished(operation->status().state)
               ? problem(Problem::not_found, "this operation has no file")
               : problem(Problem::wrong_state, "the operation is still running");
  }
  Response response;
  response.content_type = attachment->content_type;
  response.body = attachment->bytes;
  return response;
}

// Returns an operation of this node or of the history. If the process of a move has failed, this
// node finds out what has become of the actors.
tl::expected<OperationPtr, ProblemDetails> find_operation(const Request& request,
                                                          const operations::LocalNode& node,
                                                          operations::Operations& operations) {
  const std::string id(request.param("id"));
  if (OperationPtr own = operations.find(id)) return own;
  const records::Snapshot stored = recent_records(node);
  if (const auto rolling = roll::unfinished_operation(stored); rolling && rolling->id == id)
    return problem(Problem::wrong_state, "the roll is unfinished, and only its client drives it",
                   "to abandon it: goaktctl cluster roll --cancel");
  auto past = operations::find_past_operation(stored, id);
  if ((!past || past->state == operations::OperationState::unknown) && node.registry() != nullptr &&
      id.starts_with("op-")) {
    const auto recovered = node.registry()->maintenance.recover_moves(id);
    if (!recovered) return problem(Problem::cluster_unavailable, recovered.error().detail());
    if (*recovered) return *recovered;
  }
  if (past) return operations::Operation::restore(*std::move(past));
  return problem(Problem::operation_not_found, "no operation \"" + id + "\" is known",
                 "the history has the last 1,000 operations, for a week at most");
}

HandlerResult get_operation(const Request& request, const operations::LocalNode& node,
                            operations::Operations& operations) {
  if (request.param("id").starts_with(roll::kIdPrefix))
    if (const auto rolling = roll::unfinished_operation(recent_records(node));
        rolling && rolling->id == request.param("id"))
      return json_response(operation_json(*rolling, request.role));
  const auto operation = find_operation(request, node, operations);
  if (!operation) return problem(operation.error());
  return json_response(operation_json((*operation)->status(), request.role));
}

}  // namespace

void add_operation_routes(Router& router, const operations::LocalNode& node,
                          operations::Operations& operations, StreamPump& pump) {
  const auto on = [&node, &operations](auto act) -> Handler {
    return [&node, &operations, act](const Request& request) -> HandlerResult {
      const auto operation = find_operation(request, node, operations);
      if (!operation) return problem(operation.error());
      return act(request, *operation);
    };
  };
  router.add("GET", "/v1/operations", Role::viewer, [&node, &operations](const Request& request) {
    return list_operations(request, node, operations);
  });
  router
      .add("GET", "/v1/operations/{id}", Role::viewer,
           [&node, &operations](const Request& request) {
             return get_operation(request, node, operations);
           })
      .about(Target::operation());
  router
      .change("POST", "/v1/operations/{id}/cancel", Role::operate,
              [&node, &operations](const Request& request) -> Prepared {
                const auto operation = find_operation(request, node, operations);
                if (!operation) return problem(operation.error());
                return cancel(operations, *operation);
              })
      .about(Target::operation());
  router
      .add("GET", "/v1/operations/{id}/stream", Role::viewer,
           on([&pump](const Request& request, const OperationPtr& operation) {
             return pump.respond(request, operation_changes(operation, request.role));
           }))
      .about(Target::operation());
  router.add("GET", "/v1/operations/{id}/failures", Role::viewer, on(failures))
      .about(Target::operation());
  router
      .add("GET", "/v1/operations/{id}/result", Role::admin,
           on([](const Request&, const OperationPtr& operation) { return result(operation); }))
      .about(Target::operation());
}

}  // namespace goakt::admin
