#include "goakt/server/admin/routes/grains.h"

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/inspection/inspect.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/async/poll_loop.h"
#include "goakt/base/text.h"
#include "goakt/cluster/placement/io/relocation_service.h"
#include "goakt/cluster/store/keys.h"
#include "goakt/node/datacenter_role.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/metered_store.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/resources/cursor.h"
#include "goakt/server/admin/resources/grain_json.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/query_values.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/common/gateway/ask_problem.h"
#include "goakt/server/common/gateway/state_store.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

// By one request, because a filter may match very few grains.
constexpr std::size_t kMaxExaminedGrains = 20'000;
// For an activation or a deactivation, unless the client gives up earlier.
constexpr std::chrono::seconds kGrainChangeTimeout{50};

GrainId requested_grain(const Request& request) {
  return {request.param("kind"), request.param("name")};
}

// Applies the query parameters `kind` and `prefix`.
bool is_listed(const GrainId& id, const Request& request) {
  const std::string_view kind = request.query_value("kind");
  return (kind.empty() || equal_ignoring_case(kind, id.kind())) &&
         id.to_string().starts_with(request.query_value("prefix"));
}

HandlerResult list_grains(const Request& request, const operations::LocalNode& node) {
  const auto limit = query_number(request, "limit", 100, 1, 1'000);
  if (!limit) return problem(limit.error());
  const auto most = static_cast<std::size_t>(*limit);
  const std::string scope = list_scope("grains", node);
  const WallTime now = SystemClock::instance().wall();
  auto cursor = Cursor::parse(request.query_value("page"), scope, now);
  if (!cursor) return problem(cursor.error());
  const GrainAccess grains(node.system());
  Json items = Json::array();
  std::size_t examined = 0;
  do {
    const auto page = grains.scan(cursor->position, most - items.items().size());
    for (const Pid& actor : page.grains)
      if (const auto id = grain_of(actor); id && is_listed(*id, request))
        items.push_back(grain_summary(*id, actor, node));
    examined += page.grains.size();
    cursor->position = page.next;
  } while (cursor->position != 0 && items.items().size() < most && examined < kMaxExaminedGrains);
  Json json = list_json(std::move(items),
                        cursor->position == 0 ? std::string() : cursor->to_text(scope, now));
  json.set("approxTotal", grains.count());
  return selected_response(std::move(json), request);
}

tl::expected<Pid, ProblemDetails> find_active_grain(const GrainId& id, const Request& request,
                                                    const operations::LocalNode& node) {
  if (const Status valid = id.validate(); !valid) return problem(valid.error());
  if (const Pid actor = GrainAccess(node.system()).find(id)) return actor;
  if (!request.has_query("node")) return problem(grain_not_active(id));
  return problem(Problem::not_found,
                 "the grain " + id.to_string() + " is not active on " + node.name());
}

// The kind is part of the path, so a request with an unknown one is about a missing resource.
Prepared with_missing_kind(Prepared prepared) {
  const auto convert = [](ProblemDetails details) {
    if (details.code() != Problem::kind_not_registered) return details;
    return ProblemDetails(Problem::kind_not_found, details.detail())
        .with_hint(details.to_json().text("hint"));
  };
  if (prepared)
    prepared->run = [run = std::move(prepared->run), convert] { return run().map_error(convert); };
  return std::move(prepared).map_error(convert);
}

tl::expected<void, ProblemDetails> await_activation(const GrainId& id, const Request& request,
                                                    const operations::LocalNode& node,
                                                    ProblemDetails (*describe)(const Error&)) {
  const auto reply = block_on_call<Message>([&](auto done) {
    node.system().ask_async<Message>(id, Message::make<ActivateGrain>(),
                                     time_for_peer(request, kGrainChangeTimeout), std::move(done));
  });
  if (!reply) return problem(describe(reply.error()));
  return {};
}

Prepared activate_grain(const Request& request, const operations::LocalNode& node, Rates& rates) {
  const GrainId id = requested_grain(request);
  if (const Status possible = check_can_activate(id, node); !possible)
    return problem(possible.error());
  // The request outlives the change.
  const auto run = [id, &request, &node, &rates]() -> HandlerResult {
    const auto active = await_activation(id, request, node, ProblemDetails::from_error);
    if (!active) return problem(active.error());
    if (const Pid actor = GrainAccess(node.system()).find(id))
      return json_response(grain_document(id, actor, node, rates));
    const auto record = find_grain_elsewhere(id, node);
    if (!record) return problem(record.error());
    return json_response(*record ? registered_grain(id, **record, node)
                                 : grain_in_state(id, "inactive"));
  };
  return PlannedChange{"grain.activate", id.to_string(), "would activate " + id.to_string(), run};
}

// Ends the attempts to activate an eager grain that runs on no node. For any other grain, the
// result is `not_active`.
Prepared remove_waiting_grain(const GrainId& id, const operations::LocalNode& node,
                              const ProblemDetails& not_active) {
  if (node.registry() == nullptr || !id.validate()) return problem(not_active);
  const cluster::WaitingActors waiting = node.registry()->relocator.waiting_actors();
  const auto found = waiting.find(id.path());
  if (!found) return problem(found.error());
  if (!*found) return problem(not_active);
  const auto run = [id, waiting, grain = **found, &node]() -> HandlerResult {
    if (const Status removed = waiting.remove(grain); !removed) return problem(removed.error());
    return json_response(grain_in_state(id, "deactivated")
                             .set("node", node.name_of(grain.record.owner.node.text())));
  };
  return PlannedChange{"grain.deactivate", id.to_string(),
                       "would deactivate " + id.to_string() + ", which waits for a node", run};
}

Prepared deactivate_grain(const Request& request, const operations::LocalNode& node) {
  const GrainId id = requested_grain(request);
  const auto actor = find_active_grain(id, request, node);
  if (!actor) return remove_waiting_grain(id, node, actor.error());
  const auto run = [id, actor = *actor, &request, &node]() -> HandlerResult {
    const GrainAccess grains(node.system());
    grains.deactivate(id, node.ask_timeout());
    const Duration timeout = time_for_peer(request, kGrainChangeTimeout);
    PollLoop poll(Backoff{std::chrono::microseconds(50), std::chrono::milliseconds(2)}, timeout);
    await_stop(actor, timeout);
    while (grains.find(id) == actor) {
      if (!poll.pause())
        return problem(Problem::node_timeout,
                       id.to_string() + " is still busy, and will be deactivated afterwards");
    }
    return json_response(grain_in_state(id, "deactivated").set("node", node.name()));
  };
  return PlannedChange{"grain.deactivate", id.to_string(),
                       "would deactivate " + id.to_string() + " on " + node.name(), run};
}

// GoAkt (Go) has no request that describes its grains, so the following functions respond from
// their records. Those of this cluster say nothing about the grains of other nodes.
std::optional<ProblemDetails> check_has_records(const Request& request,
                                                const operations::LocalNode& node) {
  const auto member = find_member(node, request.target_node);
  if (member && member->is_present() && node.registry() != nullptr) return std::nullopt;
  return ProblemDetails(
      member || node.cluster() == nullptr ? Problem::peer_unsupported : Problem::node_not_found,
      "the grains of " + node.name_of(request.target_node) + " are not registered in this cluster");
}

HandlerResult list_registered_grains(const Request& request, const operations::LocalNode& node) {
  if (auto details = check_has_records(request, node)) return problem(*std::move(details));
  const std::string& member = request.target_node;
  const auto page = IdPage::of(request);
  if (!page) return problem(page.error());
  std::string prefix(cluster::kGrainPrefix);
  const std::string after = page->after.empty() ? "" : prefix + GrainId(page->after).escaped();
  // The store cannot list a range, so this is the only way to read less than all records.
  if (const GrainId of_kind(request.query_value("kind"), "0"); of_kind.validate())
    prefix.append(of_kind.kind()).append("/");
  const auto entries = coro::block_on([&] { return node.registry()->store.list(prefix); });
  if (!entries) return records_unavailable(entries.error());
  std::vector<Json> items;
  for (const cluster::StoreEntry& entry : *entries) {
    if (items.size() == page->limit) break;
    const auto record =
        entry.key > after ? cluster::ActorRecord::decode(entry.value) : std::nullopt;
    if (!record || record->has_leftovers || record->owner.node.text() != member) continue;
    if (const auto id = GrainId::from_path(record->name()); id && is_listed(*id, request))
      items.push_back(registered_grain(*id, *record, node));
  }
  return page->respond(std::move(items));
}

HandlerResult get_registered_grain(const Request& request, const operations::LocalNode& node) {
  if (auto details = check_has_records(request, node)) return problem(*std::move(details));
  const std::string& member = request.target_node;
  const GrainId id = requested_grain(request);
  if (const Status valid = id.validate(); !valid) return problem(valid.error());
  const auto record = find_grain_elsewhere(id, node);
  if (!record) return problem(record.error());
  if (*record && (*record)->owner.node.text() == member)
    return json_response(registered_grain(id, **record, node));
  return problem(Problem::not_found,
                 "the grain " + id.to_string() + " is not active on " + node.name_of(member));
}

// A grain that runs in another datacenter would look inactive here.
OrProblem<void> check_runs_here(const Request& request, const operations::LocalNode& node) {
  const node::DatacenterRole* const role = node.datacenter_role();
  const GrainId id = requested_grain(request);
  const GrainAccess grains(node.system());
  if (role == nullptr || !id.validate() || role->router()->is_local(id) || grains.find(id))
    return {};
  const datacenter::GrainRouting routing = role->router()->routing();
  const std::string& other =
      routing.successor.empty() || grains.is_durable(id.kind()) ? routing.owner : routing.successor;
  return problem(
      ProblemDetails(Problem::wrong_state, id.text() + " runs in the datacenter " + other)
          .with_hint("add --dc " + other));
}

}  // namespace

