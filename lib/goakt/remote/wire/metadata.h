#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

namespace goakt {
class ContextRef;
struct MessageAttributes;
struct MessageContext;
}  // namespace goakt

namespace goakt::wire {

// A header, such as a trace id, that is sent to another node along with a message or a request. As
// in HTTP, keys are case-insensitive.
struct Header {
  std::string_view key;
  std::string_view value;

  friend bool operator==(const Header&, const Header&) = default;
};

// Returns the last header with the key, or null.
GOAKT_INTERNAL_API const Header* find_header(std::span<const Header> headers, std::string_view key);

// Converts headers to a message's context, with keys in lower case, and back. Without headers, the
// context is null. The returned headers are views into the context, and include its
// attributes.
GOAKT_INTERNAL_API ContextRef context_of(std::span<const Header> headers);
GOAKT_INTERNAL_API std::vector<Header> headers_of(const MessageContext* context);

// The header that carries MessageAttributes::caller. Only this spelling counts. GoAkt capitalizes
// the keys of the headers that it propagates, so they never assert a caller.
inline constexpr std::string_view kCallerHeader = "goaktd-caller";

// Returns true for the headers that carry attributes, in any case. They are no values of a context,
// so a value can never turn into an attribute on the next node.
GOAKT_INTERNAL_API bool is_attribute_header(std::string_view key);
// Error: invalid_argument for a malformed caller.
GOAKT_INTERNAL_API Result<MessageAttributes> attributes_of(std::span<const Header> headers);

// The metadata block of a remoting request. It holds the request's headers, and the time that
// remains until its deadline. The deadline is sent as a duration, because the clocks of two nodes
// differ. A negative duration means that the deadline had already passed when the request was sent.
//
//   u16 count | count * (u16 length, key, u16 length, value) | i64 remaining nanoseconds, 0 = none
//
// The headers are string views. After parse(), they point into the parsed block. For write(), they
// point into the caller's strings.
struct GOAKT_INTERNAL_API Metadata {
  std::vector<Header> headers;
  std::optional<std::chrono::nanoseconds> remaining;

  // Ignores bytes after the end of the block. Error: invalid_remote_message.
  [[nodiscard]] static Result<Metadata> parse(std::string_view block);

  // Returns the size of the block in bytes. Error: invalid_argument if there are more than 65535
  // headers, or if a key or value is longer than 65535 bytes.
  [[nodiscard]] Result<std::size_t> size() const;

  // Writes size() bytes to `to` and returns a pointer to their end.
  char* write(char* to) const noexcept;

  // Replaces the remaining time, by at least a nanosecond, in a written block that ends at `end`.
  static void set_remaining(char* end, std::chrono::nanoseconds remaining) noexcept;
};

}  // namespace goakt::wire
