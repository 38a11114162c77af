#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace goakt {

// The URL of a server in a setting or a flag: SCHEME://HOST[:PORT][/PATH][?QUERY]. It has neither a
// user nor a fragment, because programs disagree on where the host of such a URL is.
struct GOAKT_INTERNAL_API ServerUrl {
  std::string scheme;      // in lower case
  std::string host;        // an IPv6 address is in its canonical form, without brackets
  std::uint16_t port = 0;  // 0 if the URL has none
  // These are percent-encoded.
  std::string path;
  std::string query;

  // With a default scheme, the text may also be HOST:PORT. Error: invalid_argument, which does not
  // quote the text.
  [[nodiscard]] static Result<ServerUrl> parse(std::string_view text,
                                               std::string_view default_scheme = {});
};

}  // namespace goakt
