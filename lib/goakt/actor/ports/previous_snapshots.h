#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/ports/move.h"
#include "goakt/base/mutex.h"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

// What the trees that have arrived during a probation (probation.h) keep until its end.
// Thread-safe, but a function that takes a Cell must be called by the thread that is running that
// actor.
class PreviousSnapshots {
 public:
  using Supervise = std::function<void(Cell&)>;

  // What an actor that has failed takes to its next node.
  struct WayBack {
    // Not set if it has brought none.
    ActorSnapshot snapshot = {};
    // It is suspended only because its supervision waits.
    bool is_held = false;
    // It has handled messages since that snapshot.
    bool is_outdated = false;
  };

  void set_probation(std::uint64_t number, bool is_rejected);
  std::uint64_t probation() const;
  bool awaits_verdict(const Pid& top) const;

  void on_arrived(Cell& top, const Arrival& arrival);
  // See MoveHooks.
  bool on_failed(Cell& cell, std::string_view reason, Supervise supervise);
  // `is_down` says that the actor is suspended or restarting.
  WayBack way_back_of(Cell& cell, bool is_down);

 private:
  struct Saved {
    std::string kind;
    ActorSnapshot snapshot;
    // Also if an ancestor has failed, which ends its children.
    bool has_failed = false;
    std::uint64_t own_failures = 0;
  };

  struct Postponed {
    Pid actor;
    Supervise supervise;
  };

  struct Tree {
    Pid top;
    std::map<std::string, Saved> saved = {};  // by path
    std::vector<Postponed> postponed = {};
  };

  // Returns null unless the actor belongs to a tree that has arrived during the probation.
  Tree* tree_of(Cell& cell) GOAKT_REQUIRES(mutex_);

  mutable Mutex mutex_;
  std::uint64_t probation_ GOAKT_GUARDED_BY(mutex_) = 0;
  bool is_rejected_ GOAKT_GUARDED_BY(mutex_) = false;
  std::map<std::string, Tree, std::less<>> trees_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::internal
