#include "goakt/server/common/worker_pool.h"

#include "goakt/base/thread_role.h"

#include <thread>

namespace goakt::server {

WorkerPool::~WorkerPool() {
  shutdown();
}

bool WorkerPool::submit(net::Function<void()> task) {
  MutexLock lock(mutex_);
  if (stopping_) return false;
  tasks_.push_back(std::move(task));
  if (idle_ >= tasks_.size() || threads_ >= limit_) {
    work_.notify_one();
    return true;
  }
  ++threads_;
  // Detached, because threads end in any order. shutdown() waits until threads_ is 0.
  std::thread([this] { run(); }).detach();
  return true;
}

void WorkerPool::run() {
  name_thread("goakt-http-job", ThreadRole::application);
  MutexLock lock(mutex_);
  for (;;) {
    if (tasks_.empty() && !stopping_) {
      ++idle_;
      work_.wait_for(lock, kIdle,
                     [this]() GOAKT_REQUIRES(mutex_) { return stopping_ || !tasks_.empty(); });
      --idle_;
    }
    if (tasks_.empty()) break;  // idle for too long, or stopping
    auto task = std::move(tasks_.front());
    tasks_.pop_front();
    lock.unlock();
    task();
    task = {};
    lock.lock();
  }
  --threads_;
  if (threads_ == 0) all_ended_.notify_all();
}

void WorkerPool::shutdown() {
  MutexLock lock(mutex_);
  stopping_ = true;
  work_.notify_all();
  all_ended_.wait(lock, [this]() GOAKT_REQUIRES(mutex_) { return threads_ == 0; });
}

std::size_t WorkerPool::threads() const {
  MutexLock lock(mutex_);
  return threads_;
}

}  // namespace goakt::server
