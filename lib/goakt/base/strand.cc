#include "goakt/base/strand.h"

#include "goakt/base/assert.h"

namespace goakt::coro {

void Strand::close() {
  const auto self = shared_from_this();
  {
    MutexLock lock(mutex_);
    if (is_closed_.exchange(true)) return;
    executor_.close();
  }
  outputs_.run();
  outputs_.wait();
}

void Strand::after(Duration delay, std::function<void()> input) {
  GOAKT_ASSERT(post_ != nullptr);
  post_(delay, [weak = weak_from_this(), input = std::move(input)] {
    if (const auto self = weak.lock()) self->run(input);
  });
}

Task<> Strand::sleep(Duration duration, PostTask post) {
  auto elapsed = call<void>(
      [duration, post](const Callback<void>& done) { post(duration, [done] { done({}); }); });
  static_cast<void>(co_await elapsed);
}

void Wakeup::set() {
  state_->is_set = true;
  state_->signal.notify(strand_.executor());
}

Task<> Wakeup::wait_for(Duration timeout) {
  const std::uint64_t wait = ++state_->waits;
  if (!state_->is_set) {
    strand_.after(timeout, [&executor = strand_.executor(), state = state_, wait] {
      if (state->waits == wait) state->signal.notify(executor);
    });
    Signal& signal = state_->signal;
    co_await signal;
  }
  state_->is_set = false;
}

}  // namespace goakt::coro
