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
  run_outputs();
  MutexLock lock(output_mutex_);
  while (output_thread_ != std::thread::id() && output_thread_ != std::this_thread::get_id())
    outputs_done_.wait(lock);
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

void Strand::output(std::function<void()> call) {
  MutexLock lock(output_mutex_);
  outputs_.push_back(std::move(call));
}

void Strand::run_outputs() {
  MutexLock lock(output_mutex_);
  if (outputs_.empty() || output_thread_ != std::thread::id()) return;
  output_thread_ = std::this_thread::get_id();
  while (!outputs_.empty()) {
    auto calls = std::exchange(outputs_, {});
    lock.unlock();
    for (auto& call : calls) std::exchange(call, nullptr)();
    lock.lock();
  }
  output_thread_ = {};
  outputs_done_.notify_all();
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
