#pragma once

#include <string>

// Only paths.cc is compiled with the location of the clone, so that clones share all other objects
// in the compiler cache.
namespace goakt::testing {

// Returns the absolute path of a file or folder of the repository, such as "tests/golden".
std::string source_path(const std::string& name);

// Returns the absolute path of a program that tests/interop/build_peers.sh builds.
std::string peer_path(const std::string& name);

}  // namespace goakt::testing
