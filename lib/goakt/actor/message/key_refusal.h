#pragma once

#include "goakt/actor/message/context.h"
#include "goakt/base/result.h"

#include <optional>

namespace goakt::internal {

// Refuses the key of a caller outside the cluster unless the receiver is a durable grain, because a
// retry would be applied again. `is_durable` is empty if this node lacks the kind of the grain; the
// attributes then leave the check to the receiver. Error: invalid_argument.
inline Status check_receiver_of_key(MessageAttributes& attributes, std::optional<bool> is_durable) {
  if (attributes.idempotency_key.empty()) return {};
  attributes.is_key_unchecked = !is_durable.has_value();
  if (is_durable.value_or(true)) return {};
  return unexpected(
      Error(ErrorCode::invalid_argument,
            "the receiver is not a durable grain, so it cannot honour an idempotency key")
          .with_hint("send the message without a key; a retry may then be applied twice"));
}

}  // namespace goakt::internal
