#pragma once

#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/plugin/kinds.h"
#include "goakt/server/daemon/command_line.h"

#include <string>
#include <utility>

namespace goakt::daemon {

// Creates a directory if it does not exist, and checks that files can be created in it.
// Error: internal.
[[nodiscard]] Status prepare_data_directory(const std::string& path);

// Holds an exclusive lock on a directory, so that no other node can use it while this object
// exists.
class DirectoryLock {
 public:
  DirectoryLock() = default;  // locks nothing

  explicit DirectoryLock(int descriptor) : descriptor_(descriptor) {}

  DirectoryLock(DirectoryLock&& other) noexcept
      : descriptor_(std::exchange(other.descriptor_, -1)) {}

  DirectoryLock& operator=(DirectoryLock&&) = delete;
  ~DirectoryLock();

  // Returns false, with errno, if the directory cannot be locked.
  bool try_lock() const;

 private:
  int descriptor_ = -1;
};

// Prepares data.dir at the start of a node and locks it. Does nothing if it is "auto" and the node
// does not use the state.db there: that directory is created when it is first used.
//
// A standalone node that would have no database in the shared directory gets a subdirectory for its
// system and admin address, which becomes data.dir in `line` and `settings`. One with durable kinds
// stays, because another address must not hide its grains.
//
// Logs a state.db that the node does not use. Error: internal, also if another node has the lock.
[[nodiscard]] Result<DirectoryLock> make_data_directory(CommandLine& line,
                                                        config::Settings& settings,
                                                        const Kinds& kinds, const Logger& log);
// Checks whether make_data_directory() would succeed, without creating anything. Ignores locks, so
// that the configuration of a running node is valid.
[[nodiscard]] Status check_data_directory(const config::Settings& settings, const Kinds& kinds);

}  // namespace goakt::daemon
