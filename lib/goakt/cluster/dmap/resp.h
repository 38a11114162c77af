#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

// The protocol between members and with clients: RESP2, which Redis defines.
namespace goakt::dmap {

// A request: the command and its arguments. The views refer to the received bytes.
using Arguments = std::vector<std::string_view>;

// The largest request and reply that a member accepts, in bytes.
inline constexpr std::size_t kMaxRequest = std::size_t{64} * 1024 * 1024;

// Parses the request with which `bytes` begins: an array of bulk strings, or a line of words.
// Returns the number of its bytes, or 0 if it is incomplete. `arguments` is empty for an empty
// line, to which there is no reply. Error: invalid_argument with the text for append_error(); the
// connection cannot be used further.
GOAKT_INTERNAL_API Result<std::size_t> parse_request(std::string_view bytes, Arguments& arguments);

GOAKT_INTERNAL_API void append_request(std::string& out, const Arguments& arguments);
GOAKT_INTERNAL_API std::string encode_request(std::initializer_list<std::string_view> arguments);

// A reply in the Redis protocol (RESP), which the members of the distributed map speak. Plain
// value.
struct GOAKT_INTERNAL_API Reply {
  enum class Kind : std::uint8_t { simple, error, integer, bulk, null, array };

  Kind kind = Kind::null;
  // Of a simple, error or bulk reply.
  std::string text = {};
  std::int64_t integer = 0;
  std::vector<Reply> items = {};

  bool is_error() const noexcept { return kind == Kind::error; }

  // Returns true for an error that begins with the word `prefix`, for example "KEYFOUND".
  bool is_error(std::string_view prefix) const noexcept;

  bool operator==(const Reply&) const = default;
};

// Parses the reply with which `bytes` begins. Returns the number of its bytes, or 0 if it is
// incomplete. Error: invalid_response.
GOAKT_INTERNAL_API Result<std::size_t> parse_reply(std::string_view bytes, Reply& reply);

// These append a reply to `out`. Line breaks in simple strings and errors become spaces.
GOAKT_INTERNAL_API void append_simple(std::string& out, std::string_view text);
GOAKT_INTERNAL_API void append_error(std::string& out, std::string_view text);
GOAKT_INTERNAL_API void append_integer(std::string& out, std::int64_t value);
GOAKT_INTERNAL_API void append_bulk(std::string& out, std::string_view bytes);
GOAKT_INTERNAL_API void append_null(std::string& out);
// The items follow.
GOAKT_INTERNAL_API void append_array(std::string& out, std::size_t size);
GOAKT_INTERNAL_API void append_reply(std::string& out, const Reply& reply);

}  // namespace goakt::dmap