// In a cluster, only the activation shows whether any member has the kind.
Status check_can_activate(const GrainId& id, const operations::LocalNode& node) {
  GOAKT_CHECK(id.validate());
  if (id.has_datacenter()) return {};
  const Kind* const kind = node.kinds().find(id.kind());
  if (kind != nullptr ? kind->grain.has_value() : node.registry() != nullptr) return {};
  const std::string name = "\"" + id.kind() + "\"";
  return unexpected(Error(ErrorCode::grain_not_registered,
                          kind != nullptr ? name + " is a kind of actor, not of grain"
                                          : "no kind of grain " + name + " is registered")
                        .with_hint("goaktctl kinds"));
}

OrProblem<void> activate_for_tell(const GrainId& id, const Request& request,
                                  const operations::LocalNode& node) {
  if (GrainAccess(node.system()).find(id).is_running() ||
      find_grain_elsewhere(id, node).value_or(std::nullopt))
    return {};
  return await_activation(id, request, node, problem_of_ask);
}

bool may_be_durable(const GrainId& id, const operations::LocalNode& node) {
  if (const Kind* const kind = node.kinds().find(id.kind())) return kind->durable.has_value();
  if (node.registry() == nullptr) return false;
  const auto record = find_grain_elsewhere(id, node).value_or(std::nullopt);
  return !record || find_admin_member(node, record->owner.node.text());
}

