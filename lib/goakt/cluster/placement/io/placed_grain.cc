#include "goakt/cluster/placement/io/placed_grain.h"

namespace goakt::cluster {

std::optional<GrainId> grain_of_target(std::string_view target) {
  if (target.find('/') == std::string_view::npos) return std::nullopt;
  return GrainId::from_text(target).value_or(GrainId(target));
}

PlacedActor placed_grain(const GrainId& id, const GrainAccess& grains) {
  // A kind that this node lacks may be durable.
  PlacedActor grain{.name = id.text(), .kind = id.kind(), .is_grain = true, .is_durable = true};
  grain.state = grains.state_in_move(grain.kind);
  if (const GrainOptions* const options = grains.options_of(grain.kind)) {
    grain.role = options->actor.role;
    grain.is_durable = grains.is_durable(grain.kind);
    grain.is_eager = options->eager;
  }
  return grain;
}

Strategy strategy_of_grains(const std::string& kind, const GrainAccess& grains,
                            const PlacementRules& rules) {
  const PlacementPolicy* const policy = rules.policy_of(kind);
  if (policy != nullptr && policy->strategy != Strategy::unset) return policy->strategy;
  const GrainOptions* const options = grains.options_of(kind);
  const Placement placement = options != nullptr ? options->placement : Placement::local;
  if (placement == Placement::round_robin) return Strategy::round_robin;
  if (placement == Placement::random) return Strategy::random;
  if (placement == Placement::least_load) return Strategy::least_load;
  return placement == Placement::hash ? Strategy::hash : Strategy::local;
}

}  // namespace goakt::cluster
