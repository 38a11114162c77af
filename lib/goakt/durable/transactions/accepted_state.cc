#include "goakt/durable/transactions/accepted_state.h"

#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/handler_error.h"
#include "goakt/durable/query/index_set.h"

#include <algorithm>

namespace goakt::internal {

namespace {

Error stray_change() {
  return Error(ErrorCode::invalid_argument,
               "the state was changed through a reference that was kept from an earlier change(); "
               "call change() in each handler that writes");
}

}  // namespace

const MessageType& AcceptedState::type() const {
  return *grain_kind_of(grain_).durable->state;
}

Status AcceptedState::restore(void* live, const storage::Value& stored,
                              const std::function<Status()>& upgrade) {
  live_ = live;
  if (stored.type.empty() || stored.type == type().name) {
    encoded_ = std::string(stored.bytes);  // Releases the memory of a larger state.
    if (type().codec->parse(live, encoded_)) return {};
    return fail(ErrorCode::state_unreadable, "its bytes are corrupt");
  }
  GOAKT_CHECK(upgrade());
  if (type().codec->serialize(live, encoded_)) return {};
  return fail(ErrorCode::state_unreadable, "the result of upgrade() cannot be encoded");
}

Result<storage::Value> AcceptedState::encode(Write write) const {
  storage::Value state;
  if (constexpr ErrorCode kCode = ErrorCode::state_too_large;
      !type().codec->serialize(live_, state.bytes))
    return fail(kCode, std::string(error_text(kCode)) + ": it cannot be encoded");
  // Protobuf writes some values that it refuses to read. The actor could never start again. The
  // test uses another object, so that pointers into the state stay valid.
  GOAKT_TRY(Message copy, Message::of_type(type()));
  if (!type().codec->parse(copy.mutable_value(), state.bytes))
    return unexpected(mark_handler_error(
        Error(ErrorCode::invalid_argument,
              "the state has a string that is not UTF-8, or is nested too deeply")));
  // A handler can write after erase() through an earlier reference.
  if (write == Write::changed || !state.bytes.empty()) state.type = type().name;
  return state;
}

Status AcceptedState::accept(storage::Transaction& changes) {
  if (!changes.state->type.empty()) {
    GOAKT_TRY(changes.indexed, grain_kind_of(grain_).indexes->entries_of_change(live_, encoded_));
  }
  encoded_ = changes.state->bytes;
  return {};
}

void AcceptedState::roll_back() {
  const WireCodec& codec = *type().codec;
  // The entries of a map have a new order now, which has_stray_change() must not take for a change.
  if (codec.parse(live_, encoded_)) static_cast<void>(codec.serialize(live_, encoded_));
}

// -- The audit

void AcceptedState::on_change() {
  log_missed_change();  // From here on it would pass for a write of this handler.
  has_changed_ = true;
  skipped_ = 0;
  audited_.clear();
}

Status AcceptedState::audit(const MessageType* message, Write& write) {
  if (!has_changed_) return {};
  const bool is_due = is_audit_due(message);
  if (is_due && has_stray_change()) {
    write = Write::changed;
    if (skipped_ == 0) return unexpected(stray_change());
    on_change();
    return {};
  }
  skipped_ = is_due ? 0 : skipped_ + 1;
  if (std::ranges::count(audited_, message) == 0) audited_.push_back(message);
  return {};
}

Status AcceptedState::audit_before_wait(const MessageType* message, Write& write) const {
  if (!has_changed_ || skipped_ != 0 || !is_audit_due(message) || !has_stray_change()) return {};
  write = Write::changed;
  return unexpected(stray_change());
}

bool AcceptedState::audit_at_stop() {
  const bool has_missed = log_missed_change();
  has_changed_ = false;
  skipped_ = 0;
  audited_.clear();
  return has_missed;
}

bool AcceptedState::is_audit_due(const MessageType* message) const {
  return size() <= (skipped_ + 1) * kAuditedBytes || std::ranges::count(audited_, message) == 0;
}

// Requires that the live object has encoded the accepted state, which holds after a commit of the
// state and after a rollback.
bool AcceptedState::has_stray_change() const {
  thread_local std::string bytes;  // Spares each read an allocation.
  return !type().codec->serialize(live_, bytes) || bytes != encoded_;
}

// Returns true if a handler that was not audited may have made a stray change, and there is one.
bool AcceptedState::log_missed_change() const {
  if (skipped_ == 0 || !has_stray_change()) return false;
  grain_.system->options.logger.log(
      LogLevel::error, "a durable grain has modified its state without calling change()",
      stray_change(), {{"actor", grain_id_of(grain_).text()}});
  return true;
}

}  // namespace goakt::internal
