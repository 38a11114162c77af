#include "goakt/cluster/names/run_claimer.h"

#include "goakt/base/uuid.h"
#include "goakt/cluster/timing.h"

#include <string>
#include <utility>

namespace goakt::cluster {

RunClaimer::RunClaimer(Store& store, Clock& clock, Executor executor, Logger log)
    : clock_(clock),
      log_(std::move(log)),
      strand_(std::make_shared<coro::Strand>(clock, std::move(executor))),
      store_(store) {}

void RunClaimer::claim(RunClaim run, std::function<void(bool)> done) {
  Request request{std::move(run), std::move(done)};
  strand_->run([&] {
    if (waiting_.size() == kMaxWaiting)
      return finish(std::move(request), fail(ErrorCode::mailbox_full, "too many runs are due"));
    waiting_.push_back(std::move(request));
    if (workers_ < kMaxInFlight) strand_->start(work());
  });
}

std::size_t RunClaimer::waiting() const {
  return strand_->access([this] { return waiting_.size(); });
}

coro::Task<> RunClaimer::work() {
  ++workers_;
  while (!waiting_.empty()) {
    Request request = std::move(waiting_.front());
    waiting_.pop_front();
    const Result<bool> is_own = co_await create_entry(request.run);
    finish(std::move(request), is_own);
  }
  --workers_;
}

coro::Task<Result<bool>> RunClaimer::create_entry(const RunClaim& run) {
  // GoAkt writes the first byte only.
  const std::string value = "\x01" + Uuid::random().to_string();
  const TimePoint deadline = clock_.now() + kRunClaimTimeout;
  while (!run.is_too_late(clock_.wall())) {
    Result<StoreWrite> written = co_await store_.create_expiring(run.key, value, run.ttl);
    // An earlier attempt may have succeeded although its response was lost.
    if (written) co_return written->applied || written->entry.value == value;
    if (clock_.now() >= deadline) co_return unexpected(std::move(written).error());
    co_await strand_->sleep(kRunRetryInterval);
  }
  co_return fail(ErrorCode::request_timeout, "it is too late");
}

void RunClaimer::finish(Request request, const Result<bool>& is_own) {
  if (!is_own) {
    ++skipped_;
    log_.log(LogLevel::warn, "a run of a schedule was skipped", is_own.error(),
             {{"schedule", request.run.schedule}});
  }
  strand_->output(std::bind_front(std::move(request.done), is_own.value_or(false)));
}

}  // namespace goakt::cluster
