#include "goakt/base/strand.h"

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

void Strand::output(std::function<void()> call) {
  MutexLock lock(output_mutex_);
  outputs_.push_back(std::move(call));
}

void Strand::run_outputs() {
  MutexLock lock(output_mutex_);
  if (outputs_.empty() || output_thread_ != std::thread::id()) return;
  output_thread_ = std::this_thread::get_id();
  while (!outputs_.empty()) {
    auto call = std::move(outputs_.front());
    outputs_.pop_front();
    lock.unlock();
    call();
    call = nullptr;
    lock.lock();
  }
  output_thread_ = {};
  outputs_done_.notify_all();
}

}  // namespace goakt::coro
