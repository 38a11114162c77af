#include "goakt/actor/durability/durability.h"
#include "goakt/state/message_body.h"

#include <cstddef>
#include <cstdint>
#include <utility>

// How a durable actor handles the durable messages and reminders that it fetches from the database.

namespace goakt::internal {

void Durability::wake() {
  is_woken_early_ = !activation_;
  if (!activation_) return;
  activation_->wake();
  advance();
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
