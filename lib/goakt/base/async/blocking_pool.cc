#include "goakt/base/async/blocking_pool.h"

#include "goakt/actor/internal/dispatch/turn.h"

#include <thread>
#include <utility>

namespace goakt::internal {

namespace {
constexpr auto kMaxIdleTime = std::chrono::seconds(60);
// Linux ignores a longer name.
constexpr std::size_t kMaxThreadName = 15;
}  // namespace

BlockingPool::BlockingPool(std::string_view name, std::size_t max_threads, ThreadRole role)
    : name_(name), max_threads_(max_threads), role_(role) {}

void BlockingPool::schedule(Cell& cell) {
  submit([this, &cell] {
    if (run_turn(cell) == TurnEnd::yielded) schedule(cell);
  });
}

void BlockingPool::submit(std::function<void()> task) {
  MutexLock lock(mutex_);
  if (stopping_) return;
  jobs_.push_back(std::move(task));
  if (idle_ >= jobs_.size()) {
    work_.notify_one();
  } else if (threads_ < max_threads_) {
    ++threads_;
    std::thread([this] { run(); }).detach();
  } else if (!saturated_since_) {
    saturated_since_ = std::chrono::steady_clock::now();
  }
}

void BlockingPool::run() {
  name_thread(("goakt-" + name_).substr(0, kMaxThreadName).c_str(), role_);
  MutexLock lock(mutex_);
  for (;;) {
    if (jobs_.empty() && !stopping_) {
      ++idle_;
      work_.wait_for(lock, kMaxIdleTime,
                     [this]() GOAKT_REQUIRES(mutex_) { return stopping_ || !jobs_.empty(); });
      --idle_;
    }
    if (jobs_.empty() || stopping_) break;
    Job job = std::move(jobs_.front());
    jobs_.pop_front();
    if (jobs_.empty()) saturated_since_.reset();
    lock.unlock();
    job();
    job = nullptr;
    lock.lock();
  }
  if (--threads_ == 0) ended_.notify_all();
}

bool BlockingPool::stop(std::chrono::steady_clock::time_point deadline) {
  std::deque<Job> dropped;  // destroyed without the mutex
  MutexLock lock(mutex_);
  stopping_ = true;
  dropped.swap(jobs_);
  work_.notify_all();
  const auto all_ended = [this]() GOAKT_REQUIRES(mutex_) { return threads_ == 0; };
  if (deadline != std::chrono::steady_clock::time_point::max())
    return ended_.wait_until(lock, deadline, all_ended);
  ended_.wait(lock, all_ended);
  return true;
}

std::size_t BlockingPool::threads() const {
  MutexLock lock(mutex_);
  return threads_;
}

std::chrono::nanoseconds BlockingPool::saturated_for() const {
  MutexLock lock(mutex_);
  if (!saturated_since_) return {};
  return std::chrono::steady_clock::now() - *saturated_since_;
}

std::size_t BlockingPool::queued() const {
  MutexLock lock(mutex_);
  return jobs_.size();
}

}  // namespace goakt::internal
