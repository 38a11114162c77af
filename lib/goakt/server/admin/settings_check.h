#pragma once

#include "goakt/config/settings.h"

#include <cstdint>
#include <string>
#include <vector>

// Checks of the keys admin.* and api.* that involve several values or the contents of files.
// `goaktd config check`, the start and a reload use the same function and therefore agree.
namespace goakt::admin {

enum class CheckPhase : std::uint8_t {
  start,
  // The listeners are already open. An empty token file is then valid: it revokes all tokens.
  reload,
};

// Returns all findings; none if the settings are valid.
std::vector<config::Diagnostic> check_settings(const config::Settings& settings,
                                               CheckPhase phase = CheckPhase::start);

// Returns warnings about valid settings: certificates of admin.tls.* that clients reject, and
// the results of find_unsafe_settings().
std::vector<config::Diagnostic> find_warnings(const config::Settings& settings);

}  // namespace goakt::admin
