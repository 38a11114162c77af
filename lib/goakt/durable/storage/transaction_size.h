#pragma once

#include <cstddef>

namespace goakt::storage {

// What a transaction writes. Its duration grows with both numbers, and other actors may have to
// wait for its end. Plain value.
struct TransactionSize {
  // Neither the messages of one actor nor the saves of several are combined beyond these.
  static constexpr std::size_t kMaxBytes = 4 << 20;
  static constexpr std::size_t kMaxEffects = 4'096;
  // The changes of one message cannot be split. Options::max_size limits their bytes.
  static constexpr std::size_t kMaxEffectsOfMessage = 32'768;

  std::size_t bytes = 0;
  std::size_t effects = 0;

  bool is_full() const { return bytes >= kMaxBytes || effects >= kMaxEffects; }

  TransactionSize operator+(const TransactionSize& other) const {
    return {bytes + other.bytes, effects + other.effects};
  }
};

}  // namespace goakt::storage
