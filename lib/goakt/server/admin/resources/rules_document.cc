#include "goakt/server/admin/resources/rules_document.h"

#include "goakt/actor/message/envelope.h"
#include "goakt/base/formats/cron.h"
#include "goakt/base/formats/json_pointer.h"
#include "goakt/base/formats/timestamp.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/names.h"
#include "goakt/base/problem/text_with_hint.h"
#include "goakt/base/text.h"
#include "goakt/cluster/placement/io/placed_grain.h"
#include "goakt/cluster/placement/rule_check.h"
#include "goakt/node/operations/stored_schedules.h"
#include "goakt/plugin/schema/message_json.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

namespace goakt::admin {

using cluster::Cordon;
using cluster::PlacementPolicy;
using cluster::PlacementRules;
using cluster::ScheduleRule;

namespace {

constexpr std::size_t kShownDocumentErrors = 32;
// A cordon travels in each status of its node.
constexpr std::size_t kCordonTextBytes = 500;
constexpr std::chrono::milliseconds kLongestRuleInterval = std::chrono::days(365);

// -- Writing

void set_unless_empty(Json& object, std::string_view key, const std::string& text) {
  if (!text.empty()) object.set(key, text);
}

Json entry_of_rule(const Json& scalar) {
  return scalar;
}

Json entry_of_rule(const PlacementPolicy& policy) {
  Json json = {{"strategy", to_string(policy.strategy)}};
  set_unless_empty(json, "role", policy.role);
  if (!policy.exclude.empty()) json.set("exclude", policy.exclude);
  write_zone_rules(policy.zones, json);
  return json;
}

Json entry_of_rule(const Cordon& cordon) {
  Json json = Json::object();
  set_unless_empty(json, "reason", cordon.reason);
  set_unless_empty(json, "by", cordon.by);
  return json;
}

Json entry_of_rule(const ScheduleRule& schedule) {
  Json json = {{"target", schedule.target}};
  if (schedule.at_ms != 0)
    json.set("at", format_timestamp(WallTime(std::chrono::milliseconds(schedule.at_ms))));
  if (schedule.every_ms != 0) json.set("everyMs", schedule.every_ms);
  set_unless_empty(json, "cron", schedule.cron);
  set_unless_empty(json, "zone", schedule.zone);
  if (schedule.is_paused) json.set("paused", true);
  json.set("type", schedule.type).set("raw", schedule.raw);
  for (const auto& [key, value] : schedule.meta) json["meta"].set(key, value);
  return json;
}

template <class Rule>
Json section_of_rules(const SharedMap<Rule>& rules) {
  std::vector<Json::Member> entries;
  for (const auto& [name, rule] : rules) entries.push_back({name, entry_of_rule(rule)});
  return Json::object(std::move(entries));
}

// -- Reading

// Returns the name of an actor, or GrainId::text().
std::string target_in_rules(const std::string& text) {
  const auto grain = cluster::grain_of_target(text);
  return grain ? grain->text() : text;
}

bool is_new_pin(const std::string& name, const Json& node, const PlacementRules& current) {
  return current.pin_of(target_in_rules(name)) != node.text();
}

// Parses and validates one JSON document of placement rules. It continues after an error, so that
// several errors can be reported together.
class RulesReader {
 public:
  RulesReader(const RulesContext& context, std::vector<FieldError>& errors)
      : context_(context), errors_(errors) {}

  PlacementRules read(const Json& document) && {
    server::Fields fields(document);
    fields.word("kind", {"PlacementRules"});
    if (!fields.raw("revision"))
      fields.add_error("revision", "is required; goaktctl placement get -o yaml prints it");
    rules_.revision =
        static_cast<std::uint64_t>(fields.integer("revision", 0, INT64_MAX).value_or(0));
    const auto read_section = [&](const char* key, auto read_entry) {
      if (!fields.raw(key)) return;
      const Json& section = *document.find(key);
      if (!section.is_object()) fields.add_error(key, "must map names to rules");
      for (const auto& [name, value] : section.members()) {
        const std::string at = json_pointer(json_pointer("", key), name);
        if (name.empty()) refuse(at, "needs a name");
        (this->*read_entry)(at, name, value.is_null() ? Json::object() : value);
      }
    };
    read_section("policies", &RulesReader::read_policy);
    read_section("pins", &RulesReader::read_pin);
    read_section("weights", &RulesReader::read_weight);
    read_section("cordons", &RulesReader::read_cordon);
    read_section("schedules", &RulesReader::read_schedule);
    finish("", fields);
    return std::move(rules_);
  }

