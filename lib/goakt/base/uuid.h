#pragma once

#include "goakt/base/export.h"
#include "goakt/base/random.h"

#include <chrono>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {

// A UUID, stored as 16 bytes. All bits zero means "none". Immutable value.
class Uuid {
 public:
  constexpr Uuid() = default;

  // Takes the first and the last 8 bytes as big-endian numbers.
  constexpr Uuid(std::uint64_t high, std::uint64_t low) noexcept : high_(high), low_(low) {}

  // Returns a random UUID (version 4).
  static constexpr Uuid random(Rng& rng) noexcept {
    return Uuid((rng() & 0xffffffffffff0fff) | 0x4000, (rng() >> 2) | 0x8000000000000000);
  }

  // The same with the generator of this thread.
  static Uuid random() noexcept { return random(Rng::local()); }

  // Parses the text form, 36 characters in either case, of any version.
  GOAKT_INTERNAL_API static std::optional<Uuid> parse(std::string_view text) noexcept;

  // Returns for example "9f3c1f0e-7a51-4a8e-9c1d-2b9f4f6f0c11", or "" for "none".
  GOAKT_INTERNAL_API std::string to_string() const;

  // Returns true if all bits are zero.
  constexpr bool is_none() const noexcept { return (high_ | low_) == 0; }

  // The first 8 bytes.
  constexpr std::uint64_t high() const noexcept { return high_; }

  // The last 8 bytes.
  constexpr std::uint64_t low() const noexcept { return low_; }

  friend constexpr auto operator<=>(const Uuid&, const Uuid&) = default;

 private:
  std::uint64_t high_ = 0;
  std::uint64_t low_ = 0;
};

// Returns a ULID: 26 characters for 48 bits of time in milliseconds and 80 random bits. ULIDs sort
// by time. Used for requests, idempotency keys and operations. Not for secrets.
GOAKT_INTERNAL_API std::string make_ulid(std::chrono::system_clock::time_point now, Rng& rng);

// The same with the current time and the generator of this thread.
inline std::string make_ulid() {
  return make_ulid(std::chrono::system_clock::now(), Rng::local());
}

}  // namespace goakt
