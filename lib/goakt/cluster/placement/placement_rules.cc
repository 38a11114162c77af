#include "goakt/cluster/placement/placement_rules.h"

#include "goakt/base/formats/type_names.h"

#include <algorithm>
#include <array>
#include <functional>
#include <set>
#include <tuple>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr std::array<std::string_view, 6> kStrategyWords = {"rr",         "random",   "local",
                                                            "least-load", "weighted", "hash"};

const std::string kPolicyScope = "kind/";
const std::string kPinScope = "actor/";

std::string rule_text(const PlacementPolicy& policy) {
  std::string text = "strategy " + std::string(to_string(policy.strategy));
  if (!policy.role.empty()) text += ", role " + policy.role;
  for (const std::string& id : policy.exclude) text += ", without " + id;
  return text;
}

std::string rule_text(const std::string& pin) {
  return "pin to " + pin;
}

bool knows_change(const PlacementRules& rules, const RuleStamp& stamp) {
  const auto writer = rules.writers.find(stamp.writer);
  return writer != rules.writers.end() && writer->second.changed >= stamp.time;
}

// Merges the policies or the pins of `other`, and their stamps. The writers must not be merged yet.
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
    const bool is_concurrent = !knows_change(own, theirs) && !knows_change(other, ours);
    Rule& kept = (own.*table)[name];
    std::string discarded = rule_text(rule);
    if (std::tie(ours.time, ours.writer, ours.discarded) <
        std::tie(theirs.time, theirs.writer, theirs.discarded)) {
      discarded = rule_text(std::exchange(kept, rule));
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

const PlacementPolicy* PlacementRules::policy_of(std::string_view kind) const {
  auto found = policies.find(names::normalize_type(kind));
  if (found == policies.end()) found = policies.find(kDefault);
  return found == policies.end() ? nullptr : &found->second;
}

std::string_view PlacementRules::pin_of(const std::string& actor) const {
  const auto found = pins.find(actor);
  return found == pins.end() ? std::string_view() : found->second;
}

void PlacementRules::set_policy(const std::string& kind, PlacementPolicy policy) {
  policies[kind] = std::move(policy);
  stamps.erase(kPolicyScope + kind);
}

void PlacementRules::set_pin(const std::string& actor, std::string id) {
  pins[actor] = std::move(id);
  stamps.erase(kPinScope + actor);
}

void PlacementRules::stamp(const std::string& writer, std::uint64_t now) {
  for (const auto& [id, known] : writers) now = std::max(now, known.changed + 1);
  auto earlier = std::exchange(stamps, {});
  const auto stamp_rule = [&](const std::string& key) {
    if (auto unchanged = earlier.extract(key)) {
      stamps.insert(std::move(unchanged));
    } else {
      stamps[key] = {now, writer};
      writers[writer].changed = now;
    }
  };
  for (const auto& [kind, policy] : policies) stamp_rule(kPolicyScope + kind);
  for (const auto& [actor, id] : pins) stamp_rule(kPinScope + actor);
  for (const auto& [key, removed] : earlier) writers[removed.writer].removed = now;
  forget_idle_writers(*this);
}

void PlacementRules::merge(const PlacementRules& other) {
  merge_rules(*this, other, &PlacementRules::policies, kPolicyScope);
  merge_rules(*this, other, &PlacementRules::pins, kPinScope);
  for (const auto& [id, theirs] : other.writers) {
    RuleWriter& ours = writers[id];
    ours = {std::max(ours.changed, theirs.changed), std::max(ours.removed, theirs.removed)};
  }
  revision = std::max(revision, other.revision);
  forget_idle_writers(*this);
}

std::vector<PlacementRules::Conflict> PlacementRules::conflicts() const {
  std::vector<Conflict> found;
  const auto collect = [&](const auto& table, const std::string& scope) {
    for (const auto& [name, rule] : table)
      if (const RuleStamp& set = stamps.at(scope + name); !set.discarded.empty())
        found.push_back({scope + name, rule_text(rule), set.discarded});
  };
  collect(policies, kPolicyScope);
  collect(pins, kPinScope);
  return found;
}

}  // namespace goakt::cluster
