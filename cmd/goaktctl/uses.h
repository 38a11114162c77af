#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

namespace goaktctl {

// The richest form in which a command can print its result. Each includes those before it.
enum class Prints : std::uint8_t {
  text,      // in one fixed format
  document,  // as JSON or YAML, or through jq
  names,     // also with -o name
  tree,      // also in colors, and fitted to the terminal
  table,     // also in columns that the user chooses
};

// Describes what a command does when it runs with certain arguments, for example whether it sends
// requests or changes something. goaktctl uses this description to decide which global flags
// the command accepts.
struct Uses {
  Prints prints = Prints::text;
  bool sends_requests = false;
  bool makes_changes = false;
  bool waits = false;
  bool detaches = false;
  bool reads_contexts = false;   // even though it sends no request
  bool selects_context = false;  // even though it sends no request
  bool shows_settings = false;   // so that every global flag has an effect
  // Flags of the command itself that the values of its arguments leave without an effect.
  std::vector<std::string_view> unused_flags = {};
};

}  // namespace goaktctl
