#pragma once

#include "goakt/base/export.h"
#include "goakt/config/settings.h"

#include <string>

// Documents that are generated from the key table, and settings printed as text.
namespace goakt::config {

// Takes the place of a secret in the output. It is refused as the value of a setting.
inline constexpr std::string_view kHiddenSecret = "<secret>";

// A configuration file with every key, its description and its default, all commented out.
GOAKT_INTERNAL_API std::string defaults_as_toml(const KeyTable& table = {});

struct ShowOptions {
  bool origin = false;  // Add a comment with the location of each value.
  bool omit_defaults = false;
  // Print demo.kinds as "true", because "auto" means false once it is in a file.
  bool has_demo_kinds = false;
};

// The settings as a configuration file. Secrets are replaced by kHiddenSecret.
GOAKT_INTERNAL_API std::string settings_as_toml(const Settings& settings,
                                                const ShowOptions& options = {});
// A JSON object with a member for each key, which holds value, origin and place, and one for the
// topology.
GOAKT_INTERNAL_API std::string settings_as_json(const Settings& settings);

// The JSON Schema (2020-12) of configuration files.
GOAKT_INTERNAL_API std::string json_schema(const KeyTable& table = {});

// The content of docs/reference/configuration.md.
GOAKT_INTERNAL_API std::string reference_as_markdown();
// The sections about keys of the man page goaktd.toml(5).
GOAKT_INTERNAL_API std::string reference_as_man_page();

}  // namespace goakt::config