 private:
  void read_policy(const std::string& at, const std::string& name, const Json& value) {
    const std::string kind = names::normalize_type(name);
    const auto found = context_.current.policies.find(kind);
    const bool is_new = found == context_.current.policies.end();
    const PlacementPolicy old = is_new ? PlacementPolicy() : found->second;
    PlacementPolicy policy{.version = old.version};
    server::Fields fields(value);
    read_policy_fields(fields, policy);
    finish(at, fields);
    for (std::size_t i = 0; i < policy.exclude.size(); ++i)
      if (std::ranges::count(old.exclude, policy.exclude[i]) == 0)
        check_node(at + "/exclude/" + std::to_string(i), policy.exclude[i]);
    if (is_new || policy != old) check(at, cluster::check_policy(kind, policy, context_.hosts));
    check(at, cluster::check_zone_rules(policy.zones, old.zones, context_.hosts));
    if (rules_.policies.contains(kind)) refuse(at, "occurs twice");
    rules_.policies[kind] = policy;
  }

  void read_pin(const std::string& at, const std::string& name, const Json& value) {
    const std::string node = value.text();
    if (!value.is_string() || node.empty()) return refuse(at, "must be the name of a node");
    const std::string target = read_target(at, name);
    if (rules_.pins.contains(target)) refuse(at, "occurs twice");
    rules_.pins[target] = node;
    if (!is_new_pin(name, value, context_.current)) return;
    const auto found = std::ranges::find(context_.actors, target, &cluster::PlacedActor::name);
    const auto actor = found == context_.actors.end() ? cluster::PlacedActor() : *found;
    if (cluster::is_bound_to_oldest(actor, context_.hosts))
      return refuse(at,
                    std::string("is a singleton, which cannot be pinned ") + cluster::kWhileMixed);
    check(at, cluster::check_pin(target, node, context_.hosts, actor.kind, actor.role));
  }

  void read_weight(const std::string& at, const std::string& node, const Json& value) {
    constexpr int kHighest = cluster::MemberStatus::kMaxWeight;
    const std::int64_t weight = value.integer().value_or(-1);
    if (weight < 0 || weight > kHighest)
      return refuse(at, "must be a whole number from 0 to " + std::to_string(kHighest));
    if (!context_.current.weights.contains(node)) check_node(at, node);
    rules_.weights[node] = static_cast<int>(weight);
  }

  void read_cordon(const std::string& at, const std::string& node, const Json& value) {
    server::Fields fields(value);
    const auto short_text = [&](const char* key) {
      std::string text = fields.text(key).value_or("");
      if (text.size() > kCordonTextBytes)
        fields.add_error(key, "must have at most " + std::to_string(kCordonTextBytes) + " bytes");
      return text;
    };
    rules_.cordons[node] = {short_text("reason"), short_text("by")};
    finish(at, fields);
    if (!context_.current.cordons.contains(node)) check_node(at, node);
  }

