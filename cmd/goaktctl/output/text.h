#pragma once

#include "goakt/base/formats/safe_text.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goaktctl {

// The number of terminal columns that the text occupies. Wide East Asian characters occupy two.
std::size_t display_width(std::string_view text);

// Shortens the text to `width` columns in its middle, because the ends of a name distinguish it
// from others: "order-se…-0042".
std::string cut_middle(std::string_view text, std::size_t width);

// The writers of stdout and stderr apply this to everything but line feeds and tabs. Apply it to a
// foreign value that must stay on its line.
using goakt::printable;
// The printable text with its line feeds, its tabs and the colors that tables use.
std::string printable_with_colors(std::string_view text);
// The printable text in double quotes, for values in error messages.
std::string in_quotes(std::string_view text);
// Returns "ready, exists, gone".
std::string joined_words(const std::vector<std::string>& words);

// Formats 1204 as "1 204".
std::string with_thousands(std::uint64_t number);

// "3d4h", "2h14m", "3m12s", "12s", "1.8ms", "420us".
std::string short_duration(double seconds);
// Like short_duration, with more digits below a second: "1.83ms", "412ns".
std::string fine_duration(double seconds);

// Formats 81.234 as "81.2" and 12041.9 as "12 042", to save room in tables.
std::string short_number(double number);

// Parses and formats RFC 3339 times in UTC: "2026-01-02T03:04:05.678Z". The fraction is optional.
std::optional<std::chrono::system_clock::time_point> parse_time(std::string_view text);
std::string format_time(std::chrono::system_clock::time_point time);

}  // namespace goaktctl
