#pragma once

#include "goakt/admin/api/query_values.h"
#include "goakt/admin/router.h"

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::admin {

// Returns true if the list "a,b" contains the word. An empty list contains every word.
inline bool list_contains(std::string_view word, std::string_view list) {
  if (list.empty()) return true;
  while (!list.empty()) {
    const auto comma = list.find(',');
    if (list.substr(0, comma) == word) return true;
    list.remove_prefix(comma == std::string_view::npos ? list.size() : comma + 1);
  }
  return false;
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
