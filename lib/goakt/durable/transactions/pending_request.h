#pragma once

#include "goakt/actor/receive_context.h"
#include "goakt/durable/storage/storage_client.h"

#include <coroutine>

namespace goakt::internal {

// An awaitable that sends one request to the state database, and resumes the awaiting coroutine
// handler with the response.
class PendingRequest : public PendingReply {
 public:
  PendingRequest(ReceiveContext& ctx, storage::Client& client, storage::Request request);
  ~PendingRequest();

  bool await_ready() const noexcept { return ready(); }

  void await_suspend(std::coroutine_handle<> waiting) { suspend(waiting); }

  Result<storage::Response> await_resume() { return reply_as<storage::Response>(take()); }

 private:
  storage::CallPtr call_;
};

}  // namespace goakt::internal
