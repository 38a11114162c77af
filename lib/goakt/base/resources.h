#pragma once

#include "goakt/base/export.h"

#include <cstdint>
#include <optional>
#include <string>

// Memory of the machine and of this process, in bytes. Each function makes system calls, so do not
// call them for every message. They return 0 if the value is not available. Thread-safe.
namespace goakt::memory {

// The total RAM of the machine.
GOAKT_API std::uint64_t size();
// The unused RAM of the machine.
GOAKT_API std::uint64_t free();
// The memory that this process has allocated and not freed.
GOAKT_API std::uint64_t used();
// The part of this process that is in RAM (RSS). Memory limits apply to this value.
GOAKT_API std::uint64_t resident();

// A control group with a memory limit, such as that of a container or a systemd unit.
struct Cgroup {
  std::uint64_t limit = 0;
  std::uint64_t used = 0;
};

// Returns the control group with the lowest limit that applies to this process, or nothing if there
// is no limit. Supports cgroups v1 and v2. The parameters are for tests.
GOAKT_API std::optional<Cgroup> cgroup(const std::string& membership = "/proc/self/cgroup",
                                       const std::string& mount = "/sys/fs/cgroup");

// The memory that this process may use: the limit of its control group or the RAM of the machine.
GOAKT_API std::uint64_t limit();

}  // namespace goakt::memory

namespace goakt {

// Returns the user and system CPU time of this process, in seconds.
GOAKT_API double cpu_seconds();

}  // namespace goakt
