#include "goakt/actor/receive_context.h"
#include "goakt/base/uuid.h"
#include "goakt/durable/storage/stable_id.h"
#include "goakt/durable/transactions/durability.h"

#include <string>

namespace goakt {

std::string ReceiveContext::request_id() const {
  const internal::Cell& cell = *internal::PidAccess::cell(self_);
  internal::Durability* const durability = internal::durability_of(cell);
  if (durability != nullptr && durability->due_source() != nullptr)
    return durability->due().id_of(*durability->due_source());
  const std::string receiver =
      cell.has(internal::kGrain) ? grain().text() : std::string(cell.name());
  if (const MessageContext* const sent = envelope_ ? envelope_->context : nullptr;
      sent != nullptr && !sent->idempotency_key.empty())
    return storage::stable_id(receiver + "\nkey\n" + sent->idempotency_key + "\n" +
                              sent->caller.id());
  return storage::stable_id(Uuid::random().to_string());
}

}  // namespace goakt
