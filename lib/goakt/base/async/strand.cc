#include "goakt/base/async/strand.h"

#include "goakt/base/assert.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/thread_role.h"

#include <cstddef>

namespace goakt::coro {

namespace {

constinit thread_local Strand* current_strand = nullptr;

// A pass over all names adds far more outputs, whose memory is given back.
constexpr std::size_t kKeptOutputs = 1'024;

}  // namespace

Strand::Inside::Inside(Strand& strand, std::unique_lock<Mutex> lock)
    : strand_(strand.shared_from_this()),
      lock_(std::move(lock)),
      outer_(std::exchange(current_strand, &strand)) {}

Strand::Inside::~Inside() {
  if (!strand_->is_closed_) strand_->scope_.run();
  const bool has_output = std::exchange(strand_->has_output_, false);
  current_strand = outer_;
  lock_.unlock();
  if (has_output) strand_->run_outputs();
}

Strand& Strand::current() {
  GOAKT_ASSERT(current_strand != nullptr);
  return *current_strand;
}

void Strand::after(Duration delay, std::function<void()> input) {
  if (is_closed_) return;  // What the executor refers to may be gone.
  executor_(delay, [self = shared_from_this(), input = std::move(input)] { self->run(input); });
}

std::unique_lock<Mutex> Strand::try_borrow() {
  // The lease depends on the control thread, so that one is never borrowed.
  if (!executor_.is_inlined() || is_control_thread()) return {};
  return std::unique_lock(mutex_, std::try_to_lock);
}

void Strand::dispatch(std::function<void()> input) {
  auto lock = try_borrow();
  if (!lock) return post(std::move(input));
  const Inside inside(*this, std::move(lock));
  if (!is_closed_) input();
}

void Strand::close() {
  const auto self = shared_from_this();
  run([this] {
    is_closed_ = true;
    scope_.close();
    timers_.clear();
  });
  MutexLock lock(outputs_mutex_);
  while (runner_ != std::thread::id() && runner_ != std::this_thread::get_id())
    outputs_done_.wait(lock);
}

void Strand::add_output(Output added) {
  has_output_ = true;
  MutexLock lock(outputs_mutex_);
  outputs_.push_back(std::move(added));
}

void Strand::run_outputs() {
  MutexLock lock(outputs_mutex_);
  if (runner_ != std::thread::id()) return;
  runner_ = std::this_thread::get_id();
  // An output that waits holds up all later ones.
  const RoleScope role(executor_.role());
  while (!outputs_.empty()) {
    running_.swap(outputs_);
    lock.unlock();
    for (Output& next : running_) std::exchange(next, {}).call();
    running_.clear();
    if (running_.capacity() > kKeptOutputs) running_.shrink_to_fit();
    lock.lock();
  }
  runner_ = {};
  outputs_done_.notify_all();
}

TimerId Strand::set_timer(Duration delay, std::function<void()> input) {
  const TimerId timer = timers_.at(time_after(now(), delay), std::move(input));
  after(delay, [this, timer] {
    if (const auto due = timers_.cancel(timer)) due();
  });
  return timer;
}

Task<> Strand::sleep(Duration duration) {
  const auto state = std::make_shared<Pending<bool>::State>();
  Pending<bool> elapsed(state);
  output([this, state, duration] {
    after(duration, [this, state] { scope_.complete<bool>(*state, true); });
  });
  co_await elapsed;
}

void Notification::set() {
  is_set_ = true;
  signal_.notify(strand_);
}

Task<> Notification::wait_for(Duration timeout) {
  if (!is_set_) {
    const TimerId timer = strand_.set_timer(timeout, [this] { signal_.notify(strand_); });
    Signal& signal = signal_;
    co_await signal;
    strand_.cancel(timer);
  }
  is_set_ = false;
}

}  // namespace goakt::coro
