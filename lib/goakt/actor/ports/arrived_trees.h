#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/ports/move.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace goakt::internal {

// Restores the descendants of the actors that have moved to this node. It keeps the path, the kind
// and the state snapshot of each descendant until that descendant has been started here.
//
// Normally, a descendant starts when its parent spawns it again. But some descendants were not
// spawned by their parent's code but from outside, for example by an operator. This class starts
// those itself, as soon as their parent has started.
//
// Thread-safe, but a function that takes a Cell must be called by the thread that is running that
// actor.
class ArrivedTrees {
 public:
  // Beyond this size of all waiting descendants, those of the oldest trees expire early.
  static constexpr std::size_t kMaxBytes = std::size_t{256} << 20;

  // Keeps `has_trees` up to date.
  ArrivedTrees(System& system, std::atomic<bool>& has_trees)
      : system_(system), has_trees_(has_trees) {}

  // See observe_losses().
  void set_observer(LossObserver observer);

  // A top-level actor has started after a move, on the target or again on the source.
  void add(Cell& top, const Arrival& arrival);

  // Returns what a child that is about to start gets, or null if its tree has nothing left.
  std::shared_ptr<const Arrival> arrival_for(const Cell& child) const;
  void on_child_started(Cell& child);
  // The child starts without its snapshot.
  void on_restore_failed(const Cell& child, const Error& error);

  // For an actor that moves on. The first returns its waiting descendants, and after the second
  // they are no longer this node's concern.
  std::vector<Descendant> waiting_below(const Cell& top) const;
  void forget(const Cell& top);

 private:
  // A handle to an actor, together with its restart count. It is used to detect that the actor has
  // since stopped its children, because it has stopped or restarted. Each descendant that still
  // waits to be started holds the Life of its nearest started ancestor. If that ancestor stops its
  // children, the waiting descendant is obsolete, because a running one would have been stopped
  // too.
  struct Life {
    static Life of(Cell& cell);

    Pid actor;
    // Its number of restarts at the beginning, unless it keeps its children when it restarts.
    std::optional<std::uint64_t> restarts;
  };

  struct Waiting : Descendant {
    // Of the nearest ancestor that has started. A descendant that was running would end with it.
    Life ancestor;
  };

  struct Tree {
    Pid top;
    std::string name;
    MakeChild make_child;
    std::map<std::string, Waiting> waiting = {};  // by path
    // Collects the losses during add(), to report them together.
    std::optional<std::vector<Loss>> first_losses = std::vector<Loss>();
  };

  // Identifies an actor within a tree of actors that has moved to this node. It consists of the id
  // of the tree and the actor's path in it.
  struct Place {
    std::uint64_t tree = 0;
    std::string path;
  };

  bool is_obsolete(const Waiting& descendant) const;
  std::optional<Place> place_of(const Cell& cell) const GOAKT_REQUIRES(mutex_);
  void start_children(Cell& parent, const Place& place);
  // Removes that descendant and those below it.
  void give_up(const Place& place, const Error& error);
  void expire(std::uint64_t id, const std::string& reason);
  void remove(std::uint64_t id) GOAKT_REQUIRES(mutex_);
  void report(Tree& tree, std::vector<Loss> losses) GOAKT_REQUIRES(mutex_);

  System& system_;
  std::atomic<bool>& has_trees_;
  mutable Mutex mutex_;
  LossObserver observer_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::uint64_t, Tree> trees_ GOAKT_GUARDED_BY(mutex_);  // by id, so the oldest is first
  std::map<const Cell*, std::uint64_t> ids_ GOAKT_GUARDED_BY(mutex_);
  std::uint64_t last_id_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::size_t bytes_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::internal
