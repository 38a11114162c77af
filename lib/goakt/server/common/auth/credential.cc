#include "goakt/server/common/auth/credential.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace goakt::server {

RevocationToken RevocationTokens::issue(const std::string& text, const RevocationTokens& previous) {
  const auto kept = previous.by_text_.find(text);
  std::shared_ptr<const void>& revocation_token = by_text_[text];
  if (!revocation_token)
    revocation_token = kept != previous.by_text_.end() ? kept->second : std::make_shared<char>();
  return revocation_token;
}

bool Validity::holds() const {
  if (revocation_token && revocation_token->expired()) return false;
  if (is_admitted && !is_admitted()) return false;
  return until == WallTime::max() || SystemClock::instance().wall() < until;
}

WallTime expiry_at(double seconds) {
  constexpr double kLastSecond = 9e9;  // in the year 2255
  if (seconds >= kLastSecond) return WallTime::max();
  return WallTime(std::chrono::seconds(static_cast<std::int64_t>(std::max(seconds, 0.0))));
}

}  // namespace goakt::server
