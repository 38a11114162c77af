#pragma once

#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"

#include <cstdint>
#include <optional>
#include <string_view>

namespace goakt::server {

// Adds the parameters "a=b&c" to the request. Text with an invalid escape stays as it is.
void add_query(std::string_view text, Request& request);

// Returns nothing unless the whole text is a decimal integer.
std::optional<std::int64_t> parse_integer(std::string_view text);
// A query parameter that is an integer, or `otherwise` if it is absent. Error: invalid_argument if
// it is not a number from `min` to `max`.
OrProblem<std::int64_t> query_number(const Request& request, std::string_view key,
                                     std::int64_t otherwise, std::int64_t min, std::int64_t max);
// The same for a header that is a number of milliseconds.
OrProblem<std::int64_t> header_milliseconds(const Request& request, std::string_view name,
                                            std::int64_t otherwise, std::int64_t min,
                                            std::int64_t max);
// Returns true for "key", "key=true" and "key=1".
bool query_flag(const Request& request, std::string_view key);

}  // namespace goakt::server
