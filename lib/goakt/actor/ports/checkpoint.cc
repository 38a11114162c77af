#include "goakt/actor/ports/checkpoint.h"

#include "goakt/actor/actor.h"
#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/ports/belongings.h"
#include "goakt/actor/ports/departure.h"
#include "goakt/actor/ports/probation.h"
#include "goakt/actor/ports/tree_inventory.h"
#include "goakt/base/mutex.h"

#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace goakt::internal {

namespace {

// Each actor owns it until it has had its part, and the last owner reports the result.
class CheckpointWalk : public std::enable_shared_from_this<CheckpointWalk> {
 public:
  explicit CheckpointWalk(Callback<Checkpoint> done) : done_(std::move(done)) {}

  CheckpointWalk(const CheckpointWalk&) = delete;
  CheckpointWalk& operator=(const CheckpointWalk&) = delete;

  ~CheckpointWalk() {
    if (error_) {
      done_(unexpected(*std::move(error_)));
    } else if (!has_top_) {
      done_(fail(ErrorCode::relocation_in_progress));
    } else {
      std::vector<Descendant>& saved = checkpoint_.tree.descendants;
      saved.insert(saved.end(), waiting_.begin(), waiting_.end());
      done_(std::move(checkpoint_));
    }
  }

  void visit(const Pid& actor) {
    post(actor, [self = shared_from_this()](Cell& first) {
      poll_in_turn(first, [self, holds = false](Cell& cell) mutable {
        if (cell.has(kDeparting | kMoved)) {
          self->abandon(Error(ErrorCode::relocation_in_progress));
          return true;
        }
        // A busy actor would begin its next coroutine before this one looks again.
        if ((cell.masked & kMaskAwaiting) != 0) {
          holds = holds || (cell.masked & kMaskDeparting) == 0;
          cell.masked |= kMaskDeparting;
          return false;
        }
        if (holds) cell.masked &= static_cast<std::uint8_t>(~kMaskDeparting);
        self->save(cell);
        return true;
      });
    });
  }

 private:
  void abandon(Error why) {
    MutexLock lock(mutex_);
    error_.emplace(std::move(why));
  }

  void save(Cell& cell) {
    if (cell.has(kStopping)) return;
    if (const UnreadSnapshot* const unread = unread_snapshot_of(cell)) {
      add(cell, unread->snapshot);
    } else if (!cell.has(kSuspended) && !is_restarting(cell) && !is_unstarted(cell)) {
      try {
        add(cell, cell.actor->save_snapshot());
      } catch (...) {
        return abandon(current_exception_error().while_doing("save_snapshot"));
      }
    }
    for (const Pid& child : pid_of(cell).children())
      if (moves_with_parent(*PidAccess::cell(child))) visit(child);
  }

  void add(Cell& cell, std::optional<std::string> snapshot) {
    const CellExtension* const x = extension_or_null(cell);
    std::vector<Descendant> waiting;
    if (is_top_level(cell)) waiting = moves_of(*cell.system).arrived.waiting_below(cell);
    MutexLock lock(mutex_);
    if (x != nullptr && (x->async != nullptr || x->requests != nullptr))
      checkpoint_.is_unsettled = true;
    if (is_top_level(cell)) {
      has_top_ = true;
      checkpoint_.tree.snapshot = std::move(snapshot);
      waiting_ = std::move(waiting);
    } else if (snapshot) {
      Descendant saved{tree_path_of(cell), cell.kind->name, std::nullopt, std::move(snapshot)};
      if (cell.has(kFromOutside)) saved.options.emplace();
      checkpoint_.tree.descendants.push_back(std::move(saved));
    }
  }

  const Callback<Checkpoint> done_;
  // It guards the rest until the destructor runs.
  Mutex mutex_;
  Checkpoint checkpoint_;
  // They have not been spawned since the tree has arrived. They come last, because the first entry
  // of a path counts.
  std::vector<Descendant> waiting_;
  bool has_top_ = false;
  std::optional<Error> error_;
};

}  // namespace

}  // namespace goakt::internal

namespace goakt {

Duration checkpoint_interval_of(const Pid& actor) {
  if (!may_return_to_snapshot(actor)) return Duration::zero();
  return internal::PidAccess::cell(actor)->kind->state.checkpoint_interval;
}

std::uint64_t activity_of_tree(const Pid& actor) {
  constexpr std::uint64_t kPrime = 1'099'511'628'211;
  std::uint64_t digest = 1;
  for (std::vector<Pid> rest{actor}; !rest.empty();) {
    const Pid next = rest.back();
    rest.pop_back();
    digest = (digest * kPrime + next.restart_count()) * kPrime + next.processed_count();
    for (const Pid& child : next.children()) rest.push_back(child);
  }
  return digest;
}

void take_checkpoint(const Pid& actor, Callback<Checkpoint> done) {
  std::make_shared<internal::CheckpointWalk>(std::move(done))->visit(actor);
}

}  // namespace goakt
