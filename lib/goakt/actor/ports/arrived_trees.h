#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/ports/handle_table.h"
#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/stand_in.h"
#include "goakt/actor/topics/handover.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::internal {

// Restores the trees that move to this node. It keeps the snapshot, the belongings and the messages
// of each descendant until that has started here.
//
// Normally, a descendant starts when its parent spawns it again. But some descendants were not
// spawned by their parent's code but from outside, for example by an operator. This class starts
// those itself, as soon as their parent has started.
//
// Only PostStart shows whether the children can read their snapshots. So the actors of a tree
// handle that message, and then wait:
//
//   expected → on_trial → catching_up → open
//                 └→ going_back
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

  // See the functions of move.h.
  void set_observer(LossObserver observer);
  Status expect(const Arrival& arrival);
  Result<std::vector<Loss>> await(const Arrival& arrival, Status spawned);
  void hold_when_confirmed(std::string_view name, std::function<void(std::shared_ptr<void>)> take);
  bool is_on_trial(std::string_view name) const;

  // Returns true until the tree handles its messages.
  bool is_held(const Cell& top) const;

  // Returns what a child that is about to start gets, or null if nothing waits for it.
  std::shared_ptr<const Arrival> arrival_for(const Cell& child) const;
  // An actor with an arrival has started.
  void on_started(Cell& cell, const Arrival& arrival);
  // The actor starts without its snapshot. That is a loss, unless it gets an UnreadSnapshot.
  void on_restore_failed(Cell& cell, const std::string& snapshot, const Error& error);
  // Passes a loss to the observer.
  void report_late(const Loss& loss);

  // Return the handle of a StandIn, or an empty one. The first is for a descendant that is yet to
  // start here, and the second for one whose tree has left before that.
  Pid find_stand_in(std::string_view path);
  Pid find_redirected(std::string_view path);

  // For an actor that moves on. The first returns its waiting descendants, and the second forwards
  // their messages. `takes_all` overrides Destination::descendants.
  std::vector<Descendant> waiting_below(const Cell& top) const;
  std::vector<Loss> send_on(const std::string& name, const Destination& destination,
                            bool takes_all);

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
    // Of the nearest ancestor that has started, if there is one.
    Life ancestor = {};
    // Null until it is needed.
    std::shared_ptr<StandIn> stand_in = {};
    // Keeps the handle of the stand-in valid while that subscribes to the topics.
    std::shared_ptr<const void> subscribed = {};
  };

  using WaitingByPath = std::map<std::string, Waiting, std::less<>>;
  using Verdict = Completion<std::vector<Loss>>;

  enum class Phase : std::uint8_t {
    expected,
    on_trial,
    // The messages that the actors have sent to each other on the source are still on their way,
    // and new ones must not overtake them.
    catching_up,
    open,
    going_back,
  };

  struct Tree {
    std::uint64_t id = 0;
    std::string name;
    TimePoint arrived_at;
    Address source;
    MakeChild make_child;
    // See Arrival and hold_arrival().
    std::function<void(std::shared_ptr<void>)> on_confirmed;
    bool is_from_database = false;
    bool requires_lossless = false;
    bool is_last_resort = false;
    // Only to tell it from that of a repeated request.
    const Arrival* arrival = nullptr;

    Phase phase = Phase::expected;
    Pid top;
    WaitingByPath waiting;
    // The paths of the actors for which messages wait on the source.
    std::vector<std::string> backlogged;
    // Null unless the tree subscribes to topics.
    std::shared_ptr<Handover> handover;

    // Each actor owns it until it has handled PostStart.
    std::weak_ptr<void> trial;
    std::uint64_t starts = 0;
    std::vector<Pid> held;
    bool holds_descendants = true;
    std::vector<Loss> losses;
    std::shared_ptr<Verdict> verdict;
  };

  using TreePtr = std::shared_ptr<Tree>;

  bool is_obsolete(const Waiting& descendant) const;
  // Returns the tree of an actor that has started or is starting, or null.
  TreePtr tree_of(const Cell& cell) const GOAKT_REQUIRES(mutex_);
  Pid handle_of(const std::shared_ptr<StandIn>& stand_in) GOAKT_REQUIRES(mutex_);
  const std::shared_ptr<StandIn>& stand_in_of(Waiting& descendant) GOAKT_REQUIRES(mutex_);

  void unsubscribe(const Waiting& descendant) GOAKT_REQUIRES(mutex_);

  void on_top_started(Cell& top, const Arrival& arrival);
  void on_child_started(Cell& child);
  // Gives an actor its belongings, and lets it handle PostStart before anything else.
  void welcome(Cell& cell, const TreePtr& tree, Belongings belongings, std::shared_ptr<void> trial);
  void hold(Cell& cell, Tree& tree);
  void start_children(Cell& parent, const TreePtr& tree, const std::string& path);

  // `idle` is the time since `starts` has last changed.
  void watch_trial(const TreePtr& tree, std::uint64_t starts, Duration idle);
  void judge(const TreePtr& tree);
  void confirm(const TreePtr& tree);
  void open(Tree& tree);
  void refuse(const TreePtr& tree, Error why);

  // Ends the wait of a descendant that is not going to start. An empty reason is no loss.
  WaitingByPath::iterator drop(Tree& tree, WaitingByPath::iterator descendant,
                               const std::string& reason, std::vector<Loss>& losses)
      GOAKT_REQUIRES(mutex_);
  // Removes that descendant and those below it.
  void give_up(Tree& tree, const std::string& path, const Error& error);
  void expire(Tree& tree, const std::string& reason) GOAKT_REQUIRES(mutex_);
  void make_room() GOAKT_REQUIRES(mutex_);
  void remove(const Tree& tree) GOAKT_REQUIRES(mutex_);
  void remove_if_complete(const Tree& tree) GOAKT_REQUIRES(mutex_);
  void report(Tree& tree, std::vector<Loss> losses) GOAKT_REQUIRES(mutex_);

  System& system_;
  std::atomic<bool>& has_trees_;
  // It also guards the members of the trees that change.
  mutable Mutex mutex_;
  LossObserver observer_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::string, TreePtr, std::less<>> trees_ GOAKT_GUARDED_BY(mutex_);
  // From expect() until await().
  std::map<const Arrival*, TreePtr> awaited_ GOAKT_GUARDED_BY(mutex_);
  std::map<std::string, std::shared_ptr<StandIn>, std::less<>> redirected_ GOAKT_GUARDED_BY(mutex_);
  std::optional<HandleTable> handles_ GOAKT_GUARDED_BY(mutex_);
  std::uint64_t last_id_ GOAKT_GUARDED_BY(mutex_) = 0;
  std::size_t bytes_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::internal
