#include "goakt/actor/detail/factories.h"
#include "goakt/actor/ports/local_actors.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system_options.h"
#include "goakt/base/async/block_on.h"
#include "goakt/base/formats/counted.h"
#include "goakt/base/names.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/cluster/records/rule_kinds.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/stored/stored_actors.h"
#include "goakt/node/declarations/desired_state.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/node/operations/maintenance.h"
#include "goakt/remote/child_options.h"
#include "goakt/server/admin/resources/declarations_document.h"
#include "goakt/server/admin/resources/declared_status.h"
#include "goakt/server/admin/resources/recent_records.h"
#include "goakt/server/admin/routes/placement_document.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <array>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

// Routes that apply and print declarations (docs/internals/records.md#declarations).

namespace goakt::admin {

namespace {

constexpr std::size_t kShownRefusals = 32;
constexpr std::size_t kNamedLosses = 5;
// A listing of the registry takes a request for each partition, and reads all actors and grains.
constexpr std::size_t kSingleLookups = 200;

// A document that has been read, and what the members were running then.
struct SubmittedDocument {
  DeclarationsDocument document = {};
  declarations::Submission submission = {};
  declarations::Observed observed = {};
  bool accepts_losses = false;
};

// The rules of the document replace those with their names, and the others stay unless they are
// pruned.
cluster::PlacementRules merge_declared_rules(const SubmittedDocument& submitted,
                                             DocumentChange& change,
                                             std::vector<std::string>& unpruned,
                                             std::vector<FieldError>& errors) {
  const std::string& source = submitted.submission.source;
  const DeclarationsDocument& document = submitted.document;
  std::map<std::string, std::string> sources;
  for (auto& record : change.transaction.list(declarations::kRuleSources))
    sources.emplace(std::move(record.key), std::move(record.value));
  cluster::PlacementRules wanted = change.rules;
  cluster::for_each_rule_table([&](auto table, const auto&, const std::string& scope) {
    for (const auto& [name, rule] : document.rules.*table) {
      const std::string& owner = sources[scope + name];
      if (owner != source && !owner.empty() && (wanted.*table).contains(name))
        errors.push_back(
            {document.rule_pointers.at(scope + name), "is declared by the source " + owner});
      if (owner != source) change.transaction.put(declarations::kRuleSources, scope + name, source);
      (wanted.*table)[name] = rule;
    }
    for (const auto& [key, owner] : sources) {
      if (owner != source || !key.starts_with(scope) || document.rule_pointers.contains(key))
        continue;
      const std::string name = key.substr(scope.size());
      if (submitted.submission.prunes) {
        (wanted.*table).erase(name);
        change.transaction.remove(declarations::kRuleSources, key);
      } else if ((wanted.*table).contains(name)) {
        unpruned.push_back(cluster::PlacementRules::shown_key(key));
      }
    }
  });
  return wanted;
}

// The policy makes failovers, drains and rebalances keep the spread too.
void spread_declared_kinds(const declarations::Changes& changes,
                           const cluster::PlacementRules& named, cluster::PlacementRules& wanted) {
  for (const std::string& kind : changes.unspread_kinds) {
    if (named.policies.contains(kind) || !wanted.policies.contains(kind)) continue;
    cluster::PlacementPolicy policy = wanted.policies.at(kind);
    policy.zones.spreads = false;
    wanted.policies.erase(kind);
    const cluster::PlacementPolicy* const fallback = wanted.policy_of(kind);
    cluster::PlacementPolicy usual = fallback != nullptr ? *fallback : cluster::PlacementPolicy();
    usual.version = policy.version;
    if (policy != usual) wanted.set_policy(kind, policy);
  }
  for (const std::string& kind : changes.spread_kinds) {
    if (wanted.zones_of(kind).spreads) continue;
    const cluster::PlacementPolicy* const former = wanted.policy_of(kind);
    cluster::PlacementPolicy policy = former != nullptr ? *former : cluster::PlacementPolicy();
    policy.zones.spreads = true;
    wanted.set_policy(kind, policy);
  }
}

Json declaration_change_json(const declarations::DeclarationChange& change, const Kinds& kinds) {
  Json json = {{"action", !change.before ? "add"
                          : change.after ? "change"
                                         : "remove"},
               {"name", change.key}};
  if (!change.before || !change.after) return json;
  const Json before = declaration_json(*change.before, kinds).value_or(Json());
  const Json after = declaration_json(*change.after, kinds).value_or(Json());
  std::set<std::string> fields;
  for (const Json* const one : {&before, &after})
    for (const Json::Member& member : one->members())
      if (before.text(member.key) != after.text(member.key)) fields.insert(member.key);
  json.set("fields", Json(std::vector<std::string>(fields.begin(), fields.end())));
  return json;
}

OrProblem<Json> declared_changes_json(const SubmittedDocument& submitted,
                                      const declarations::Changes& changes,
                                      const DocumentChange& change, const Kinds& kinds) {
  constexpr std::array kActions = {"start", "adopt", "restart", "stop"};
  Json json = {{"source", submitted.submission.source},
               {"actors", Json::array()},
               {"declarations", Json::array()},
               {"rules", differences_json(change.differences)},
               {"unpruned", Json(changes.unpruned)},
               {"differs", !changes.actors.empty() || !changes.declarations.empty() ||
                               !change.differences.empty()}};
  std::size_t losses = 0;
  std::string named;
  for (const declarations::ActorChange& actor : changes.actors) {
    if (actor.loses_state && ++losses <= kNamedLosses)
      named += (named.empty() ? "" : ", ") + actor.path;
    json["actors"].push_back({{"action", kActions.at(static_cast<std::size_t>(actor.action))},
                              {"name", actor.path},
                              {"actorKind", actor.kind},
                              {"reason", actor.reason},
                              {"losesState", actor.loses_state}});
  }
  if (losses != 0 && !submitted.accepts_losses)
    return problem(Problem::wrong_state,
                   "the change needs consent: it would lose the state of " +
                       counted(losses, "actor") + ", with all descendants: " + named +
                       (losses > kNamedLosses ? " and others" : ""),
                   "nothing was changed; goaktctl diff lists the losses, and --accept-losses "
                   "accepts them");
  for (const declarations::DeclarationChange& one : changes.declarations)
    json["declarations"].push_back(declaration_change_json(one, kinds));
  json.set("losses", losses);
  return json;
}

OrProblem<Json> fill_declarations(const SubmittedDocument& submitted,
                                  const operations::LocalNode& node, DocumentChange& change) {
  const bool is_clustered = node.registry() != nullptr;
  declarations::Changes changes = declarations::submit(
      submitted.submission, submitted.observed, node.view(), is_clustered, change.transaction);
  std::vector<FieldError> errors;
  const auto& pointers = submitted.document.actor_pointers;
  for (const declarations::Refusal& refusal : changes.refusals) {
    const auto found = pointers.find(refusal.key);
    errors.push_back({found == pointers.end() ? "/actors" : found->second + "/" + refusal.field,
                      refusal.detail});
  }
  cluster::PlacementRules wanted =
      merge_declared_rules(submitted, change, changes.unpruned, errors);
  if (errors.size() > kShownRefusals) errors.resize(kShownRefusals);
  if (!errors.empty()) return problem(ProblemDetails::invalid(std::move(errors)));
  if (is_clustered) spread_declared_kinds(changes, submitted.document.rules, wanted);
  // The document does not settle conflicts about rules that it leaves as they are.
  change.rules.conflicts.clear();
  change.set_rules(wanted);
  return declared_changes_json(submitted, changes, change, node.kinds());
}

Result<std::vector<cluster::Host>> hosts_for_declarations(const operations::LocalNode& node) {
  if (node.registry() != nullptr)
    return coro::block_on([&] { return node.registry()->maintenance.placement().query_members(); });
  std::vector<cluster::Host> hosts = cluster::hosts_of(node.view());
  hosts.at(0).kinds = node.kinds().names();
  return hosts;
}

// A top-level actor that has one of the names in doubt.
struct ExistingActor {
  std::string kind = {};  // see Observed::kinds
  // Nothing if this node cannot read them.
  std::optional<SpawnOnOptions> options = {};
};

SpawnOptions defaults_of_kind(const std::string& name, const operations::LocalNode& node) {
  const Kind* const kind = node.kinds().find(name);
  return kind != nullptr ? kind->defaults : SpawnOptions();
}

ExistingActor actor_in_record(const cluster::ActorRecord& record,
                              const operations::LocalNode& node) {
  auto read =
      remote::decode_options(node.system(), record.options, defaults_of_kind(record.kind, node));
  if (!read) return {record.kind};
  SpawnOnOptions options{.actor = *std::move(read)};
  options.actor.role = record.role.value_or("");
  options.actor.relocatable = record.relocatable;
  if (record.is_singleton) options.singleton = Singleton();
  return {record.kind, std::move(options)};
}

Result<std::map<std::string, ExistingActor>> find_existing_actors(
    const std::set<std::string>& names, const operations::LocalNode& node) {
  std::map<std::string, ExistingActor> actors;
  if (names.empty()) return actors;
  if (node.registry() == nullptr) {
    for (const auto& [name, reason] : node.stored().waiting())
      if (names.contains(name)) actors[name];
    const LocalActors local(node.system());
    for (const Pid& actor : local.top_level_actors())
      if (names.contains(actor.name()))
        actors[actor.name()] = ExistingActor{actor.kind(), local.options_if_alive(actor)};
    return actors;
  }
  const cluster::PlacementService& placement = node.registry()->maintenance.placement();
  const std::set<std::string> whole_registry{std::string()};
  for (const std::string& query : names.size() > kSingleLookups ? whole_registry : names) {
    GOAKT_TRY(const auto found, coro::block_on([&] { return placement.locate_actors(query); }));
    for (const auto& [name, hosted] : found)
      if (names.contains(name)) actors[name] = actor_in_record(hosted.record, node);
  }
  return actors;
}

// Returns true if the declaration would start the actor with other options. Those that no
// declaration can set do not count. In doubt it returns false, because a restart loses state.
bool has_other_options(SpawnOnOptions actual, const declarations::Declaration& declared,
                       const operations::LocalNode& node) {
  // Without the kind, this node does not know its defaults.
  if (node.kinds().find(declared.kind) == nullptr) return false;
  Result<SpawnOptions> own = declarations::decode_options(declared.options, node.kinds());
  if (!own) return false;
  own->role = declared.role;
  SpawnOptions wanted = goakt::internal::with_defaults(*own, defaults_of_kind(declared.kind, node));
  if (const operations::Registry* const registry = node.registry()) {
    const bool is_singleton = declared.scale == declarations::Scale::singleton;
    if (is_singleton != actual.singleton.has_value() || wanted.role != actual.actor.role)
      return true;
    if (is_singleton) wanted.passivation = Passivation::long_lived();
    wanted.relocatable =
        (is_singleton || wanted.relocatable) && registry->directory.is_relocatable(declared.kind);
  }
  const SystemOptions& system = RemoteAccess(node.system()).options();
  for (auto* const supervisor : {&wanted.supervisor, &actual.actor.supervisor})
    if (!*supervisor)
      *supervisor = system.default_supervisor ? system.default_supervisor
                                              : std::make_shared<const Supervisor>();
  const CoarseTimespan idle = system.passivation_timeout;
  if (!wanted.passivation)
    wanted.passivation = wanted.long_lived || idle.count() <= 0 ? Passivation::long_lived()
                                                                : Passivation::time_based(idle);
  const Result<std::string> expected = declarations::encode_options(wanted);
  const Result<std::string> found = declarations::encode_options(actual.actor);
  return expected && found && *expected != *found;
}

// Sets Observed::kinds and Observed::outdated.
Status observe_names_in_doubt(SubmittedDocument& submitted, const DeclarationsContext& context,
                              const operations::LocalNode& node) {
  declarations::Observed& observed = submitted.observed;
  const cluster::ClusterView view = node.view();
  const auto names = declarations::names_in_doubt(submitted.submission, observed, view,
                                                  context.is_clustered, context.current);
  GOAKT_TRY(const auto actors, find_existing_actors(names, node));
  if (actors.empty()) return {};
  const auto wanted =
      declarations::wanted_actors(submitted.submission.declarations, view, context.is_clustered);
  for (const auto& [name, actor] : actors) {
    observed.kinds[name] = actor.kind;
    const declarations::WantedActor* const one = wanted.find(name);
    if (one != nullptr && actor.options && has_other_options(*actor.options, one->declared(), node))
      observed.outdated.insert(name);
  }
  return {};
}

OrProblem<void> check_source(const std::string& source) {
  if (source == declarations::kConfiguration)
    return problem(Problem::invalid_argument,
                   "the source " + source + " is the setting `actors` of the nodes",
                   "choose another name");
  if (source.size() > names::kMaxNodeLength || !names::is_word(source, /*dot_allowed=*/true))
    return problem(Problem::invalid_argument,
                   "the name of a source must have 1 to 63 letters, digits, dots, dashes or "
                   "underscores, and begin with a letter or a digit");
  return {};
}

// Refuses the new targets of schedules that are neither declared nor running.
OrProblem<void> check_schedule_targets(const DeclarationsDocument& document,
                                       const DeclarationsContext& context,
                                       const records::Snapshot& snapshot,
                                       const operations::LocalNode& node) {
  if (context.rules.is_forced || document.rules.schedules.empty()) return {};
  const cluster::ClusterView view = node.view();
  const auto wanted = declarations::wanted_actors(document.actors, view, context.is_clustered);
  // The list is incomplete then, and the document is refused for that.
  if (!wanted.beyond_limit.empty()) return {};
  std::vector<FieldError> errors;
  for (const auto& [reference, schedule] : document.rules.schedules) {
    const std::string& target = schedule.target;
    const auto old = context.rules.current.schedules.find(reference);
    if ((old != context.rules.current.schedules.end() && old->second.target == target) ||
        GrainId::from_text(target) || wanted.actors.contains(target) ||
        declarations::is_declared(target, snapshot, view, context.is_clustered))
      continue;
    const Result<Pid> actor = operations::find_on_any_node(node, target);
    if (!actor && actor.error().is(ErrorCode::actor_not_found) && errors.size() < kShownRefusals)
      errors.push_back({document.rule_pointers.at("schedule/" + reference) + "/target",
                        "needs --force: no actor \"" + target + "\" is declared or runs"});
  }
  if (errors.empty()) return {};
  return problem(ProblemDetails::invalid(std::move(errors)));
}

OrProblem<SubmittedDocument> read_submission(const Request& request, const Router& here,
                                             const operations::LocalNode& node,
                                             const schema::CurrentTypes& types) {
  const std::string source(request.param("source"));
  if (const auto valid = check_source(source); !valid) return problem(valid.error());
  const auto json = Json::parse(request.body, Json::Duplicates::refuse);
  if (!json) return problem(json.error());
  const auto snapshot = coro::block_on([&] { return node.records().fetch(); });
  if (!snapshot) return problem(snapshot.error());
  auto hosts = hosts_for_declarations(node);
  if (!hosts) return problem(hosts.error());
  DeclarationsContext context{node.kinds(), source, declarations::declarations_in(*snapshot)};
  context.is_clustered = node.registry() != nullptr;
  context.rules.current = rules_in(*snapshot, node);
  context.rules.hosts = *std::move(hosts);
  context.rules.types = types.get();
  context.rules.now = SystemClock::instance().wall();
  context.rules.is_forced = query_flag(request, "force");
  auto document = read_declarations_document(*json, context);
  if (!document) return problem(std::move(document).error());
  if (const auto known = check_schedule_targets(*document, context, *snapshot, node); !known)
    return problem(known.error());
  const bool prunes = query_flag(request, "prune");
  if (prunes && document->actors.empty() && document->rule_pointers.empty() &&
      !context.rules.is_forced)
    return problem(ProblemDetails::invalid(
        {{"", "declares nothing, so --prune would remove all of the source " + source +
                  "; if you mean that, add --force"}}));

  SubmittedDocument submitted;
  submitted.submission = {source, std::move(document->actors), prunes};
  submitted.document = *std::move(document);
  submitted.accepts_losses = request.dry_run || query_flag(request, "acceptLosses");
  submitted.observed = collect_declared_reports(request, here, node).observed;
  if (const Status seen = observe_names_in_doubt(submitted, context, node); !seen)
    return problem(seen.error());
  return submitted;
}

Prepared put_declarations(const Request& request, const Router& here,
                          const operations::LocalNode& node, const schema::CurrentTypes& types,
                          telemetry::EventLog& events) {
  auto read = read_submission(request, here, node, types);
  if (!read) return problem(std::move(read).error());
  const auto submitted = std::make_shared<const SubmittedDocument>(*std::move(read));
  const auto fill = [submitted, &node](DocumentChange& change) {
    return fill_declarations(*submitted, node, change);
  };
  PlannedChange planned{"declarations.apply", submitted->submission.source, "",
                        [fill, &node, &events] { return commit_document(node, events, fill); }};
  if (!request.dry_run) return planned;
  records::Transaction transaction(node.records().cached());
  DocumentChange change(transaction, node);
  OrProblem<Json> detail = fill(change);
  if (!detail) return problem(std::move(detail).error());
  planned.summary = "would change " + counted(detail->items("actors").size(), "actor") + ", " +
                    counted(detail->items("declarations").size(), "declaration") + " and " +
                    counted(change.differences.size(), "rule");
  planned.detail = *std::move(detail);
  return planned;
}

HandlerResult list_declaration_sources(const operations::LocalNode& node) {
  const records::Snapshot snapshot = recent_records(node);
  const declarations::Declarations all = declarations::declarations_in(snapshot);
  std::map<std::string, std::pair<std::size_t, std::size_t>> counts;
  for (const auto& [key, declared] : all) counts[declared.source];
  const auto wanted = declarations::wanted_actors(all, node.view(), node.registry() != nullptr);
  for (const auto& [path, actor] : wanted.actors) ++counts[actor.declared().source].first;
  for (const auto& rule : snapshot.list(declarations::kRuleSources)) ++counts[rule.value].second;
  Json items = Json::array();
  for (const auto& [source, count] : counts)
    items.push_back({{"source", source}, {"actors", count.first}, {"rules", count.second}});
  return json_response(list_json(std::move(items)));
}

HandlerResult get_declarations(const Request& request, const operations::LocalNode& node) {
  const std::string source(request.param("source"));
  const records::Snapshot snapshot = recent_records(node);
  declarations::Declarations actors = declarations::declarations_in(snapshot);
  std::erase_if(actors, [&](const auto& entry) { return entry.second.source != source; });
  const cluster::PlacementRules all = rules_in(snapshot, node);
  cluster::PlacementRules own;
  bool has_rules = false;
  cluster::for_each_rule_table([&](auto table, const auto&, const std::string& scope) {
    for (const auto& [name, rule] : all.*table) {
      const auto owner = snapshot.get(declarations::kRuleSources, scope + name);
      if (!owner || owner->value != source) continue;
      (own.*table)[name] = rule;
      has_rules = true;
    }
  });
  if (actors.empty() && !has_rules)
    return problem(Problem::not_found, "the source " + source + " has declared nothing");
  const Result<Json> document = declarations_document(actors, own, node.kinds());
  if (!document) return problem(document.error());
  return json_response(*document);
}

}  // namespace

Prepared keep_declared_actor_stopped(const Request& request, const operations::LocalNode& node,
                                     Prepared stop) {
  if (node.records().cached().rows_of(declarations::kDeclarations.name).empty() ||
      (!stop && stop.error().code() != Problem::actor_not_found))
    return stop;
  // An actor of a node outside the cluster may have the same name.
  const cluster::ClusterView view = node.view();
  if (!request.target_node.empty() &&
      view.find(cluster::NodeAddress(request.target_node)) == nullptr)
    return stop;
  const std::string path = stop ? stop->target : std::string(request.param("name"));
  if (!declarations::is_declared(path, recent_records(node), view, node.registry() != nullptr))
    return stop;
  PlannedChange change =
      stop ? *std::move(stop)
           : PlannedChange{"actor.stop", path, "would not start " + path, no_content};
  change.summary += "; it is declared, and would stay stopped until the next apply";
  change.run = [path, &node, run = std::move(change.run)]() -> HandlerResult {
    const records::Records::Change hold = [&](records::Transaction& transaction) {
      transaction.put(declarations::kHolds, path, declarations::Hold::stopped);
    };
    const Result<bool> held = coro::block_on([&] { return node.records().change(hold); });
    if (!held) return problem(held.error());
    return run();
  };
  return change;
}

void add_declaration_routes(Router& router, const operations::LocalNode& node,
                            const schema::CurrentTypes& types, telemetry::EventLog& events) {
  router.add("GET", "/v1/declarations", Role::viewer,
             [&node](const Request&) { return list_declaration_sources(node); });
  // Viewers may not read dependencies, or the messages of schedules.
  router.add("GET", "/v1/declarations/{source}", Role::operate,
             [&node](const Request& request) { return get_declarations(request, node); });
  router.change(
      "PUT", "/v1/declarations/{source}", Role::operate,
      [&router, &node, &types, &events](const Request& request) {
        return put_declarations(request, router, node, types, events);
      },
      Router::kMessageBody);
  router.add("GET", "/v1/declared-actors", Role::viewer,
             [&router, &node](const Request& request) -> HandlerResult {
               return json_response(declared_status(request, router, node));
             });
  router.add("GET", "/v1/declared-actors/here", Role::viewer,
             [&node](const Request&) -> HandlerResult {
               return json_response(own_declared_report(node));
             });
}

}  // namespace goakt::admin
