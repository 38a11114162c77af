#pragma once

#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/sqlite/internal/transactions.h"

#include <cstddef>

namespace goakt::storage::sqlite {

// Implements Connection::serve(). A load returns at most `max_keys` idempotency keys.
Result<Responses> serve_requests(Transactions& transactions, const Requests& requests,
                                 std::size_t max_keys);

}  // namespace goakt::storage::sqlite
