#include "goakt/stream/on_error.h"

#include "goakt/actor/receive_context.h"
#include "goakt/base/backoff.h"
#include "goakt/stream/runtime/stream_metrics.h"
#include "goakt/stream/runtime/wakeup.h"

#include <algorithm>

namespace goakt {

OnError OnError::retry(unsigned retries, Timespan initial, Timespan max) {
  OnError strategy;
  strategy.retries_ = retries;
  strategy.initial_ = initial;
  strategy.max_ = std::max(initial, max);
  return strategy;
}

OnError OnError::then_skip() const {
  OnError strategy = *this;
  strategy.skips_ = true;
  return strategy;
}

Task<Result<OnError::Verdict>> OnError::after(unsigned failures, ReceiveContext& ctx) const {
  const bool retries = failures <= retries_;
  if (internal::is_canceled(ctx) || (!retries && !skips_)) co_return Verdict::fail;
  internal::count_stream_error(ctx);
  if (!retries) co_return Verdict::skip;
  const Backoff backoff{initial_, max_};
  GOAKT_CO_CHECK(co_await ctx.sleep(backoff.after(failures)));
  co_return Verdict::retry;
}

}  // namespace goakt
