#include "goakt/base/address.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/names.h"
#include "goakt/cluster/placement/io/placed_grain.h"
#include "goakt/cluster/placement/rule_check.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/server/admin/resources/move_requests.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/resources/rules_document.h"
#include "goakt/server/admin/routes/routes.h"

#include <algorithm>
#include <functional>
#include <utility>

// Routes of the placement rules: policies and pins.

namespace goakt::admin {

using cluster::PlacementPolicy;
using cluster::PlacementRules;

namespace {

Json policy_json(const std::string& kind, const PlacementPolicy& policy,
                 const operations::LocalNode& node) {
  Json exclude = Json::array();
  for (const std::string& id : policy.exclude) exclude.push_back(node.name_of(id));
  Json json;
  json.set("kind", "Placement").set("scope", kind).set("strategy", to_string(policy.strategy));
  if (!policy.role.empty()) json.set("role", policy.role);
  json.set("exclude", std::move(exclude)).set("version", policy.version);
  write_zone_rules(policy.zones, json);
  return json;
}

Json pin_json(const std::string& actor, const std::string& node_name) {
  Json json;
  json.set("kind", "Placement")
      .set("scope", GrainId::from_text(actor) ? actor : "actor/" + actor)
      .set("strategy", "pin")
      .set("node", node_name);
  return json;
}

// Adds the weights, cordons and schedules. Their scopes begin with these words.
void list_other_rules(PlacementRules rules, Json& items) {
  rules.policies.clear();
  rules.pins.clear();
  for (const auto& [scope, none, text] : rules.changes_since({})) {
    const std::string word = scope.substr(0, scope.find('/'));
    Json json = {{"kind", "Placement"}, {"scope", scope}, {"strategy", word}, {"detail", text}};
    if (word != "schedule") json.set("node", scope.substr(word.size() + 1));
    items.push_back(std::move(json));
  }
}

HandlerResult list_rules(const operations::LocalNode& node, const Request& request,
                         const operations::Registry& registry) {
  const auto rules = registry.maintenance.rules().read();
  if (!rules) return problem(rules.error());
  const std::string_view wanted = request.query_value("kind");
  Json items = Json::array();
  for (const auto& [kind, policy] : rules->policies)
    if (wanted.empty() || rules->policy_of(wanted) == &policy)
      items.push_back(policy_json(kind, policy, node));
  if (wanted.empty())
    for (const auto& [actor, id] : rules->pins) items.push_back(pin_json(actor, node.name_of(id)));
  if (wanted.empty()) list_other_rules(*rules, items);
  return json_response(list_json(std::move(items)));
}

// A change of the rules.
struct RuleChange {
  const char* action;
  std::string target;
  std::string text;  // follows "would"
  // Changes the rules and returns the response. After a problem, they are not written.
  std::function<HandlerResult(PlacementRules&)> apply;
};

Prepared prepare_rule_change(const RuleChange& change, const operations::LocalNode& node,
                             telemetry::EventLog& events, const Request& request, Fields& fields) {
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  cluster::CurrentRules& shared = node.registry()->maintenance.rules();
  const auto current = shared.read();
  if (!current) return problem(current.error());
  PlacementRules copy = *current;
  if (auto tried = change.apply(copy); !tried) return problem(std::move(tried).error());
  const auto run = [change, &shared, &events]() -> HandlerResult {
    HandlerResult response;
    const auto written = shared.update([&](PlacementRules& rules) {
      response = change.apply(rules);
      return response.has_value();
    });
    if (!written) return problem(written.error());
    if (*written) events.add("placement.changed", "", change.text);
    return response;
  };
  PlannedChange planned{change.action, change.target, "would " + change.text, run};
  if (request.dry_run) describe_rule_change(*current, std::move(copy), node, planned);
  return planned;
}

// The version of a policy that does not exist is 0.
std::string policy_tag(const PlacementRules& rules, const std::string& kind) {
  const auto found = rules.policies.find(kind);
  return '"' + std::to_string(found == rules.policies.end() ? 0 : found->second.version) + '"';
}

OrProblem<void> check_policy_tag(const PlacementRules& rules, const std::string& kind,
                                 const Request& request) {
  const std::string_view expected = request.header("if-match");
  if (expected.empty() || expected == "*" || expected == policy_tag(rules, kind)) return {};
  return problem(Problem::version_mismatch,
                 "the policy has changed; its version is " + policy_tag(rules, kind));
}

// What a request changes in a policy. It applies to the policy as it is at the time of the write,
// so that two operators who change different fields both succeed.
struct PolicyPatch {
  PlacementPolicy values = {};
  std::vector<std::string> fields = {};  // those of `values` that count

