#include "goakt/net/reactor.h"

#include "goakt/base/assert.h"
#include "goakt/base/async/thread.h"
#include "goakt/net/internal/reactor_core.h"

#include <boost/asio/post.hpp>

#include <utility>

namespace goakt::net {

namespace internal {

namespace {

// Other threads wait for sockets again while one polls, so the events need not end by themselves.
constexpr int kMaxEventsPerPoll = 256;
// See ReactorCore::wait.
constexpr std::uint32_t kWaitsPerPoll = 32;

}  // namespace

bool ReactorCore::poll_all() {
  int events = 0;
  while (events < kMaxEventsPerPoll && context.poll_one() != 0) ++events;
  return events != 0;
}

void ReactorCore::wait(std::optional<Duration> timeout) {
  if (timeout)
    context.run_one_for(*timeout);
  else
    context.run_one();
  // Asio does not tell whether the kernel has reported further events, and finding that there are
  // none costs a system call. So a reactor with little load rarely looks. An event that it leaves
  // behind is treated like one that occurs a moment later.
  if (--waits_until_poll_ == 0) waits_until_poll_ = poll_all() ? 1 : kWaitsPerPoll;
}

void ReactorCore::interrupt() {
  boost::asio::post(context, [] {});
}

void ReactorCore::attach(polling::Scheduler& scheduler) {
  MutexLock lock(thread_mutex_);
  const bool was_attached = is_attached_.exchange(true);
  GOAKT_ASSERT(!was_attached);
  interrupt();
  while (is_serving_) thread_changed_.wait(lock);
  set_attached(scheduler);
}

void ReactorCore::detach() {
  clear_attached();
  MutexLock lock(thread_mutex_);
  is_attached_ = false;
  thread_changed_.notify_all();
}

void ReactorCore::start() {
  const BlockedSignals blocked;
  // The task keeps this object alive, because a callback may destroy the Reactor.
  thread_.submit([this, self = shared_from_this()] { run_own_thread(); });
}

void ReactorCore::stop() {
  MutexLock lock(thread_mutex_);
  is_stopped_ = true;
  thread_changed_.notify_all();
  lock.unlock();
  interrupt();
  // The thread may not have begun its task yet. If the operating system has refused the thread,
  // finish() would enlist the caller instead.
  if (thread_.threads() != 0) thread_.finish();
  thread_.stop();
}

void ReactorCore::run_own_thread() {
  enlist_thread();
  MutexLock lock(thread_mutex_);
  do {
    thread_changed_.wait(lock, [this] { return !is_attached_ || is_stopped_; });
    if (is_attached_) return;
    is_serving_ = true;
    lock.unlock();
    serve();
    lock.lock();
    is_serving_ = false;
    thread_changed_.notify_all();
  } while (!is_stopped_);
}

bool ReactorCore::keep(polling::Poller& poller, polling::Job& job) {
  if (&poller != this) return false;
  add(job);
  return true;
}

void ReactorCore::wake() {
  if (is_waiting_.exchange(false)) interrupt();
}

polling::Scheduler::Lend ReactorCore::lending() const {
  if (!options_.lends_turns) return nullptr;
  return [](polling::Poller& poller, const polling::Job* job) { poller.run_if_queued(job); };
}

void ReactorCore::serve() {
  for (;;) {
    for (std::uint32_t ready = queued(); ready > 0; --ready)
      if (polling::Job* const job = take()) run(*job);
    // Either wake() sees this flag, or this thread sees the job.
    is_waiting_ = true;
    const bool is_idle = queued() == 0;
    if (is_attached_ || (is_stopped_ && is_idle)) return;
    if (is_idle)
      wait({});
    else
      poll();
    is_waiting_ = false;
  }
}

}  // namespace internal

Reactor::Reactor(const ReactorOptions& options)
    : core_(std::make_shared<internal::ReactorCore>(options)) {
  core_->start();
}

Reactor::~Reactor() {
  core_->stop();
}

std::shared_ptr<polling::Poller> Reactor::poller() const {
  return core_;
}

}  // namespace goakt::net
