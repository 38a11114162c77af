#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/message/type.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/activation.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>

namespace goakt::internal {

// A serialized copy of a durable grain's state, as it was after the last message that was not
// rolled back. The copy has two uses. A rollback restores the live state from the copy. An audit
// compares the copy with the live state, to detect changes that the runtime was not told about.
// Such a change occurs if the application wrongly keeps the mutable reference that
// Durable::change() returns, and writes through it in a later handler.
//
// Nothing but a comparison of the whole state can find such a write, so every handler that does not
// call change() pays for one, once the object has handed out a reference. Only the thread that is
// running the grain may use this object.
class AcceptedState {
 public:
  // What a handler has done to the live state.
  enum class Write : std::uint8_t { none, changed, erased };

  explicit AcceptedState(const Cell& grain) : grain_(grain) {}

  std::size_t size() const { return encoded_.size(); }

  // Sets `live`, the state in a new object of the grain, which the other functions then use. If the
  // stored state has another type, `upgrade` must set it. Errors: its own, and state_unreadable.
  Status restore(void* live, const storage::Value& stored, const std::function<Status()>& upgrade);
  // Returns the live state as it would be stored. Errors: state_too_large, invalid_argument.
  Result<storage::Value> encode(Write write) const;
  // Accepts that value as the state of `changes`, and adds its index entries to them. Error:
  // state_too_large.
  Status accept(storage::Transaction& changes);
  void roll_back();

  // -- The audit

  // A handler has got the state for writing.
  void on_change() { has_lent_reference_ = true; }

  // Call it before the output of a handler leaves. If the handler has changed the state although
  // its `write` is none, this corrects `write`, and fails with invalid_argument.
  Status audit(Write& write) const;

  // The object of the grain stops, and its references end with it.
  void on_stop() { has_lent_reference_ = false; }

 private:
  const MessageType& type() const;
  bool has_stray_change() const;

  const Cell& grain_;
  void* live_ = nullptr;
  std::string encoded_;
  bool has_lent_reference_ = false;
};

}  // namespace goakt::internal
