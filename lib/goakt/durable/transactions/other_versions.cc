#include "goakt/actor/grains/grain_admission.h"
#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/grains/newer_member.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/internal/supervision.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/context.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/transactions/durability.h"
#include "goakt/durable/transactions/durable_grains.h"

#include <string>
#include <utility>

// What a durable grain does with the states and messages that another version of the application
// has stored.

namespace goakt::internal {

namespace {

bool has_handler_for(const Cell& grain, const Message& message) {
  if (grain.behaviour->find(&message.type()) != nullptr) return true;
  return !message.is<UnknownMessage>() && kind_handles(grain_kind_of(grain), message.type_name());
}

}  // namespace

void Durability::on_unreadable_state(std::string reason) {
  if (check_newer_member_is_ready(cell_, {})) return leave_for_newer_member(cell_, {});
  System& system = *cell_.system;
  static_cast<DurableGrains&>(*system.hooks.durability)
      .last_unreadable.set({system.clock.now(), id_, std::move(reason)});
}

Result<Message> DueMessages::read_stored(storage::MessageBody body) {
  Cell& cell = grain_.cell;
  const auto& [type, bytes] = body.message;
  Result<Message> message = Message::parse(type, bytes);
  if (message ? is_for_newer_member(cell, *message) : has_newer_member(cell, type)) {
    GOAKT_CHECK(check_newer_member_is_ready(cell, type));
    leave_for_newer_member(cell, type);
    return Message();
  }
  if (!message || !has_handler_for(cell, *message)) {
    // Without a conversion, the message fails for its own reason.
    Result<Message> upgraded = grain_.host.upgrade_stored(body.message);
    if (upgraded || upgraded.error().code() != ErrorCode::unhandled) message = std::move(upgraded);
  }
  if (!message) return message;
  return std::move(*message)
      .with_attributes({.http_request_id = body.http_request_id})
      .with_context(body.context.empty() ? ContextRef() : make_context(std::move(body.context)));
}

Result<Message> Durability::upgrade_stored(const storage::Value& stored) {
  try {
    GOAKT_TRY(Message upgraded, object().convert_message(stored.type, stored.bytes));
    if (!upgraded)
      return fail(ErrorCode::invalid_message, "upgrade_message() has returned nothing");
    return upgraded;
  } catch (...) {
    return unexpected(current_exception_error("upgrade_message"));
  }
}

}  // namespace goakt::internal
