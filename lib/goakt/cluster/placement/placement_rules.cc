#include "goakt/cluster/placement/placement_rules.h"

#include "goakt/base/formats/timestamp.h"
#include "goakt/base/formats/type_names.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <set>
#include <tuple>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr std::array<std::string_view, 7> kStrategyWords = {
    "rr", "random", "local", "least-load", "weighted", "hash", "default"};

const std::string kPolicyScope = "kind/";
const std::string kPinScope = "actor/";
const std::string kWeightScope = "weight/";

// Calls `visit` with each map of rules, and the prefix of its keys in PlacementRules::stamps.
void for_each_rule_table(auto visit) {
  visit(&PlacementRules::policies, kPolicyScope);
  visit(&PlacementRules::pins, kPinScope);
  visit(&PlacementRules::weights, kWeightScope);
  visit(&PlacementRules::cordons, "cordon/");
  visit(&PlacementRules::schedules, "schedule/");
}

std::string rule_text(const PlacementPolicy& policy) {
  std::string text = "strategy " + std::string(to_string(policy.strategy));
  if (!policy.role.empty()) text += ", role " + policy.role;
  for (const std::string& node : policy.exclude) text += ", without " + node;
  for (const std::string& zone : policy.zones.prefer) text += ", prefers node zone " + zone;
  for (const std::string& zone : policy.zones.exclude) text += ", without node zone " + zone;
  if (policy.zones.spreads) text += ", spread over node zones";
  return text;
}

std::string rule_text(const std::string& pin) {
  return "pin to " + pin;
}

std::string rule_text(int weight) {
  return "weight " + std::to_string(weight);
}

std::string rule_text(const Cordon& cordon) {
  return cordon.reason.empty() ? "cordon" : "cordon (" + cordon.reason + ")";
}

// Viewers see this text, so it reveals only the type of the message.
std::string rule_text(const ScheduleRule& schedule) {
  std::string text = schedule.type + " to " + schedule.target;
  constexpr std::int64_t kLatest = Duration::max() / std::chrono::milliseconds(1);
  if (schedule.at_ms > 0)
    text += ", at " + format_timestamp(
                          WallTime(std::chrono::milliseconds(std::min(schedule.at_ms, kLatest))));
  if (schedule.every_ms != 0) text += ", every " + std::to_string(schedule.every_ms) + " ms";
  if (!schedule.cron.empty()) text += ", cron " + schedule.cron;
  if (!schedule.zone.empty()) text += ", zone " + schedule.zone;
  return schedule.is_paused ? text + ", paused" : text;
}

// Describes a rule that is shown next to another version of it.
template <class Rule>
std::string rule_text_beside(const Rule& rule, const Rule&) {
  return rule_text(rule);
}

std::string rule_text_beside(const ScheduleRule& schedule, const ScheduleRule& other) {
  const bool has_same_message = schedule.raw == other.raw && schedule.meta == other.meta;
  return rule_text(schedule) + (has_same_message ? "" : ", another message");
}

bool knows_change(const PlacementRules& rules, const RuleStamp& stamp) {
  const auto writer = rules.writers.find(stamp.writer);
  return writer != rules.writers.end() && writer->second.changed >= stamp.time;
}

// Merges one map of `other`, and its stamps. The writers must not be merged yet.
template <class Rule>
void merge_rules(PlacementRules& own, const PlacementRules& other,
                 std::map<std::string, Rule> PlacementRules::*table, const std::string& scope) {
  std::erase_if(own.*table, [&](const auto& rule) {
    const std::string key = scope + rule.first;
    const bool is_removed =
        !(other.*table).contains(rule.first) && knows_change(other, own.stamps.at(key));
    if (is_removed) own.stamps.erase(key);
    return is_removed;
  });
  for (const auto& [name, rule] : other.*table) {
    const std::string key = scope + name;
    const RuleStamp& theirs = other.stamps.at(key);
    if (!(own.*table).contains(name)) {
      if (knows_change(own, theirs)) continue;
      (own.*table)[name] = rule;
      own.stamps[key] = theirs;
      continue;
    }
    RuleStamp& ours = own.stamps.at(key);
    const bool we_know = knows_change(own, theirs);
    const bool they_know = knows_change(other, ours);
    const bool is_concurrent = !we_know && !they_know;
    Rule& kept = (own.*table)[name];
    std::string discarded = rule_text_beside(rule, kept);
    // A copy that alone knows both changes decides, because stamps of release 2.0 have no revision.
    if (std::tie(we_know, ours.revision, ours.time, ours.writer, ours.discarded) <
        std::tie(they_know, theirs.revision, theirs.time, theirs.writer, theirs.discarded)) {
      discarded = rule_text_beside(std::exchange(kept, rule), rule);
      ours = theirs;
    }
    if (is_concurrent && discarded != rule_text(kept)) ours.discarded = std::move(discarded);
  }
}

