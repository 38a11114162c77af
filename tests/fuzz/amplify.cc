#include "tests/fuzz/amplify.h"

#include <vector>

namespace fuzz {

std::string amplify(std::string_view pattern, std::size_t size) {
  // The pieces at odd positions are the slices.
  std::vector<std::string_view> pieces;
  for (std::size_t at = 0; at <= pattern.size(); at += pieces.back().size() + 1)
    pieces.push_back(pattern.substr(at, pattern.find('`', at) - at));
  std::vector<std::string> texts(pieces.size());
  for (std::size_t i = 0; i < pieces.size(); i += 2) texts[i] = pieces[i];
  for (std::size_t round = 0, total = pattern.size(), before = 0; total < size && total != before;
       ++round) {
    before = total;
    const std::string number = std::to_string(round);
    for (std::size_t i = 1; i < pieces.size(); i += 2) {
      total -= texts[i].size();
      for (const char c : pieces[i]) {
        if (c == '#')
          texts[i] += number;
        else
          texts[i] += c;
      }
      total += texts[i].size();
    }
  }
  std::string result;
  for (const std::string& text : texts) result += text;
  return result;
}

}  // namespace fuzz
