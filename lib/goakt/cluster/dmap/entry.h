#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::dmap {

// The longest key. Olric has one byte for its length, and real members crash if it is exceeded.
inline constexpr std::size_t kMaxKey = 255;

// An entry of the distributed map, as members store and exchange it. It does not own its data, but
// points into the buffer from which it was decoded.
struct GOAKT_INTERNAL_API Entry {
  std::string_view key = {};
  // When the entry expires, in milliseconds since 1970. 0: never.
  std::int64_t expiry = 0;
  // When the entry was written, in nanoseconds since 1970. Of several copies, the latest one
  // counts.
  std::int64_t timestamp = 0;
  // Only for the member that stores the entry.
  std::int64_t last_access = 0;
  std::string_view value = {};

  // Parses exactly one entry. Returns nothing if a length does not match the number of bytes.
  static std::optional<Entry> decode(std::string_view bytes);
  // Parses the entry with which `bytes` begins, which may be followed by others.
  static std::optional<Entry> decode_first(std::string_view bytes);

  // The number of bytes that append_to() writes.
  std::size_t size() const noexcept { return 29 + key.size() + value.size(); }

  // The key must not exceed kMaxKey.
  void append_to(std::string& out) const;
  std::string encode() const;

  bool is_expired(WallTime now) const noexcept;

  // Returns a hash of everything but `last_access`. The checksum of several entries is the sum of
  // theirs, so it can follow each change, and does not depend on their order.
  std::uint64_t checksum() const noexcept;

  bool operator==(const Entry&) const = default;
};

}  // namespace goakt::dmap
