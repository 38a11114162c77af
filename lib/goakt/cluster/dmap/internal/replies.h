#pragma once

#include "goakt/base/result.h"
#include "goakt/base/text.h"
#include "goakt/cluster/dmap/resp.h"

#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>
#include <system_error>

namespace goakt::dmap::internal {

// The reply of a member that does not own the partition, to a command for the owner only.
inline constexpr std::string_view kNotOwner = "NOTOWNER another member owns the partition";

// The reply of a member that does not have all entries of a partition, or does not own it, yet.
inline constexpr std::string_view kIncomplete = "INCOMPLETE the partition is being collected";

// The reply of the coordinator to a member that wants to leave, if all others do, too.
inline constexpr std::string_view kNoSuccessor = "NOSUCCESSOR all members are about to leave";

// The reply to a write for which Core::has_room returns false.
inline constexpr std::string_view kMapFull =
    "INVALIDARGUMENT the distributed map is full; raise cluster.max-map-size";

// Makes an error with the text that a client or member gets.
inline tl::unexpected<Error> reply_error(std::string text) {
  return fail(ErrorCode::invalid_argument, std::move(text));
}

// Returns the reply to a command with too few or too many arguments.
inline tl::unexpected<Error> wrong_arguments(const Arguments& arguments) {
  std::string text;
  for (const std::string_view argument : arguments)
    text.append(text.empty() ? "" : " ").append(argument);
  return reply_error("ERR wrong number of arguments for '" + lower_case(text) + "' command");
}

// Returns true if a member does not know the command, as those written in Go do not know private
// ones.
inline bool is_unknown_command(const Reply& reply) {
  return reply.is_error() && reply.text.starts_with("ERR unknown command");
}

// Parses an option that counts only if it is the single argument after the required ones.
inline Result<bool> parse_flag(const Arguments& arguments, std::size_t required,
                               std::string_view flag) {
  if (arguments.size() != required + 1) return false;
  if (arguments[required] == flag) return true;
  return reply_error("INVALIDARGUMENT invalid argument: " + std::string(arguments[required]));
}

// Parses a whole number. Errors have the texts of Go, whose function for that type of number is
// called `function`.
template <class Number>
Result<Number> parse_number(std::string_view text, const char* function) {
  Number value{};
  const std::string_view digits = text.starts_with('+') ? text.substr(1) : text;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  const bool is_whole = !digits.empty() && end == digits.data() + digits.size();
  if (is_whole && error == std::errc()) return value;
  const bool is_too_large = is_whole && error == std::errc::result_out_of_range;
  return reply_error(std::string("ERR strconv.") + function + ": parsing \"" + std::string(text) +
                     "\": " + (is_too_large ? "value out of range" : "invalid syntax"));
}

}  // namespace goakt::dmap::internal
