#pragma once

#include "tests/paths.h"
#include "tests/skip.h"

#include <cstdlib>
#include <filesystem>
#include <string>

namespace goakt::testing {

// Returns the path of a peer that is written in Go, such as "memberlist-peer", or skips the test if
// it has not been built. The environment variable may name another program.
inline std::string go_peer(const std::string& name, const char* variable) {
  const char* named = std::getenv(variable);
  const std::string path = named != nullptr ? named : peer_path(name);
  if (!std::filesystem::exists(path))
    skip(name + " has not been built (scripts/test peers, which needs Go)");
  return path;
}

}  // namespace goakt::testing
