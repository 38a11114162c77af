#include "goakt/actor/durability/durability.h"
#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/state/message_body.h"

#include <cstddef>
#include <cstdint>
#include <utility>
#include <variant>
#include <vector>

// How a durable actor handles the durable messages and reminders that it fetches from the database.

namespace goakt::internal {

// -- Wake-ups

void Durability::wake(std::uint64_t origin) {
  std::erase_if(wake_ups_, [](std::uint64_t earlier) { return !is_waiting(earlier); });
  if (origin_kind(origin) == OriginKind::slot) wake_ups_.push_back(origin);
  owes_messages_ = true;
  if (!activation_) return;  // Each activation begins with a fetch.
  activation_->wake();
  advance();
}

void Durability::on_request_done(const state::Request& request, bool has_fetched_any) {
  owes_messages_ = (owes_messages_ || has_fetched_any) && activation_->has_messages_left();
  const auto* verify = std::get_if<state::Verify>(&request);
  if (verify == nullptr || verify->limit == 0) return;
  for (const std::uint64_t origin : std::exchange(wake_ups_, {}))
    complete(origin, Message::make<Ack>().release());
}

// The grain has ended, and no poll would return it for some time.
void Durability::pass_on_wake_ups() {
  if (!owes_messages_) return;
  // Otherwise the next activation would end in the same way, again and again.
  const bool continues = cell_.system->running() && !has_ended_in_vain(cell_);
  if (continues) client_->waker().wake(id_);
  for (const std::uint64_t origin : wake_ups_) {
    if (continues)
      complete(origin, Message::make<Ack>().release());
    else
      complete_with_error(origin,
                          Error(!cell_.system->running()  ? ErrorCode::system_shutting_down
                                : client_->is_available() ? ErrorCode::grain_activation_failure
                                                          : ErrorCode::state_unavailable));
  }
}

// -- Messages

bool Durability::is_due_message_next(bool may_have_mail) {
  return has_due_message() &&
         alternation_.is_due_message_next(*activation_, may_have_mail, cell_.system->clock.now());
}

bool Durability::has_used_due_slice() const {
  return alternation_.has_used_due_slice(cell_.system->clock.now());
}

Envelope* Durability::begin_due_message() {
  const state::DueMessage due = activation_->take_message();
  Result<Message> message = state::decode_message_body(due.body).and_then(
      [this](state::MessageBody body) { return read_stored(std::move(body)); });
  if (message && !*message) return nullptr;
  if (!message) {
    state::Transaction changes;
    settle(due.number, &message.error(), changes);
    end_step(std::move(changes));
    return nullptr;
  }
  handling_ = Handling{.due_message = due.number};
  return message->release();
}

// Adds the effect that removes a fetched message, or that postpones it after a refusal.
void Durability::settle(std::int64_t number, const Error* refusal, state::Transaction& changes) {
  using Op = state::Effect::Op;
  constexpr std::size_t kMaxText = 1'024;
  if (refusal == nullptr)
    changes.effects.push_back({Op::done, {}, number});
  else
    changes.effects.push_back({Op::fail, refusal->message().substr(0, kMaxText), number});
}

}  // namespace goakt::internal
