#pragma once

#include "goakt/actor/internal/cell/cell.h"
#include "goakt/actor/message/type.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/activation.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace goakt::internal {

// A serialized copy of a durable grain's state, as it was after the last message that was not
// rolled back. The copy has two uses. A rollback restores the live state from the copy. An audit
// compares the copy with the live state, to detect changes that the runtime was not told about.
// Such a change occurs if the application wrongly keeps the mutable reference that
// Durable::change() returns, and writes through it in a later handler.
//
// An audit must compare the whole state, so a large state is audited less often. Only the thread
// that is running the grain may use this object.
class AcceptedState {
 public:
  // A state up to this size is compared after each message. For a larger one, this is the average
  // number of bytes that a message pays for, apart from the first of each type after a change.
  static constexpr std::size_t kAuditedBytes = 4'096;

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
  void on_change();
  // A handler ends without that. A stray change becomes its `write`, and is an error if the handler
  // is certainly its author. Otherwise it may have been acknowledged, and must be stored.
  Status audit(const MessageType* message, Write& write);
  // Likewise for a handler that is going to wait, but only if it would certainly be the author.
  Status audit_before_wait(const MessageType* message, Write& write) const;
  // The object of the grain stops. Returns true if it has a stray change that must be stored.
  bool audit_at_stop();

 private:
  const MessageType& type() const;
  bool is_audit_due(const MessageType* message) const;
  bool has_stray_change() const;
  // Returns true, and logs it, if the state has changed without change().
  bool log_missed_change() const;

  const Cell& grain_;
  void* live_ = nullptr;
  std::string encoded_;
  bool has_changed_ = false;   // No reference can exist before the first call of change().
  std::uint32_t skipped_ = 0;  // handlers that have ended since the last comparison
  std::vector<const MessageType*> audited_;  // the types of messages since the last change
};

}  // namespace goakt::internal
