#pragma once

#include "goakt/base/formats/cron.h"
#include "goakt/base/result.h"

#include <algorithm>
#include <string>

namespace goakt {

// Parses an expression that was accepted and stored. It may have `?` in any field, which means `*`.
inline Result<CronExpression> parse_stored_cron(std::string text) {
  std::ranges::replace(text, '?', '*');
  return CronExpression::parse(text);
}

}  // namespace goakt
