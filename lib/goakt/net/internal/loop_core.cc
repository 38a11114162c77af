#include "goakt/net/internal/loop_core.h"

#include "goakt/base/assert.h"
#include "goakt/base/async/sending_scope.h"
#include "goakt/base/thread_role.h"

#include <cstddef>
#include <utility>

namespace goakt::net::internal {

namespace {

// After a burst of more tasks, a loop frees the memory for them.
constexpr std::size_t kMaxKeptTasks = 1024;

constinit thread_local const LoopCore* current_loop = nullptr;

}  // namespace

std::shared_ptr<LoopCore> LoopTable::make() {
  MutexLock lock(mutex_);
  auto loop = std::make_shared<LoopCore>(
      shared_from_this(), is_stopped_ ? LoopCore::Phase::finished : LoopCore::Phase::open);
  if (!is_stopped_) loops_.emplace(loop.get(), loop);
  return loop;
}

void LoopTable::remove(const LoopCore& loop) {
  MutexLock lock(mutex_);
  loops_.erase(&loop);
  if (loops_.empty()) emptied_.notify_all();
}

void LoopTable::stop() {
  std::vector<std::weak_ptr<LoopCore>> running;
  MutexLock lock(mutex_);
  if (!std::exchange(is_stopped_, true))
    for (const auto& [address, loop] : loops_) running.push_back(loop);
  lock.unlock();
  for (const auto& weak : running)
    if (const auto loop = weak.lock()) loop->post([raw = loop.get()] { raw->begin_stop(); });
  if (current_loop != nullptr && current_loop->table.get() == this) return;
  lock.lock();
  while (!loops_.empty()) emptied_.wait(lock);
}

bool LoopCore::enqueue(Function<void()>&& task, Phase last_phase) {
  MutexLock lock(mutex_);
  if (phase_ > last_phase) return false;
  posted_.push_back(std::move(task));
  if (state_ == State::scheduled) return true;
  polling::Poller& poller = table->poller;
  const bool was_idle = state_ == State::idle;
  if (was_idle) self_ = shared_from_this();
  if (SendingScope::adopt(poller, *this)) {
    // The job enters the queue under the mutex, so that the post of another thread finds it there.
    if (was_idle) poller.add(*this);
    state_ = State::adopted;
    return true;
  }
  state_ = State::scheduled;
  const auto self = self_;  // The task may destroy the caller's handle before this call returns.
  lock.unlock();
  if (was_idle)
    poller.schedule(*this);
  else
    poller.wake();
  return true;
}

void LoopCore::defer(Function<void()> task) {
  if (is_current())
    deferred_.push_back(std::move(task));
  else
    post_cleanup(std::move(task));
}

void LoopCore::discard(Function<void()> callback) {
  if (callback && is_current()) discarded_.push_back(std::move(callback));
}

bool LoopCore::is_current() const noexcept {
  return current_loop == this;
}

void LoopCore::begin_stop() {
  is_stopping = true;
  {
    MutexLock lock(mutex_);
    phase_ = Phase::stopping;
  }
  while (!resources.empty()) (*resources.begin())->on_loop_stop();
}

bool LoopCore::run() {
  GOAKT_ASSERT(current_loop == nullptr);  // Callbacks use buffers of their thread.
  const RoleScope role(ThreadRole::shared);
  current_loop = this;
  run_deferred();
  {
    MutexLock lock(mutex_);
    state_ = State::scheduled;
    batch_.swap(posted_);
  }
  run_batch();
  // Connections write in deferred tasks, so the output of the whole batch leaves together.
  run_deferred();
  while (!discarded_.empty()) {
    batch_.swap(discarded_);
    batch_.clear();
  }
  current_loop = nullptr;
  return end_turn();
}

void LoopCore::run_deferred() {
  if (deferred_.empty()) return;
  batch_.swap(deferred_);
  run_batch();
}

void LoopCore::run_batch() {
  for (auto& task : batch_) {
    task();
    task = {};
  }
  batch_.clear();
  if (batch_.capacity() > kMaxKeptTasks) batch_.shrink_to_fit();
}

bool LoopCore::end_turn() {
  std::shared_ptr<LoopCore> self;  // released without the mutex, because it may be the last owner
  MutexLock lock(mutex_);
  if (!posted_.empty() || !deferred_.empty()) return true;
  state_ = State::idle;
  self = std::move(self_);
  if (phase_ == Phase::open) return false;
  phase_ = Phase::finished;
  lock.unlock();
  table->remove(*this);
  return false;
}

}  // namespace goakt::net::internal
