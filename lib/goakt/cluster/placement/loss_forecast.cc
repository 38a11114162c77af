#include "goakt/cluster/placement/loss_forecast.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace goakt::cluster {

namespace {

using LossKind = LossReport::Kind;
using LossItems = std::vector<LossReport::Item>;

void add_sample(LossKind kind, const wire::TreeSummary::Sample& sample, const std::string& reason,
                LossItems& items) {
  for (const std::string& path : sample.paths) items.push_back({kind, path, reason});
  if (sample.count > sample.paths.size())
    items.push_back({kind, {}, {}, sample.count - sample.paths.size()});
}

const Host* find_in_inventory(const Inventory& inventory, const MemberId& id) {
  const auto host = std::ranges::find(inventory.hosts, id, &Host::id);
  return host == inventory.hosts.end() ? nullptr : &*host;
}

// As pack_tree() and the walk of the tree will find them. Counts the descendants that move along.
LossItems losses_of_actor(const PlannedMove& move, const Inventory& inventory,
                          std::uint64_t& descendants) {
  const Host* const source = find_in_inventory(inventory, move.from);
  if (source != nullptr && !source->abilities.moves_actors)
    return {{LossKind::state, move.name, "it is stopped and started, without its children"}};
  const auto known = inventory.trees.find(move.name);
  if (known == inventory.trees.end())
    return {{LossKind::unknown, move.name, "its node has not responded"}};
  const wire::TreeSummary& tree = known->second;
  const Host& target = *find_in_inventory(inventory, move.to);
  const std::string no_snapshot = "it saves no snapshot";
  LossItems items;
  if (!tree.may_save_snapshot)
    items.push_back({LossKind::state, move.name, no_snapshot});
  else if (!target.abilities.moves_actors)
    items.push_back({LossKind::state, move.name, target.name + " cannot take snapshots"});
  if (!target.abilities.moves_actors) {
    add_sample(LossKind::child, tree.descendants, target.name + " cannot take children", items);
    return items;
  }
  descendants +=
      tree.descendants.count - std::min(tree.descendants.count, tree.beyond_limits.count);
  add_sample(LossKind::child, tree.beyond_limits, "the tree is too large or too deep", items);
  add_sample(LossKind::state, tree.without_snapshot, no_snapshot, items);
  add_sample(LossKind::respawn, tree.from_code, {}, items);
  return items;
}

// PlacedActor::is_durable is only an assumption if the member that plans lacks the kind.
LossItems losses_of_grain(const PlacedActor& grain, const Inventory& inventory) {
  const Host* const source = find_in_inventory(inventory, grain.node);
  const bool is_durable = source != nullptr && source->status.has_grain_kind(grain.kind)
                              ? std::ranges::count(source->status.durable_kinds, grain.kind) != 0
                              : grain.is_durable;
  if (is_durable) return {};
  return {{LossKind::grains, grain.kind}};
}

// Adds the loss of an actor that does not move, and its descendants.
void add_stopped(const LossReport::Item& actor, const Inventory& inventory, LossReport& losses) {
  LossItems items = {actor};
  if (const auto tree = inventory.trees.find(actor.name); tree != inventory.trees.end())
    add_sample(LossKind::stopped, tree->second.descendants, "its parent does not move", items);
  for (const LossReport::Item& item : items) losses.add(item);
}

}  // namespace

void add_transferred(const GrainTransfer& transfer, std::uint64_t count, LossReport& losses) {
  const std::string& kind = transfer.request.kind;
  add_deactivated({kind, count, std::ranges::count(transfer.from.durable_kinds, kind) != 0},
                  losses);
}

void add_deactivated(const wire::GrainLoad& load, LossReport& losses) {
  if (!load.is_durable) losses.add(LossReport::Item{LossKind::grains, load.kind, {}, load.active});
}

void forecast_losses(Plan& plan, const Inventory& inventory, bool is_drain) {
  std::unordered_map<std::string_view, const PlacedActor*> grains;
  for (const PlacedActor& actor : inventory.actors)
    if (actor.is_grain) grains.emplace(actor.name, &actor);

  for (PlannedMove& move : plan.moves) {
    const auto grain = grains.find(move.name);
    const LossItems items = grain != grains.end()
                                ? losses_of_grain(*grain->second, inventory)
                                : losses_of_actor(move, inventory, plan.descendants);
    for (const LossReport::Item& item : items) {
      plan.losses.add(item);
      if (item.kind != LossKind::state && item.kind != LossKind::child)
        move.unreported.push_back(item);
    }
  }
  for (const Deactivation& step : plan.deactivations)
    add_deactivated({step.kind, step.count, step.is_durable}, plan.losses);
  for (const GrainTransfer& transfer : plan.transfers)
    add_transferred(transfer, transfer.request.count, plan.losses);
  if (!is_drain) return;
  for (const auto* list : {&plan.staying, &plan.blocked}) {
    for (const PlannedMove& move : *list) {
      if (const auto grain = grains.find(move.name); grain != grains.end())
        for (const auto& item : losses_of_grain(*grain->second, inventory)) plan.losses.add(item);
      else if (move.problem == Problem::singleton_not_movable)
        plan.losses.add(LossReport::Item{LossKind::unknown, move.name, move.reason});
      else
        add_stopped({LossKind::stopped, move.name, move.reason}, inventory, plan.losses);
    }
  }
}

void add_losses_at_stop(const Inventory& inventory, LossReport& losses) {
  for (const PlacedActor& actor : inventory.actors) {
    const LossReport::Item own =
        actor.is_relocatable
            ? LossReport::Item{LossKind::state, actor.name,
                               "it is not moved; another member starts it anew, if one remains"}
            : LossReport::Item{LossKind::stopped, actor.name, std::string(actor.stays_because)};
    add_to_plan(losses_at_stop(own, inventory), plan);
  }
  for (const wire::GrainLoad& load : inventory.own_grains) add_deactivated(load, losses);
}

}  // namespace goakt::cluster
