#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/inspection/outcomes.h"
#include "goakt/actor/inspection/work.h"
#include "goakt/base/formats/counted.h"
#include "goakt/base/formats/safe_text.h"
#include "goakt/base/host_port.h"
#include "goakt/cluster/go/adapter.h"
#include "goakt/cluster/members/io/roster.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/reload.h"
#include "goakt/node/operations/health.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/server/admin/forwarding/member_request.h"
#include "goakt/server/admin/forwarding/remoting_adapter.h"
#include "goakt/server/admin/resources/actor_json.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/move_requests.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/resources/query_values.h"
#include "goakt/server/admin/resources/work_json.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/routes/datacenters.h"
#include "goakt/server/admin/routes/routes.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <iterator>

namespace goakt::admin {

namespace {

// For each member, what it says about itself. Shorter than for other requests, because the list is
// useful without it.
constexpr std::chrono::seconds kDetailsTimeout{2};

std::string entity_tag(const OwnNode& own) {
  return "\"" + std::to_string(own.attributes.version.load()) + "\"";
}

// This node as the gossip protocol sees it; nothing without a cluster.
std::optional<cluster::Member> own_member(const operations::LocalNode& node) {
  return node.cluster() == nullptr ? std::nullopt : find_member(node, node.id().text());
}

// Adds the messages in the mailboxes of all user actors and grains, and the outcomes of all kinds.
void add_sums_of_kinds(Json& json, const operations::LocalNode& node) {
  std::uint64_t queued = 0;
  OutcomeCounts counts;
  for (const KindOutcomes& kind : count_outcomes(node.system())) {
    counts += kind.counts;
    if (kind.type != KindType::activity) queued += kind.waiting;
  }
  json.set("mailbox", queued).set("outcomes", outcome_counts_json(counts));
}

int own_weight(const OwnNode& own) {
  const operations::Registry* const registry = own.node.registry();
  if (registry == nullptr) return own.attributes.weight;
  return registry->maintenance.placement().states()->own().weight;
}

Json node_json_without_gossip(const operations::LocalNode& node) {
  const std::string& id = node.id().text();
  const HostPort address = parse_host_port(node.remoting_address())
                               .value_or(parse_host_port(id).value_or(HostPort{id, 0}));
  Json json;
  json.set("kind", "Node").set("id", id).set("name", node.name()).set("host", address.host);
  json.set("remotingPort", address.port).set("roles", Json::array());
  const cluster::ClusterView view = node.view();
  json.set("leader", node.cluster() == nullptr || view.self().is_leader);
  if (const std::string& zone = view.self().node.zone; !zone.empty()) json.set("nodeZone", zone);
  json.set("impl", "cpp").set("birthdate", time_text(node.birthdate()));
  json.set("state", own_state(node));
  return json;
}

// This node. `details` are those that take time to collect.
Json node_json(const OwnNode& own, const std::optional<cluster::Member>& member, bool details) {
  const operations::LocalNode& node = own.node;
  Json json = member ? member_json(*member, node) : node_json_without_gossip(node);
  json.set("ready", own.health.is_ready());
  json.set("version", GOAKT_VERSION).set("system", node.system().name());
  json.set("uptimeSeconds", std::chrono::duration<double>(node.system().uptime()).count());
  json.set("actors", node.system().num_actors()).set("grains", GrainAccess(node.system()).count());
  json.set("weight", own_weight(own));
  json.set("logLevel", to_string(own.attributes.log_level.level()));
  add_datacenter(json, node);
  const DispatcherStats dispatcher = inspect_dispatcher(node.system());
  if (dispatcher.workers > 0)
    json.set("load",
             static_cast<double>(dispatcher.busy) / static_cast<double>(dispatcher.workers));
  json.set("work", details ? work_json(report_work(node.system(), kShownBusiest))
                           : work_json(measure_work(node.system())));
  if (details) add_sums_of_kinds(json, node);
  return json;
}

// The request for what a node says about itself.
Request about_itself(const Request& request) {
  Request self = request;
  self.path = "/v1/nodes/self";
  self.query.clear();
  return self;
}

// Adds to the document of another member what that node says about itself.
void add_details(Json& json, const Response& response) {
  const auto received = Json::parse(response.body);
  if (response.status != 200 || !received) {
    json.set("problem", received ? received->text("detail") : "its response is invalid");
    // The figures in its status are as old as its silence.
    json.erase("work");
    return;
  }
  Fields fields(*received);
  for (const char* const key : {"ready", "version", "uptimeSeconds", "actors", "grains", "mailbox",
                                "outcomes", "load", "work", "weight", "logLevel", "dc", "problem"})
    if (const auto value = fields.raw(key)) json.set_raw(key, *value);
}

struct NodeFilter {
  std::string_view state, impl, role;

