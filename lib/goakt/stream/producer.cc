#include "goakt/stream/producer.h"

#include "goakt/stream/sources.h"

#include <exception>

namespace goakt::internal {

namespace {

Task<Status> run_job(std::unique_ptr<StreamJob> job, ReceiveContext& ctx) {
  co_return co_await job->run(ctx);
}

}  // namespace

Stream<std::byte> tie_to_actor(const Actor*) {
  co_return Status();
}

Inlets::~Inlets() {
  for (const ChannelBase& channel : channels_) channel.close(fail(ErrorCode::request_canceled));
}

void Inlets::close_last() {
  channels_.back().close();
  channels_.pop_back();
}

Task<Status> Inlets::close_after(Task<Status> writing) {
  try {
    const Status status = co_await writing;
    writing = Task<Status>();  // It cancels the input.
    for (const ChannelBase& channel : channels_)
      channel.close(status ? Status() : unexpected(status.error().clone()));
  } catch (...) {
    for (const ChannelBase& channel : channels_) channel.close(std::current_exception());
  }
  co_return Status();
}

Producer::Producer(StreamBase& input) {
  if (!input.check_transferable()) return;
  drain_ = std::make_shared<Drain>();
  Drain::attach(drain_, input);
}

// Only the host may destroy a coroutine that runs in it. If the host has stopped, so has the task.
Producer::~Producer() {
  if (host_) destroy_in_turn(host_, std::make_shared<Stream<Status>>(std::move(task_)));
}

Status Producer::start(ReceiveContext& ctx) {
  if (has_started_.exchange(true)) return {};
  if (drain_ && drain_->is_transferred()) {
    GOAKT_TRY(actor_, StreamActor::spawn(ctx, std::move(job_)));
  } else {
    host_ = ctx.self();
    task_ = stream::start(ctx, run_job(std::move(job_), ctx));
  }
  return {};
}

}  // namespace goakt::internal
