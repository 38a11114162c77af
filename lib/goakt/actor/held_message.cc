#include "goakt/actor/held_message.h"

#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/receive_access.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/base/handler_error.h"

#include <utility>

namespace goakt {

using internal::ReceiveAccess;

namespace {

// Returns 0 if the message is no ask.
std::uint64_t ask_of(const Message& message) {
  if (!message) return 0;
  const std::uint64_t origin = message.get()->origin;
  return internal::origin_kind(origin) == internal::OriginKind::slot ? origin : 0;
}

}  // namespace

HeldMessage::HeldMessage(ReceiveContext& ctx) : sender_(ctx.sender()) {
  if (internal::this_thread.gate != nullptr)
    throw Error(ErrorCode::invalid_argument, "a durable actor cannot hold a message");
  message_ = Message(std::exchange(ReceiveAccess::envelope(ctx), nullptr));
  ReceiveAccess::outcome(ctx) |= ReceiveAccess::kTaken | ReceiveAccess::kAnswered;
}

HeldMessage::~HeldMessage() {
  if (const std::uint64_t ask = ask_of(message_))
    internal::complete_with_error(ask, Error(ErrorCode::no_reply));
}

bool HeldMessage::is_open() const {
  const std::uint64_t ask = ask_of(message_);
  return ask != 0 && internal::is_waiting(ask);
}

bool HeldMessage::reject(Error error) {
  const std::uint64_t ask = ask_of(message_);
  return ask != 0 && internal::complete_with_error(ask, mark_handler_error(std::move(error)));
}

bool HeldMessage::send_reply(Message reply) {
  const std::uint64_t ask = ask_of(message_);
  return ask != 0 && internal::complete(ask, reply.release());
}

}  // namespace goakt
