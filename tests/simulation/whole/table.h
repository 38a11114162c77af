#pragma once

#include "tests/simulation/whole/events.h"
#include "tests/simulation/whole/verdict.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <ostream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace sim::features {

// Returns for example "eager-grain".
std::string feature_name(int feature);

// The results of a sweep by feature and event. A run counts for both of its events.
class Table {
 public:
  // Returns the violations that are not expected.
  std::vector<Violation> add(const Event& first, const Event& second,
                             std::vector<Violation> violations);
  // Prints Markdown.
  void print(std::ostream& out) const;

 private:
  std::map<std::string_view, std::uint64_t> runs_;                 // by event
  std::map<std::pair<int, std::string_view>, std::string> cells_;  // those that are not "ok"
  std::map<std::size_t, std::uint64_t> expected_;                  // by the number of the exception
};

}  // namespace sim::features
