#include "goakt/durable/transactions/pending_request.h"

#include "goakt/actor/internal/origin.h"
#include "goakt/actor/internal/reply_slot.h"

#include <cstdint>
#include <utility>

namespace goakt::internal {

PendingRequest::PendingRequest(ReceiveContext& ctx, storage::Client& client,
                               storage::Request request) {
  const std::uint64_t origin = open(ctx, "a request to the database");
  if (origin == 0) return;
  call_ = client.submit(std::move(request), [origin](Result<storage::Response> response) {
    if (response)
      complete(origin, Message::of(*std::move(response)).release());
    else
      complete_with_error(origin, std::move(response).error());
  });
}

// A late load would fence the next activation.
PendingRequest::~PendingRequest() {
  if (call_) call_->is_abandoned = true;
}

}  // namespace goakt::internal
