#include "flag_names.h"

#include "goakt/base/text.h"

#include <algorithm>
#include <utility>

namespace goaktctl {

namespace {

// A field is normally its flag in camel case, with "Ms" after a duration. These are the others.
constexpr std::pair<std::string_view, std::string_view> kIrregularFields[] = {
    {"by", "--sort"},
    {"dcLabels", "--dc-label"},
    {"dependencies", "--dependency"},
    {"excludeNodeZones", "--exclude-node-zone"},
    {"forMs", "--duration"},
    {"logLevelForMs", "--duration"},
    {"max", "--limit"},
    {"maxMoves", "--limit"},
    {"order", "--sort"},
    {"preferNodeZones", "--prefer-node-zone"},
    {"rows", "--limit"},
    {"timeoutMs", "--ask-timeout"},
    {"windowMs", "--interval"},
};

// Returns "" if none of the flags sets the field.
std::string flag_of_field(std::string_view field, const GivenNames& flags) {
  std::string regular = "--";
  for (const char c : field.substr(0, field.size() - (field.ends_with("Ms") ? 2 : 0)))
    regular += (c >= 'A' && c <= 'Z' ? "-" : "") + goakt::lower_case(std::string(1, c));
  if (flags.contains(regular)) return regular;
  for (const auto& [irregular, flag] : kIrregularFields)
    if (irregular == field && flags.contains(flag)) return std::string(flag);
  return {};
}

// A flag would read the bare numbers of the range as seconds.
std::string with_range_of_durations(std::string_view predicate) {
  constexpr std::string_view kRange = " must be a whole number from ";
  const std::size_t to = predicate.find(" to ");
  if (!predicate.starts_with(kRange) || to == predicate.npos) return std::string(predicate);
  return " must be a duration from " +
         std::string(predicate.substr(kRange.size(), to - kRange.size())) + "ms" +
         std::string(predicate.substr(to)) + "ms";
}

// Only the subject of a clause names fields. Other words may be values, such as those of --reset.
std::string clause_with_flag(std::string_view clause, const GivenNames& flags) {
  const std::string_view field = clause.substr(0, clause.find_first_of(" /"));
  const std::string_view rest = clause.substr(field.size());
  const std::string flag = flag_of_field(field, flags);
  if (flag.empty()) return std::string(clause);
  if (rest.starts_with(" or ")) return flag + " or " + clause_with_flag(rest.substr(4), flags);
  if (rest.starts_with('/')) return flag + ": " + std::string(rest.substr(1));
  return flag + (field.ends_with("Ms") ? with_range_of_durations(rest) : std::string(rest));
}

}  // namespace

std::string with_flag_names(std::string_view detail, const GivenNames& flags) {
  std::string text;
  for (;;) {
    const std::size_t end = std::min(detail.find("; "), detail.find(": "));
    text += clause_with_flag(detail.substr(0, end), flags);
    if (end == detail.npos) return text;
    text += detail.substr(end, 2);
    detail.remove_prefix(end + 2);
  }
}

}  // namespace goaktctl
