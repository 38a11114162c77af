#include "goakt/actor/ask_future.h"

#include "goakt/actor/internal/ask.h"
#include "goakt/actor/internal/delivery.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/system.h"
#include "goakt/base/checked_time.h"

#include <algorithm>
#include <utility>

namespace goakt {

using internal::ReplySlot;

Result<AskFuture> AskFuture::ask(const ActorSystem& facade, RefView to, Message message,
                                 std::chrono::nanoseconds timeout) {
  internal::System& system = internal::System::of(facade);
  if (!message) return fail(ErrorCode::invalid_message);
  // As a reply, these errors would leave open whether a handler has begun.
  if (to.grain() != nullptr && !system.running())
    return fail(system.state < internal::System::State::running
                    ? ErrorCode::actor_system_not_started
                    : ErrorCode::system_shutting_down);
  GOAKT_TRY(ReplySlot* const slot, internal::open_blocking_ask(system, *message.get(), timeout));
  AskFuture pending(system, *slot, to, std::string(message.type_name()), timeout);
  Status sent = internal::deliver(system, to, message.release());
  if (!sent && to.grain() == nullptr) return unexpected(std::move(sent).error());
  return pending;
}

Result<AskFuture> AskFuture::ask(const Pid& to, Message message, std::chrono::nanoseconds timeout) {
  if (!to) return fail(ErrorCode::undefined_actor);
  return ask(*to.system(), to, std::move(message), timeout);
}

AskFuture::AskFuture(internal::System& system, ReplySlot& slot, RefView to, std::string type,
                     std::chrono::nanoseconds timeout)
    : system_(&system),
      slot_(&slot),
      to_(to),
      type_(std::move(type)),
      timeout_(timeout),
      deadline_(time_after(system.clock.now(), timeout)) {}

void AskFuture::DropSlot::operator()(ReplySlot* slot) const noexcept {
  internal::drop_slot(*slot);
}

bool AskFuture::ready() const {
  return slot_ == nullptr ||
         ReplySlot::state_of(slot_->word.load(std::memory_order_acquire)) == ReplySlot::done;
}

Result<Message> AskFuture::get() {
  if (slot_ == nullptr)
    return fail(ErrorCode::invalid_argument, "the reply has already been fetched");
  const Duration left = std::max(deadline_ - system_->clock.now(), Duration::zero());
  return internal::await_reply(*system_, *slot_.release(), to_, type_, timeout_, left);
}

}  // namespace goakt
