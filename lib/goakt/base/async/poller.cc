#include "goakt/base/async/poller.h"

#include <algorithm>
#include <thread>

namespace goakt::polling {

namespace {

// A request may need a second turn to reach its socket, but the load of others must not keep a
// waiting thread from its response.
constexpr int kMaxLentTurns = 3;

constinit thread_local Scheduler* scheduler_of_thread = nullptr;

}  // namespace

void Scheduler::enlist_thread() {
  scheduler_of_thread = this;
}

void Poller::schedule(Job& job) {
  if (scheduler_of_thread != nullptr && scheduler_of_thread->keep(*this, job)) return;
  add(job);
  wake();
}

void Poller::add(Job& job) {
  MutexLock lock(mutex_);
  queue_.push_back(&job);
  ++added_;
}

template <class Call>
void Poller::call_scheduler(const Call& call) {
  // Calls that begin after clear_attached() are not counted, so that its wait ends under any load.
  if (attached_ == nullptr) return call(own_);
  ++calls_;
  Scheduler* const attached = attached_;
  call(attached != nullptr ? *attached : own_);
  --calls_;
}

void Poller::wake() {
  call_scheduler([](Scheduler& scheduler) { scheduler.wake(); });
}

void Poller::lend(const Job* job) {
  Scheduler::Lend run_here = nullptr;
  call_scheduler([&](const Scheduler& scheduler) { run_here = scheduler.lending(); });
  if (run_here != nullptr)
    run_here(*this, job);
  else
    wake();
}

Job* Poller::take() {
  if (queued() == 0) return nullptr;
  MutexLock lock(mutex_);
  if (queue_.empty()) return nullptr;
  Job* const job = queue_.front();
  queue_.pop_front();
  ++taken_;
  return job;
}

void Poller::run_if_queued(const Job* job) {
  MutexLock lock(mutex_);
  const auto position = std::find(queue_.rbegin(), queue_.rend(), job);
  if (position == queue_.rend()) return;
  Job& found = **position;
  queue_.erase(std::next(position).base());
  ++taken_;
  lock.unlock();
  for (int turn = 0; turn < kMaxLentTurns; ++turn)
    if (!found.run()) return;
  schedule(found);
}

void Poller::clear_attached() {
  attached_ = nullptr;
  while (calls_ != 0) std::this_thread::yield();
}

}  // namespace goakt::polling
