#include "goakt/actor/internal/dispatch/fences.h"
#include "goakt/actor/internal/dispatch/job_scope.h"
#include "goakt/actor/internal/dispatch/worker_pool.h"
#include "goakt/base/async/poll_loop.h"
#include "goakt/base/async/poller.h"
#include "goakt/base/clock.h"

#include <chrono>
#include <cstdint>
#include <sched.h>
#include <vector>

// The part of the worker pool that serves a poller: who polls, and who runs its jobs.

namespace goakt::internal {

namespace {

// Workers that have no pause poll at this interval. Every few turns would be too often for actors
// whose turns take less time than the system call.
constexpr auto kPollInterval = std::chrono::microseconds(100);
// A busy worker returns to its actors after it has run jobs for this long.
constexpr auto kJobSlice = std::chrono::microseconds(500);

void run_lent_job(polling::Poller& poller, const polling::Job* job) {
  {
    const JobScope scope;
    poller.run_if_queued(job);
  }
  WorkerPool::hand_over();
}

}  // namespace

bool WorkerPool::keep(polling::Poller& poller, polling::Job& job) {
  Worker* const worker = this_thread.worker;
  if (worker == nullptr || &poller != poller_.get() || !worker->jobs.push(&job)) return false;
  // Either release_poller() sees the job, or this thread sees that it has been called.
  light_fence();
  if (GOAKT_UNLIKELY(!is_serving())) return_jobs(*worker);
  return true;
}

void WorkerPool::wake() {
  published();
}

polling::Scheduler::Lend WorkerPool::lending() const {
  return &run_lent_job;
}

void WorkerPool::hand_over() {
  Worker* const worker = this_thread.worker;
  if (worker == nullptr) return;
  WorkerPool& pool = *worker->pool;
  pool.redistribute(worker->index);
  if (!worker->jobs.empty() || !pool.is_poller_taken_.load(std::memory_order_relaxed))
    pool.published();
}

void WorkerPool::release_poller() {
  if (!is_serving_.exchange(false)) return;
  // A signal would cost the workers something each time that they give up the poller.
  for (PollLoop poll(std::chrono::microseconds(100)); !try_take_poller(); poll.pause())
    poller_->interrupt();
  poller_->detach();
  heavy_fence();
  for (const auto& worker : workers_) return_jobs(*worker);
}

void WorkerPool::return_jobs(Worker& worker) {
  while (polling::Job* const job = worker.jobs.pop()) {
    poller_->add(*job);
    poller_->wake();
  }
}

// A job of the poller's queue goes behind those of the worker, so that neither queue starves.
polling::Job* WorkerPool::take_job(Worker& worker) {
  if (polling::Job* const shared = poller_->take())
    if (worker.jobs.empty() || !keep(*poller_, *shared)) return shared;
  return worker.jobs.pop();
}

polling::Job* WorkerPool::steal_job() {
  for (const auto& worker : workers_)
    if (polling::Job* const job = worker->jobs.pop()) return job;
  return nullptr;
}

void WorkerPool::run_job(Worker& worker, polling::Job& job) {
  worker.has_run_job = true;
  if (!worker.jobs.empty()) published();
  poller_->run(job);
  const std::uint32_t jobs = worker.jobs.size() + poller_->queued();
  const bool has_lifo = worker.lifo.load(std::memory_order_relaxed) != nullptr;
  if (jobs + worker.ring.size() + (has_lifo ? 1 : 0) > 1) published();
  if (jobs != 0) keep_polled(worker, std::chrono::steady_clock::now());
}

[[gnu::noinline]] void WorkerPool::run_jobs_between_turns(Worker& worker) {
  const TimePoint begin = std::chrono::steady_clock::now();
  if (begin < worker.next_jobs) return;
  keep_polled(worker, begin);
  TimePoint now = begin;
  for (std::uint32_t left = worker.jobs.size() + poller_->queued();
       left > 0 && now - begin < kJobSlice; --left) {
    polling::Job* const job = take_job(worker);
    if (job == nullptr) break;
    run_job(worker, *job);
    now = std::chrono::steady_clock::now();
  }
  // The actors get as much time as the jobs, which could otherwise fill their mailboxes faster than
  // they are emptied.
  worker.next_jobs = now + (now - begin);
}

bool WorkerPool::try_take_poller() {
  return !is_poller_taken_.load(std::memory_order_relaxed) &&
         !is_poller_taken_.exchange(true, std::memory_order_acquire);
}

// The watchdog sees to it that another thread polls if this one does not return in time.
void WorkerPool::give_up_poller() {
  last_poll_.store(std::chrono::steady_clock::now(), std::memory_order_relaxed);
  is_poller_taken_.store(false, std::memory_order_release);
}

void WorkerPool::poll_if_free() {
  if (!try_take_poller()) return;
  poller_->poll();
  give_up_poller();
}

// Polls without blocking, because waking an idle CPU takes longer than a nearby peer needs to
// respond. The worker already counts as sleeping. A poll may consume an interrupt, but its reason
// has been stored before, so is_roused() sees it.
void WorkerPool::busy_poll(Worker& worker) {
  const TimePoint begin = std::chrono::steady_clock::now();
  if (!worker.pace.should_busy_poll(begin)) return;
  poller_->poll();
  if (is_roused(worker)) return;  // A wait would not have blocked either.
  TimePoint now;
  do {
    sched_yield();  // The thread that is to respond may need this CPU.
    poller_->poll();
    now = std::chrono::steady_clock::now();
  } while (!is_roused(worker) && now - begin <= Pace::kBusyPoll);
  worker.pace.on_busy_poll(begin, now);
}

// Returns false if no worker sleeps. A searching worker does not count, because it polls only if it
// finds nothing.
bool WorkerPool::wake_sleeper() {
  const std::uint32_t idle = idle_.load(std::memory_order_relaxed) & ~kMonitored;
  if (idle < kSleeper || (idle & kSearchers) != 0) return false;
  wake_one();
  return true;
}

void WorkerPool::keep_polled(const Worker& worker, TimePoint now) {
  if (now < worker.alone_until) return;
  if (is_unpolled_since(now - kPollInterval) && !wake_sleeper()) poll_if_free();
}

bool WorkerPool::has_overdue_job(std::vector<std::uint32_t>& marks) const {
  if (!is_serving()) return false;
  marks.resize(workers_.size() + 1);
  bool is_overdue = false;
  const auto check = [&](const auto& queue, std::uint32_t& mark) {
    if (static_cast<std::int32_t>(mark - queue.taken()) > 0) is_overdue = true;
    mark = queue.added();
  };
  for (const auto& worker : workers_) check(worker->jobs, marks[worker->index]);
  check(*poller_, marks.back());
  return is_overdue;
}

void WorkerPool::stand_in(TimePoint deadline) {
  if (wake_sleeper()) return;
  const JobScope scope;
  poll_if_free();
  // Each round takes a job from every queue. There is one round even if this thread is late.
  bool has_run;
  do {
    has_run = false;
    const auto run_if_any = [&](polling::Job* job) {
      if (job == nullptr) return;
      poller_->run(*job);
      has_run = true;
    };
    run_if_any(poller_->take());
    for (const auto& worker : workers_) run_if_any(worker->jobs.pop());
  } while (has_run && std::chrono::steady_clock::now() < deadline);
}

}  // namespace goakt::internal
