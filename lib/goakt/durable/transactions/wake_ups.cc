#include "goakt/durable/transactions/wake_ups.h"

#include "goakt/actor/grains/grain_lifecycle.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/messages.h"
#include "goakt/durable/storage/wake_ups/prefetch.h"

#include <utility>

namespace goakt::internal {

bool WakeUps::add(std::uint64_t origin, std::string_view prefetch,
                  std::optional<storage::Activation>& activation) {
  std::erase_if(origins_, [](std::uint64_t earlier) { return !is_waiting(earlier); });
  if (origin_kind(origin) == OriginKind::slot) origins_.push_back(origin);
  const bool has_owed = std::exchange(owes_messages_, true);
  if (!activation) {
    is_woken_during_load_ = true;
    return false;
  }
  std::optional<storage::Prefetch> prefetched = storage::decode_prefetch(prefetch);
  if (prefetched && activation->accept(*std::move(prefetched))) {
    owes_messages_ = has_owed || activation->has_messages_left();
    acknowledge();
    return false;
  }
  activation->wake();
  return true;
}

void WakeUps::on_load(storage::Loaded& row) {
  if (std::exchange(is_woken_during_load_, false)) {
    row.has_due_messages = true;
    row.lone_message.reset();
  }
  // An expiry may give up those that wait, and only a fetch leaves them out.
  if (!row.waiting.empty()) row.lone_message.reset();
  if (row.has_due_messages && !row.lone_message) return;
  owes_messages_ = row.has_due_messages;
  acknowledge();
}

void WakeUps::on_response(const storage::Activation& activation, bool was_fetch,
                          bool has_fetched_any) {
  owes_messages_ = (owes_messages_ || has_fetched_any) && activation.has_messages_left();
  if (was_fetch) acknowledge();
}

void WakeUps::acknowledge() {
  for (const std::uint64_t origin : std::exchange(origins_, {}))
    complete(origin, Message::make<Ack>().release());
}

void WakeUps::pass_on(Cell& cell, storage::Client& client, const std::string& id) {
  if (!owes_messages_) return;
  // Otherwise the next activation would end in the same way, again and again.
  if (cell.system->running() && !has_ended_in_vain(cell)) {
    client.poller().wake(id);
    return acknowledge();
  }
  for (const std::uint64_t origin : origins_)
    complete_with_error(origin, Error(!cell.system->running() ? ErrorCode::system_shutting_down
                                      : client.is_available() ? ErrorCode::grain_activation_failure
                                                              : ErrorCode::state_unavailable));
}

}  // namespace goakt::internal
