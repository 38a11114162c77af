#pragma once

#include <nlohmann/json_fwd.hpp>

#include <string_view>

namespace goakt::cluster {

// Parses JSON from another node in which all numbers are integers. Other numbers become null,
// because their conversion to an integer could overflow. Throws nlohmann::json::exception if the
// text is not JSON.
nlohmann::json parse_integer_json(std::string_view text);

}  // namespace goakt::cluster
