#include "goakt/api/route.h"

#include "goakt/rest/router.h"

#include <string>
#include <utility>

namespace goakt::api {

namespace {

using Resource = Route::Resource;

// The most frequent ones are first.
constexpr std::pair<std::string_view, Resource> kPatterns[] = {
    {"/v1/grains/{kind}/{name}/ask", Resource::call},
    {"/v1/grains/{kind}/{name}/ask/{type}", Resource::call},
    {"/v1/grains/{kind}/{name}/messages", Resource::call},
    {"/v1/actors/{name}/ask", Resource::call},
    {"/v1/actors/{name}/ask/{type}", Resource::call},
    {"/v1/actors/{name}/messages", Resource::call},
    {"/v1/state/events", Resource::events},
    {"/v1/openapi.json", Resource::openapi},
    {"/readyz", Resource::readiness},
    {"/livez", Resource::liveness},
};

struct PathValues {
  std::optional<std::string> kind;
  std::string name;
  std::string type;
};

// Requires: `path` begins with a slash.
std::string_view take_segment(std::string_view& path) {
  const std::string_view segment = path.substr(1, path.find('/', 1) - 1);
  path.remove_prefix(segment.size() + 1);
  return segment;
}

// Values are decoded after the path is split, so they may contain "%2F".
std::optional<PathValues> match(std::string_view pattern, std::string_view path) {
  PathValues values;
  while (!pattern.empty() && path.starts_with('/')) {
    const std::string_view expected = take_segment(pattern);
    const std::string_view given = take_segment(path);
    if (!expected.starts_with('{')) {
      if (given != expected) return std::nullopt;
      continue;
    }
    std::string& value = expected == "{kind}"   ? values.kind.emplace()
                         : expected == "{name}" ? values.name
                                                : values.type;
    if (!rest::percent_decode(given, value)) return std::nullopt;
  }
  if (!pattern.empty() || !path.empty()) return std::nullopt;
  return values;
}

}  // namespace

std::optional<Route> find_route(std::string_view path) {
  for (const auto& [pattern, resource] : kPatterns) {
    auto values = match(pattern, path);
    if (!values) continue;
    Target target{.type = std::move(values->type), .wants_reply = !pattern.ends_with("/messages")};
    if (values->kind)
      target.grain.emplace(*values->kind, values->name);
    else
      target.actor = std::move(values->name);
    return Route{resource, pattern, std::move(target)};
  }
  return std::nullopt;
}

}  // namespace goakt::api