  void read_schedule(const std::string& at, const std::string& reference, const Json& value) {
    server::Fields fields(value);
    ScheduleRule& schedule = rules_.schedules[reference];
    schedule.target = fields.required_text("target");
    read_times(fields, schedule);
    schedule.is_paused = fields.flag("paused").value_or(false);
    schedule.type = fields.required_text("type");
    schedule.raw = fields.text("raw").value_or("");
    const auto bytes = base64_decode(schedule.raw);
    if (!bytes) fields.add_error("raw", "must be base64");
    if (const auto meta = fields.text_map("meta")) schedule.meta = {meta->begin(), meta->end()};
    finish(at, fields);
    const auto old = context_.current.schedules.find(reference);
    const auto is_unchanged = [&] {
      return old != context_.current.schedules.end() && old->second == schedule;
    };
    // Release 3.0 stores "local" itself, and an unchanged document must change nothing.
    if (!is_unchanged()) name_local_zone(at + "/zone", schedule);
    if (is_unchanged()) return;
    if (CronExpression::parse(schedule.cron) && !operations::next_run(schedule, context_.now))
      refuse(at + "/cron", "matches no date in the future");
    // A schedule is removed when it has run, so each apply of the document would send it again.
    if (old == context_.current.schedules.end() && schedule.at_ms > 0 && schedule.every_ms == 0 &&
        schedule.cron.empty() && WallTime(std::chrono::milliseconds(schedule.at_ms)) < context_.now)
      refuse(at + "/at", "is in the past, so the message may have been sent; remove the schedule");
    if (const auto message = Message::parse(schedule.type, bytes.value_or("")); !message)
      check(at + "/raw", problem(message.error()));
    else if (const Status fits = schema::check_depth(*message, &*context_.types); !fits)
      check(at + "/raw", problem(fits.error()));
    else if (message->is<UnknownMessage>() && context_.types->find(schedule.type) == nullptr)
      check(at + "/type", problem(Problem::invalid_message,
                                  "the message type \"" + schedule.type + "\" is unknown"));
    if (const auto grain = GrainId::from_text(read_target(at + "/target", schedule.target)))
      check(at + "/target", cluster::check_policy(grain->kind(), {}, context_.hosts));
  }

  void name_local_zone(const std::string& at, ScheduleRule& schedule) {
    if (schedule.cron.empty() || schedule.zone != Zone::local.name()) return;
    if (const auto zone = operations::zone_to_store(Zone::local))
      schedule.zone = zone->name();
    else
      refuse(at, "is invalid: " + text_with_hint(zone.error()));
  }

  static void read_times(server::Fields& fields, ScheduleRule& schedule) {
    const auto at = fields.text("at");
    if (at) {
      const auto time = parse_timestamp(*at).value_or(WallTime()).time_since_epoch();
      schedule.at_ms = std::chrono::floor<std::chrono::milliseconds>(time).count();
      if (schedule.at_ms <= 0)
        fields.add_error("at", "must be a time such as 2030-01-02T03:04:05Z");
    }
    schedule.every_ms = fields.integer("everyMs", 1, kLongestRuleInterval.count()).value_or(0);
    schedule.cron = fields.text("cron").value_or("");
    schedule.zone = fields.text("zone").value_or("");
    if (!schedule.zone.empty() && !Zone::named(schedule.zone))
      fields.add_error("zone", "must be utc, local, or a known time zone such as Europe/Berlin");
    if (schedule.cron.empty()) {
      if (!at && schedule.every_ms == 0) fields.add_error("at", "or everyMs or cron is required");
    } else if (schedule.every_ms != 0) {
      fields.add_error("cron", "and everyMs exclude each other");
    } else if (const auto cron = CronExpression::parse(schedule.cron); !cron) {
      fields.add_error("cron", "is invalid: " + text_with_hint(cron.error()));
    } else {
      schedule.cron = cron->text();
    }
  }

  std::string read_target(const std::string& at, const std::string& text) {
    const auto grain = cluster::grain_of_target(text);
    const Status valid = grain ? grain->validate_local() : names::check_user_actor(text);
    if (!valid) refuse(at, "must be the name of an actor, or grain/KIND/NAME");
    return target_in_rules(text);
  }

  void check_node(const std::string& at, const std::string& node) {
    if (std::ranges::none_of(context_.hosts,
                             [&](const auto& host) { return cluster::is_named(host, node); }))
      check(at, problem(Problem::node_not_found, "\"" + node + "\" is not a present member"));
  }

  void check(const std::string& at, const OrProblem<void>& checked) {
    if (!checked && !context_.is_forced) refuse(at, "needs --force: " + checked.error().detail());
  }