void add_grain_routes(Router& router, const operations::LocalNode& node,
                      const schema::CurrentTypes& types, const std::shared_ptr<Rates>& rates) {
  router
      .add("GET", "/v1/grains", Role::viewer,
           [&node](const Request& request) { return list_grains(request, node); })
      .or_from_records(
          [&node](const Request& request) { return list_registered_grains(request, node); });
  router
      .add("GET", "/v1/grains/{kind}/{name}", Role::viewer,
           [&node, rates](const Request& request) -> HandlerResult {
             if (auto here = check_runs_here(request, node); !here) return problem(here.error());
             const GrainId id = requested_grain(request);
             const auto actor = find_active_grain(id, request, node);
             if (!actor) return problem(actor.error());
             return json_response(grain_document(id, *actor, node, *rates));
           })
      .about(Target::grain())
      .or_from_records(
          [&node](const Request& request) { return get_registered_grain(request, node); });
  router.change("POST", "/v1/grains/{kind}/{name}/activate", Role::operate,
                [&node, rates](const Request& request) -> Prepared {
                  if (auto here = check_runs_here(request, node); !here)
                    return problem(here.error());
                  return with_missing_kind(activate_grain(request, node, *rates));
                });
  router
      .change("POST", "/v1/grains/{kind}/{name}/deactivate", Role::operate,
              [&node](const Request& request) -> Prepared {
                if (auto here = check_runs_here(request, node); !here) return problem(here.error());
                return deactivate_grain(request, node);
              })
      .about(Target::grain());
  const auto find_requested = [&node](const Request& request) {
    return check_runs_here(request, node).and_then([&] {
      return find_active_grain(requested_grain(request), request, node);
    });
  };
  router
      .add("GET", "/v1/grains/{kind}/{name}/mailbox", Role::viewer,
           [find_requested, &types](const Request& request) -> HandlerResult {
             const auto actor = find_requested(request);
             if (!actor) return problem(actor.error());
             return get_mailbox(request, *actor, requested_grain(request).to_string(), types);
           })
      .about(Target::grain());
  router
      .change("POST", "/v1/grains/{kind}/{name}/mailbox/purge", Role::operate,
              [find_requested](const Request& request) -> Prepared {
                const auto actor = find_requested(request);
                if (!actor) return problem(actor.error());
                return plan_purge(request, *actor, requested_grain(request).to_string());
              })
      .about(Target::grain());
}

}  // namespace goakt::admin
