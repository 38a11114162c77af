#include "goakt/actor/internal/watch.h"

#include "goakt/actor/internal/control.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/lookup.h"
#include "goakt/actor/messages.h"

#include <utility>

namespace goakt::internal {

namespace {

void add_watcher(Cell& cell, const Pid& watcher) {
  System& system = *cell.system;
  if (cell.has(kMoved))
    return notify_terminated({watcher}, pid_of(cell), path_of(cell), system.clock.wall(),
                             system.hooks.moves->new_address(cell));
  PidSet& watchers = extension_of(cell).watchers;
  if (watchers.contains(watcher)) return;
  if (!watcher.is_local() && !system.hooks.remote->add_watcher(cell, watcher)) {
    system.options.logger.warn("refused a watch, because this node has too many remote watchers",
                               {{"actor", text_form(path_of(cell))}, {"watcher", watcher.path()}});
    return notify_terminated({watcher}, pid_of(cell), path_of(cell), system.clock.wall());
  }
  watchers.insert(watcher);
}

// Call it when `watcher` has been removed from the watchers of `cell`.
void release_watcher(Cell& cell, const Pid& watcher) {
  if (!watcher.is_local()) cell.system->hooks.remote->remove_watcher(cell, watcher);
}

// Call it when `actor` has been removed from those that `watcher` watches.
void release_watched(Cell& watcher, const Pid& actor) {
  if (actor.is_local()) return post_unwatch(actor, pid_of(watcher));
  watcher.system->hooks.remote->unwatch(watcher, actor, false);
}

// Registers a watcher with a target actor when run as a task on that actor. If the target has
// already stopped, the task is destroyed without running, and the destructor notifies the watcher.
class WatchRequest {
 public:
  WatchRequest(const Pid& watcher, const Pid& target) : watcher_(watcher), target_(target) {}

  WatchRequest(WatchRequest&& other) noexcept
      : watcher_(std::exchange(other.watcher_, Pid())), target_(other.target_) {}

  WatchRequest& operator=(WatchRequest&&) = delete;

  ~WatchRequest() {
    if (watcher_) notify_missing(target_, watcher_);
  }

  void operator()(Cell& target) { add_watcher(target, std::exchange(watcher_, Pid())); }

 private:
  Pid watcher_;
  Pid target_;
};

}  // namespace

void watch(Cell& watcher, const Pid& actor, std::string_view activation) {
  if (!actor || actor == pid_of(watcher) || !extension_of(watcher).watched.insert(actor)) return;
  if (actor.is_local()) return post_watch(actor, pid_of(watcher));
  watcher.system->hooks.remote->watch(watcher, actor, activation);
}

void unwatch(Cell& watcher, const Pid& actor) {
  CellExtension* const x = extension_or_null(watcher);
  if (x != nullptr && x->watched.erase(actor)) release_watched(watcher, actor);
}

void unwatch_all(Cell& watcher) {
  CellExtension* const x = extension_or_null(watcher);
  if (x == nullptr) return;
  if (x->named_watches) x->named_watches->clear();
  for (const Pid& actor : x->watched.take()) release_watched(watcher, actor);
}

bool end_watch(Cell& watcher, const Pid& ended) {
  CellExtension* const x = extension_or_null(watcher);
  const bool was_watched = x != nullptr && x->watched.erase(ended);
  if (pin(ended) == nullptr) return true;
  if (was_watched) watcher.system->hooks.remote->unwatch(watcher, ended, true);
  return was_watched;
}

std::string activation_of(const Pid& grain) {
  const Cell& cell = *PidAccess::cell(grain);
  std::uint64_t spawn = 0;
  cell.system->cells.unless_reused(cell, PidAccess::generation(grain),
                                   [&] { spawn = cell.spawn_sequence; });
  return std::to_string(spawn);
}

void post_watch(const Pid& actor, const Pid& watcher) {
  post(actor, WatchRequest(watcher, actor));
}

void post_unwatch(const Pid& actor, const Pid& watcher) {
  post(actor, [watcher](Cell& cell) { remove_watcher(cell, watcher); });
}

void remove_watcher(Cell& cell, const Pid& watcher) {
  CellExtension* const x = extension_or_null(cell);
  if (x != nullptr && x->watchers.erase(watcher)) release_watcher(cell, watcher);
}

std::vector<Pid> take_watchers(Cell& cell) {
  CellExtension* const x = extension_or_null(cell);
  // A parent watches its children, except those that it stops as part of its own stop or restart.
  Cell& parent = *cell.parent;
  const std::uint32_t flags = parent.flags.load(std::memory_order_acquire);
  const Pid parent_pid = pid_of(parent);
  const bool tells_parent =
      (flags & (kSystemActor | kStopping | kRestarting | kStoppedForMove | kRunning)) == kRunning;
  if (x == nullptr) return tells_parent ? std::vector<Pid>{parent_pid} : std::vector<Pid>();
  if (tells_parent) x->watchers.insert(parent_pid);
  std::vector<Pid> watchers = x->watchers.take();
  for (const Pid& watcher : watchers) release_watcher(cell, watcher);
  return watchers;
}

void notify_terminated(const std::vector<Pid>& watchers, const Pid& ended, const std::string& path,
                       WallTime at, const std::string& moved_to) {
  for (const Pid& watcher : watchers) {
    Message notice = Message::make<Terminated>(path, at, moved_to);
    notice.get()->origin = origin_of_actor(ended);
    post_control(*PidAccess::cell(watcher), PidAccess::generation(watcher), notice.release(),
                 nullptr);
  }
}

void notify_missing(const Pid& actor, const Pid& watcher) {
  const System& system = *PidAccess::cell(watcher)->system;
  // The node of a remote watcher has been told that the actor exists.
  if (system.options.notify_watch_of_dead || !watcher.is_local())
    return notify_terminated({watcher}, actor, actor.path(), system.clock.wall());
  // If it was watched by its name or as a grain, it has ended after the lookup.
  post(watcher, [actor](Cell& cell) {
    const CellExtension* const x = extension_or_null(cell);
    if (x != nullptr && x->named_watches && x->named_watches->contains(actor))
      notify_terminated({pid_of(cell)}, actor, actor.path(), cell.system->clock.wall());
  });
}

}  // namespace goakt::internal