  void apply_to(PlacementPolicy& policy) const {
    const auto has = [&](const char* field) { return std::ranges::count(fields, field) != 0; };
    if (has("strategy")) policy.strategy = values.strategy;
    if (has("role")) policy.role = values.role;
    if (has("exclude")) policy.exclude = values.exclude;
    if (has("preferNodeZones")) policy.zones.prefer = values.zones.prefer;
    if (has("excludeNodeZones")) policy.zones.exclude = values.zones.exclude;
    if (has("spreadNodeZones")) policy.zones.spreads = values.zones.spreads;
  }
};

PolicyPatch read_policy_patch(const Request& request, Fields& fields) {
  PolicyPatch patch;
  read_policy_fields(fields, patch.values);
  auto reset = fields.texts("reset").value_or(std::vector<std::string>());
  for (const char* field :
       {"strategy", "role", "exclude", "preferNodeZones", "excludeNodeZones", "spreadNodeZones"})
    if (fields.raw(field) || std::erase(reset, field) != 0 || request.method == "PUT")
      patch.fields.emplace_back(field);
  if (!reset.empty())
    fields.add_error("reset",
                     "must name strategy, role, exclude, preferNodeZones, excludeNodeZones or "
                     "spreadNodeZones, and no field that is set");
  return patch;
}

Prepared set_policy(const operations::LocalNode& node, telemetry::EventLog& events,
                    const Request& request, Fields& fields, operations::Maintenance& maintenance) {
  const std::string kind = names::normalize_type(request.param("kind"));
  const bool is_forced = fields.flag("force").value_or(false);
  PolicyPatch patch = read_policy_patch(request, fields);
  const auto current = maintenance.rules().read();
  if (!current) return problem(current.error());
  const PlacementPolicy* const applied = current->policy_of(kind);
  for (std::string& excluded : patch.values.exclude) {
    // A list is replaced as a whole, so it must be able to keep a member that is away.
    if (applied != nullptr && std::ranges::count(applied->exclude, excluded) != 0) continue;
    const auto id = present_member_id(excluded, node);
    if (id)
      excluded = node.name_of(*id);
    else if (!is_forced)
      return problem(ProblemDetails(id.error()).with_hint("see goaktctl members, or use --force"));
  }
  const auto hosts = coro::block_on([&] { return maintenance.placement().query_members(); });
  if (!hosts) return problem(hosts.error());
  const auto apply = [=, hosts = *hosts, &request, &node](PlacementRules& rules) -> HandlerResult {
    if (const auto same = check_policy_tag(rules, kind, request); !same)
      return problem(same.error());
    PlacementPolicy policy = rules.policies[kind];
    patch.apply_to(policy);
    if (const auto valid =
            cluster::check_zone_rules(policy.zones, rules.policies[kind].zones, hosts);
        !valid && !is_forced)
      return problem(valid.error());
    if (const auto valid = cluster::check_policy(kind, policy, hosts); !valid && !is_forced)
      return problem(valid.error());
    policy.version = rules.revision;
    rules.set_policy(kind, policy);
    Response response = json_response(policy_json(kind, policy, node));
    response.set_header("ETag", policy_tag(rules, kind));
    return response;
  };
  return prepare_rule_change({"placement.set", kind, "set the policy " + kind, apply}, node, events,
                             request, fields);
}

Prepared unset_policy(const operations::LocalNode& node, telemetry::EventLog& events,
                      const Request& request, Fields& fields, operations::Maintenance&) {
  const std::string kind = names::normalize_type(request.param("kind"));
  const auto apply = [kind, &request](PlacementRules& rules) -> HandlerResult {
    if (const auto same = check_policy_tag(rules, kind, request); !same)
      return problem(same.error());
    rules.policies.erase(kind);
    return no_content();
  };
  return prepare_rule_change({"placement.unset", kind, "remove the policy " + kind, apply}, node,
                             events, request, fields);
}

// Returns the key of a pin: the name of an actor, or the text of a grain in its normal form.
std::string pinned_target(const Request& request) {
  const std::string_view text = request.param("actor");
  const auto grain = cluster::grain_of_target(text);
  return grain ? grain->text() : std::string(text);
}

Prepared pin_actor(const operations::LocalNode& node, telemetry::EventLog& events,
                   const Request& request, Fields& fields, operations::Maintenance& maintenance) {
  const std::string actor = pinned_target(request);
  const bool is_forced = fields.flag("force").value_or(false);
  const auto grain = GrainId::from_text(actor);
  // The path of a child looks like KIND/NAME.
  const std::string path(request.param("actor"));
  if (const std::string top(top_level_path(path)); top != path && !GrainId::from_text(path)) {
    const auto parent = coro::block_on([&] { return maintenance.placement().find_actors(top); });
    if (parent && !parent->empty())
      return problem(
          Problem::invalid_argument,
          path + " is the path of a child, which runs on the node of its top-level actor",
          "pin " + top + " instead");
  }
  if (const Status valid = grain ? grain->validate_local() : names::check_user_actor(actor); !valid)
    return problem(valid.error());
  const std::string text = fields.required_text("node");
  if (text.empty()) return problem(ProblemDetails::invalid(fields.finish()));
  const auto id = present_member_id(text, node);
  if (!id) return problem(id.error());
  const auto running = coro::block_on([&] { return maintenance.placement().find_actors(actor); });
  if (!running) return problem(running.error());
  const auto hosts = coro::block_on([&] { return maintenance.placement().query_members(); });
  if (!hosts) return problem(hosts.error());
  const cluster::PlacedActor placed = running->empty() ? cluster::PlacedActor() : running->front();
  if (cluster::is_bound_to_oldest(placed, *hosts))
    return problem(Problem::singleton_not_movable,
                   actor + " is a singleton, which cannot be pinned " + cluster::kWhileMixed,
                   "spawn it with a role to limit the members that run it");
  if (const auto able = cluster::check_pin(actor, id->text(), *hosts, placed.kind, placed.role);
      !able && !is_forced)
    return problem(able.error());
  const std::string name = node.name_of(*id);
  const auto apply = [actor, name](PlacementRules& rules) {
    rules.set_pin(actor, name);
    return json_response(pin_json(actor, name));
  };
  return prepare_rule_change({"placement.pin", actor, "pin " + actor + " to " + name, apply}, node,
                             events, request, fields);
}

Prepared unpin_actor(const operations::LocalNode& node, telemetry::EventLog& events,
                     const Request& request, Fields& fields, operations::Maintenance&) {
  const std::string actor = pinned_target(request);
  const auto apply = [actor](PlacementRules& rules) -> HandlerResult {
    if (rules.pins.erase(actor) == 0)
      return problem(Problem::not_found, actor + " is not pinned", "see goaktctl placement get");
    return no_content();
  };
  return prepare_rule_change({"placement.unpin", actor, "unpin " + actor, apply}, node, events,
                             request, fields);
}

}  // namespace

void add_placement_routes(Router& router, const operations::LocalNode& node,
                          telemetry::EventLog& events) {
  const auto with = [&](auto prepare) {
    return with_maintenance(node, std::bind_front(prepare, std::cref(node), std::ref(events)));
  };
  router.add("GET", "/v1/placement", Role::viewer,
             with_part(node, need_registry, std::bind_front(list_rules, std::cref(node))));
  router.change("PUT", "/v1/placement/{kind}", Role::operate, with(set_policy));
  router.change("PATCH", "/v1/placement/{kind}", Role::operate, with(set_policy));
  router.change("DELETE", "/v1/placement/{kind}", Role::operate, with(unset_policy));
  router.change("PUT", "/v1/placement/pins/{actor}", Role::operate, with(pin_actor));
  router.change("DELETE", "/v1/placement/pins/{actor}", Role::operate, with(unpin_actor));
}

}  // namespace goakt::admin
