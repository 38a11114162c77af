#pragma once

#include "goakt/base/formats/big_endian.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/buffer.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

// The numbers and texts in the bodies of frames.
namespace goakt::duplex {

inline tl::unexpected<Error> malformed(std::string why) {
  return fail(ErrorCode::invalid_remote_message, std::move(why));
}

inline void append_varint(wire::Buffer& out, std::uint64_t number) {
  for (; number >= 0x80; number >>= 7) *out.extend(1) = static_cast<char>(number | 0x80);
  *out.extend(1) = static_cast<char>(number);
}

// Appends the length as a varint, and the bytes.
inline void append_text(wire::Buffer& out, std::string_view text) {
  append_varint(out, text.size());
  out.append(text);
}

// Reads the fields of a frame's body in sequence. After one read has failed, all further reads
// return 0 or an empty view, so a parser needs to check is_valid() only once, at its end.
class Cursor {
 public:
  explicit Cursor(std::string_view bytes) : rest_(bytes) {}

  bool is_valid() const noexcept { return is_valid_; }

  // Returns true if all bytes have been read, and no read has failed.
  bool is_complete() const noexcept { return is_valid_ && rest_.empty(); }

  std::string_view rest() const noexcept { return rest_; }

  std::string_view bytes(std::uint64_t count) noexcept {
    if (count > rest_.size()) return invalidate(), std::string_view();
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(count);
    return taken;
  }

  template <class T>
  T big_endian() noexcept {
    const std::string_view taken = bytes(sizeof(T));
    return taken.empty() ? T{} : load_big_endian<T>(taken.data());
  }

  std::uint64_t varint() noexcept {
    std::uint64_t number = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
      const std::uint64_t byte = big_endian<std::uint8_t>();
      if (!is_valid_ || (shift == 63 && byte > 1)) break;
      number |= (byte & 0x7f) << shift;
      if (byte < 0x80) return number;
    }
    invalidate();
    return 0;
  }

  std::string_view text() noexcept { return bytes(varint()); }

  void invalidate() noexcept {
    is_valid_ = false;
    rest_ = {};
  }

 private:
  std::string_view rest_;
  bool is_valid_ = true;
};

}  // namespace goakt::duplex