  // Members that have left are listed only on request.
  bool matches(std::string_view its_state, std::string_view its_impl,
               const std::vector<std::string>& its_roles) const {
    return (state.empty() ? its_state != "left" : state == its_state) &&
           (impl.empty() || impl == its_impl) && cluster::has_role(its_roles, role);
  }
};

HandlerResult list_nodes(const Request& request, const Router& here, const OwnNode& own) {
  const operations::LocalNode& node = own.node;
  const NodeFilter filter{request.query_value("state"), request.query_value("impl"),
                          request.query_value("role")};
  const bool details = query_flag(request, "details");
  Json items = Json::array();
  if (node.cluster() == nullptr) {
    if (filter.matches(own_state(node), "cpp", {})) items.push_back(node_json(own, {}, details));
    return json_response(list_json(std::move(items)));
  }
  std::vector<cluster::Member> chosen;
  for (auto& member : known_members(node)) {
    if (filter.matches(member_state(member, node), cluster::implementation_of(member),
                       member.node.roles))
      chosen.push_back(std::move(member));
  }
  std::vector<cluster::Member> asked;
  if (details)
    std::copy_if(
        chosen.begin(), chosen.end(), std::back_inserter(asked),
        [](const cluster::Member& member) { return !member.is_self && serves_admin(member); });
  MemberResponses responses(about_itself(request), asked, here, node, kDetailsTimeout);
  for (const cluster::Member& member : chosen) {
    Json item = member.is_self ? node_json(own, member, details) : member_json(member, node);
    if (details && !member.is_self && serves_admin(member)) add_details(item, responses.next());
    items.push_back(std::move(item));
  }
  return json_response(list_json(std::move(items)));
}

HandlerResult get_node(const Request& request, const OwnNode& own) {
  const operations::LocalNode& node = own.node;
  const std::string_view wanted = request.param("node");
  // In this order, a member that joins between the two lookups is found.
  const auto self = check_is_this_node(wanted, node);
  const auto member = self ? std::nullopt : find_member(node, wanted);
  if (member && !member->is_self) {
    Json json = member_json(*member, node);
    if (serves_admin(*member)) add_details(json, ask_member(about_itself(request), *member, node));
    return json_response(json);
  }
  if (!self) return problem(self.error());
  return own_node_response(own);
}

OrProblem<void> set_weight(const OwnNode& own, int weight) {
  if (const operations::Registry* const registry = own.node.registry()) {
    if (auto stored = registry->maintenance.set_weight(weight); !stored) return stored;
  } else {
    own.attributes.weight = weight;
  }
  ++own.attributes.version;
  return {};
}

// JSON merge patch (RFC 7396): members that are not in the body stay as they are.
Prepared patch(const OwnNode& own, const Request& request) {
  const std::string_view expected = request.header("if-match");
  if (!expected.empty() && expected != "*" && expected != entity_tag(own)) {
    return problem(Problem::version_mismatch,
                   "the node has changed; its version is " + entity_tag(own));
  }
  const auto body = Json::parse(request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  const auto weight = fields.integer("weight", 0, 1000);
  const auto word = fields.text("logLevel");
  const auto time = fields.integer("logLevelForMs", 1, 1000LL * 3600 * 24 * 30);
  const auto level = word ? parse_log_level(*word) : std::nullopt;
  if (word && (!level || *level == LogLevel::invalid))
    fields.add_error("logLevel", "must be one of debug, info, warn, error, fatal, panic");
  if (time && !word) fields.add_error("logLevelForMs", "needs logLevel");
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  std::string changes;
  if (weight) changes = "weight " + std::to_string(*weight);
  if (level) changes += (weight ? ", log level " : "log level ") + std::string(to_string(*level));
  PlannedChange change{"node.change", own.node.name(),
                       changes.empty() ? "would change nothing" : "would set " + changes,
                       [weight, level, time, own]() -> HandlerResult {
                         if (weight) {
                           const auto set = set_weight(own, static_cast<int>(*weight));
                           if (!set) return problem(set.error());
                         }
                         if (level) {
                           std::optional<std::chrono::milliseconds> duration;
                           if (time) duration = std::chrono::milliseconds(*time);
                           own.attributes.log_level.set(*level, duration);
                           ++own.attributes.version;
                         }
                         return own_node_response(own);
                       }};
  if (const operations::Registry* const registry = own.node.registry();
      request.dry_run && weight && registry != nullptr) {
    const auto current = registry->maintenance.rules().read();
    if (!current) return problem(current.error());
    cluster::PlacementRules changed = *current;
    registry->maintenance.write_weight(static_cast<int>(*weight), changed);
    describe_rule_change(*current, std::move(changed), own.node, change);
  }
  return change;
}

// Measures the round trip to the runtime's own threads, or to another node.
Prepared ping_node(const Request& request, const operations::LocalNode& node) {
  if (!request.target_node.empty()) return remoting_adapter::ping(request, node);
  const auto count = ping_count(request);
  if (!count) return problem(count.error());
  return PlannedChange{"node.ping", node.name(), "would ping " + counted(*count, "time"),
                       [count = *count, &node]() -> HandlerResult {
                         Json times = Json::array();
                         for (std::int64_t i = 0; i < count; ++i) {
                           const auto took = goakt::ping(node.system(), std::chrono::seconds(2));
                           if (!took)
                             return problem(Problem::node_timeout,
                                            "no response: " + took.error().message());
                           times.push_back(took->count());
                         }
                         Json json;
                         json.set("node", node.name()).set("rttNanos", std::move(times));
                         return json_response(json);
                       }};
}

// Other routes take the remoting address of an absent member for that of a node outside the
// cluster.
std::optional<cluster::Member> find_member_to_forget(const operations::LocalNode& node,
                                                     std::string_view text) {
  if (text == "self") return own_member(node);
  if (auto member = find_member(node, text)) return member;
  const std::string address = canonical_host_port(text);
  for (const cluster::Member& member : node.cluster()->roster.members())
    if (member.has_failed() && member.node.remoting_address().text() == address) return member;
  return std::nullopt;
}

Prepared forget_node(const operations::LocalNode& node, telemetry::EventLog& events,
                     const Request& request, const operations::Cluster& joined) {
  const std::string_view wanted = request.param("node");
  const auto member = find_member_to_forget(node, wanted);
  if (auto ambiguous = check_unambiguous(wanted, node)) return problem(*std::move(ambiguous));
  if (!member)
    return problem(
        ProblemDetails(Problem::node_not_found, "\"" + std::string(wanted) + "\" is not a member")
            .with_hint("goaktctl members --state failed"));
  if (!member->has_failed())
    return problem(
        ProblemDetails(Problem::wrong_state, member->name + " has not failed: its state is " +
                                                 std::string(member_state(*member, node)))
            .with_hint("to remove a member that runs: goaktctl drain NODE --leave"));
  return PlannedChange{
      "node.forget", member->name, "would forget " + member->name,
      [&node, &events, &roster = joined.roster, failed = *member]() -> HandlerResult {
        if (roster.forget(failed.id)) events.add("node.forgotten", failed.name, "");
        Json json = member_json(failed, node);
        json.set("state", "forgotten");
        return json_response(json);
      }};
}

std::string_view origin_text(config::Origin origin) {
  switch (origin) {
    case config::Origin::environment:
      return "environment";
    case config::Origin::flag:
      return "flag";
    default:
      return origin == config::Origin::default_value ? "default" : "file";
  }
}

// The effective configuration as a list of keys, with secrets masked.
Json config_json(const config::Settings& settings) {
  Json items = Json::array();
  for (const config::Key& key : settings.keys()) {
    Json item;
    const bool masked = key.secret && !settings.text(key).empty();
    item.set("key", key.name);
    item.set("value", masked ? std::string(kMasked) : mask_credentials(settings.text(key)));
    item.set("origin", origin_text(settings.origin(key))).set("reload", key.reload);
    items.push_back(std::move(item));
  }
  return list_json(std::move(items));
}

Json report_json(const config::ReloadReport& report) {
  const auto texts = [](const std::vector<std::string>& keys) {
    Json list = Json::array();
    for (const std::string& key : keys) list.push_back(key);
    return list;
  };
  Json json;
  json.set("changed", texts(report.changed)).set("needsRestart", texts(report.needs_restart));
  std::vector<std::string> warnings;
  for (const auto& [location, text] : report.warnings) warnings.push_back(location + ": " + text);
  if (!warnings.empty()) json.set("warnings", texts(warnings));
  return json;
}

HandlerResult run_reload(config::Reloader& reloader) {
  const auto report = reloader.reload();
  if (!report) return problem(Problem::invalid_config, report.error().message());
  return json_response(report_json(*report));
}

std::string joined(const std::vector<std::string>& keys) {
  std::string all;
  for (const std::string& key : keys) all.append(all.empty() ? "" : ", ").append(key);
  return all;
}

// "would change log.level; needs a restart: system.name"
std::string plan_text(const config::ReloadReport& report) {
  std::string text =
      report.changed.empty() ? "would change nothing" : "would change " + joined(report.changed);
  if (!report.needs_restart.empty()) text += "; needs a restart: " + joined(report.needs_restart);
  return text;
}

Prepared reload(const Request& request, const operations::LocalNode& node,
                config::Reloader& reloader) {
  PlannedChange change{
      "node.reload", node.name(), {}, [&reloader] { return run_reload(reloader); }};
  if (request.dry_run) {
    const auto report = reloader.try_reload();
    if (!report) return problem(Problem::invalid_config, report.error().message());
    change.summary = plan_text(*report);
    change.detail = report_json(*report);
  }
  return change;
}

}  // namespace

Response own_node_response(const OwnNode& own) {
  Response response = json_response(node_json(own, own_member(own.node), true));
  response.set_header("ETag", entity_tag(own));
  return response;
}

void add_startup_node_routes(Router& router, const OwnNode& own, config::Reloader& reloader) {
  router.add("GET", "/v1/nodes/{node}", Role::viewer, [own, &reloader](const Request& request) {
    const config::Settings settings = reloader.settings();
    Json json = node_json_without_gossip(own.node);
    for (const std::string& role : settings.get(config::kClusterRoles))
      json["roles"].push_back(role);
    json.set("state", "starting").set("ready", false).set("leader", false);
    json.set("version", GOAKT_VERSION).set("system", own.node.system().name());
    json.set("problem", startup_text(request, own.health));
    return json_response(json);
  });
}

void add_node_routes(Router& router, const OwnNode& own, config::Reloader& reloader,
                     telemetry::EventLog& events) {
  router.add("GET", "/v1/nodes", Role::viewer,
             [&router, own](const Request& request) { return list_nodes(request, router, own); });
  // Any member responds, because it also describes members that do not.
  router.add("GET", "/v1/nodes/{node}", Role::viewer,
             [own](const Request& request) { return get_node(request, own); });
  router.change("POST", "/v1/nodes/{node}/forget", Role::operate,
                with_part(own.node, need_cluster,
                          std::bind_front(forget_node, std::cref(own.node), std::ref(events))));
  router.change("PATCH", "/v1/nodes/{node}", Role::operate, std::bind_front(patch, own))
      .about(Target::node());
  router
      .change("POST", "/v1/nodes/{node}/ping", Role::viewer,
              [own](const Request& request) { return ping_node(request, own.node); })
      .about(Target::node())
      .never_forwarded();
  router
      .add("GET", "/v1/nodes/{node}/config", Role::operate,
           [&reloader](const Request&) { return json_response(config_json(reloader.settings())); })
      .about(Target::node());
  router
      .change(
          "POST", "/v1/nodes/{node}/reload", Role::admin,
          [own, &reloader](const Request& request) { return reload(request, own.node, reloader); })
      .about(Target::node());
}

}  // namespace goakt::admin
