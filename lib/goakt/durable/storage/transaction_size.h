#pragma once

#include <cstddef>

namespace goakt::storage {

// The size of a database transaction, measured in bytes and in effects. An effect is an operation
// that accompanies the write of a state, such as storing a durable message (see Effect). Both
// measures are limited, because a larger transaction takes longer, and other grains may have to
// wait for it. Plain value.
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
