#include "tests/paths.h"

namespace goakt::testing {

std::string source_path(const std::string& name) {
  return GOAKT_SOURCE_DIR "/" + name;
}

std::string peer_path(const std::string& name) {
  return GOAKT_PEERS_DIR "/" + name;
}

}  // namespace goakt::testing
