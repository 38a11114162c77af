#include "goakt/net/loop.h"

#include "goakt/base/thread_role.h"
#include "goakt/net/internal/loop_core.h"
#include "goakt/net/internal/reactor.h"
#include "goakt/net/internal/readiness.h"

#include <boost/asio/post.hpp>

#include <algorithm>
#include <csignal>
#include <pthread.h>

namespace goakt::net {

namespace internal {

LoopCore::LoopCore(const LoopOptions& options)
    : reactor(std::make_unique<Reactor>()), name(options.name) {}

LoopCore::~LoopCore() = default;

std::shared_ptr<LoopCore> LoopCore::start(const LoopOptions& options) {
  auto core = std::make_shared<LoopCore>(options);
  core->reactor->work.emplace(core->reactor->context.get_executor());
  // Blocks all signals on the new thread, except those of program errors. SIGPIPE must be blocked
  // because OpenSSL writes without MSG_NOSIGNAL.
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  for (const int fault : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGABRT, SIGTRAP})
    ::sigdelset(&all, fault);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  {
    MutexLock lock(core->thread_mutex);
    core->thread = std::thread([core] { core->run(); });
  }
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  return core;
}

bool LoopCore::post(Function<void()> task) {
  MutexLock lock(posted_mutex);
  if (is_closed_for_users) return false;
  enqueue(std::move(task));
  return true;
}

bool LoopCore::post_cleanup(Function<void()> task) {
  MutexLock lock(posted_mutex);
  if (is_finished) return false;
  enqueue(std::move(task));
  return true;
}

void LoopCore::enqueue(Function<void()> task) {
  posted.push_back(std::move(task));
  // Only the first task wakes the loop, which then runs all tasks that have been posted.
  if (posted.size() == 1) boost::asio::post(reactor->context, [this] { run_posted(); });
}

void LoopCore::defer(Function<void()> task) {
  boost::asio::post(reactor->context, std::move(task));
}

bool LoopCore::run_posted() {
  std::vector<Function<void()>> tasks;
  {
    MutexLock lock(posted_mutex);
    tasks.swap(posted);
  }
  for (auto& task : tasks) task();
  return !tasks.empty();
}

void LoopCore::run() {
  boost::asio::io_context& context = reactor->context;
  thread_id = std::this_thread::get_id();
  name_thread(name.substr(0, 15).c_str(), ThreadRole::shared);
  for (;;) {
    context.run();
    // run() returns after begin_stop(), when no resource is left. Tasks that are posted at this
    // moment still have to run.
    context.restart();
    MutexLock lock(posted_mutex);
    if (!posted.empty()) {
      boost::asio::post(context, [this] { run_posted(); });
      continue;
    }
    is_finished = true;
    thread_id = std::thread::id();
    break;
  }
}

void LoopCore::begin_stop() {
  is_stopping = true;
  {
    MutexLock lock(posted_mutex);
    is_closed_for_users = true;
  }
  while (!resources.empty()) (*resources.begin())->on_loop_stop();
  reactor->work.reset();
}

void LoopCore::stop() {
  std::thread ending;
  {
    MutexLock lock(thread_mutex);
    if (!stop_posted) post([this] { begin_stop(); });
    stop_posted = true;
    ending = std::move(thread);
    if (ending.joinable() && is_current()) {
      // The loop is destroyed on its own thread, which cannot join itself. The thread keeps the
      // core alive until it ends.
      ending.detach();
    }
  }
  if (ending.joinable()) ending.join();
}

}  // namespace internal

Loop::Loop(const LoopOptions& options) : core_(internal::LoopCore::start(options)) {}

Loop::~Loop() {
  stop();
}

bool Loop::post(Task task) const {
  return core_->post(std::move(task));
}

bool Loop::is_current() const noexcept {
  return core_->is_current();
}

void Loop::stop() {
  core_->stop();
}

Loops::Loops(std::size_t count, const LoopOptions& options) {
  for (std::size_t i = 0; i < std::max<std::size_t>(count, 1); ++i)
    loops_.push_back(std::make_unique<Loop>(options));
}

Loop& Loops::next() noexcept {
  return *loops_[next_.fetch_add(1, std::memory_order_relaxed) % loops_.size()];
}

void Loops::stop() {
  for (auto& loop : loops_) loop->stop();
}

struct Timer::Impl final : internal::LoopResource, std::enable_shared_from_this<Timer::Impl> {
  explicit Impl(std::shared_ptr<internal::LoopCore> owner) : core(std::move(owner)), timer(*core) {}

  void start(Duration delay, Function<void()> next) {
    cancel();
    if (core->is_stopping) return;
    core->resources.insert(this);
    task = std::move(next);
    const TimePoint at = SystemClock::instance().now() + delay;
    timer.set(at, [self = shared_from_this(), mine = ++round] {
      if (mine != self->round) return;
      auto due = std::move(self->task);
      self->cancel();
      due();
    });
  }

  void cancel() {
    if (core->resources.erase(this) == 0) return;
    ++round;
    task = {};
    timer.cancel();
  }

  void on_loop_stop() override { cancel(); }

  std::shared_ptr<internal::LoopCore> core;
  internal::DeadlineTimer timer;
  Function<void()> task;
  unsigned round = 0;
};

Timer::Timer(const Loop& loop) : impl_(std::make_shared<Impl>(loop.core())) {}

Timer::~Timer() {
  impl_->cancel();
}

void Timer::start(Duration delay, Function<void()> task) {
  impl_->start(delay, std::move(task));
}

void Timer::cancel() {
  impl_->cancel();
}

}  // namespace goakt::net
