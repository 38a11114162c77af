#pragma once

#include "goakt/actor/quarantine/crash_log.h"
#include "goakt/base/export.h"

#include <climits>

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {
struct RunningActor;
}

namespace goakt::node {

// The file in which the handler of a fatal signal names the running actor, for the next process
// that uses the data directory. The threads that publish the complete CrashNote may never get that
// far, because the crashed thread can hold a lock of the allocator, or have corrupted the heap.
// This object therefore keeps nothing on the heap, and has no destructor.
class GOAKT_INTERNAL_API SignalNote {
 public:
  // Supersedes the notes that the process has published before it crashed. Its complete note has a
  // higher number still, so that this one cannot undo the release of that one.
  static constexpr std::uint64_t kSequence = std::uint64_t{1} << 48U;

  // Writes nothing.
  SignalNote() = default;
  SignalNote(const std::string& path, const NodeProcess& process);

  // Async-signal-safe. Replaces the file, and creates its directory if that is missing.
  void write(const RunningActor& actor, std::string_view signal) noexcept;

  // Returns nothing if the file is missing or incomplete.
  static std::optional<CrashNote> read(const std::string& path);

 private:
  std::array<char, PATH_MAX> path_{};
  // Has room for the longest name of a host, and a port.
  std::array<char, 512> node_{};
  std::int64_t birthdate_ = 0;
};

}  // namespace goakt::node
