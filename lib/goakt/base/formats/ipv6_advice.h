#pragma once

#include "goakt/base/host_port.h"

#include <string>
#include <string_view>

namespace goakt {

// Adds to the reason for refusing a HOST:PORT or a URL what is wrong with its IPv6 address.
inline std::string with_ipv6_advice(std::string reason, std::string_view text) {
  if (const auto advice = ipv6_advice(text)) reason.append("; ").append(*advice);
  return reason;
}

}  // namespace goakt
