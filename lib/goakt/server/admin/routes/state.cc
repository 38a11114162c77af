#include "goakt/actor/grains/grain_access.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/durable/projections/projection.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/repair.h"
#include "goakt/durable/storage/retention.h"
#include "goakt/durable/storage/storage_client.h"
#include "goakt/durable/transactions/pruning.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/node/datacenter_role.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/operations.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/server/admin/admin_metrics.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/message_pages.h"
#include "goakt/server/admin/resources/operation_json.h"
#include "goakt/server/admin/resources/stored_json.h"
#include "goakt/server/admin/resources/timeline.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/admin/routes/state_query.h"
#include "goakt/server/common/gateway/converter.h"
#include "goakt/server/common/gateway/feed.h"
#include "goakt/server/common/gateway/state_store.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <utility>

// The rows of durable actors: their state, and the messages and reminders that wait for them.
namespace goakt::admin {

namespace {

// -- Repairs

// Returns the plan if the condition of the repair is true.
Prepared plan_if(const StateStore& store, const storage::Repair& repair,
                 const ProblemDetails& unmet, PlannedChange plan) {
  const auto applies = repair.condition(*store.database);
  if (!applies) return read_problem(applies.error());
  if (!*applies) return problem(unmet);
  return plan;
}

// Completes the plan of a repair that has no result.
Prepared plan_removal(const StateStore& store, const storage::Repair& repair,
                      const ProblemDetails& unmet, PlannedChange plan) {
  plan.run = [=] {
    return run_repair(store, repair, unmet).map([](auto) { return no_content(); });
  };
  return plan_if(store, repair, unmet, std::move(plan));
}

// Returns the plan of a change that runs as an operation.
PlannedChange plan_store_operation(operations::Operations& operations, const Request& request,
                                   PlannedChange plan, operations::Operations::Work work) {
  const operations::OperationRequest spec{plan.action, plan.target, request.caller,
                                          request.request_id};
  plan.run = [&operations, spec, work = std::move(work)]() -> HandlerResult {
    const auto operation = operations.start(spec, work);
    if (!operation) return problem(operation.error());
    return accepted_response(**operation);
  };
  return plan;
}

// -- The store

HandlerResult get_store(const Request&, const StateStore& store) {
  const auto status = store.database->status();
  if (!status) return read_problem(status.error());
  const auto backlog = store.database->backlog();
  if (!backlog) return read_problem(backlog.error());
  Json json;
  json.set("kind", "StateStore").set("id", status->store.to_string());
  json.set("database", status->version).set("actors", status->actors);
  json.set("emptyRows", status->empty_rows).set("messages", status->messages);
  json.set("reminders", status->reminders).set("failedMessages", backlog->failed);
  json.set("activities", status->activities).set("expiries", status->expiries);
  json.set("storedActors", status->stored_actors);
  json.set("messageDelaySeconds", std::chrono::duration<double>(backlog->delay).count());
  json.set("lastEvent", status->last_event).set("idempotencyKeys", status->keys);
  json.set("lostActors", backlog->lost_actors).set("deadLetters", backlog->dead_letters);
  json.set("lostCommits", backlog->lost_commits).set("estimated", status->is_estimate);
  if (const auto* const lease = store.node.store_lease())
    json.set("lease", store_lease_json(*lease));
  return json_response(json);
}

// Returns nothing unless the datacenter of the node is a standby.
std::optional<node::RoleStatus> standby_status(const operations::LocalNode& node) {
  if (node.datacenter_role() == nullptr) return std::nullopt;
  node::RoleStatus status = node.datacenter_role()->status();
  if (status.role != cluster::StoreRole::standby) return std::nullopt;
  return status;
}

ProblemDetails served_elsewhere(const node::RoleStatus& standby) {
  return {Problem::wrong_state,
          "this datacenter is a standby, and the store belongs to " + standby.owner};
}

Status prune_pages(ActorSystem& system, operations::Operation& operation) {
  using goakt::internal::PrunedPage;
  // A page takes two requests, each of which may wait for a connection, and lookups in between.
  const Duration timeout = 5 * Duration(state_client(system)->options().timeout);
  PrunedPage page;
  std::int64_t removed = 0;
  const auto prune_next = [&](Callback<PrunedPage> done) {
    goakt::internal::prune_page(system, page.last_id, Duration::min(), std::move(done));
  };
  do {
    GOAKT_TRY(page, block_on_call<PrunedPage>(prune_next, timeout));
    removed += page.removed;
    operation.item_done(static_cast<std::uint64_t>(page.removed));
    operation.item_skipped(static_cast<std::uint64_t>(page.kept));
    operation.add_result(Json{{"deletedRows", removed}});
  } while (!page.last_id.empty() && !operation.is_cancelled());
  return {};
}

Prepared prune_store(operations::Operations& operations, const Request& request,
                     const StateStore& store) {
  // A standby cannot tell which grains are active.
  if (const auto standby = standby_status(store.node))
    return problem(served_elsewhere(*standby).with_hint("add --dc " + standby->owner));
  return plan_store_operation(
      operations, request,
      {"state.prune", "store", "would delete the empty rows of inactive grains", {}},
      std::bind_front(prune_pages, std::ref(store.node.system())));
}

// {"file"}
Prepared back_up_store(operations::Operations& operations, bool is_sqlite, const Request& request,
                       const StateStore& store) {
  if (!is_sqlite)
    return problem(ProblemDetails(Problem::feature_disabled, "only a SQLite store can be copied")
                       .with_hint("for PostgreSQL, use pg_dump or pg_basebackup"));
  const auto body = Json::parse(request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  const std::string file = fields.required_text("file");
  if (!file.empty() && (!file.starts_with('/') || file.find('\0') != std::string::npos))
    fields.add_error("file", "must be an absolute path on the machine of the node");
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  const std::string place = file + " on " + store.node.name();
  if (std::error_code ignored; exists(std::filesystem::symlink_status(file, ignored)))
    return problem(Problem::already_exists, place + " exists");
  const auto work = [database = store.database, file](operations::Operation& operation) -> Status {
    return operation.commit() ? database->backup(file) : Status();
  };
  return plan_store_operation(operations, request,
                              {"state.backup", file, "would copy the store to " + place, {}}, work);
}

// -- State

Json stored_state_json(const storage::ActorRow& row) {
  Json json;
  json.set("kind", "StoredState").set("id", row.id).set("version", row.version);
  return json.set("type", row.state.type).set("size", row.size);
}

ProblemDetails no_state(const std::string& id) {
  return ProblemDetails(Problem::not_found, "no state is stored for \"" + id + "\"")
      .with_hint("ids have the form KIND/NAME; see goaktctl state list");
}

// A projection that loses its position replays the feed. Only a reset checks that this is complete.
OrProblem<void> check_removable_state(const StateStore& store, const std::string& id) {
  if (GrainId(id).name() != kProjectionName) return {};
  const auto projections = storage::all_projections(*store.database, {});
  if (!projections) return read_problem(projections.error());
  if (std::ranges::count(*projections, id) != 0)
    return problem(Problem::invalid_argument, id + " is a projection",
                   "use goaktctl projection reset, or goaktctl projection drop");
  return {};
}

// An active grain has its state in memory until it notices the fence. Any other would be activated
// only to find that nothing is stored.
void wake_if_active(const operations::LocalNode& node, const std::string& id) {
  const GrainId grain(id);
  const node::DatacenterRole* const role = node.datacenter_role();
  const auto elsewhere = find_grain_elsewhere(grain, node);
  if (!elsewhere || *elsewhere || !grain.validate() || GrainAccess(node.system()).find(grain) ||
      (role != nullptr && !role->router()->is_local(grain)))
    wake_durable(node.system(), id);
}

HandlerResult list_states(const Request& request, const StateStore& store) {
  const auto page = IdPage::of(request);
  if (!page) return problem(page.error());
  const auto rows = store.database->list_actors(
      stored_id(store.node, request.query_value("prefix")), page->after, page->limit);
  if (!rows) return read_problem(rows.error());
  std::vector<Json> items;
  for (const storage::ActorRow& row : *rows) items.push_back(stored_state_json(row));
  return page->respond(std::move(items));
}

HandlerResult get_state(const Request& request, const StateStore& store) {
  const std::string id = stored_id(store.node, request.param("id"));
  const auto row = store.database->get_actor(id);
  if (!row) return read_problem(row.error());
  if (!*row) return problem(no_state(id));
  return json_response(stored_state_json(**row).set_raw("state", store.json_of((*row)->state)));
}

OrProblem<storage::Value> encode_state(const StateStore& store, std::string type,
                                       std::string_view json) {
  MessageBody body;
  body.type = type;
  body.content = json;
  body.types = store.types.get();
  auto bytes = schema::message_from_json(*body.types, type, json).and_then(&Message::serialize);
  if (!bytes) {
    const Converter converter(store.node, body.types);
    ProblemDetails refusal = ProblemDetails::from_error(bytes.error());
    if (type.empty() || !converter.may_parse_elsewhere(body, refusal))
      return problem(std::move(refusal));
    if (auto parsed = converter.await_parse(body, {}); !parsed)
      return problem(std::move(parsed).error());
    bytes = std::move(body.converted->message.bytes);
  }
  if (const auto limit = state_client(store.node.system())->options().max_size;
      bytes->size() > limit)
    return problem(Problem::invalid_message, "the state has " + std::to_string(bytes->size()) +
                                                 " bytes, and the limit is " +
                                                 std::to_string(limit));
  return storage::Value{std::move(type), *std::move(bytes)};
}

// {"ifVersion", "type", "state"}
Prepared replace_state(const Request& request, const StateStore& store) {
  const std::string id = stored_id(store.node, request.param("id"));
  if (const Status valid = GrainId(id).validate(); !valid)
    return problem(Problem::invalid_argument, valid.error().message());
  const auto body = Json::parse(request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  const auto expected = fields.integer("ifVersion", 0, INT64_MAX);
  const auto type = fields.text("type");
  const auto json = fields.raw("state");
  if (!body->find("ifVersion")) fields.add_error("ifVersion", "is required");
  if (!json) fields.add_error("state", "is required");
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));

  const auto stored = store.database->get_actor(id);
  if (!stored) return read_problem(stored.error());
  if (!*stored && *expected != 0) return problem(no_state(id));
  if (!*stored && !type)
    return problem(Problem::invalid_argument, "type is required, because " + id + " has no state");
  const auto value = encode_state(store, type ? *type : (*stored)->state.type, *json);
  if (!value) return problem(value.error());
  const storage::Repair repair = storage::put_state(id, *expected, *value);
  const auto unmet = ProblemDetails(Problem::version_mismatch,
                                    id + " does not have version " + std::to_string(*expected))
                         .with_hint("read it again: goaktctl state get " + hint_word("grain", id));
  const auto run = [=]() -> HandlerResult {
    const auto version = run_repair(store, repair, unmet);
    if (!version) return problem(version.error());
    const storage::ActorRow row{id, *version, repair.state->bytes.size(), *repair.state};
    return json_response(stored_state_json(row).set_raw("state", store.json_of(row.state)));
  };
  return plan_if(store, repair, unmet, {"state.put", id, "would replace the state of " + id, run});
}

Prepared remove_state(const Request& request, const StateStore& store) {
  const std::string id = stored_id(store.node, request.param("id"));
  if (const auto allowed = check_removable_state(store, id); !allowed)
    return problem(allowed.error());
  const storage::Repair repair = storage::delete_state(id);
  const auto run = [=]() -> HandlerResult {
    // The plan has found the state. If it has gone since, a second removal changes nothing.
    storage::Repair removal = repair;
    removal.condition = [](storage::Connection&) -> Result<bool> { return true; };
    const auto removed = storage::apply_repair(*store.database, removal);
    // A removal that has failed may have fenced the grain, too.
    wake_if_active(store.node, id);
    if (!removed) return write_problem(removed.error());
    return json_response(Json{{"id", id}});
  };
  return plan_if(store, repair, no_state(id),
                 {"state.delete", id, "would delete the state and reminders of " + id, run});
}

Status erase_in_steps(const StateStore& store, const std::string& id,
                      operations::Operation& operation) {
  storage::Erasure erasure(*store.database, id);
  const storage::Erasure::Counts& erased = erasure.counts();
  Status outcome;
  while (outcome && !erasure.is_done() && !operation.is_cancelled()) {
    const std::int64_t before = erased.total();
    outcome = erasure.step();
    operation.item_done(static_cast<std::uint64_t>(erased.total() - before));
  }
  operation.add_result(Json{{"states", erased.states},
                            {"messages", erased.messages},
                            {"events", erased.events},
                            {"replies", erased.replies}});
  wake_if_active(store.node, id);
  // Whoever has mistyped the id must not believe that the data is gone.
  if (erasure.is_done() && erased.total() == 0)
    return fail(
        ErrorCode::actor_not_found,
        "nothing is stored for \"" + id + "\"; the id is wrong, or the grain was erased before");
  return outcome;
}

Prepared erase_grain(operations::Operations& operations, const Request& request,
                     const StateStore& store) {
  const std::string id = stored_id(store.node, request.param("id"));
  if (const auto allowed = check_removable_state(store, id); !allowed)
    return problem(allowed.error());
  if (const Status valid = GrainId(id).validate(); !valid)
    return problem(Problem::invalid_argument, valid.error().message());
  return plan_store_operation(
      operations, request,
      {"state.erase",
       id,
       "would erase the state, messages, events and stored replies of " + id,
       {}},
      std::bind_front(erase_in_steps, store, id));
}

// -- Messages and reminders

ProblemDetails no_message(const std::string& id) {
  std::string hint = "ids have the form KIND/NAME/NUMBER; see goaktctl state messages";
  if (const auto message = MessageId::parse(id))
    hint =
        "it has been handled, or has a new id: that of an activity changes while it runs or waits "
        "for a slot, and that of a reminder when it is set again; take the current id from "
        "goaktctl state messages " +
        hint_word("grain", message->actor) +
        ", or remove it by its name with goaktctl reminder cancel";
  return ProblemDetails(Problem::not_found, "no message \"" + id + "\" is waiting")
      .with_hint(std::move(hint));
}

OrProblem<storage::MessageRow> find_waiting(const StateStore& store, const std::string& id) {
  const auto message = MessageId::parse(id);
  if (!message) return problem(no_message(id));
  auto found = storage::find_message(*store.database, message->actor, message->number);
  if (!found) return read_problem(found.error());
  if (!*found) return problem(no_message(id));
  return std::move(**found);
}

HandlerResult list_stored_messages(const Request& request, const StateStore& store) {
  const auto page = IdPage::of(request);
  if (!page) return problem(page.error());
  const auto after = MessagePlace::parse(page->after);
  if (!after) return IdPage::invalid();
  const MessageFilter filter{.to = stored_id(store.node, request.query_value("to")),
                             .only_failed = query_flag(request, "failed"),
                             .only_dead_letters = query_flag(request, "dead"),
                             .only_reminders = query_flag(request, "reminders"),
                             .only_activities = query_flag(request, "activities")};
  const auto found = read_message_page(*store.database, filter, *after, page->limit);
  if (!found) return read_problem(found.error());
  return IdPage::respond(stored_messages_json(found->rows, request.role, store),
                         found->last ? found->last->text() : "");
}

struct PlannedRetry {
  storage::MessageRow row;
  std::string summary;
};

// Returns the message if the operator may retry it.
OrProblem<PlannedRetry> find_retriable(const StateStore& store, const std::string& id,
                                       bool is_forced) {
  auto row = find_waiting(store, id);
  if (!row) return problem(row.error());
  const auto summary = storage::check_retry(*row, id, is_forced);
  if (!summary)
    return problem(Problem::wrong_state, summary.error().message(), summary.error().hint());
  return PlannedRetry{std::move(*row), *summary};
}

Prepared retry_stored_message(const Request& request, const StateStore& store) {
  const std::string id(request.param("id"));
  const bool is_forced = query_flag(request, "force");
  const auto retry = find_retriable(store, id, is_forced);
  if (!retry) return problem(retry.error());
  const auto run = [store, id, is_forced, listed = retry->row]() -> HandlerResult {
    const auto is_due = store.database->retry_message(listed);
    if (!is_due) return write_problem(is_due.error());
    if (!*is_due) {
      if (const auto current = find_retriable(store, id, is_forced); !current)
        return problem(current.error());
      return problem(Problem::wrong_state,
                     "the message " + id + " has just changed, and was not retried",
                     "look at it again with goaktctl state messages");
    }
    wake_durable(store.node.system(), listed.id);
    return no_content();
  };
  return PlannedChange{"state.retry", id, retry->summary, run};
}

Prepared drop_stored_message(const Request& request, const StateStore& store) {
  const std::string id(request.param("id"));
  const auto row = find_waiting(store, id);
  if (!row) return problem(row.error());
  const auto summary = storage::check_removal(row->id, row->message.key, id);
  if (!summary) return problem(summary.error());
  return plan_removal(store, storage::drop_message(row->id, row->message.number), no_message(id),
                      {"state.drop", id, *summary, {}});
}

Prepared cancel_stored_reminder(const Request& request, const StateStore& store) {
  const std::string id = stored_id(store.node, request.param("id"));
  const std::string name(request.param("reminder"));
  const std::string what = "reminder \"" + name + "\" of " + id;
  const storage::RowKey key = storage::key_of_label(name);
  const auto summary = storage::check_removal(id, key);
  if (!summary) return problem(summary.error());
  return plan_removal(
      store, storage::cancel_row(id, key),
      ProblemDetails(Problem::not_found, "there is no " + what).with_hint("goaktctl reminder list"),
      {"reminder.cancel", id, *summary, {}});
}

}  // namespace

void add_state_routes(Router& router, const operations::LocalNode& node,
                      const schema::CurrentTypes& types, operations::Operations& operations,
                      bool is_sqlite, AdminMetrics& admin_metrics) {
  router.add("GET", "/v1/state/events", Role::operate,
             [feed = std::make_shared<Feed>(node, types, admin_metrics.streams)](
                 const Request& request) -> HandlerResult {
               auto read = block_on_call<HandlerResult>(
                   [&](auto done) { feed->serve(request, std::move(done)); });
               if (!read) return problem(read.error());
               return *std::move(read);
             });
  const auto with = [&node, &types](auto function) { return with_store(node, types, function); };
  router.add("GET", "/v1/state", Role::viewer, with(get_store));
  router.change("POST", "/v1/state/prune", Role::operate,
                with(std::bind_front(prune_store, std::ref(operations))));
  add_acceptance_routes(router, node, types);
  router.change("POST", "/v1/state/backup", Role::admin,
                with(std::bind_front(back_up_store, std::ref(operations), is_sqlite)));
  router.add("GET", "/v1/state/actors", Role::viewer,
             [&node, &types, list = with(list_states)](const Request& request) {
               return is_state_query(request) ? query_states(request, node, types) : list(request);
             });
  router.add("GET", "/v1/state/actors/{id}", Role::operate, with(get_state));
  router.add("GET", "/v1/state/actors/{id}/timeline", Role::viewer, with(get_timeline));
  router.change("PUT", "/v1/state/actors/{id}", Role::admin, with(replace_state),
                Router::kMessageBody);
  router.change("DELETE", "/v1/state/actors/{id}", Role::admin, with(remove_state));
  router.change("POST", "/v1/state/actors/{id}/erase", Role::admin,
                with(std::bind_front(erase_grain, std::ref(operations))));
  router.change("DELETE", "/v1/state/actors/{id}/reminders/{reminder}", Role::admin,
                with(cancel_stored_reminder));
  router.add("GET", "/v1/state/messages", Role::viewer, with(list_stored_messages));
  router.change("POST", "/v1/state/messages/{id}/retry", Role::operate, with(retry_stored_message));
  router.change("DELETE", "/v1/state/messages/{id}", Role::admin, with(drop_stored_message));
}

}  // namespace goakt::admin