void forget_idle_writers(PlacementRules& rules) {
  if (rules.writers.size() <= PlacementRules::kMaxIdleWriters) return;
  std::set<std::string_view> with_rules;
  for (const auto& [key, stamp] : rules.stamps) with_rules.insert(stamp.writer);
  std::vector<std::pair<std::uint64_t, std::string>> idle;
  for (const auto& [id, writer] : rules.writers)
    if (!with_rules.contains(id)) idle.emplace_back(std::max(writer.changed, writer.removed), id);
  std::ranges::sort(idle, std::greater());
  for (std::size_t i = PlacementRules::kMaxIdleWriters; i < idle.size(); ++i)
    rules.writers.erase(idle[i].second);
}

}  // namespace

std::string_view to_string(Strategy strategy) {
  return kStrategyWords[static_cast<std::size_t>(strategy)];
}

std::optional<Strategy> parse_strategy(std::string_view word) {
  const auto found = std::find(kStrategyWords.begin(), kStrategyWords.end(), word);
  if (found == kStrategyWords.end()) return std::nullopt;
  return static_cast<Strategy>(found - kStrategyWords.begin());
}

std::string PlacementRules::shown_key(const std::string& key) {
  return key.starts_with(kPinScope + "grain/") ? key.substr(kPinScope.size()) : key;
}

const PlacementPolicy* PlacementRules::policy_of(std::string_view kind) const {
  auto found = policies.find(names::normalize_type(kind));
  if (found == policies.end()) found = policies.find(kDefault);
  return found == policies.end() ? nullptr : &found->second;
}

const ZoneRules& PlacementRules::zones_of(std::string_view kind) const {
  static const ZoneRules kNone;
  const PlacementPolicy* const policy = policies.empty() ? nullptr : policy_of(kind);
  return policy != nullptr ? policy->zones : kNone;
}

std::string_view PlacementRules::pin_of(const std::string& actor) const {
  const auto found = pins.find(actor);
  return found == pins.end() ? std::string_view() : found->second;
}

void PlacementRules::set_policy(const std::string& kind, PlacementPolicy policy) {
  policies[kind] = std::move(policy);
  stamps.erase(kPolicyScope + kind);
}

void PlacementRules::set_pin(const std::string& actor, std::string node) {
  pins[actor] = std::move(node);
  stamps.erase(kPinScope + actor);
}

void PlacementRules::set_weight(const std::string& node, int weight) {
  weights[node] = weight;
  stamps.erase(kWeightScope + node);
}

void PlacementRules::stamp(const PlacementRules& before, const std::string& writer,
                           std::uint64_t now) {
  for (const Difference& change : changes_since(before))
    if (!change.after.empty()) stamps.erase(change.rule);
  for (const auto& [id, known] : writers) now = std::max(now, known.changed + 1);
  auto earlier = std::exchange(stamps, {});
  const auto stamp_rule = [&](const std::string& key) {
    if (auto unchanged = earlier.extract(key)) {
      stamps.insert(std::move(unchanged));
    } else {
      stamps[key] = {.time = now, .writer = writer, .revision = before.revision + 1};
      writers[writer].changed = now;
    }
  };
  for_each_rule_table([&](auto table, const std::string& scope) {
    for (const auto& [name, rule] : this->*table) stamp_rule(scope + name);
  });
  revision = before.revision + (stamps == before.stamps ? 0 : 1);
  for (const auto& [key, removed] : earlier) writers[removed.writer].removed = now;
  forget_idle_writers(*this);
}

void PlacementRules::merge(const PlacementRules& other) {
  const auto own_stamps = stamps;
  for_each_rule_table(
      [&](auto table, const std::string& scope) { merge_rules(*this, other, table, scope); });
  for (const auto& [id, theirs] : other.writers) {
    RuleWriter& ours = writers[id];
    ours = {std::max(ours.changed, theirs.changed), std::max(ours.removed, theirs.removed)};
  }
  // A document that was read from either copy is stale if the merge has changed that copy.
  revision = std::max(revision + (stamps == own_stamps ? 0 : 1),
                      other.revision + (stamps == other.stamps ? 0 : 1));
  forget_idle_writers(*this);
}

std::vector<PlacementRules::Conflict> PlacementRules::conflicts() const {
  std::vector<Conflict> found;
  for_each_rule_table([&](auto table, const std::string& scope) {
    for (const auto& [name, rule] : this->*table)
      if (const RuleStamp& set = stamps.at(scope + name); !set.discarded.empty())
        found.push_back({scope + name, rule_text(rule), set.discarded});
  });
  return found;
}

std::vector<PlacementRules::Difference> PlacementRules::changes_since(
    const PlacementRules& before) const {
  std::vector<Difference> found;
  for_each_rule_table([&](auto table, const std::string& scope) {
    for (const auto& [name, rule] : before.*table)
      if (!(this->*table).contains(name)) found.push_back({scope + name, rule_text(rule), ""});
    for (const auto& [name, rule] : this->*table) {
      const auto old = (before.*table).find(name);
      if (old == (before.*table).end())
        found.push_back({scope + name, "", rule_text(rule)});
      else if (old->second != rule)
        found.push_back(
            {scope + name, rule_text(old->second), rule_text_beside(rule, old->second)});
    }
  });
  return found;
}

}  // namespace goakt::cluster
