#include "output/text.h"

#include "goakt/base/formats/timestamp.h"
#include "goakt/base/formats/utf8.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <cctype>
#include <cmath>
#include <vector>

namespace goaktctl {

namespace {

struct Character {
  std::size_t begin;
  std::size_t size;
  std::size_t width;
};

std::vector<Character> characters(std::string_view text) {
  std::vector<Character> all;
  for (std::size_t i = 0; i < text.size(); i += all.back().size) {
    const auto [code, size] = goakt::first_character(text.substr(i));
    // The writers replace control characters and invalid bytes by a question mark.
    const bool is_replaced = size == 0 || goakt::is_control_character(text.substr(i, size));
    all.push_back({i, std::max<std::size_t>(1, size), is_replaced ? 1 : goakt::column_width(code)});
  }
  return all;
}

}  // namespace

std::size_t display_width(std::string_view text) {
  // A table measures each cell several times, and nearly all are ASCII.
  const auto is_ascii = [](char c) { return static_cast<unsigned char>(c) < 0x80; };
  if (std::ranges::all_of(text, is_ascii)) return text.size();
  std::size_t width = 0;
  for (const Character& c : characters(text)) width += c.width;
  return width;
}

std::string cut_middle(std::string_view text, std::size_t width) {
  if (display_width(text) <= width) return std::string(text);
  if (width == 0) return {};
  const auto all = characters(text);
  const std::size_t tail_width = (width - 1) / 2;
  const std::size_t head_width = width - 1 - tail_width;
  std::size_t head = 0;
  for (std::size_t used = 0; head < all.size() && used + all[head].width <= head_width; ++head)
    used += all[head].width;
  std::size_t tail = all.size();
  for (std::size_t used = 0; tail > head && used + all[tail - 1].width <= tail_width; --tail)
    used += all[tail - 1].width;
  const std::size_t head_end = head < all.size() ? all[head].begin : text.size();
  const std::size_t tail_begin = tail < all.size() ? all[tail].begin : text.size();
  return std::string(text.substr(0, head_end)) + "…" + std::string(text.substr(tail_begin));
}

std::string printable_with_colors(std::string_view text) {
  constexpr std::string_view kColors[] = {"\033[0m", "\033[1m", "\033[31m", "\033[32m", "\033[33m"};
  std::string shown;
  while (!text.empty()) {
    const std::string_view piece = text.substr(0, text.find('\033', 1));
    const bool is_color =
        std::ranges::any_of(kColors, [piece](auto color) { return piece.starts_with(color); });
    shown += printable(piece, is_color ? "\n\t\033" : "\n\t");
    text.remove_prefix(piece.size());
  }
  return shown;
}

std::string joined_words(const std::vector<std::string>& words) {
  std::string all;
  for (const std::string& word : words) all.append(all.empty() ? "" : ", ").append(word);
  return all;
}

std::string in_quotes(std::string_view text) {
  return '"' + printable(text) + '"';
}

std::string with_thousands(std::uint64_t number) {
  std::string digits = std::to_string(number);
  for (std::size_t at = digits.size(); at > 3; at -= 3) digits.insert(at - 3, " ");
  return digits;
}

std::string short_duration(double seconds) {
  if (!(seconds >= 0) || seconds > 1e11) return "-";
  const auto whole = static_cast<std::int64_t>(seconds);
  const auto two_units = [whole](std::int64_t large, char name, std::int64_t small, char rest) {
    return std::to_string(whole / large) + name + std::to_string(whole % large / small) + rest;
  };
  if (whole >= 86'400) return two_units(86'400, 'd', 3'600, 'h');
  if (whole >= 3'600) return two_units(3'600, 'h', 60, 'm');
  if (whole >= 60) return two_units(60, 'm', 1, 's');
  if (whole >= 10) return std::to_string(whole) + "s";
  if (seconds >= 1) return goakt::format_fixed(seconds, 1) + "s";
  if (seconds >= 1e-3) return goakt::format_fixed(seconds * 1e3, 1) + "ms";
  return goakt::format_fixed(seconds * 1e6, 0) + "us";
}

std::string fine_duration(double seconds) {
  if (seconds >= 1) return short_duration(seconds);
  if (seconds >= 1e-3) return goakt::format_fixed(seconds * 1e3, 2) + "ms";
  if (seconds >= 1e-6) return goakt::format_fixed(seconds * 1e6, 1) + "us";
  return goakt::format_fixed(std::max(seconds, 0.0) * 1e9, 0) + "ns";
}

std::string short_number(double number) {
  if (!std::isfinite(number)) return "-";
  if (number < 0) return "-" + short_number(-number);
  if (number >= 1000)
    return with_thousands(static_cast<std::uint64_t>(std::min(number, 1e18) + 0.5));
  return goakt::format_fixed(number, number == std::floor(number) ? 0 : number >= 10 ? 1 : 2);
}

std::optional<std::chrono::system_clock::time_point> parse_time(std::string_view text) {
  return goakt::parse_timestamp(text);
}

std::string format_time(std::chrono::system_clock::time_point time) {
  return goakt::format_timestamp(time);
}

}  // namespace goaktctl
