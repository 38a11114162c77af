#pragma once

#include "goakt/actor/internal/pid_set.h"
#include "goakt/actor/pid.h"
#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <string>

namespace goakt::internal {

struct Cell;

// The actors of this node that watch actors of other nodes. A node that fails cannot notify them.
// Thread-safe.
class RemoteWatches {
 public:
  void add(const Pid& watcher);
  // Call it when the watcher has ended.
  void remove(const Pid& watcher);

  // Notifies all watchers of actors at that node, HOST:PORT, that these have ended.
  void end(const std::string& node, WallTime at) const;

 private:
  mutable Mutex mutex_;
  PidSet watchers_ GOAKT_GUARDED_BY(mutex_);
};

// Register and deregister `watcher` with an actor on any node. If the watch cannot begin, the
// watcher gets Terminated.
void send_watch(const Pid& actor, const Pid& watcher);
void send_unwatch(const Pid& actor, const Pid& watcher);

// Ends the watch of `cell` for an actor whose end was reported. Returns false if the actor belongs
// to another node and is not watched (any longer), so that the report must be ignored.
bool end_watch(Cell& cell, const Pid& ended);

}  // namespace goakt::internal
