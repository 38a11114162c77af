#include "goakt/actor/internal/start.h"

#include "goakt/actor/durability/durability.h"
#include "goakt/actor/internal/async.h"
#include "goakt/actor/internal/failure.h"
#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/messages.h"

#include <memory>
#include <optional>
#include <utility>

namespace goakt::internal {

namespace {

Task<Status> run_hooks(Cell& cell, ReceiveContext& ctx) {
  if (Durability* const durability = durability_of(cell)) {
    Status loaded = co_await durability->load(ctx);
    if (!loaded) co_return loaded;
  }
  if (Status started = call_pre_start(cell); !started) co_return started;
  const Task<Status> hook = cell.actor->pre_start_async(ctx);
  if (!hook.handle()) co_return Status();
  co_return co_await hook;
}

Task<> run_start(Cell& cell, ReceiveContext& ctx, std::shared_ptr<Status> result) {
  try {
    *result = co_await run_hooks(cell, ctx);
  } catch (...) {
    *result = unexpected(current_exception_error());
  }
  if (const auto error = std::move(ReceiveAccess::error(ctx)))
    *result = unexpected(std::move(*error));
}

}  // namespace

void attempt_start(Cell& cell, std::function<void(Status)> done) {
  if (!cell.has(kStartsAsync)) return done(call_pre_start(cell));
  // The hooks run as a coroutine handler of a message that nobody has sent.
  ReceiveContext outer = ReceiveAccess::make(pid_of(cell));
  ReceiveAccess::envelope(outer) = Message::make<PostStart>().release();
  AsyncReceive* receive = nullptr;
  ReceiveContext& ctx = detach_context(outer, receive);
  const auto result = std::make_shared<Status>();
  receive->after_start = std::make_unique<std::function<void()>>(
      [result, done = std::move(done)] { done(std::move(*result)); });
  start_task(receive, run_start(cell, ctx, result));
}

Status attempt_first_start(Cell& cell) {
  if (GOAKT_LIKELY(!cell.has(kStartsAsync))) return call_pre_start(cell);
  std::optional<Status> result;
  attempt_start(cell, [&](Status status) { result = std::move(status); });
  run_async_here(cell);
  return result ? std::move(*result) : fail(ErrorCode::request_canceled);
}

}  // namespace goakt::internal
