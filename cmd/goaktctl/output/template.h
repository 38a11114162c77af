#pragma once

#include "goakt/base/formats/json.h"

#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

using goakt::Json;

// The argument of -o template=, such as "{name}\t{metrics.mailbox}\n": text with paths in braces
// and the escapes \t, \n and \\. Missing members are printed as empty text.
class Template {
 public:
  // Returns false if a brace is not closed.
  static bool parse(std::string_view text, Template& out, std::string& error);

  std::string fill(const Json& object) const;

 private:
  struct Part {
    std::string text;  // a literal or a path
    bool is_path = false;
  };

  std::vector<Part> parts_;
};

}  // namespace goaktctl
