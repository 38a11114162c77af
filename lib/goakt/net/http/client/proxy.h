#pragma once

#include "goakt/base/export.h"
#include "goakt/base/formats/host_pattern.h"
#include "goakt/base/host_port.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::http {

// The HTTP proxy for a node's outgoing requests, as configured by the setting http-client.proxy. A
// default-constructed value means that no proxy is used.
struct GOAKT_INTERNAL_API Proxy {
  HostPort address = {};
  std::string credentials = {};  // "user:password", percent-encoded, or empty
  std::vector<HostPattern> exceptions = {};

  // Parses "http://user:password@proxy.example:3128?except=*.internal,10.0.0.0/8", or an empty
  // text. Error: invalid_argument, which does not quote the text.
  [[nodiscard]] static Result<Proxy> parse(std::string_view url);

  // Returns true if requests for that server go through the proxy. Those for this machine never
  // do. A name is not resolved, so it matches no exception for addresses.
  bool is_used_for(const std::string& host, std::uint16_t port) const;
};

}  // namespace goakt::http
