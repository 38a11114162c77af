#pragma once

#include "goakt/base/export.h"

#include <array>
#include <cstdint>
#include <limits>

namespace goakt {

// The random number generator xoshiro256**. The same seed always gives the same numbers, which
// makes tests and simulations repeatable. Do not use it for secrets. Not thread-safe. Satisfies
// UniformRandomBitGenerator, so it works with <random>.
class Rng {
 public:
  // The type of the numbers.
  using result_type = std::uint64_t;

  // Any seed is valid, including 0.
  explicit constexpr Rng(std::uint64_t seed) noexcept {
    // Expand the seed with splitmix64, as the authors of xoshiro recommend: similar seeds then give
    // unrelated sequences.
    for (auto& word : state_) {
      seed += 0x9e3779b97f4a7c15;
      std::uint64_t z = seed;
      z = (z ^ (z >> 30)) * 0xbf58476d1ce4e5b9;
      z = (z ^ (z >> 27)) * 0x94d049bb133111eb;
      word = z ^ (z >> 31);
    }
  }

  // Returns the generator of this thread, which has a random seed.
  GOAKT_API static Rng& local() noexcept;
  // Returns a random seed from the kernel.
  GOAKT_API static std::uint64_t entropy() noexcept;

  // The smallest number that the generator returns.
  static constexpr std::uint64_t min() noexcept { return 0; }

  // The largest one.
  static constexpr std::uint64_t max() noexcept {
    return std::numeric_limits<std::uint64_t>::max();
  }

  // Returns the next number.
  constexpr std::uint64_t operator()() noexcept {
    const std::uint64_t result = rotate(state_[1] * 5, 7) * 9;
    const std::uint64_t t = state_[1] << 17;
    state_[2] ^= state_[0];
    state_[3] ^= state_[1];
    state_[1] ^= state_[2];
    state_[0] ^= state_[3];
    state_[2] ^= t;
    state_[3] = rotate(state_[3], 45);
    return result;
  }

  // Returns a uniformly distributed number in [0, bound), or 0 if `bound` is 0. The bias of the
  // multiplication is less than 2^-64 * bound.
  constexpr std::uint64_t below(std::uint64_t bound) noexcept {
    __extension__ using Wide = unsigned __int128;
    return static_cast<std::uint64_t>((Wide{(*this)()} * bound) >> 64);
  }

  // Returns a uniformly distributed number in [0, 1).
  constexpr double uniform() noexcept { return static_cast<double>((*this)() >> 11) * 0x1p-53; }

  // Returns true with the given probability.
  constexpr bool chance(double probability) noexcept { return uniform() < probability; }

 private:
  static constexpr std::uint64_t rotate(std::uint64_t x, int by) noexcept {
    return (x << by) | (x >> (64 - by));
  }

  std::array<std::uint64_t, 4> state_{};
};

}  // namespace goakt
