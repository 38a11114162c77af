#pragma once

#include <span>

namespace goakt::daemon {

// The exit codes of goaktd. They follow sysexits.h where it has a suitable one. A service manager
// should not restart the process after kUsage, kPlugin, kNoDataDirectory, kPermission and
// kConfiguration: it would fail again.
enum Exit : int {
  kOk = 0,
  kFailed = 1,
  kUsage = 64,
  kPlugin = 65,
  kUnavailable = 69,
  kInternal = 70,
  kOsRefusal = 71,
  kNoDataDirectory = 73,
  kIo = 74,
  kBootstrap = 75,
  kPermission = 77,
  kConfiguration = 78,
  kQuorumLost = 79,
  kNotClean = 80,
  kNotDrained = 81,
  kInterrupted = 130,
  kTerminated = 143,
};

struct ExitMeaning {
  int code;
  const char* meaning;
};

// Describes each exit code, for the man page.
std::span<const ExitMeaning> exit_meanings();

}  // namespace goakt::daemon
