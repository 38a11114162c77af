#include "goakt/server/common/auth/credential.h"

#include <algorithm>
#include <chrono>
#include <cstdint>

namespace goakt::server {

Warrant Warrants::issue(const std::string& text, const Warrants& previous) {
  const auto kept = previous.by_text_.find(text);
  std::shared_ptr<const void>& warrant = by_text_[text];
  if (!warrant) warrant = kept != previous.by_text_.end() ? kept->second : std::make_shared<char>();
  return warrant;
}

bool Validity::holds() const {
  if (warrant && warrant->expired()) return false;
  return until == WallTime::max() || SystemClock::instance().wall() < until;
}

WallTime expiry_at(double seconds) {
  constexpr double kLastSecond = 9e9;  // in the year 2255
  if (seconds >= kLastSecond) return WallTime::max();
  return WallTime(std::chrono::seconds(static_cast<std::int64_t>(std::max(seconds, 0.0))));
}

}  // namespace goakt::server
