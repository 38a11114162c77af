#include "goakt/cluster/placement/placement_rules.h"

#include "goakt/base/type_names.h"

#include <algorithm>
#include <array>

namespace goakt::cluster {

namespace {

constexpr std::array<std::string_view, 5> kStrategyWords = {"rr", "random", "local", "least-load",
                                                            "weighted"};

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

}  // namespace goakt::cluster
