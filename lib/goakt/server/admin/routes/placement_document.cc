#include "goakt/base/async/block_on.h"
#include "goakt/base/formats/counted.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/server/admin/resources/move_requests.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/resources/rules_document.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/query.h"

#include <functional>
#include <utility>

// Routes that read and replace all placement rules at once.

namespace goakt::admin {

using cluster::PlacementRules;

namespace {

using RuleDifferences = std::vector<PlacementRules::Difference>;

HandlerResult get_rules_document(const Request&, const operations::Registry& registry) {
  const auto rules = registry.maintenance.rules().read();
  if (!rules) return problem(rules.error());
  return json_response(rules_document(*rules));
}

Json rule_differences_json(const RuleDifferences& changes) {
  return {{"rules", differences_json(changes)}};
}

std::string rule_count_text(const RuleDifferences& changes) {
  return counted(changes.size(), "rule");
}

tl::unexpected<ProblemDetails> stale_document(std::uint64_t given, std::uint64_t current) {
  return problem(Problem::version_mismatch,
                 "the document has revision " + std::to_string(given) +
                     ", but the rules have revision " + std::to_string(current),
                 "run goaktctl placement get -o yaml, and make your changes again");
}

Result<RulesContext> collect_rules_context(const Json& document,
                                           operations::Maintenance& maintenance) {
  const cluster::PlacementService& placement = maintenance.placement();
  RulesContext context;
  GOAKT_TRY(context.current, maintenance.rules().read());
  GOAKT_TRY(context.hosts, coro::block_on([&] { return placement.query_members(); }));
  if (const Json* const pins = document.find("pins"); pins != nullptr && !pins->members().empty()) {
    GOAKT_TRY(context.actors, coro::block_on([&] { return placement.find_actors(); }));
  }
  return context;
}

HandlerResult write_rules_document(const PlacementRules& wanted,
                                   operations::Maintenance& maintenance,
                                   telemetry::EventLog& events) {
  std::uint64_t revision = 0;
  RuleDifferences changes;
  const auto written = maintenance.rules().update([&](PlacementRules& rules) {
    revision = rules.revision - 1;
    const bool settles_conflicts = !rules.conflicts.empty();
    changes = replace_rules(rules, wanted);
    return revision == wanted.revision && (settles_conflicts || !changes.empty());
  });
  if (!written) return problem(written.error());
  if (*written) {
    ++revision;
    events.add("placement.changed", "", "change " + rule_count_text(changes));
    maintenance.follow_rules();
  } else if (!changes.empty()) {
    return stale_document(wanted.revision, revision);
  }
  return json_response(rule_differences_json(changes).set("revision", revision));
}

Prepared put_rules_document(const operations::LocalNode& node, const schema::CurrentTypes& types,
                            telemetry::EventLog& events, const Request& request,
                            const operations::Registry& registry) {
  operations::Maintenance& maintenance = registry.maintenance;
  const auto document = Json::parse(request.body, Json::Duplicates::refuse);
  if (!document) return problem(document.error());
  auto context = collect_rules_context(*document, maintenance);
  if (!context) return problem(context.error());
  context->types = types.get();
  context->now = SystemClock::instance().wall();
  context->is_forced = query_flag(request, "force");
  const auto wanted = read_rules_document(*document, *context);
  if (!wanted) return problem(wanted.error());
  const RuleDifferences changes = wanted->changes_since(context->current);
  // A stale document that changes nothing is accepted, so that a retry succeeds.
  if (wanted->revision != context->current.revision && !changes.empty())
    return stale_document(wanted->revision, context->current.revision);
  PlannedChange change{
      "placement.apply", "revision " + std::to_string(wanted->revision),
      "would change " + rule_count_text(changes),
      std::bind_front(write_rules_document, *wanted, std::ref(maintenance), std::ref(events)),
      rule_differences_json(changes)};
  if (request.dry_run && !query_flag(request, "skipPlan"))
    describe_rule_change(context->current, *wanted, node, change);
  return change;
}

}  // namespace

void add_placement_document_routes(Router& router, const operations::LocalNode& node,
                                   const schema::CurrentTypes& types, telemetry::EventLog& events) {
  // Viewers may not read the messages of schedules.
  router.add("GET", "/v1/placement-rules", Role::operate,
             with_part(node, need_registry, get_rules_document));
  router.change("PUT", "/v1/placement-rules", Role::operate,
                with_part(node, need_registry,
                          std::bind_front(put_rules_document, std::cref(node), std::cref(types),
                                          std::ref(events))));
}

}  // namespace goakt::admin
