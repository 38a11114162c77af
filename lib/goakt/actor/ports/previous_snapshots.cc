#include "goakt/actor/ports/previous_snapshots.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/belongings.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/actor/ports/probation.h"
#include "goakt/actor/ports/tree_inventory.h"
#include "goakt/base/formats/type_names.h"

#include <algorithm>
#include <atomic>
#include <utility>

namespace goakt::internal {

void PreviousSnapshots::set_probation(std::uint64_t number, bool is_rejected) {
  MutexLock lock(mutex_);
  is_rejected_ = is_rejected;
  if (std::exchange(probation_, number) == number) return;
  const auto ended = std::exchange(trees_, {});
  lock.unlock();
  for (const auto& entry : ended) {
    for (const Postponed& failure : entry.second.postponed) {
      post(failure.actor, [supervise = failure.supervise](Cell& cell) {
        // It may have moved, or an operator may have reinstated it.
        if ((cell.masked & kMaskHeld) == 0 || cell.has(kDeparting | kMoved | kStopping)) return;
        cell.masked &= static_cast<std::uint8_t>(~kMaskHeld);
        cell.flags.fetch_and(~std::uint32_t{kAwaitsRestart}, std::memory_order_release);
        supervise(cell);
      });
    }
  }
}

std::uint64_t PreviousSnapshots::probation() const {
  MutexLock lock(mutex_);
  return probation_;
}

bool PreviousSnapshots::awaits_verdict(const Pid& top) const {
  MutexLock lock(mutex_);
  const auto found = trees_.find(top.name());
  if (found == trees_.end() || found->second.top != top) return false;
  return !found->second.postponed.empty();
}

void PreviousSnapshots::on_arrived(Cell& top, const Arrival& arrival) {
  MutexLock lock(mutex_);
  if (probation_ == 0 || !may_return_to_snapshot(pid_of(top))) return;
  const std::string name(top.name());
  Tree tree{pid_of(top)};
  tree.saved.emplace(name, Saved{top.kind->name, arrival.snapshot});
  for (const Descendant& one : arrival.descendants)
    tree.saved.emplace(one.path, Saved{one.kind, one.snapshot});
  trees_.insert_or_assign(name, std::move(tree));
}

PreviousSnapshots::Tree* PreviousSnapshots::tree_of(Cell& cell) {
  if (trees_.empty()) return nullptr;
  Cell* top = &cell;
  while (top->parent != nullptr && !is_top_level(*top)) top = top->parent;
  const auto found = trees_.find(top->name());
  return found != trees_.end() && found->second.top == pid_of(*top) ? &found->second : nullptr;
}

bool PreviousSnapshots::on_failed(Cell& cell, std::string_view reason, Supervise supervise) {
  if (probation() == 0) return false;
  const std::string path = tree_path_of(cell);
  // Such a tree goes back to its source by itself.
  if (moves_of(*cell.system).arrived.is_on_trial(top_level_path(path))) return false;
  MutexLock lock(mutex_);
  Tree* const tree = tree_of(cell);
  if (tree == nullptr) return false;
  if (const auto own = tree->saved.find(path); own != tree->saved.end()) {
    own->second.has_failed = true;
    ++own->second.own_failures;
  }
  const std::string prefix = path + "/";
  for (auto below = tree->saved.lower_bound(prefix);
       below != tree->saved.end() && below->first.starts_with(prefix); ++below)
    below->second.has_failed = true;
  if (!supervise) return false;
  tree->postponed.push_back({pid_of(cell), std::move(supervise)});
  lock.unlock();
  // Unlike a failure, a hold lets the tree move. Operators cannot hold one that is moving already.
  if (!hold_messages(cell, "it waits for the verdict on its version: " + std::string(reason))) {
    cell.masked |= kMaskHeld;
    cell.flags.fetch_or(kAwaitsRestart, std::memory_order_release);
  }
  return true;
}

PreviousSnapshots::WayBack PreviousSnapshots::way_back_of(Cell& cell, bool is_down) {
  MutexLock lock(mutex_);
  const Tree* const tree = tree_of(cell);
  if (tree == nullptr) return {};
  WayBack way{.is_held = std::ranges::count(tree->postponed, pid_of(cell), &Postponed::actor) != 0};
  // An actor that has recovered has a newer state, which only a rejection discards.
  if (!is_down && !way.is_held && !is_rejected_) return way;
  if (const auto found = tree->saved.find(tree_path_of(cell));
      found != tree->saved.end() && found->second.has_failed &&
      names::is_same_type(found->second.kind, cell.kind->name)) {
    way.snapshot = found->second.snapshot;
    way.is_outdated = cell.processed.load(std::memory_order_relaxed) > found->second.own_failures;
  }
  return way;
}

}  // namespace goakt::internal

namespace goakt {

void set_probation(ActorSystem& system, std::uint64_t number, bool is_rejected) {
  moves_of(internal::System::of(system)).previous.set_probation(number, is_rejected);
}

std::uint64_t probation_of(ActorSystem& system) {
  return moves_of(internal::System::of(system)).previous.probation();
}

bool awaits_verdict(ActorSystem& system, const Pid& top) {
  return moves_of(internal::System::of(system)).previous.awaits_verdict(top);
}

bool may_return_to_snapshot(const Pid& actor) {
  const auto* const x = internal::extension_or_null(*internal::PidAccess::cell(actor));
  return x == nullptr || !x->flow;
}

}  // namespace goakt
