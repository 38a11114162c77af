#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/messages.h"
#include "goakt/actor/ports/tree_inventory.h"
#include "goakt/actor/quarantine/quarantine.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/placement/io/relocation_service.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/node/operations/lasting_changes.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/node/operations/spawner.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/server/admin/forwarding/remoting_adapter.h"
#include "goakt/server/admin/resources/actor_filter.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/cursor.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/rates.h"
#include "goakt/server/admin/resources/spawn_body.h"
#include "goakt/server/admin/resources/spawn_plan.h"
#include "goakt/server/admin/routes/mailbox.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <set>
#include <string_view>

namespace goakt::admin {

namespace {

constexpr std::int64_t kDefaultPage = 100;
constexpr std::int64_t kLargestPage = 1'000;
// The number of actors that one request examines, because a filter may match very few of them.
constexpr std::size_t kMaxExaminedPerRequest = 20'000;
constexpr std::size_t kScanStep = 4'096;

// The order of a list.
struct Order {
  std::string field;
  bool down = false;

  bool by_text() const { return field == "name" || field == "kind" || field == "node"; }

  bool before(const Pid& a, const Pid& b) const {
    if (down) return forward(b, a);
    return forward(a, b);
  }

 private:
  bool forward(const Pid& a, const Pid& b) const {
    if (field == "kind") {
      const std::string left = a.kind();
      const std::string right = b.kind();
      if (left != right) return left < right;
    } else if (!by_text()) {
      double left = 0;
      double right = 0;
      metric_of(a, field, left);
      metric_of(b, field, right);
      if (left != right) return left < right;
    }
    return goakt::internal::name_view(a) < goakt::internal::name_view(b);
  }
};

tl::expected<Order, ProblemDetails> order_of(std::string_view text) {
  Order order;
  order.down = text.starts_with('-');
  if (order.down) text.remove_prefix(1);
  if (text.starts_with("metrics.")) text.remove_prefix(8);
  order.field = text == "actorKind" ? "kind" : text;
  double ignored = 0;
  if (order.by_text() || metric_of(Pid(), order.field, ignored)) return order;
  return problem(ProblemDetails::invalid(
      "sort",
      "must be name, kind, node or a metric such as metrics.mailbox; a leading "
      "minus reverses the order"));
}

// Responds with the first `limit` matching actors in order. Error: sort_needs_scope if more than
// one page of actors match.
HandlerResult sorted(const Request& request, const operations::LocalNode& node,
                     const ActorFilter& filter, bool system, std::size_t limit) {
  const auto order = order_of(request.query_value("sort"));
  if (!order) return problem(order.error());
  std::vector<Pid> taken;
  std::uint64_t cursor = 0;
  do {
    const auto page = node.system().scan_actors(cursor, kScanStep, system);
    for (const Pid& pid : page.actors) {
      if (!filter.matches(pid)) continue;
      taken.push_back(pid);
      if (taken.size() <= static_cast<std::size_t>(kLargestPage)) continue;
      return problem(ProblemDetails(Problem::sort_needs_scope,
                                    "more than 1000 actors match, which is the limit for sorting")
                         .with_hint("use prefix, kind or filter, or goaktctl top"));
    }
    cursor = page.next;
  } while (cursor != 0);
  const auto middle = taken.begin() + static_cast<std::ptrdiff_t>(std::min(limit, taken.size()));
  std::partial_sort(taken.begin(), middle, taken.end(),
                    [&](const Pid& a, const Pid& b) { return order->before(a, b); });
  Json items = Json::array();
  for (auto it = taken.begin(); it != middle; ++it) items.push_back(actor_summary(*it, node));
  return json_response(list_json(std::move(items)));
}

// Returns all matches without a scan, if only singletons match and they fit into one page.
std::optional<std::vector<Pid>> page_of_singletons(const operations::LocalNode& node,
                                                   const ActorFilter& filter, std::size_t limit) {
  if (!filter.requires_singleton() || node.registry() == nullptr) return std::nullopt;
  std::vector<Pid> singletons = node.registry()->directory.singletons();
  std::erase_if(singletons, [&](const Pid& pid) { return !filter.matches(pid); });
  if (singletons.size() > limit) return std::nullopt;
  return singletons;
}

HandlerResult list_actors(const Request& request, const operations::LocalNode& node) {
  const auto limit = query_number(request, "limit", kDefaultPage, 1, kLargestPage);
  if (!limit) return problem(limit.error());
  const auto filter = ActorFilter::of(request, node);
  if (!filter) return problem(filter.error());
  const bool system = query_flag(request, "system");
  const auto most = static_cast<std::size_t>(*limit);
  if (request.has_query("sort")) return sorted(request, node, *filter, system, most);

  const WallTime now = SystemClock::instance().wall();
  auto cursor = Cursor::parse(request.query_value("page"), list_scope("actors", node), now);
  if (!cursor) return problem(cursor.error());
  Json items = Json::array();
  if (const auto singletons =
          cursor->position == 0 ? page_of_singletons(node, *filter, most) : std::nullopt) {
    for (const Pid& pid : *singletons) items.push_back(actor_summary(pid, node));
  } else {
    std::size_t examined = 0;
    do {
      const auto page =
          node.system().scan_actors(cursor->position, most - items.items().size(), system);
      for (const Pid& pid : page.actors)
        if (filter->matches(pid)) items.push_back(actor_summary(pid, node));
      examined += page.actors.size();
      cursor->position = page.next;
    } while (cursor->position != 0 && items.items().size() < most &&
             examined < kMaxExaminedPerRequest);
  }
  Json json = list_json(std::move(items), cursor->position == 0
                                              ? std::string()
                                              : cursor->to_text(list_scope("actors", node), now));
  json.set("approxTotal", node.system().num_actors());
  return selected_response(std::move(json), request);
}

HandlerResult get_actor(const Request& request, const operations::LocalNode& node, Rates& rates) {
  const auto pid = find_here(node, request.param("name"), NameMatch::unambiguous);
  if (!pid) return problem(pid.error());
  return json_response(actor_document(*pid, node, request.role, &rates));
}

Prepared spawn_actor(const Request& request, const operations::LocalNode& node,
                     const operations::Spawner& spawner) {
  auto spawn = read_spawn(request, node);
  if (!spawn) return problem(std::move(spawn).error());
  return plan_spawn(request, *std::move(spawn), node, spawner);
}

// Finds an actor that operators may change: system actors are rejected.
tl::expected<Pid, ProblemDetails> find_user_actor(const Request& request,
                                                  const operations::LocalNode& node) {
  const auto pid = find_named_actor(request, node);
  if (!pid) return problem(pid.error());
  if (pid->is_system())
    return problem(Problem::system_actor, pid->name() + " belongs to the runtime");
  return *pid;
}

// Returns for example "its 2 children" or "its 4 descendants", or nothing if it has none.
std::string its_descendants(const std::vector<TreeMember>& tree) {
  if (tree.size() <= 1) return {};
  if (tree.size() == 2) return "its child";
  // The last one is among the deepest.
  const bool is_flat = std::ranges::count(tree.back().path, '/') == 1;
  return "its " + std::to_string(tree.size() - 1) + (is_flat ? " children" : " descendants");
}

std::string and_descendants(const Pid& pid) {
  const std::string descendants = its_descendants(inventory_of(pid));
  return descendants.empty() ? descendants : " and " + descendants;
}

// A restart spares the children that were spawned from outside, with all of their descendants.
std::size_t count_stopped_by_restart(const std::vector<TreeMember>& tree) {
  std::set<std::string_view> stopped;
  for (std::size_t i = 1; i < tree.size(); ++i) {
    const std::string_view path = tree[i].path;
    const std::string_view parent = path.substr(0, path.rfind('/'));
    if (parent == tree.front().path ? !tree[i].is_from_outside : stopped.contains(parent))
      stopped.insert(path);
  }
  return stopped.size();
}

std::string effect_of_restart(const Pid& pid) {
  const std::vector<TreeMember> tree = inventory_of(pid);
  const std::string descendants = its_descendants(tree);
  if (descendants.empty()) return {};
  const std::size_t stopped = count_stopped_by_restart(tree);
  if (stopped == 0) return ", and keep " + descendants;
  const std::string share = stopped + 1 == tree.size() ? "" : std::to_string(stopped) + " of ";
  return ", and stop " + share + descendants + " unless it has the option keep_on_restart";
}

// Finds the actor of the request if it is registered but runs on no node.
Result<std::optional<cluster::WaitingActor>> find_waiting_actor(const Request& request,
                                                                const operations::LocalNode& node) {
  std::string_view name = request.param("name");
  if (name.starts_with('/')) name.remove_prefix(1);
  if (node.registry() == nullptr || name != request.actor || find_here(node, name))
    return std::nullopt;
  return node.registry()->relocator.waiting_actors().find(request.actor);
}

PlannedChange remove_waiting_actor(const cluster::WaitingActor& actor,
                                   const operations::LocalNode& node, telemetry::EventLog& events) {
  const std::string name(actor.record.address.name());
  return {"actor.stop", name, "would remove " + name + ", which runs on no node",
          [actor, name, &node, &events]() -> HandlerResult {
            const Status removed = node.registry()->relocator.waiting_actors().remove(actor);
            if (!removed) return problem(removed.error());
            events.add("actor.stopped", name, "it was removed while it ran on no node");
            node.registry()->relocator.wake();
            if (!quarantine_of(node.system()).admit(name)) release_from_quarantine(node, name);
            if (const Status gone = node.stored().remove(name); !gone) return problem(gone.error());
            return no_content();
          }};
}

HandlerResult outcome_of_stop(const Status& stopped) {
  if (!stopped) return problem(stopped.error());
  return no_content();
}

Prepared stop_actor(const Request& request, const operations::LocalNode& node,
                    telemetry::EventLog& events) {
  const auto waiting = find_waiting_actor(request, node);
  if (!waiting) return problem(waiting.error());
  if (*waiting) return remove_waiting_actor(**waiting, node, events);
  if (const std::string name(request.param("name"));
      node.stored().waiting().contains(name) && !find_here(node, name))
    return PlannedChange{"actor.stop", name, "would remove " + name + " with its stored state",
                         [name, &node] { return outcome_of_stop(node.stored().remove(name)); }};
  const auto pid = find_user_actor(request, node);
  if (!pid) {
    // Children of other actors may have the name, but an actor of exactly that name does not exist.
    const Problem code = pid.error().code();
    const bool is_absent = code == Problem::actor_not_found || code == Problem::ambiguous_name;
    if (!is_absent || !query_flag(request, "ifExists")) return problem(pid.error());
    const std::string name(request.param("name"));
    return PlannedChange{
        "actor.stop", name, "would do nothing: " + name + " does not exist",
        [name, &node] { return outcome_of_stop(operations::store_absence(node, name)); }};
  }
  const std::string name = full_path(*pid);
  return PlannedChange{
      "actor.stop", name, "would stop " + name + and_descendants(*pid),
      [pid = *pid, &node] { return outcome_of_stop(operations::stop_and_store(node, pid)); }};
}

// Responds with the document of the actor as it was before, because it has stopped.
Prepared passivate(const Request& request, const operations::LocalNode& node) {
  const auto pid = find_user_actor(request, node);
  if (!pid) return problem(pid.error());
  const std::string name = full_path(*pid);
  return PlannedChange{"actor.passivate", name, "would passivate " + name + and_descendants(*pid),
                       [pid = *pid, name, &node]() -> HandlerResult {
                         Json before = actor_document(pid, node, Role::operate);
                         if (const Status done = passivate_blocking(pid); !done)
                           return problem(done.error());
                         if (const Status stored = node.stored().commit(name); !stored)
                           return problem(stored.error());
                         before.set("state", "passivated");
                         return json_response(before);
                       }};
}

// The runtime applies some changes in a later turn of the actor, and the response should show them.
constexpr std::chrono::seconds kTurnTimeout{1};

Prepared passivation(const Request& request, const operations::LocalNode& node) {
  const auto pid = find_user_actor(request, node);
  if (!pid) return problem(pid.error());
  const auto body = Json::parse(request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  const auto paused = fields.flag("paused");
  if (!paused) fields.add_error("paused", "is required: true or false");
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  const std::string name = full_path(*pid);
  return PlannedChange{
      "actor.passivation", name,
      std::string(*paused ? "would pause" : "would resume") + " the passivation of " + name,
      [pid = *pid, pause = *paused, &node]() -> HandlerResult {
        const Status sent = pause ? pid.tell(PausePassivation{}) : pid.tell(ResumePassivation{});
        if (!sent) return problem(sent.error());
        static_cast<void>(await_turn(pid, kTurnTimeout));
        return json_response(actor_document(pid, node, Role::operate));
      }};
}

Status reinstate(const Pid& pid, const Request&) {
  GOAKT_CHECK(pid.reinstate());
  if (pid.is_suspended()) static_cast<void>(await_turn(pid, kTurnTimeout));
  return {};
}

// Creates the handler of a request that changes one existing user actor.
template <class Act>
Preparer on_actor(const operations::LocalNode& node, const char* verb, Act act,
                  std::string (*effect_on)(const Pid&) = nullptr) {
  return [&node, verb, act, effect_on](const Request& request) -> Prepared {
    const auto pid = find_user_actor(request, node);
    if (!pid) return problem(pid.error());
    const std::string name = full_path(*pid);
    return PlannedChange{
        std::string("actor.") + verb, name,
        std::string("would ") + verb + " " + name + (effect_on ? effect_on(*pid) : ""),
        [pid = *pid, act, &node, &request]() -> HandlerResult {
          if (const Status done = act(pid, request); !done) return problem(done.error());
          return json_response(actor_document(pid, node, Role::operate));
        }};
  };
}

}  // namespace

void add_actor_routes(Router& router, const operations::LocalNode& node,
                      const schema::CurrentTypes& types, const operations::Spawner& spawner,
                      std::shared_ptr<Rates> rates, telemetry::EventLog& events) {
  const auto with =
      [&node](HandlerResult (*handler)(const Request&, const operations::LocalNode&)) -> Handler {
    return [&node, handler](const Request& request) { return handler(request, node); };
  };
  const auto prepared =
      [&node](Prepared (*prepare)(const Request&, const operations::LocalNode&)) -> Preparer {
    return [&node, prepare](const Request& request) { return prepare(request, node); };
  };
  const auto spawning = [&node, &spawner](auto prepare) -> Preparer {
    return [&node, &spawner, prepare](const Request& request) {
      return prepare(request, node, spawner);
    };
  };
  const auto adapted =
      [prepared](Prepared (*prepare)(const Request&, const operations::LocalNode&)) {
        return handler_of(prepared(prepare));
      };
  router.add("GET", "/v1/actors", Role::viewer, with(list_actors))
      .about(Target::actor_in_query("parent"))
      .or_by_remoting(with(remoting_adapter::list_actors));
  router.change("POST", "/v1/actors", Role::operate, spawning(spawn_actor))
      .about(Target::actor_in_body("parent"))
      .or_by_remoting(handler_of(spawning(remoting_adapter::spawn_actor)));
  router
      .add("GET", "/v1/actors/{name}", Role::viewer,
           [&node, rates](const Request& request) { return get_actor(request, node, *rates); })
      .about(Target::actor("name"))
      .or_by_remoting(with(remoting_adapter::get_actor));
  router
      .change("DELETE", "/v1/actors/{name}", Role::operate,
              [&node, &events](const Request& request) {
                return keep_declared_actor_stopped(request, node,
                                                   stop_actor(request, node, events));
              })
      .about(Target::actor("name"))
      .or_by_remoting(handler_of([&node](const Request& request) {
        return keep_declared_actor_stopped(request, node,
                                           remoting_adapter::stop_actor(request, node));
      }));
  router
      .change("POST", "/v1/actors/{name}/restart", Role::operate,
              on_actor(
                  node, "restart",
                  [](const Pid& pid, const Request&) { return pid.restart_blocking(); },
                  effect_of_restart))
      .about(Target::actor("name"))
      .or_by_remoting(adapted(remoting_adapter::restart_actor));
  router
      .change("POST", "/v1/actors/{name}/reinstate", Role::operate,
              on_actor(node, "reinstate", reinstate))
      .about(Target::actor("name"))
      .or_by_remoting(adapted(remoting_adapter::reinstate_actor));
  router
      .change("POST", "/v1/actors/{name}/suspend", Role::operate,
              on_actor(node, "suspend", suspend_actor))
      .about(Target::actor("name"));
  router
      .add("GET", "/v1/actors/{name}/mailbox", Role::viewer,
           [&node, &types](const Request& request) -> HandlerResult {
             const auto pid = find_here(node, request.param("name"), NameMatch::unambiguous);
             if (!pid) return problem(pid.error());
             return get_mailbox(request, *pid, full_path(*pid), types);
           })
      .about(Target::actor("name"));
  router
      .change("POST", "/v1/actors/{name}/mailbox/purge", Role::operate,
              [&node](const Request& request) -> Prepared {
                const auto pid = find_user_actor(request, node);
                if (!pid) return problem(pid.error());
                return plan_purge(request, *pid, full_path(*pid));
              })
      .about(Target::actor("name"));
  router.change("POST", "/v1/actors/{name}/passivate", Role::operate, prepared(passivate))
      .about(Target::actor("name"));
  router.change("POST", "/v1/actors/{name}/passivation", Role::operate, prepared(passivation))
      .about(Target::actor("name"));
}

}  // namespace goakt::admin
