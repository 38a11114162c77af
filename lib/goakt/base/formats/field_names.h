#pragma once

#include "goakt/base/text.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {

// The set of all fields that one type of JSON document can have, as dotted paths. It is used to
// detect a misspelt field name. Looking the name up in a document would not be enough, because a
// valid optional field may be missing too.
class FieldNames {
 public:
  // `paths` are separated by spaces. "labels.*" stands for any member of "labels".
  explicit FieldNames(std::string_view paths) {
    while (!paths.empty()) {
      paths_.emplace_back(paths.substr(0, paths.find(' ')));
      paths.remove_prefix(std::min(paths_.back().size() + 1, paths.size()));
    }
  }

  const std::vector<std::string>& paths() const { return paths_; }

  bool contains(std::string_view path) const {
    return std::ranges::any_of(paths_, [path](std::string_view known) {
      return known.ends_with('*') ? path.starts_with(known.substr(0, known.size() - 1))
                                  : path == known;
    });
  }

  // Returns the hint for a path that is none of these.
  std::string suggest(const std::string& path) const {
    std::string near = nearest(path, paths_);
    std::string all;
    for (const std::string& known : paths_) {
      if (near.empty() && known.ends_with("." + path)) near = known;
      all.append(all.empty() ? "" : ", ").append(known);
    }
    return near.empty() ? "the fields are " + all : "did you mean " + near + "?";
  }

 private:
  std::vector<std::string> paths_;
};

}  // namespace goakt
