#include "goakt/base/serial_calls.h"

#include <utility>

namespace goakt {

void SerialCalls::add(std::function<void()> call) {
  MutexLock lock(mutex_);
  calls_.push_back(std::move(call));
}

void SerialCalls::run() {
  MutexLock lock(mutex_);
  if (calls_.empty() || runner_ != std::thread::id()) return;
  runner_ = std::this_thread::get_id();
  const RoleScope scope(role_);
  while (!calls_.empty()) {
    auto calls = std::exchange(calls_, {});
    lock.unlock();
    for (auto& call : calls) std::exchange(call, nullptr)();
    lock.lock();
  }
  runner_ = {};
  done_.notify_all();
}

void SerialCalls::wait() {
  MutexLock lock(mutex_);
  while (runner_ != std::thread::id() && runner_ != std::this_thread::get_id()) done_.wait(lock);
}

}  // namespace goakt