  void finish(const std::string& at, server::Fields& fields) {
    for (const FieldError& error : fields.finish()) refuse(at + error.pointer, error.detail);
  }

  void refuse(const std::string& at, const std::string& detail) {
    if (errors_.size() < kShownDocumentErrors) errors_.push_back({at, detail});
  }

  const RulesContext& context_;
  PlacementRules rules_;
  std::vector<FieldError>& errors_;
};

}  // namespace

void read_policy_fields(server::Fields& fields, PlacementPolicy& policy) {
  if (const auto word = fields.word(
          "strategy", {"rr", "random", "local", "least-load", "weighted", "hash", "default"}))
    policy.strategy = *cluster::parse_strategy(*word);
  policy.role = fields.text("role").value_or(policy.role);
  policy.exclude = fields.texts("exclude").value_or(policy.exclude);
  const auto has_slash = [](const std::string& node) {
    return node.find('/') != std::string::npos;
  };
  if (std::ranges::any_of(policy.exclude, has_slash))
    fields.add_error("exclude", "must contain only names and addresses of nodes");
  const auto read_zones = [&](const char* key, std::vector<std::string>& zones) {
    zones = fields.texts(key).value_or(zones);
    std::ranges::sort(zones);
    zones.erase(std::unique(zones.begin(), zones.end()), zones.end());
    if (!std::ranges::all_of(zones, names::is_node_name))
      fields.add_error(key, "must contain only names that are valid for node.zone");
  };
  read_zones("preferNodeZones", policy.zones.prefer);
  read_zones("excludeNodeZones", policy.zones.exclude);
  policy.zones.spreads = fields.flag("spreadNodeZones").value_or(policy.zones.spreads);
}

void write_zone_rules(const cluster::ZoneRules& zones, Json& policy) {
  if (!zones.prefer.empty()) policy.set("preferNodeZones", zones.prefer);
  if (!zones.exclude.empty()) policy.set("excludeNodeZones", zones.exclude);
  if (zones.spreads) policy.set("spreadNodeZones", true);
}

Json rules_document(const PlacementRules& rules) {
  return {{"kind", "PlacementRules"},
          {"revision", rules.revision},
          {"policies", section_of_rules(rules.policies)},
          {"pins", section_of_rules(rules.pins)},
          {"weights", section_of_rules(rules.weights)},
          {"cordons", section_of_rules(rules.cordons)},
          {"schedules", section_of_rules(rules.schedules)}};
}

bool has_new_pin(const Json& document, const PlacementRules& current) {
  const Json* const pins = document.find("pins");
  return pins != nullptr && std::ranges::any_of(pins->members(), [&](const Json::Member& pin) {
           return is_new_pin(pin.key, pin.value, current);
         });
}

OrProblem<PlacementRules> read_rules_document(const Json& document, const RulesContext& context) {
  std::vector<FieldError> errors;
  PlacementRules rules = read_rules_document(document, context, errors);
  if (!errors.empty()) return problem(ProblemDetails::invalid(std::move(errors)));
  return rules;
}

PlacementRules read_rules_document(const Json& document, const RulesContext& context,
                                   std::vector<FieldError>& errors) {
  return RulesReader(context, errors).read(document);
}

Json differences_json(const std::vector<PlacementRules::Difference>& changes) {
  Json items = Json::array();
  for (const auto& [rule, before, after] : changes)
    items.push_back(
        {{"rule", PlacementRules::shown_key(rule)}, {"before", before}, {"after", after}});
  return items;
}

std::vector<PlacementRules::Difference> replace_rules(PlacementRules& rules,
                                                      PlacementRules wanted) {
  const PlacementRules given = wanted;
  for (const auto& [kind, policy] : given.policies) {
    const auto old = rules.policies.find(kind);
    if (old == rules.policies.end() || old->second != policy)
      wanted.policies[kind].version = rules.revision;
  }
  auto changes = wanted.changes_since(rules);
  rules.replace(wanted);
  return changes;
}

}  // namespace goakt::admin
