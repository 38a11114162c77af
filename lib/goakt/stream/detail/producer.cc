#include "goakt/stream/detail/producer.h"

#include "goakt/stream/sources.h"

namespace goakt::internal {

namespace {

Task<Status> run_job(std::unique_ptr<StreamJob> job, ReceiveContext& ctx) {
  co_return co_await job->run(ctx);
}

}  // namespace

Producer::Producer(StreamBase& input) {
  if (!input.check_transferable()) return;
  drain_ = std::make_shared<Drain>();
  drain_->attach(input, Drain::Ends::all_sources);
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
