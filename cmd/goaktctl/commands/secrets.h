#pragma once

#include "goakt/base/formats/json.h"

#include <string_view>

namespace goaktctl {

using goakt::Json;

// Returns true if the value of a key must not leave the machine, judging by its name.
bool is_secret_key(std::string_view key);

// Replaces secret values by "<masked>" at any depth, also in items of the form {"key": NAME,
// "value":
// ...}, as settings are listed.
void mask_secrets(Json& document);

}  // namespace goaktctl
