#include "goakt/config/values.h"

#include "goakt/base/formats/ipv6_advice.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/host_port.h"
#include "goakt/base/names.h"
#include "goakt/base/text.h"
#include "goakt/base/uuid.h"

#include <algorithm>
#include <charconv>
#include <chrono>

namespace goakt::config {

namespace {

bool is_choice(const Key& key, std::string_view text) {
  const auto choices = choices_of(key);
  return std::find(choices.begin(), choices.end(), text) != choices.end();
}

bool is_system_name(std::string_view text) {
  return text.size() <= names::kMaxLength && names::check_system(text).has_value();
}

// Appends the words that are valid too: "must be a duration, or off".
std::string with_choices(const Key& key, std::string text) {
  for (const std::string& word : choices_of(key)) text += ", or " + word;
  return text;
}

std::optional<std::string> choice_error(const Key& key, const std::string& text) {
  if (key.choices.empty() || is_choice(key, text)) return std::nullopt;
  const std::string near = nearest(text, choices_of(key));
  return "must be one of " + std::string(key.choices) +
         (near.empty() ? "" : "; did you mean " + near + "?");
}

std::optional<std::string> text_error(const Key& key, const std::string& text) {
  if (auto error = choice_error(key, text)) return error;
  switch (key.form) {
    case Form::system_name:
      if (is_system_name(text)) return std::nullopt;
      return "must consist of letters, digits, '-' and '_' and start with a letter or digit";
    case Form::node_name:
      if (text.empty() || names::is_node_name(text)) return std::nullopt;
      return "must consist of at most " + std::to_string(names::kMaxNodeLength) +
             " letters, digits, '-', '_' and '.', start with a letter or digit, and not be self, "
             "leader or all";
    case Form::ip:
      if (is_ip(text)) return std::nullopt;
      return "must be an IP address without brackets or a zone, not a host name";
    case Form::ipv4:
      if (is_ip(text) && !is_ipv6(text)) return std::nullopt;
      return "must be an IPv4 address";
    case Form::host_port:
      if (text.empty() || parse_host_port(text)) return std::nullopt;
      return with_ipv6_advice("must be an address such as 127.0.0.1:4258", text);
    case Form::store_id:
      if (text == "auto" || text == "any" || !Uuid::parse(text).value_or(Uuid()).is_none())
        return std::nullopt;
      return "must be auto, any, or the id that goaktctl state status shows";
    case Form::any:
    case Form::path:
    case Form::file:
      return std::nullopt;
  }
  return std::nullopt;
}

std::optional<std::string> range_error(const Key& key, std::optional<std::int64_t> number,
                                       const std::string& what) {
  if (number && *number >= key.min && *number <= key.max) return std::nullopt;
  return with_choices(key, "must be " + what + " from " + std::to_string(key.min) + " to " +
                               std::to_string(key.max));
}

}  // namespace

std::optional<std::string> value_error(const Key& key, const std::string& text) {
  if (text.empty() && key.default_value.empty()) return std::nullopt;
  if (text.find('\0') != std::string::npos) return "must not contain a zero byte";
  if (!is_plain_text(text)) return "must be UTF-8 text";
  if (key.type == KeyType::text) return text_error(key, text);
  if (!key.choices.empty() && is_choice(key, text)) return std::nullopt;
  std::chrono::milliseconds duration{};
  switch (key.type) {
    case KeyType::text:
      break;
    case KeyType::number:
      return range_error(key, parse_whole_number(text), "a whole number");
    case KeyType::size:
      return range_error(key, parse_size(text), "a size such as 64KiB or 16MiB");
    case KeyType::real: {
      double number = 0;
      const char* const end = text.data() + text.size();
      const auto parsed = std::from_chars(text.data(), end, number, std::chars_format::fixed);
      if (parsed.ec == std::errc() && parsed.ptr == end && number >= static_cast<double>(key.min) &&
          number <= static_cast<double>(key.max))
        return std::nullopt;
      return "must be a number from " + std::to_string(key.min) + " to " + std::to_string(key.max);
    }
    case KeyType::duration:
      if (!parse_duration(text, duration))
        return with_choices(key, "must be a duration such as 250ms, 5s, 2m or 1h30m");
      if (duration.count() <= 0) return with_choices(key, "must be a duration of at least 1ms");
      return std::nullopt;
    case KeyType::flag:
      if (text == "true" || text == "false") return std::nullopt;
      return "must be true or false";
    case KeyType::list:
    case KeyType::map:
    case KeyType::table:
    case KeyType::tables:  // See actors.h.
      return std::nullopt;
  }
  return std::nullopt;
}

bool is_ip(const std::string& text) {
  return parse_ip_address(text).has_value();
}

std::optional<std::int64_t> parse_whole_number(std::string_view text) {
  std::int64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto parsed = std::from_chars(text.data(), end, number);
  if (parsed.ec != std::errc() || parsed.ptr != end) return std::nullopt;
  return number;
}

std::optional<std::int64_t> parse_size(std::string_view text) {
  struct Unit {
    std::string_view name;
    int shift;
  };

  for (const Unit& unit : {Unit{"KiB", 10}, Unit{"MiB", 20}, Unit{"GiB", 30}, Unit{"TiB", 40}}) {
    if (!text.ends_with(unit.name)) continue;
    const auto number = parse_whole_number(text.substr(0, text.size() - unit.name.size()));
    if (!number || *number < 0 || *number > (INT64_MAX >> unit.shift)) return std::nullopt;
    return *number << unit.shift;
  }
  return parse_whole_number(text.ends_with('B') ? text.substr(0, text.size() - 1) : text);
}

std::string real_text(double value) {
  char text[400];  // for the largest and the smallest double
  return {text, std::to_chars(text, std::end(text), value, std::chars_format::fixed).ptr};
}

std::optional<std::vector<std::pair<std::string, std::string>>> parse_map(
    const std::vector<std::string>& items) {
  std::vector<std::pair<std::string, std::string>> map;
  for (const std::string_view item : items) {
    const auto equals = item.find('=');
    if (equals == std::string_view::npos || equals == 0) return std::nullopt;
    map.emplace_back(trimmed(item.substr(0, equals)), trimmed(item.substr(equals + 1)));
  }
  return map;
}

std::vector<std::string> choices_of(const Key& key) {
  std::vector<std::string> words;
  std::string_view rest = key.choices;
  while (!rest.empty()) {
    const auto bar = rest.find('|');
    words.emplace_back(rest.substr(0, bar));
    rest.remove_prefix(bar == std::string_view::npos ? rest.size() : bar + 1);
  }
  return words;
}

std::optional<std::string> expand(std::string& text, const Environment& environment) {
  std::string expanded;
  for (std::size_t at = 0; at < text.size();) {
    const auto dollar = std::min(text.find('$', at), text.size());
    expanded.append(text, at, dollar - at);
    at = dollar;
    if (at == text.size()) break;
    const char next = at + 1 < text.size() ? text[at + 1] : '\0';
    if (next == '$') {
      expanded += '$';
      at += 2;
      continue;
    }
    if (next != '{') {  // A $ without a brace stands for itself.
      expanded += '$';
      ++at;
      continue;
    }
    const auto end = text.find('}', at);
    if (end == std::string::npos) return "has ${ without }; write $$ for a single $";
    const std::string inside = text.substr(at + 2, end - at - 2);
    const auto otherwise = inside.find(":-");
    const std::string name = inside.substr(0, otherwise);
    if (name.empty()) return "has ${} without a variable name";
    const auto value = environment(name);
    if (value && !(value->empty() && otherwise != std::string::npos))
      expanded += *value;
    else if (otherwise != std::string::npos)
      expanded += inside.substr(otherwise + 2);
    else
      return "refers to the variable " + name + ", which is not set; ${" + name +
             ":-x} would default to x";
    at = end + 1;
  }
  text = std::move(expanded);
  return std::nullopt;
}

}  // namespace goakt::config
