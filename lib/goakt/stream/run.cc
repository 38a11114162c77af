#include "goakt/stream/run.h"

#include "goakt/base/names.h"
#include "goakt/stream/channel.h"
#include "goakt/stream/detail/drain.h"
#include "goakt/stream/runtime/stream_actor.h"
#include "goakt/stream/runtime/stream_metrics.h"
#include "goakt/stream/runtime/wakeup.h"

#include <atomic>
#include <cstddef>
#include <exception>
#include <string>

namespace goakt {

namespace {

// A stream of any type, for code that only counts elements.
using OpaqueStream = Stream<std::byte>;

OpaqueStream opaque(StreamBase stream) {
  OpaqueStream result;
  static_cast<StreamBase&>(result) = std::move(stream);
  return result;
}

// A channel without elements. Closing it passes a status to any number of waiters.
using Latch = Channel<std::byte>;

Task<Status> read_and_count(ReceiveContext& ctx, OpaqueStream stream,
                            internal::StreamCounters& counters) {
  const Clock& clock = ctx.clock();
  for (;;) {
    const bool waits = !stream.poll(ctx);
    const TimePoint since = waits ? clock.now() : TimePoint();
    const std::byte* const element = co_await stream.next(ctx);
    if (waits)
      counters.waited_ns.fetch_add((clock.now() - since).count(), std::memory_order_relaxed);
    if (element == nullptr) co_return stream.status();
    counters.elements.fetch_add(1, std::memory_order_relaxed);
  }
}

Task<Status> status_when_closed(Latch latch, ReceiveContext& ctx) {
  Wakeup closed(ctx);
  latch.notify_closed(closed.waker());
  GOAKT_CO_CHECK(co_await closed);
  co_return latch.status();
}

class NamedStream final : public internal::StreamJob {
 public:
  NamedStream(std::string_view name, OpaqueStream stream, Latch ended)
      : name_(name), stream_(std::move(stream)), ended_(std::move(ended)) {}

  // The actor is stopping by now, so whoever has waited can use the name again.
  ~NamedStream() override {
    stream_ = OpaqueStream();
    ended_.close(std::move(status_));
  }

  Task<Status> run(ReceiveContext& ctx) override {
    internal::StreamCounters& counters = internal::count_as_stream(ctx, name_);
    try {
      const Task<Status> reading = read_and_count(ctx, std::move(stream_), counters);
      status_ = co_await reading;
    } catch (...) {
      status_ = unexpected(internal::error_of(std::current_exception()));
    }
    if (!status_ && !internal::is_canceled(ctx)) {
      internal::count_stream_error(ctx);
      log_failure(ctx);
    }
    co_return Status();
  }

 private:
  void log_failure(ReceiveContext& ctx) const {
    ctx.log().warn("stream failed", {{"stream", name_}, {"error", status_.error().message()}});
  }

  const std::string name_;
  OpaqueStream stream_;
  const Latch ended_;
  Status status_ = fail(ErrorCode::request_canceled);
};

}  // namespace

struct StreamHandle::State {
  std::shared_ptr<internal::Drain> drain = std::make_shared<internal::Drain>();
  Latch ended;
  internal::StreamActor actor;
};

Result<StreamHandle> StreamHandle::run(ActorSystem& system, std::string_view name,
                                       StreamBase stream) {
  GOAKT_CHECK(names::check_actor(name));
  GOAKT_CHECK(internal::prepare_transfer(stream));
  const auto state = std::make_shared<State>();
  state->drain->attach(stream, internal::Drain::Ends::all_sources);
  auto job = std::make_unique<NamedStream>(name, opaque(std::move(stream)), state->ended);
  GOAKT_TRY(state->actor, internal::StreamActor::spawn(system, name, std::move(job)));
  state->actor.release();
  return StreamHandle(state);
}

Status StreamHandle::wait(Timespan timeout) const {
  GOAKT_CHECK(state_->actor.wait(timeout));
  return state_->ended.status();
}

Task<Status> StreamHandle::wait(ReceiveContext& ctx) const {
  return status_when_closed(state_->ended, ctx);
}

void StreamHandle::drain() const {
  state_->drain->drain();
}

void StreamHandle::cancel() const {
  state_->actor.stop();
}

}  // namespace goakt
