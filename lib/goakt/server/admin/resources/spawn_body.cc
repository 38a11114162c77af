#include "goakt/server/admin/resources/spawn_body.h"

#include "goakt/actor/ports/supervisor_rules.h"
#include "goakt/base/text.h"
#include "goakt/cluster/datacenter/selection.h"
#include "goakt/cluster/placement/host.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/server/admin/forwarding/forwarder.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/needs.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::admin {

namespace {

constexpr std::int64_t kMaxPassivationMs = 1000LL * 3600 * 24 * 365;  // a year

// {"strategy", "maxRetries", "windowMs", "directives": [{"error", "directive"}]}
std::shared_ptr<const Supervisor> read_supervisor(const std::string& text, Fields& enclosing) {
  auto supervisor = std::make_shared<Supervisor>();
  const auto json = Json::parse(text);
  if (!json || !json->is_object()) {
    enclosing.add_error("supervisor", "must be an object");
    return nullptr;
  }
  Fields fields(*json);
  const auto strategy = fields.word("strategy", {"one-for-one", "one-for-all"});
  if (strategy)
    supervisor->strategy(*strategy == "one-for-all" ? SupervisionStrategy::one_for_all
                                                    : SupervisionStrategy::one_for_one);
  const auto retries = fields.integer("maxRetries", 0, 1'000'000);
  const auto window = fields.integer("windowMs", 1, kMaxPassivationMs);
  if (retries)
    supervisor->retry(static_cast<std::uint32_t>(*retries),
                      std::chrono::milliseconds(window.value_or(60'000)));
  SupervisorRules rules;
  for (const std::string& entry : fields.raws("directives").value_or(std::vector<std::string>())) {
    const auto rule = Json::parse(entry);
    if (!rule || !rule->is_object()) {
      fields.add_error("directives", "must hold objects");
      continue;
    }
    Fields rule_fields(*rule);
    const std::string error = rule_fields.text("error").value_or("*");
    const auto word = rule_fields.word("directive", {"stop", "resume", "restart", "escalate"});
    for (const FieldError& wrong : rule_fields.finish())
      fields.add_error("directives" + wrong.pointer, wrong.detail);
    if (!word) continue;
    const Directive directive = *word == "stop"      ? Directive::stop
                                : *word == "resume"  ? Directive::resume
                                : *word == "restart" ? Directive::restart
                                                     : Directive::escalate;
    rules.emplace_back(error, directive);
  }
  for (const auto& [error, directive] : in_applicable_order(std::move(rules)))
    supervisor->directive(error, directive);
  for (const FieldError& wrong : fields.finish())
    enclosing.add_error("supervisor" + wrong.pointer, wrong.detail);
  return supervisor;
}

// {"type", "raw" | "text"}: the marshalled form in base64 or, if it is text, as it is.
std::shared_ptr<Dependency> read_dependency(const std::string& text, const Kinds& kinds,
                                            Fields& enclosing) {
  const auto json = Json::parse(text);
  if (!json || !json->is_object()) {
    enclosing.add_error("dependencies", "must hold objects");
    return nullptr;
  }
  Fields fields(*json);
  const std::string type = fields.required_text("type");
  const auto raw = fields.text("raw");
  std::optional<std::string> bytes = fields.text("text");
  if (raw && bytes) fields.add_error("raw", "cannot be combined with text");
  if (raw) {
    bytes = base64_decode(*raw);
    if (!bytes) fields.add_error("raw", "is not valid base64");
  }
  auto errors = fields.finish();
  for (const FieldError& wrong : errors)
    enclosing.add_error("dependencies" + wrong.pointer, wrong.detail);
  if (!errors.empty()) return nullptr;
  auto dependency = kinds.make_dependency(type, bytes.value_or(std::string()));
  if (dependency) return *std::move(dependency);
  std::string known;
  for (const DependencyType* each : kinds.dependencies())
    known += (known.empty() ? "" : ", ") + each->name;
  enclosing.add_error("dependencies",
                      type + ": " + dependency.error().message() +
                          "; registered types: " + (known.empty() ? "none" : known));
  return nullptr;
}

void read_singleton(Fields& fields, operations::SpawnRequest& spawn) {
  Singleton singleton;
  if (const auto time = fields.integer("spawnTimeoutMs", 1, kMaxPassivationMs))
    singleton.spawn_timeout = std::chrono::milliseconds(*time);
  if (const auto time = fields.integer("waitIntervalMs", 1, kMaxPassivationMs))
    singleton.wait_interval = std::chrono::milliseconds(*time);
  if (const auto retries = fields.integer("maxRetries", 1, 1'000))
    singleton.max_retries = static_cast<int>(*retries);
  if (!fields.flag("singleton").value_or(false)) return;
  spawn.singleton = singleton;
  if (!spawn.parent.empty()) fields.add_error("singleton", "is only for actors without a parent");
  if (!spawn.options.relocatable) fields.add_error("relocatable", "must be true for a singleton");
}

constexpr std::pair<std::string_view, Placement> kPlacements[] = {
    {"rr", Placement::round_robin}, {"random", Placement::random},
    {"local", Placement::local},    {"least-load", Placement::least_load},
    {"hash", Placement::hash},
};

// Returns true if the request is for one particular node, and has come through another one.
bool is_sent_to_node(const Request& request) {
  return !request.target_node.empty() || request.is_forwarded;
}

// Reads the member "node". Returns false if this node cannot spawn the actor there.
bool read_node(const std::string& text, const Request& request, operations::SpawnRequest& spawn,
               const operations::LocalNode& node) {
  const auto other = find_peer(text, node);
  if (!request.target_node.empty()) return other == request.target_node;
  if (!other) return check_is_this_node(text, node).has_value();
  if (request.is_forwarded) return false;
  spawn.node = *other;
  return find_admin_member(node, *other).has_value();
}

// Sets the placement of a request that names none. Only the placer rejects a cordoned node, so a
// request that names this node needs it too in that case.
void choose_placement(bool names_place, operations::SpawnRequest& spawn,
                      const operations::LocalNode& node) {
  const operations::Registry* const registry = node.registry();
  if (registry == nullptr || !spawn.parent.empty() || !spawn.node.empty() || spawn.singleton)
    return;
  const bool is_cordoned = !registry->maintenance.placement().accepts_actors();
  if (names_place) {
    if (is_cordoned) spawn.node = node.id().text();
    return;
  }
  const auto rules = registry->maintenance.rules().cached();
  const cluster::PlacementPolicy* const policy = rules->policy_of(spawn.kind);
  const bool has_rule = is_cordoned || policy != nullptr || rules->pins.contains(spawn.name);
  // The strategy of a policy replaces only round robin. A GoAkt (Go) member would neither store the
  // actor nor keep its state in a move, so it gets none unless a rule requires another node.
  if (policy != nullptr && policy->strategy != cluster::Strategy::unset)
    spawn.placement = Placement::round_robin;
  else if (has_rule || !cluster::is_mixed(node.view()))
    spawn.placement = Placement::least_load;
}

// The placer knows only the options of the request.
void require_role_of_kind(operations::SpawnRequest& spawn, const operations::LocalNode& node) {
  const Kind* const kind = node.kinds().find(spawn.kind);
  if (kind != nullptr && node.registry() != nullptr && spawn.placement != Placement::local &&
      spawn.datacenter.empty() && spawn.options.role.empty())
    spawn.options.role = kind->defaults.role;
}

void read_place(Fields& fields, const Request& request, operations::SpawnRequest& spawn,
                const operations::LocalNode& node) {
  const auto text = fields.text("node");
  if (text && !read_node(*text, request, spawn, node))
    fields.add_error("node", "is not a known node");
  const auto word = fields.word("placement", {"rr", "random", "local", "least-load", "hash"});
  for (const auto& [each, placement] : kPlacements)
    if (word == each) spawn.placement = placement;
  if (!spawn.parent.empty() && !spawn.node.empty())
    fields.add_error("node", "must be a query parameter if the actor has a parent");
  if (spawn.singleton && (word || !spawn.node.empty() || is_sent_to_node(request)))
    fields.add_error("singleton", "cannot be combined with a node or a placement");
  if (spawn.placement == Placement::local) {
    if (request.target_node.empty())
      choose_placement(text || word || request.has_query("node"), spawn, node);
    return;
  }
  if (!spawn.parent.empty())
    fields.add_error("placement", "is only for actors without a parent");
  else if (!spawn.node.empty() || is_sent_to_node(request))
    fields.add_error("placement", "cannot be combined with a node");
}

void read_datacenter(Fields& fields, const Request& request, operations::SpawnRequest& spawn,
                     const operations::LocalNode& node) {
  DatacenterSelector& selector = spawn.datacenter;
  selector.name = fields.text("dc").value_or("");
  selector.region = fields.text("region").value_or("");
  selector.zone = fields.text("zone").value_or("");
  if (const auto labels = fields.text_map("dcLabels"))
    selector.labels.insert(labels->begin(), labels->end());
  const auto [actor, place] = datacenter::split_name(spawn.name);
  if (!place.empty() && node.datacenters() != nullptr) {
    if (!selector.name.empty()) fields.add_error("dc", "cannot be combined with NAME@DATACENTER");
    selector.name = place;
    spawn.name.resize(actor.size());
  }
  if (!selector.empty() &&
      (!spawn.parent.empty() || !spawn.node.empty() || is_sent_to_node(request) ||
       !spawn.options.role.empty() || spawn.singleton))
    fields.add_error("dc", "cannot be combined with a parent, a node, a role or a singleton");
}

ProblemDetails unsupported(const char* feature, const operations::LocalNode& node) {
  if (node.cluster() == nullptr)
    return {Problem::not_clustered, std::string(feature) + " need a cluster"};
  return {Problem::feature_disabled, "this version does not support " + std::string(feature)};
}

}  // namespace

std::string_view placement_word(Placement placement) {
  for (const auto& [word, each] : kPlacements)
    if (each == placement) return word;
  return {};
}

operations::SpawnRequest read_actor(Fields& fields, const Kinds& kinds) {
  operations::SpawnRequest spawn;
  spawn.name = fields.required_text("name");
  spawn.kind = fields.required_text("kind");
  spawn.parent = fields.text("parent").value_or("");
  SpawnOptions& options = spawn.options;
  options.role = fields.text("role").value_or("");
  options.relocatable = fields.flag("relocatable").value_or(true);
  options.stashing = fields.flag("stash").value_or(false);
  if (const auto time = fields.integer("initTimeoutMs", 1, kMaxPassivationMs))
    options.init_timeout = std::chrono::milliseconds(*time);
  if (const auto time = fields.integer("passivateAfterMs", 1, kMaxPassivationMs))
    options.passivation = Passivation::time_based(std::chrono::milliseconds(*time));
  if (const auto count = fields.integer("passivateMessages", 1, INT64_MAX))
    options.passivation = Passivation::messages_count_based(static_cast<std::uint64_t>(*count));
  if (fields.flag("longLived").value_or(false)) options.passivation = Passivation::long_lived();
  if (const auto text = fields.raw("supervisor"))
    options.supervisor = read_supervisor(*text, fields);
  for (const std::string& text : fields.raws("dependencies").value_or(std::vector<std::string>()))
    if (auto dependency = read_dependency(text, kinds, fields))
      options.dependencies.push_back(std::move(dependency));
  read_singleton(fields, spawn);
  return spawn;
}

tl::expected<operations::SpawnRequest, ProblemDetails> read_spawn(
    const Request& request, const operations::LocalNode& node) {
  const auto body = Json::parse(request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  operations::SpawnRequest spawn = read_actor(fields, node.kinds());
  spawn.if_absent = fields.flag("ifAbsent").value_or(false);
  read_place(fields, request, spawn, node);
  read_datacenter(fields, request, spawn, node);
  require_role_of_kind(spawn, node);
  if (auto others = need_datacenters(node); !others && !spawn.datacenter.empty()) {
    if (spawn.datacenter.zone.empty()) return problem(others.error());
    return problem(
        std::move(others.error())
            .with_hint("this zone selects datacenters; for node zones, use goaktctl placement set "
                       "--prefer-node-zone"));
  }
  if (spawn.singleton && node.cluster() == nullptr) return problem(unsupported("singletons", node));
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  return spawn;
}

}  // namespace goakt::admin
