#include "goakt/cluster/placement/packed_tree.h"

#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::cluster {

namespace {

// Returns the losses at a target that only starts the top-level actor anew.
std::vector<Loss> losses_without_descendants(const MovingTree& tree, const Host& target) {
  std::set<std::string_view> paths;
  for (const Descendant& descendant : tree.descendants) paths.insert(descendant.path);
  std::vector<Loss> losses;
  for (const Loss& loss : tree.losses)
    if (!paths.contains(loss.what)) losses.push_back(loss);
  if (tree.snapshot_bytes != 0)
    losses.insert(losses.begin(),
                  {tree.name, Loss::Kind::state, target.name + " cannot take snapshots"});
  if (!tree.belongings.timers.empty() || !tree.belongings.schedules.empty())
    losses.push_back({tree.name, Loss::Kind::timer, target.name + " cannot take timers"});
  for (const Descendant& descendant : tree.descendants)
    losses.push_back({descendant.path, Loss::Kind::child, target.name + " cannot take children"});
  return losses;
}

bool is_below_any(std::string_view path, const std::set<std::string_view>& ancestors) {
  for (auto end = path.find('/'); end != path.npos; end = path.find('/', end + 1))
    if (ancestors.contains(path.substr(0, end))) return true;
  return false;
}

}  // namespace

Result<PackedTree> pack_tree(const MovingTree& tree, const Host& target, std::size_t max_bytes,
                             bool may_lose_children) {
  if (!target.abilities.moves_actors)
    return PackedTree{.losses = losses_without_descendants(tree, target)};

  PackedTree packed{.losses = tree.losses, .belongings = tree.belongings};
  std::size_t room = max_bytes - std::min(max_bytes, tree.snapshot_bytes + tree.belongings.bytes());
  std::set<std::string_view> known_kinds;
  std::set<std::string_view> left_behind;  // paths
  // The snapshots, each with the index of its descendant. They get the room that these leave.
  std::vector<std::pair<std::size_t, const std::string*>> snapshots;
  for (const Descendant& descendant : tree.descendants) {
    if (is_below_any(descendant.path, left_behind)) {
      packed.losses.push_back({descendant.path, Loss::Kind::child, "its parent has not started"});
      continue;
    }
    if (descendant.options && !known_kinds.contains(descendant.kind)) {
      if (!target.can_run(descendant.kind, {})) {
        const std::string reason = target.name + " does not have the kind " + descendant.kind;
        if (!may_lose_children)
          return fail(ErrorCode::type_not_registered, reason + " of " + descendant.path);
        packed.losses.push_back({descendant.path, Loss::Kind::child, reason});
        left_behind.insert(descendant.path);
        continue;
      }
      known_kinds.insert(descendant.kind);
    }
    Descendant bare{descendant.path, descendant.kind, descendant.options, std::nullopt,
                    descendant.belongings};
    if (bare.kind.size() > wire::TakeOver::kMaxKindBytes) {
      packed.losses.push_back({bare.path, Loss::Kind::child, "the name of its kind is too long"});
      left_behind.insert(descendant.path);
      continue;
    }
    if (!is_descendant_path(bare.path, tree.name) || bare.bytes() > room ||
        packed.descendants.size() == Descendant::kMaxCount) {
      packed.losses.push_back({bare.path, Loss::Kind::child, "the tree is too large or too deep"});
      left_behind.insert(descendant.path);
      continue;
    }
    room -= bare.bytes();
    if (descendant.snapshot)
      snapshots.emplace_back(packed.descendants.size(), &*descendant.snapshot);
    packed.descendants.push_back(std::move(bare));
  }

  std::ranges::stable_sort(snapshots, {}, [](const auto& one) { return one.second->size(); });
  for (const auto& [index, snapshot] : snapshots) {
    Descendant& descendant = packed.descendants[index];
    if (snapshot->size() > room) {
      packed.losses.push_back({descendant.path, Loss::Kind::state,
                               "its snapshot of " + std::to_string(snapshot->size()) +
                                   " bytes does not fit into the request"});
      continue;
    }
    room -= snapshot->size();
    descendant.snapshot = *snapshot;
  }
  if (may_lose_children || packed.losses.size() == tree.losses.size()) return packed;
  const std::vector<Loss> unsent(packed.losses.begin() + std::ssize(tree.losses),
                                 packed.losses.end());
  return fail(ErrorCode::invalid_argument, "the move would lose " + describe_losses(unsent));
}

}  // namespace goakt::cluster
