#pragma once

#include "goakt/base/formats/json.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <map>
#include <string>
#include <string_view>

namespace goaktctl {

// A parsed YAML or JSON file that goaktctl sends as the body of a request. It keeps the line number
// of each value. If the node reports an invalid field, goaktctl can thus show the line in the file.
struct YamlDocument {
  goakt::Json value;
  // By JSON pointer, from 1.
  std::map<std::string, std::size_t> lines;

  // Expands aliases and `<<`, and skips empty documents. Refuses tags that change a value,
  // duplicate keys and a second document. Error: invalid_argument, whose message begins with "LINE:
  // ".
  [[nodiscard]] static goakt::Result<YamlDocument> parse(std::string_view text);

  // Returns the line of the value or, if it is missing, that of the nearest value around it.
  std::size_t line_of(std::string pointer) const;
};

}  // namespace goaktctl
