#include "goakt/actor/ports/arrived_trees.h"

#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/base/formats/type_names.h"

#include <utility>

namespace goakt::internal {

namespace {

bool has_ended(const Pid& actor) {
  return !PidAccess::cell(actor)->is(PidAccess::generation(actor));
}

// Returns an upper bound of the memory for a waiting descendant. Its path is also its key.
std::size_t memory_of(const Descendant& descendant) {
  // The node of the map with the key and the ancestor, and the allocator's share of six blocks.
  constexpr std::size_t kOverhead = sizeof(Descendant) + 96 + 6 * 24;
  return kOverhead + descendant.path.size() + descendant.bytes();
}

Status spawn_again(const Pid& parent, const Descendant& child, const MakeChild& make_child) {
  try {
    GOAKT_TRY(PreparedSpawn spawn, make_child(child));
    const std::string name = child.path.substr(child.path.rfind('/') + 1);
    GOAKT_CHECK(spawn_child_from_outside(parent, name, std::move(spawn)));
    return {};
  } catch (...) {
    return unexpected(current_exception_error());
  }
}

}  // namespace

ArrivedTrees::Life ArrivedTrees::Life::of(Cell& cell) {
  Life life{pid_of(cell), std::nullopt};
  if (cell.factory != nullptr) life.restarts = life.actor.restart_count();
  return life;
}

bool ArrivedTrees::is_obsolete(const Waiting& descendant) const {
  const Life& life = descendant.ancestor;
  const Cell& cell = *PidAccess::cell(life.actor);
  bool continues = false;
  system_.cells.unless_reused(cell, PidAccess::generation(life.actor), [&] {
    continues = !has_ended(life.actor) && !cell.has(kStopping | kRestarting) &&
                (!life.restarts || *life.restarts == life.actor.restart_count());
  });
  return !continues;
}

void ArrivedTrees::set_observer(LossObserver observer) {
  MutexLock lock(mutex_);
  observer_ = std::move(observer);
}

void ArrivedTrees::add(Cell& top, const Arrival& arrival) {
  if (arrival.descendants.empty()) return;
  Place place{.path = std::string(top.name())};
  {
    MutexLock lock(mutex_);
    place.tree = ids_[&top] = ++last_id_;
    Tree& tree =
        trees_.emplace(place.tree, Tree{pid_of(top), place.path, arrival.make_child}).first->second;
    for (const Descendant& descendant : arrival.descendants)
      if (descendant.has_content() &&
          tree.waiting.emplace(descendant.path, Waiting{descendant, Life::of(top)}).second)
        bytes_ += memory_of(descendant);
    has_trees_ = true;
  }
  start_children(top, place);

  std::vector<std::uint64_t> oldest;
  {
    MutexLock lock(mutex_);
    Tree& tree = trees_.at(place.tree);
    std::vector<Loss> losses = *std::exchange(tree.first_losses, std::nullopt);
    if (arrival.losses) *arrival.losses = shorten(losses);
    report(tree, std::move(losses));
    if (tree.waiting.empty()) return remove(place.tree);
    std::size_t bytes = bytes_;
    for (auto other = trees_.begin(); bytes > kMaxBytes && other != trees_.end(); ++other) {
      if (other->second.first_losses) continue;
      for (const auto& entry : other->second.waiting) bytes -= memory_of(entry.second);
      oldest.push_back(other->first);
    }
  }
  for (const std::uint64_t id : oldest) expire(id, "too many snapshots were waiting on the node");
  system_.timers.after(kSnapshotLifetime, [this, id = place.tree] {
    expire(id, "its parent has not spawned it again in time");
  });
}

std::optional<ArrivedTrees::Place> ArrivedTrees::place_of(const Cell& cell) const {
  std::vector<const Cell*> ancestry = {&cell};
  while (!is_top_level(*ancestry.back())) {
    if (ancestry.size() > Descendant::kMaxDepth) return std::nullopt;
    ancestry.push_back(ancestry.back()->parent);
  }
  const auto id = ids_.find(ancestry.back());
  if (id == ids_.end() || has_ended(trees_.at(id->second).top)) return std::nullopt;
  Place place{id->second, trees_.at(id->second).name};
  for (auto below = ancestry.rbegin() + 1; below != ancestry.rend(); ++below)
    place.path.append("/").append((*below)->name());
  return place;
}

std::shared_ptr<const Arrival> ArrivedTrees::arrival_for(const Cell& child) const {
  MutexLock lock(mutex_);
  const auto place = place_of(child);
  if (!place) return nullptr;
  auto arrival = std::make_shared<Arrival>();
  const auto& waiting = trees_.at(place->tree).waiting;
  // Another kind would misread the snapshot.
  if (const auto found = waiting.find(place->path);
      found != waiting.end() && !is_obsolete(found->second) &&
      names::is_same_type(found->second.kind, child.kind->name))
    arrival->snapshot = found->second.snapshot;
  return arrival;
}

void ArrivedTrees::on_child_started(Cell& child) {
  std::optional<Place> place;
  {
    MutexLock lock(mutex_);
    place = place_of(child);
    if (!place) return;
    Tree& tree = trees_.at(place->tree);
    if (const auto claimed = tree.waiting.extract(place->path)) {
      const Waiting& former = claimed.mapped();
      bytes_ -= memory_of(former);
      if (former.snapshot && !is_obsolete(former) &&
          !names::is_same_type(former.kind, child.kind->name))
        report(tree, {{former.path, Loss::Kind::state, "it was of the kind " + former.kind}});
    }
  }
  start_children(child, *place);
  MutexLock lock(mutex_);
  if (const auto tree = trees_.find(place->tree);
      tree != trees_.end() && tree->second.waiting.empty() && !tree->second.first_losses)
    remove(place->tree);
}

void ArrivedTrees::on_restore_failed(const Cell& child, const Error& error) {
  MutexLock lock(mutex_);
  if (const auto place = place_of(child))
    report(trees_.at(place->tree), {{place->path, Loss::Kind::state, error.message()}});
}

void ArrivedTrees::start_children(Cell& parent, const Place& place) {
  std::vector<Descendant> children;
  MakeChild make_child;
  {
    MutexLock lock(mutex_);
    const auto tree = trees_.find(place.tree);
    if (tree == trees_.end()) return;
    make_child = tree->second.make_child;
    auto& waiting = tree->second.waiting;
    const Life life = Life::of(parent);
    const std::string prefix = place.path + "/";
    for (auto next = waiting.lower_bound(prefix);
         next != waiting.end() && next->first.starts_with(prefix);) {
      Waiting& below = next->second;
      if (is_obsolete(below)) {
        bytes_ -= memory_of(below);
        next = waiting.erase(next);
        continue;
      }
      ++next;
      below.ancestor = life;
      if (below.options && below.path.find('/', prefix.size()) == std::string::npos)
        children.push_back({below.path, below.kind, below.options});
    }
  }
  for (const Descendant& child : children)
    if (const Status started = spawn_again(pid_of(parent), child, make_child); !started)
      give_up({place.tree, child.path}, started.error());
}

void ArrivedTrees::give_up(const Place& place, const Error& error) {
  MutexLock lock(mutex_);
  const auto tree = trees_.find(place.tree);
  if (tree == trees_.end()) return;
  auto& waiting = tree->second.waiting;
  std::vector<Loss> losses = {{place.path, Loss::Kind::child, error.message()}};
  if (const auto child = waiting.extract(place.path)) bytes_ -= memory_of(child.mapped());
  const std::string prefix = place.path + "/";
  for (auto next = waiting.lower_bound(prefix);
       next != waiting.end() && next->first.starts_with(prefix); next = waiting.erase(next)) {
    bytes_ -= memory_of(next->second);
    losses.push_back({next->first, Loss::Kind::child, "its parent has not started"});
  }
  report(tree->second, std::move(losses));
}

void ArrivedTrees::expire(std::uint64_t id, const std::string& reason) {
  MutexLock lock(mutex_);
  const auto tree = trees_.find(id);
  if (tree == trees_.end()) return;
  std::vector<Loss> losses;
  for (const auto& entry : tree->second.waiting)
    if (!is_obsolete(entry.second)) losses.push_back({entry.first, Loss::Kind::child, reason});
  report(tree->second, std::move(losses));
  remove(id);
}

std::vector<Descendant> ArrivedTrees::waiting_below(const Cell& top) const {
  std::vector<Descendant> descendants;
  MutexLock lock(mutex_);
  if (const auto place = place_of(top))
    for (const auto& entry : trees_.at(place->tree).waiting)
      if (!is_obsolete(entry.second)) descendants.push_back(entry.second);
  return descendants;
}

void ArrivedTrees::forget(const Cell& top) {
  MutexLock lock(mutex_);
  if (const auto place = place_of(top)) remove(place->tree);
}

void ArrivedTrees::remove(std::uint64_t id) {
  const auto removed = trees_.extract(id);
  for (const auto& entry : removed.mapped().waiting) bytes_ -= memory_of(entry.second);
  // The cell may belong to the actor of a later tree.
  if (const auto found = ids_.find(PidAccess::cell(removed.mapped().top));
      found != ids_.end() && found->second == id)
    ids_.erase(found);
  has_trees_ = !trees_.empty();
}

void ArrivedTrees::report(Tree& tree, std::vector<Loss> losses) {
  if (tree.first_losses)
    tree.first_losses->insert(tree.first_losses->end(), losses.begin(), losses.end());
  else if (observer_ && !losses.empty())
    observer_(tree.name, shorten(std::move(losses)));
}

}  // namespace goakt::internal
