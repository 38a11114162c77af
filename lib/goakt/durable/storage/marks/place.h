#pragma once

#include "goakt/base/hash.h"

#include <array>
#include <cstdint>
#include <fcntl.h>
#include <string>
#include <sys/stat.h>
#include <unistd.h>

namespace goakt::storage {

// Returns the name of a place that only this machine can reach, such as a file or a loopback
// address. The same path on another machine is another place.
inline std::string local_place(const std::string& path) {
  std::array<char, 256> machine{};
  static_cast<void>(::gethostname(machine.data(), machine.size() - 1));
  return std::string(machine.data()) + ":" + path;
}

// Returns a number that stays the same if a file or directory is moved, and changes if it is
// copied. New file systems use the same inode numbers, and the numbers of devices change with a
// reboot.
inline std::uint64_t identity_of_file(const std::string& path) {
  struct statx file {};

  static_cast<void>(::statx(AT_FDCWD, path.c_str(), 0, STATX_INO | STATX_BTIME, &file));
  return stable_hash(std::to_string(file.stx_ino) + " " + std::to_string(file.stx_btime.tv_sec) +
                     "." + std::to_string(file.stx_btime.tv_nsec));
}

}  // namespace goakt::storage
