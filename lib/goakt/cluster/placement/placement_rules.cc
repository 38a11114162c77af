#include "goakt/cluster/placement/placement_rules.h"

#include "goakt/base/formats/timestamp.h"
#include "goakt/base/formats/type_names.h"
#include "goakt/base/random.h"
#include "goakt/cluster/records/roll.h"
#include "goakt/cluster/records/rule_kinds.h"
#include "goakt/cluster/records/snapshot.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <iterator>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr std::array<std::string_view, 7> kStrategyWords = {
    "rr", "random", "local", "least-load", "weighted", "hash", "default"};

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

// Returns nothing if the rivals differ from the rule only in what operators do not see.
template <class Rule>
std::optional<PlacementRules::Conflict> conflict_of(const records::Record<Rule>& record) {
  std::string discarded;
  for (const Rule& rival : record.rivals)
    if (const std::string text = rule_text_beside(rival, record.value);
        text != rule_text(record.value))
      discarded += (discarded.empty() ? "" : " and ") + text;
  if (discarded.empty()) return std::nullopt;
  return PlacementRules::Conflict{rule_text(record.value), discarded};
}

// It takes a snapshot or a transaction.
std::uint64_t changes_counted(auto& source, const records::Kind<ChangeCount>& kind) {
  const auto record = source.get(kind, kOnlyRecord);
  return record ? record->value.count : 0;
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
  return key.starts_with("actor/grain/") ? key.substr(key.find('/') + 1) : key;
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

void PlacementRules::replace(const PlacementRules& wanted) {
  const PlacementRules before = *this;
  for_each_rule_table([&](auto table, const auto&, const std::string& scope) {
    const auto take = [&](const std::string& name, const auto* own, const auto* rule) {
      if (rule == nullptr)
        (this->*table).erase(name);
      else if (own == nullptr || *own != *rule)
        (this->*table)[name] = *rule;
    };
    (wanted.*table).for_each_change(before.*table, take);
    for (const auto& entry : wanted.*table)
      if (conflicts.contains(scope + entry.first)) (this->*table)[entry.first] = entry.second;
  });
  conflicts.clear();
}

void PlacementRules::follow(const records::Snapshot& before, const records::Snapshot& after) {
  for_each_rule_table([&](auto table, const auto& kind, const std::string& scope) {
    for (const std::string& name : after.changed_keys(kind.name, before)) {
      conflicts.erase(scope + name);
      (this->*table).erase(name);
      const auto record = after.get(kind, name);
      if (!record) continue;
      (this->*table)[name] = record->value;
      if (const auto conflict = conflict_of(*record)) conflicts[scope + name] = *conflict;
    }
  });
  const auto claim = after.get(kRebalanceClaims, kOnlyRecord);
  rebalance = claim ? claim->value : RebalanceClaim();
  if (!after.changed_keys(records::kRolls.name, before).empty()) {
    const auto roll = after.get(records::kRolls, records::Roll::kKey);
    unproven = roll ? records::unproven_nodes(roll->value) : std::vector<std::string>();
  }
  revision = changes_counted(after, kRuleChanges) + changes_counted(after, kCordonChanges);
}

void PlacementRules::write(const PlacementRules& before, records::Transaction& transaction) const {
  const records::Kind<ChangeCount>* counter = nullptr;
  for_each_rule_table([&](auto table, const auto& kind, const std::string&) {
    const auto store = [&](const std::string& name, const auto*, const auto* rule) {
      if (rule != nullptr)
        transaction.put(kind, name, *rule);
      else
        transaction.remove(kind, name);
      if (counter != &kRuleChanges)
        counter = kind.in_outage == records::InOutage::refused ? &kRuleChanges : &kCordonChanges;
    };
    (this->*table).for_each_change(before.*table, store);
  });
  if (rebalance.owner.empty() && !before.rebalance.owner.empty())
    transaction.remove(kRebalanceClaims, kOnlyRecord);
  else if (rebalance != before.rebalance)
    transaction.put(kRebalanceClaims, kOnlyRecord, rebalance);
  if (counter == nullptr) return;
  // Reading both counts makes the transaction depend on all rules, without listing them.
  const std::uint64_t total =
      changes_counted(transaction, kRuleChanges) + changes_counted(transaction, kCordonChanges);
  const std::uint64_t added = std::max(revision, total + 1) - total;
  transaction.put(*counter, kOnlyRecord,
                  ChangeCount{changes_counted(transaction, *counter) + added, Rng::entropy()});
}

std::vector<PlacementRules::Difference> PlacementRules::changes_since(
    const PlacementRules& before) const {
  std::vector<Difference> found;
  for_each_rule_table([&](auto table, const auto&, const std::string& scope) {
    std::vector<Difference> set;  // They follow the removed ones.
    const auto note = [&](const std::string& name, const auto* old, const auto* rule) {
      if (rule == nullptr)
        found.push_back({scope + name, rule_text(*old), ""});
      else if (old == nullptr)
        set.push_back({scope + name, "", rule_text(*rule)});
      else if (*old != *rule)
        set.push_back({scope + name, rule_text(*old), rule_text_beside(*rule, *old)});
    };
    (this->*table).for_each_change(before.*table, note);
    std::ranges::move(set, std::back_inserter(found));
  });
  return found;
}

}  // namespace goakt::cluster
