#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/placement/placement_rules.h"
#include "goakt/cluster/records/kind.h"

#include <cstdint>
#include <string>

// The kinds of the records that make up the PlacementRules.
namespace goakt::cluster {

// The key of a kind that has at most one record.
inline constexpr const char* kOnlyRecord = "cluster";

// A part of PlacementRules::revision.
struct ChangeCount {
  std::uint64_t count = 0;
  // It is random, so that two sides of a partition never write the same value. Their merge then
  // counts as a change, which makes the documents stale that operators have read from either side.
  std::uint64_t nonce = 0;
};

GOAKT_INTERNAL_API extern const records::Kind<PlacementPolicy> kPolicies;
GOAKT_INTERNAL_API extern const records::Kind<std::string> kPins;
GOAKT_INTERNAL_API extern const records::Kind<int> kWeights;
GOAKT_INTERNAL_API extern const records::Kind<Cordon> kCordons;
GOAKT_INTERNAL_API extern const records::Kind<ScheduleRule> kSchedules;
GOAKT_INTERNAL_API extern const records::Kind<RebalanceClaim> kRebalanceClaims;
// Changes that concern only cordons have a count of their own, because they go on in an outage of
// the database. With one count, a member could show the newest revision with outdated rules.
GOAKT_INTERNAL_API extern const records::Kind<ChangeCount> kRuleChanges;
GOAKT_INTERNAL_API extern const records::Kind<ChangeCount> kCordonChanges;

// Calls `visit` with each map of rules, its kind, and the prefix of its scoped names.
void for_each_rule_table(const auto& visit) {
  visit(&PlacementRules::policies, kPolicies, "kind/");
  visit(&PlacementRules::pins, kPins, "actor/");
  visit(&PlacementRules::weights, kWeights, "weight/");
  visit(&PlacementRules::cordons, kCordons, "cordon/");
  visit(&PlacementRules::schedules, kSchedules, "schedule/");
}

}  // namespace goakt::cluster
