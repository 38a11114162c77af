#pragma once

#include "goakt/base/export.h"
#include "goakt/config/settings.h"

#include <span>

// Some settings have the default "auto": the node derives the value, or treats it differently from
// the same value that a user has chosen. Settings::get returns the value to use, never "auto".
namespace goakt::config {

inline constexpr std::string_view kAutoValue = "auto";

// Returns these settings.
GOAKT_INTERNAL_API std::span<const KeyRef> auto_keys();
// Returns true if the key is one of them.
GOAKT_INTERNAL_API bool accepts_auto(KeyRef key);

// Returns true if the key is one of them and the user has left its value to the node.
GOAKT_INTERNAL_API bool is_auto(const Settings& settings, KeyRef key);

// Returns true if the value is the one in the table of keys, whether or not it has been written.
GOAKT_INTERNAL_API bool has_default_value(const Settings& settings, KeyRef key);

}  // namespace goakt::config
