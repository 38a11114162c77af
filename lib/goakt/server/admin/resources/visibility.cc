#include "goakt/server/admin/resources/visibility.h"

#include "goakt/base/error_codes.h"

#include <cstddef>

namespace goakt::admin {

std::string visible_error(std::string_view error, server::Role role) {
  if (may_read_payloads(role)) return std::string(error);
  std::string fixed;
  for (std::size_t i = 0; i < kErrorCodes; ++i)
    if (const std::string_view text = error_text(static_cast<ErrorCode>(i));
        text.size() > fixed.size() && error.starts_with(text))
      fixed = text;
  if (fixed == error) return fixed;
  return fixed + (fixed.empty() ? "" : " ") + "(the details need the role operator)";
}

std::string with_visible_error(std::string text, std::string_view error, server::Role role) {
  if (!text.empty() && !error.empty()) text += ": ";
  return text + visible_error(error, role);
}

}  // namespace goakt::admin
