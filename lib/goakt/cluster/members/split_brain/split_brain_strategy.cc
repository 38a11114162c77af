#include "goakt/cluster/members/split_brain/split_brain_strategy.h"

#include <iterator>

namespace goakt::cluster {

namespace {

constexpr std::string_view kStrategyNames[] = {"keep-majority", "lease", "off"};

bool is_majority(const Side& side) {
  return 2 * side.members > side.total || (2 * side.members == side.total && side.has_oldest);
}

}  // namespace

std::optional<SplitBrainStrategy::Kind> SplitBrainStrategy::parse(std::string_view name) {
  for (std::size_t i = 0; i < std::size(kStrategyNames); ++i)
    if (kStrategyNames[i] == name) return static_cast<Kind>(i);
  return std::nullopt;
}

std::string_view SplitBrainStrategy::name() const {
  return kStrategyNames[static_cast<std::size_t>(kind)];
}

bool SplitBrainStrategy::wins(const Side& side) const {
  switch (kind) {
    case Kind::keep_majority:
      return is_majority(side);
    case Kind::lease:
      return side.has_lease;
    case Kind::off:
      break;
  }
  return true;
}

}  // namespace goakt::cluster
