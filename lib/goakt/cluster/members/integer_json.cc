#include "goakt/cluster/members/integer_json.h"

#include <nlohmann/json.hpp>

#include <vector>

namespace goakt::cluster {

// The library's parser can filter with a callback, but then takes quadratic time for an array of
// objects. The loop does not recurse, because the depth has no limit.
nlohmann::json parse_integer_json(std::string_view text) {
  nlohmann::json document = nlohmann::json::parse(text);
  for (std::vector<nlohmann::json*> unvisited{&document}; !unvisited.empty();) {
    nlohmann::json& value = *unvisited.back();
    unvisited.pop_back();
    if (value.is_number_float()) value = nullptr;
    if (value.is_structured())
      for (nlohmann::json& item : value) unvisited.push_back(&item);
  }
  return document;
}

}  // namespace goakt::cluster
