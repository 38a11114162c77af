#pragma once

#include "goakt/base/formats/plain_text.h"
#include "goakt/node/telemetry/event_log.h"
#include "goakt/server/admin/resources/query_values.h"
#include "goakt/server/admin/rest.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::admin {

// Returns true if the list "a,b" contains the word. An empty list contains every word.
inline bool list_contains(std::string_view word, std::string_view list) {
  if (list.empty()) return true;
  while (!list.empty())
    if (pop_item(list) == word) return true;
  return false;
}

// The event or log line after which the client continues. The parameter `after` is a list of ids,
// so that a client can send the same request to several nodes: each uses the id that it has
// assigned. Returns 0 if there is none.
inline std::uint64_t last_received(const Request& request, const telemetry::EventLog& events) {
  std::uint64_t last = 0;
  std::string_view ids = request.query_value("after");
  while (!ids.empty())
    if (const auto own = events.parse_id(pop_item(ids))) last = std::max(last, *own);
  return last;
}

// Responds with the last `limit` elements for which `matches` is true, oldest first. `list` has
// further members of the response.
template <class T, class Matches, class ToJson>
HandlerResult newest_items(const Request& request, const std::vector<T>& all, Matches matches,
                           ToJson to_json, Json list = {}) {
  const auto limit = query_number(request, "limit", 100, 1, 10'000);
  if (!limit) return problem(limit.error());
  std::vector<const T*> chosen;
  for (auto it = all.rbegin(); it != all.rend(); ++it) {
    if (static_cast<std::int64_t>(chosen.size()) == *limit) break;
    if (matches(*it)) chosen.push_back(&*it);
  }
  Json items = Json::array();
  for (auto it = chosen.rbegin(); it != chosen.rend(); ++it) items.push_back(to_json(**it));
  return json_response(list.set("items", std::move(items)));
}

}  // namespace goakt::admin
