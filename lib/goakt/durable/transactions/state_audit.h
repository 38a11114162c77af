#pragma once

#include "goakt/actor/message/type.h"

#include <algorithm>
#include <cstddef>
#include <vector>

namespace goakt::internal {

// Decides when the state of a durable actor is compared with the accepted one, to find a write
// through a reference that was kept from change(). Only a comparison of the whole state can find
// it, so that of a large state is rationed.
class StateAudit {
 public:
  // A state up to this size is compared after each message. For a larger one, this is the average
  // number of bytes that a message pays for, apart from the first of each type after a change.
  static constexpr std::size_t kBytesPerMessage = 4'096;

  // For a handler that has not called change(). `size` is that of the encoded state.
  bool is_due(const MessageType* message, std::size_t size) const {
    return has_changed_ && (size <= (skipped_ + 1) * kBytesPerMessage || !was_compared(message));
  }

  // Returns true if a handler has ended without a comparison since the last one.
  bool is_behind() const { return skipped_ != 0; }

  // A handler has got the state for writing.
  void on_change() {
    has_changed_ = true;
    skipped_ = 0;
    compared_.clear();
  }

  // A handler has ended without a call of change().
  void on_read(const MessageType* message, bool is_compared) {
    if (!has_changed_) return;
    skipped_ = is_compared ? 0 : skipped_ + 1;
    if (!was_compared(message)) compared_.push_back(message);
  }

 private:
  bool was_compared(const MessageType* message) const {
    return std::ranges::find(compared_, message) != compared_.end();
  }

  // No reference to the state can exist before the first call of change().
  bool has_changed_ = false;
  std::size_t skipped_ = 0;
  std::vector<const MessageType*> compared_;  // the types of messages since the last change
};

}  // namespace goakt::internal
