#include "requests/recent_object.h"

#include "goakt/base/grain_id.h"
#include "requests/node_responses.h"
#include "requests/query.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

namespace goaktctl {

namespace {

// An object, without the parts of its name that only say where to look for it.
struct LocatedObject {
  std::string object;
  std::string datacenter = {};
  std::string node = {};
};

LocatedObject locate_object(std::string_view object) {
  if (is_grain_text(object)) {
    const goakt::GrainId grain(plain_grain_id(object));
    if (!grain.has_datacenter() || !grain.validate()) return {std::string(object)};
    return {grain.without_datacenter().text(), grain.datacenter()};
  }
  if (!object.starts_with("actor/")) return {std::string(object)};
  const std::size_t at = object.find('@');
  if (at == std::string_view::npos) return {std::string(object)};
  const std::string_view place = object.substr(at + 1);
  if (!is_actor_address(object)) return {std::string(object.substr(0, at)), std::string(place)};
  const std::size_t slash = std::min(place.find('/'), place.size());
  return {"actor" + std::string(place.substr(slash)), {}, std::string(place.substr(0, slash))};
}

}  // namespace

tl::expected<Recollection, goakt::admin::CallFailure> recall_object(Session& session,
                                                                    std::string_view object) {
  const LocatedObject located = locate_object(object);
  const auto ask = [&](std::string_view selector, std::string_view nodes) {
    Query query("/v1/recent");
    query.add("object", located.object).add("dc", located.datacenter).add(selector, nodes);
    return Session::parse(session.client().get(query.target()));
  };
  // Members and datacenters are seen by every node, and actors only by the one that runs them.
  const bool runs_on_node = object.starts_with("actor/") || is_grain_text(object);
  Recollection result = Recollection::none;

  // The chosen node need not be a member.
  if (const std::string node = located.node.empty() ? session.node() : located.node;
      !node.empty()) {
    auto there = ask("node", node);
    if (there && there->is_true("recent")) return Recollection::recent;
    if (!there && there.error().code != "peer-unsupported")
      return tl::unexpected(std::move(there).error());
    if (!there) result = Recollection::unknowable;
  }

  auto all = ask("nodes", "all");
  if (!all) return tl::unexpected(std::move(all).error());
  const NodeResponses responses = NodeResponses::of(*all);
  for (const Json& document : responses.documents)
    if (document.is_true("recent")) return Recollection::recent;
  for (const Json& item : all->items("items")) {
    const Json* const problem = item.find("problem");
    if (problem == nullptr || !runs_on_node || problem->text("code") == "node-failed") continue;
    if (problem->text("code") != "peer-unsupported")
      return tl::unexpected(goakt::admin::CallFailure::from_answer(
          static_cast<int>(problem->count("status").value_or(500)), problem->dump()));
    result = Recollection::unknowable;
  }
  return result;
}

}  // namespace goaktctl
