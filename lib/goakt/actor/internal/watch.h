#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"

#include <string>
#include <string_view>
#include <vector>

// Death watch. A watch has two ends, CellExtension::watched of the watcher and
// CellExtension::watchers of the actor. Each end is changed in the turn of its own cell, so
// functions that take a Cell are for that turn, and the others are thread-safe.
//
// Invariant: a watch that is not ended by its watcher ends with one Terminated, also if it could
// not begin. The exception is an actor that had stopped before, without notify_watch_of_dead.
namespace goakt::internal {

// -- The watcher's end

// Both are idempotent. The actor may be on any node. The handle of a grain on another node stands
// for all its activations there, so `activation` may name the one to watch.
void watch(Cell& watcher, const Pid& actor, std::string_view activation = {});
void unwatch(Cell& watcher, const Pid& actor);
void unwatch_all(Cell& watcher);
// Ends the watch of an actor whose end was reported. Returns false if the actor belongs to another
// node and is not watched (any longer), so that the report must be ignored.
bool end_watch(Cell& watcher, const Pid& ended);

// -- The actor's end

// Returns a text that tells a local grain from its other activations on this node. Thread-safe.
std::string activation_of(const Pid& grain);

// Register and deregister a watcher on any node with an actor of this one.
void post_watch(const Pid& actor, const Pid& watcher);
void post_unwatch(const Pid& actor, const Pid& watcher);
void remove_watcher(Cell& cell, const Pid& watcher);
// Removes all watchers, and returns the actors to notify of the end of this one.
std::vector<Pid> take_watchers(Cell& cell);

// Sends Terminated to the watchers of an actor that has ended.
void notify_terminated(const std::vector<Pid>& watchers, const Pid& ended, const std::string& path,
                       WallTime at, const std::string& moved_to = {});
// Answers a watch of an actor that does not exist.
void notify_missing(const Pid& actor, const Pid& watcher);

}  // namespace goakt::internal
