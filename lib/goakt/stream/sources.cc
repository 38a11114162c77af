#include "goakt/stream/sources.h"

#include "goakt/base/checked_time.h"

namespace goakt::stream {

Stream<WallTime> tick(Timespan interval) {
  if (interval <= Duration::zero()) co_return fail(ErrorCode::invalid_timer_interval);
  ReceiveContext& ctx = co_await current_context;
  const Clock& clock = ctx.clock();
  for (TimePoint last = clock.now();;) {
    if (const TimePoint due = time_after(last, interval); clock.now() < due) {
      Wakeup timer(ctx, due);
      GOAKT_CO_CHECK(co_await timer);
    }
    last += (clock.now() - last) / interval * interval;
    co_yield clock.wall();
  }
}

}  // namespace goakt::stream
