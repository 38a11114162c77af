#include "goakt/durable/transactions/accepted_state.h"

#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/handler_error.h"
#include "goakt/durable/query/index_set.h"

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

Status AcceptedState::audit(Write& write) const {
  if (write != Write::none || !has_lent_reference_ || !has_stray_change()) return {};
  write = Write::changed;
  return unexpected(stray_change());
}

// Requires that the live object has encoded the accepted state, which holds after a commit of the
// state and after a rollback.
bool AcceptedState::has_stray_change() const {
  thread_local std::string bytes;  // Spares each read an allocation.
  return !type().codec->serialize(live_, bytes) || bytes != encoded_;
}

}  // namespace goakt::internal
