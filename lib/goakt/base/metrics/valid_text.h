#pragma once

#include "goakt/base/formats/json.h"

#include <algorithm>
#include <cstddef>
#include <string>
#include <string_view>

namespace goakt::metrics {

// Returns about the first `limit` bytes, with invalid UTF-8 replaced. Prometheus and collectors of
// traces reject a whole document because of one invalid byte.
inline std::string valid_text(std::string_view text, std::size_t limit) {
  text = text.substr(0, limit);
  if (std::ranges::all_of(text, [](unsigned char c) { return c < 0x80; })) return std::string(text);
  return Json::parse(Json(text).dump()).value_or(Json("")).text();
}

}  // namespace goakt::metrics
