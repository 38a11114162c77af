#include "goakt/base/text.h"
#include "goakt/cluster/placement/internal/balance.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace goakt::cluster {

namespace {

// The grains of one kind on one member.
struct GrainShare {
  const Host* host = nullptr;
  const wire::GrainLoad* load = nullptr;
  std::uint64_t count = 0;  // after the moves that are planned so far
  bool is_allowed = false;
  // The even share, rounded down and up.
  std::uint64_t low = 0;
  std::uint64_t high = 0;
  // The weight of the member, scaled so that all sharing zones have the same sum.
  double weight = 0;
};

std::vector<GrainShare> find_shares(const std::string& kind, const std::vector<Host>& hosts,
                                    const PlacementRules& rules) {
  std::vector<GrainShare> shares;
  std::vector<Host> candidates;
  for (const Host& host : hosts) {
    const auto load = std::ranges::find(host.grain_loads, kind, &wire::GrainLoad::kind);
    if (load == host.grain_loads.end() || !host.status.has_grain_kind(kind) ||
        host.status.is_impaired(load->is_durable))
      continue;
    shares.push_back({&host, &*load, load->active});
    candidates.emplace_back(host).kinds.assign(1, kind);
  }
  const NodeChoice choice = choose_node({.kind = kind, .is_grain = true}, candidates, rules);
  std::uint64_t total = 0;
  std::uint64_t weights = 0;
  for (const GrainShare& share : shares) total += share.count;
  const ZoneRules& zones = rules.zones_of(kind);
  std::map<std::string_view, std::uint64_t> zone_weights;
  for (const std::size_t i : choice.eligible) {
    const auto weight = static_cast<std::uint64_t>(candidates[i].status.weight);
    weights += weight;
    if (weight != 0) zone_weights[sharing_zone(candidates[i], zones)] += weight;
  }
  if (weights == 0) return {};
  for (const std::size_t i : choice.eligible) {
    const auto weight = static_cast<std::uint64_t>(candidates[i].status.weight);
    if (weight == 0) continue;
    const std::uint64_t divisor =
        zone_weights.size() * zone_weights.at(sharing_zone(candidates[i], zones));
    shares[i].is_allowed = true;
    shares[i].low = total * weight / divisor;
    shares[i].high = (total * weight + divisor - 1) / divisor;
    shares[i].weight = static_cast<double>(weight * weights) / static_cast<double>(divisor);
  }
  return shares;
}

bool is_even(const std::vector<GrainShare>& shares, std::uint32_t tolerance) {
  std::vector<double> loads;
  double grains = 0;
  double weights = 0;
  for (const GrainShare& share : shares) {
    if (!share.is_allowed && share.count != 0) return false;
    if (!share.is_allowed) continue;
    loads.push_back(static_cast<double>(share.count) / share.weight);
    grains += static_cast<double>(share.count);
    weights += share.weight;
  }
  if (loads.empty()) return true;
  const auto [lowest, highest] = std::ranges::minmax(loads);
  return highest - lowest <= grains / weights * tolerance / 100;
}

// Returns the numbers of grains by the indexes of their source and their target.
std::map<std::pair<std::size_t, std::size_t>, std::uint64_t> level_shares(
    std::vector<GrainShare>& shares) {
  std::map<std::pair<std::size_t, std::size_t>, std::uint64_t> moves;
  using Bound = std::uint64_t GrainShare::*;
  const auto pour = [&](Bound down_to, Bound up_to) {
    for (std::size_t i = 0; i < shares.size(); ++i)
      for (std::size_t k = 0; k < shares.size() && shares[i].count > shares[i].*down_to; ++k) {
        GrainShare& from = shares[i];
        GrainShare& to = shares[k];
        // A newer version may have stored a state that the older one cannot read.
        if (to.count >= to.*up_to || to.host->status.is_outdated_by(from.host->status)) continue;
        const std::uint64_t count = std::min(from.count - from.*down_to, to.*up_to - to.count);
        from.count -= count;
        to.count += count;
        moves[{i, k}] += count;
      }
  };
  pour(&GrainShare::high, &GrainShare::low);
  pour(&GrainShare::low, &GrainShare::low);
  pour(&GrainShare::high, &GrainShare::high);
  return moves;
}

}  // namespace

const char* why_grains_stay(const wire::GrainLoad& load, bool is_kind_named) {
  if (!load.is_movable) return "the options of the kind forbid it";
  if (load.needs_consent && !is_kind_named)
    return "they are not durable and would lose their state; --kind moves them";
  return nullptr;
}

void balance_grains(const Balance& wish, const PlacementRules& rules,
                    const std::vector<Host>& hosts, Plan& plan) {
  const RebalanceOptions& options = wish.options;
  std::set<std::string> kinds;
  for (const Host& host : hosts)
    for (const wire::GrainLoad& load : host.grain_loads)
      if (options.kind.empty() || equal_ignoring_case(load.kind, options.kind))
        kinds.insert(load.kind);
  std::uint64_t allowed =
      options.max_moves - std::min<std::uint64_t>(plan.moves.size(), options.max_moves);
  bool restores_preference = false;
  for (const std::string& kind : kinds) {
    std::vector<GrainShare> shares = find_shares(kind, hosts, rules);
    if (is_even(shares, options.tolerance)) continue;
    for (const auto& [ends, count] : level_shares(shares)) {
      const GrainShare& from = shares[ends.first];
      const GrainShare& to = shares[ends.second];
      GrainTransfer transfer{from.host->status, {kind, to.host->id.text(), count, from.low}};
      transfer.state = from.load->state;
      if (const char* const obstacle = why_grains_stay(*from.load, !options.kind.empty())) {
        transfer.reason = obstacle;
        plan.staying_grains.push_back(std::move(transfer));
      } else if (allowed != 0) {
        transfer.request.count = std::min(count, allowed);
        allowed -= transfer.request.count;
        restores_preference = restores_preference || !from.is_allowed;
        transfer.reason = !from.is_allowed ? "its weight or the policy excludes their node"
                                           : "their node has " + std::to_string(from.load->active) +
                                                 ", the target " + std::to_string(to.load->active);
        if (const auto broken = broken_preference({.kind = kind}, *from.host, rules);
            !from.is_allowed && broken.rule == BrokenPreference::Rule::zone)
          transfer.reason = broken.reason;
        plan.transfers.push_back(std::move(transfer));
      }
    }
  }
  if (count_grains(plan.transfers) < wish.min_grains && !restores_preference)
    plan.transfers.clear();
}

}  // namespace goakt::cluster
