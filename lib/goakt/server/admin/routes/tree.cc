#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/server/admin/forwarding/remoting_adapter.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/grain_json.h"
#include "goakt/server/admin/resources/rates.h"
#include "goakt/server/admin/resources/visibility.h"
#include "goakt/server/admin/routes/datacenters.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/query.h"

#include <algorithm>

namespace goakt::admin {

namespace {

struct Shape {
  std::int64_t max_children;
  Rates& rates;
  bool is_node_paused;
  Role role;
  bool lacks_rates = false;  // a result: see Rates::of
};

// Returns true for the parent of all grains of one kind.
bool is_parent_of_grains(const Pid& pid) {
  return pid.is_system() && pid.name().starts_with(GrainId::kPathPrefix);
}

// Grains have the names of their ids, not the escaped ones, and their parent is grain/KIND.
std::string name_in_tree(const Pid& pid) {
  if (is_parent_of_grains(pid))
    return "grain/" + std::string(pid.name().substr(GrainId::kPathPrefix.size()));
  const auto grain = is_parent_of_grains(pid.parent()) ? grain_of(pid) : std::nullopt;
  return grain ? grain->name() : pid.name();
}

Json tree_node_json(const Pid& pid, std::string_view name, Shape& shape) {
  Json json;
  json.set("name", name).set("kind", pid.is_system() ? std::string() : pid.kind());
  json.set("state", state_of(pid, shape.is_node_paused)).set("childCount", pid.children_count());
  json.set("mailbox", pid.mailbox_depth()).set("processed", pid.processed_count());
  json.set("restarts", pid.restart_count()).set("failures", pid.failure_count());
  if (!pid.is_system()) {
    const auto rate = shape.rates.of(pid);
    if (rate) json.set("ratePerSecond", rate->per_second);
    shape.lacks_rates |= !rate;
    const SubtreeLoad below = load_below(pid);
    json.set("descendants", below.descendants).set("descendantsMailbox", below.waiting);
  }
  if (pid.is_suspended())
    if (const auto facts = inspect(pid))
      json.set("stateReason", visible_error(facts->state_reason, shape.role));
  return json;
}

// An actor with more children than this is shown with an arbitrary selection of them instead of the
// first by name, because sorting a million names would take a second per request.
constexpr std::size_t kMaxSortedChildren = 200'000;
// The maximum number of actors in one response.
constexpr std::int64_t kMaxTreeActors = 100'000;

// The actor and `depth` levels of descendants. At depth 0 its children are only counted. `left` is
// the number of actors that may still be added.
Json subtree(const Pid& pid, std::string_view name, std::int64_t depth, Shape& shape,
             std::int64_t& left) {
  Json json = tree_node_json(pid, name, shape);
  if (depth == 0 || left <= 0) return json;
  std::size_t total = 0;
  std::vector<Pid> children = some_children(pid, kMaxSortedChildren, total);
  total -= std::erase_if(children, [](const Pid& child) {
    return is_parent_of_grains(child) && child.children_count() == 0;
  });
  const std::size_t shown = std::min({children.size(), static_cast<std::size_t>(shape.max_children),
                                      static_cast<std::size_t>(left)});
  left -= static_cast<std::int64_t>(shown);
  // Only the shown children are sorted.
  const auto middle = children.begin() + static_cast<std::ptrdiff_t>(shown);
  std::partial_sort(children.begin(), middle, children.end(), [](const Pid& a, const Pid& b) {
    return goakt::internal::name_view(a) < goakt::internal::name_view(b);
  });
  Json list = Json::array();
  for (std::size_t i = 0; i < shown; ++i)
    list.push_back(subtree(children[i], name_in_tree(children[i]), depth - 1, shape, left));
  json.set("children", std::move(list));
  if (shown < total) json.set("more", total - shown);
  return json;
}

HandlerResult whole_tree(const Request& request, const operations::LocalNode& node, Shape& shape) {
  const auto depth = query_number(request, "depth", 3, 0, 100);
  if (!depth) return problem(depth.error());
  std::int64_t left = kMaxTreeActors;
  const std::string_view root = request.query_value("root");

  Json json;
  json.set("kind", "Tree").set("system", node.system().name()).set("node", node.name());
  add_datacenter(json, node);
  if (!root.empty()) {
    const auto pid = find_here(node, root, NameMatch::unambiguous);
    if (!pid) return problem(pid.error());
    Json children = Json::array();
    children.push_back(subtree(*pid, name_in_tree(*pid), *depth, shape, left));
    Json top;
    top.set("name", root).set("children", std::move(children));
    json.set("root", std::move(top));
    return json_response(json);
  }
  ActorSystem& system = node.system();
  Json guardians = Json::array();
  guardians.push_back(subtree(LocalActors(system).system_guardian(), "system",
                              query_flag(request, "system") ? *depth : 0, shape, left));
  Json user = subtree(LocalActors(system).user_guardian(), "user", *depth, shape, left);
  user.set("actors", system.num_actors());
  guardians.push_back(std::move(user));
  Json top;
  top.set("name", "root").set("children", std::move(guardians));
  json.set("root", std::move(top));
  return json_response(json);
}

HandlerResult get_tree(const Request& request, const operations::LocalNode& node, Rates& rates) {
  const auto most = query_number(request, "maxChildren", 20, 1, 10'000);
  if (!most) return problem(most.error());
  Shape shape{*most, rates, node.is_paused(), request.role};
  HandlerResult tree = whole_tree(request, node, shape);
  if (!shape.lacks_rates) return tree;
  Rates::await_samples();
  return whole_tree(request, node, shape);
}

}  // namespace

void add_tree_routes(Router& router, const operations::LocalNode& node,
                     std::shared_ptr<Rates> rates) {
  router
      .add("GET", "/v1/tree", Role::viewer,
           [&node, rates](const Request& request) { return get_tree(request, node, *rates); })
      .about(Target::actor_in_query("root"))
      .or_by_remoting(
          [&node](const Request& request) { return remoting_adapter::get_tree(request, node); });
}

}  // namespace goakt::admin
