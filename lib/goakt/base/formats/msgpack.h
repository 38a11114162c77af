#pragma once

#include "goakt/base/export.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

// A reader and a writer for MessagePack. The reader accepts all formats and is safe for untrusted
// input: it does not recurse, and does not allocate memory for lengths that the input claims. The
// writer produces the same bytes as HashiCorp's library, which memberlist uses.
namespace goakt::msgpack {

enum class Type : std::uint8_t {
  nil,
  boolean,
  positive,
  negative,
  real,
  bytes,
  array,
  map,
  extension
};

struct Token {
  Type type = Type::nil;
  // The value of a number or boolean (negative numbers in two's complement, reals as their bits),
  // or the number of elements of an array or map.
  std::uint64_t number = 0;
  // The content of bytes and extensions. Refers to the reader's input.
  std::string_view bytes = {};
};

// Reads MessagePack token by token. The input must outlive the reader and its tokens.
class GOAKT_INTERNAL_API Reader {
 public:
  explicit Reader(std::string_view input) noexcept : input_(input) {}

  // Returns the next value. The elements of an array or map follow as further tokens. Returns
  // nothing if the input ends too early, see needed(), or is not MessagePack.
  std::optional<Token> next() noexcept;
  // Skips the next value with all its elements. Returns false if it is invalid or has more than 64
  // levels.
  bool skip() noexcept;

  std::size_t position() const noexcept { return at_; }

  std::string_view rest() const noexcept { return input_.substr(at_); }

  // After a failure: the minimum length of the input that is required to continue, or 0 if the
  // input is invalid.
  std::size_t needed() const noexcept { return needed_; }

 private:
  std::optional<std::uint64_t> big_endian(std::size_t bytes) noexcept;
  std::optional<Token> blob(Type type, std::optional<std::uint64_t> length) noexcept;
  std::optional<Token> container(Type type, std::optional<std::uint64_t> count) noexcept;
  bool has(std::uint64_t bytes) noexcept;

  std::string_view input_;
  std::size_t at_ = 0;
  std::size_t needed_ = 0;
};

// Appends MessagePack values to a string. It uses the old specification, which has one format for
// both strings and bytes, and lacks the formats str8 and bin.
class GOAKT_INTERNAL_API Writer {
 public:
  explicit Writer(std::string& out) noexcept : out_(out) {}

  void nil();
  void boolean(bool value);
  void map(std::uint32_t count);
  void array(std::uint32_t count);
  void raw(std::string_view bytes);
  // Uses the shortest unsigned format.
  void number(std::uint64_t value);
  // Uses the shortest signed format, also for positive values above 127, as the Go library does for
  // int.
  void signed_number(std::int64_t value);

 private:
  void head(std::uint8_t byte, std::uint64_t value, std::size_t bytes);

  std::string& out_;
};

}  // namespace goakt::msgpack
