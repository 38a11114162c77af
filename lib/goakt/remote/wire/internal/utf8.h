#pragma once

#include "goakt/remote/wire/protobuf_compat.h"

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

// A check for valid UTF-8, which protobuf requires of all text. It is fast for ASCII, because
// nearly all text in frames is ASCII.
namespace goakt::wire::internal {

// The characters that are checked at once.
using CharBlock = std::uint8_t __attribute__((vector_size(16)));

inline CharBlock load_block(const char* from) {
  CharBlock block;
  std::memcpy(&block, from, sizeof block);
  return block;
}

inline bool is_ascii(CharBlock block) {
  std::uint64_t halves[2];
  std::memcpy(halves, &block, sizeof halves);
  return ((halves[0] | halves[1]) & 0x8080'8080'8080'8080) == 0;
}

[[gnu::always_inline]] inline bool is_utf8(std::string_view text) {
  CharBlock block{};
  if (text.size() < sizeof block) {
    for (const char c : text) block[0] |= static_cast<unsigned char>(c);
  } else {
    const char* const last = text.data() + text.size() - sizeof block;
    for (const char* at = text.data(); at < last; at += sizeof block) block |= load_block(at);
    block |= load_block(last);
  }
  if (is_ascii(block)) return true;
  return protobuf_compat::is_utf8(text);
}

}  // namespace goakt::wire::internal
