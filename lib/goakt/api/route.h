#pragma once

#include "goakt/api/calls.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace goakt::api {

// The resource that a path names.
struct Route {
  enum class Resource : std::uint8_t { liveness, readiness, openapi, events, call };

  Resource resource;
  std::string_view pattern;  // a literal, such as "/v1/actors/{name}/ask"
  Target target = {};        // of a call; its names are not checked
};

// Returns nothing if there is no such resource.
std::optional<Route> find_route(std::string_view path);

}  // namespace goakt::api
