#pragma once

#include "goakt/base/async/task_thread.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"

#include <string>

namespace goakt {
class ActorSystem;
}

namespace goakt::crdt {

namespace internal {
class Replica;
}

// Periodically saves the replicated data of an actor system to a file. A dedicated thread replaces
// the file atomically once per interval. If that fails, the node keeps running, and the error is
// reported to operators through Replica::report. The actor system must outlive this object.
class SnapshotFile {
 public:
  // Merges the file into the data. A file that cannot be restored in full is renamed to
  // PATH.damaged, so that it is not overwritten. Error: permission_denied if the file cannot be
  // opened or renamed.
  [[nodiscard]] static Status restore(ActorSystem& system, const std::string& path);

  SnapshotFile(ActorSystem& system, std::string path, Duration interval);
  // Writes the last snapshot.
  ~SnapshotFile();

 private:
  void save();

  internal::Replica& replica_;
  const std::string path_;
  const Duration interval_;
  TaskThread thread_{"goakt-snapshot", ThreadRole::shared};
};

}  // namespace goakt::crdt
