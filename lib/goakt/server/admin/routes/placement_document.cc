#include "goakt/server/admin/routes/placement_document.h"

#include "goakt/base/async/block_on.h"
#include "goakt/base/formats/counted.h"
#include "goakt/node/declarations/declaration.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/server/admin/resources/move_requests.h"
#include "goakt/server/admin/resources/needs.h"
#include "goakt/server/admin/resources/rules_document.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/query.h"

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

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

// Adds a warning for each source whose declared rules would be removed or changed.
Json planned_rules_json(const RuleDifferences& changes, const records::Snapshot& snapshot) {
  std::map<std::string, std::string> declared;  // by source
  for (const PlacementRules::Difference& change : changes) {
    const auto source = snapshot.get(declarations::kRuleSources, change.rule);
    if (!source || change.before.empty()) continue;
    std::string& listed = declared[source->value];
    listed += (listed.empty() ? "" : ", ") + PlacementRules::shown_key(change.rule);
  }
  std::vector<std::string> warnings;
  warnings.reserve(declared.size());
  for (const auto& [source, listed] : declared)
    warnings.push_back("this overrides what the source " + source +
                       " has declared, until its next apply: " + listed);
  Json json = rule_differences_json(changes);
  if (!warnings.empty()) json.set("warnings", Json(warnings));
  return json;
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
  // Finding the actors lists the whole registry.
  if (has_new_pin(document, context.current)) {
    GOAKT_TRY(context.actors, coro::block_on([&] { return placement.find_actors(); }));
  }
  return context;
}

OrProblem<Json> fill_rules(const PlacementRules& wanted, DocumentChange& change) {
  const std::uint64_t revision = change.rules.revision;
  if (revision == wanted.revision)
    change.set_rules(wanted);
  else if (!wanted.changes_since(change.rules).empty())
    return stale_document(wanted.revision, revision);
  Json json = rule_differences_json(change.differences);
  json.set("revision", change.rules.revision);
  return json;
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
  PlannedChange change{"placement.apply", "revision " + std::to_string(wanted->revision),
                       "would change " + rule_count_text(changes),
                       [rules = *wanted, &node, &events] {
                         return commit_document(node, events, std::bind_front(fill_rules, rules));
                       },
                       planned_rules_json(changes, node.records().cached())};
  if (request.dry_run && !query_flag(request, "skipPlan"))
    describe_rule_change(context->current, *wanted, node, change);
  return change;
}

}  // namespace

PlacementRules rules_in(const records::Snapshot& snapshot, const operations::LocalNode& node) {
  return node.schedules()->rules().in(snapshot);
}

DocumentChange::DocumentChange(records::Transaction& changed, const operations::LocalNode& node)
    : transaction(changed), rules(rules_in(changed.base(), node)) {}

void DocumentChange::set_rules(const PlacementRules& wanted) {
  PlacementRules after = rules;
  ++after.revision;
  differences = replace_rules(after, wanted);
  if (differences.empty() && rules.conflicts.empty()) return;
  after.write(rules, transaction);
  rules = std::move(after);
}

HandlerResult commit_document(const operations::LocalNode& node, telemetry::EventLog& events,
                              const std::function<OrProblem<Json>(DocumentChange&)>& fill) {
  OrProblem<Json> response = Json();
  RuleDifferences differences;
  const records::Records::Change attempt = [&](records::Transaction& transaction) {
    DocumentChange change(transaction, node);
    response = fill(change);
    differences = std::move(change.differences);
    if (!response) transaction = records::Transaction(transaction.base());
  };
  const Result<bool> written = coro::block_on([&] { return node.records().change(attempt); });
  if (!written) return problem(written.error());
  if (!response) return problem(std::move(response).error());
  if (*written && !differences.empty()) {
    events.add("placement.changed", "", "change " + rule_count_text(differences));
    node.schedules()->wake();
  }
  if (*written && node.registry() != nullptr) node.registry()->maintenance.follow_rules();
  return json_response(*response);
}

void add_placement_document_routes(Router& router, const operations::LocalNode& node,
                                   const schema::CurrentTypes& types, telemetry::EventLog& events) {
  // Viewers may not read the messages of schedules.
  router.add("GET", "/v1/placement-rules", Role::operate,
             with_part(node, need_registry, get_rules_document));
  router.change("PUT", "/v1/placement-rules", Role::operate,
                with_part(node, need_registry,
                          std::bind_front(put_rules_document, std::cref(node), std::cref(types),
                                          std::ref(events))),
                Router::kMessageBody);
}

}  // namespace goakt::admin
