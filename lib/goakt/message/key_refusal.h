#pragma once

#include "goakt/base/result.h"

namespace goakt::internal {

// The error for a caller outside the cluster whose idempotency key the receiver would not store.
// Such a caller relies on the key, and its retry would be applied again.
inline Error key_needs_durable_grain() {
  return Error(ErrorCode::invalid_argument,
               "the receiver is not a durable grain, so it cannot honour an idempotency key")
      .with_hint("send the message without a key; a retry may then be applied twice");
}

}  // namespace goakt::internal
