#include "goakt/base/async/blocking_pool.h"

#include "goakt/base/async/thread.h"
#include "goakt/base/mutex.h"

#include <deque>
#include <map>
#include <optional>
#include <thread>
#include <vector>

namespace goakt {

struct BlockingPool::State : std::enable_shared_from_this<State> {
  using Tasks = std::deque<std::function<void()>>;

  // Wakes one particular thread. The mutex guards `has_rung`.
  struct Bell {
    CondVar sound;
    bool has_rung = false;
  };

  State(std::string thread_name, std::size_t limit, ThreadRole given_role, Duration idle_limit)
      : name(std::move(thread_name)), max_threads(limit), role(given_role), max_idle(idle_limit) {}

  ~State() {
    if (last_ended.joinable()) last_ended.detach();  // Its task has destroyed the pool.
  }

  // Starts a thread for each task that no idle one will take.
  void grow() GOAKT_REQUIRES(mutex) {
    while (idle < tasks.size()) {
      if (threads.size() < max_threads && add_thread()) continue;
      if (!saturated_since) saturated_since = SystemClock::instance().now();
      return;
    }
  }

  bool add_thread() GOAKT_REQUIRES(mutex) {
    if (auto thread = start_thread(name, role, [self = shared_from_this()] { self->work(); })) {
      const std::thread::id id = thread->get_id();
      threads.emplace(id, *std::move(thread));
      ++idle;
      return true;
    }
    if (!std::exchange(awaits_retry, true))
      retry_thread_start([self = shared_from_this()] { self->retry(); });
    return false;
  }

  void retry() {
    MutexLock lock(mutex);
    awaits_retry = false;
    if (!is_closed) grow();
  }

  // Also returns when the pool is closed, or after `max_idle`.
  void wait_for_task(MutexLock& lock, const std::shared_ptr<Bell>& bell) GOAKT_REQUIRES(mutex) {
    while (!is_closed && tasks.empty()) {
      bell->has_rung = false;
      sleepers.push_back(bell);
      if (bell->sound.wait_for(lock, max_idle, [&] { return bell->has_rung; })) continue;
      std::erase(sleepers, bell);
      return;
    }
  }

  // Chooses the thread that has worked last, because its caches are warm. The caller notifies it.
  std::shared_ptr<Bell> take_sleeper() GOAKT_REQUIRES(mutex) {
    if (sleepers.empty()) return nullptr;
    std::shared_ptr<Bell> bell = std::move(sleepers.back());
    sleepers.pop_back();
    bell->has_rung = true;
    return bell;
  }

  void work() {
    const auto bell = std::make_shared<Bell>();
    MutexLock lock(mutex);
    for (;; ++idle) {
      wait_for_task(lock, bell);
      --idle;
      if (tasks.empty()) break;
      std::function<void()> task = std::move(tasks.front());
      tasks.pop_front();
      ++begun;
      if (tasks.empty()) saturated_since.reset();
      lock.unlock();
      task();
      task = nullptr;
      lock.lock();
    }
    std::thread previous =
        std::exchange(last_ended, std::move(threads.extract(std::this_thread::get_id()).mapped()));
    thread_ended.notify_all();
    lock.unlock();
    if (previous.joinable()) previous.join();
  }

  // Refuses further tasks, and returns those that have not begun.
  Tasks take_tasks() {
    MutexLock lock(mutex);
    is_closed = true;
    return std::exchange(tasks, {});
  }

  // Refuses further tasks, and waits until the threads have run the others and ended.
  bool join(TimePoint deadline) {
    MutexLock lock(mutex);
    is_closed = true;
    while (const auto bell = take_sleeper()) bell->sound.notify_one();
    if (deadline == TimePoint::max()) {
      while (threads.size() > threads.count(std::this_thread::get_id())) thread_ended.wait(lock);
    } else if (!thread_ended.wait_until(
                   lock, deadline, [this]() GOAKT_REQUIRES(mutex) { return threads.empty(); })) {
      return false;
    }
    std::thread last = std::move(last_ended);
    lock.unlock();
    if (last.joinable()) last.join();
    return true;
  }

  const std::string name;
  const std::size_t max_threads;
  const ThreadRole role;
  const Duration max_idle;

  Mutex mutex;
  std::vector<std::shared_ptr<Bell>> sleepers GOAKT_GUARDED_BY(mutex);
  CondVar thread_ended;
  Tasks tasks GOAKT_GUARDED_BY(mutex);
  std::map<std::thread::id, std::thread> threads GOAKT_GUARDED_BY(mutex);
  // Each thread that ends joins the one before it, so joining this one waits for all. A detached
  // thread could still be destroying its thread-local data while the process exits.
  std::thread last_ended GOAKT_GUARDED_BY(mutex);
  // The number of threads without a task, including those that are starting.
  std::size_t idle GOAKT_GUARDED_BY(mutex) = 0;
  std::uint64_t begun GOAKT_GUARDED_BY(mutex) = 0;
  std::optional<TimePoint> saturated_since GOAKT_GUARDED_BY(mutex);
  bool awaits_retry GOAKT_GUARDED_BY(mutex) = false;
  bool is_closed GOAKT_GUARDED_BY(mutex) = false;
};

BlockingPool::BlockingPool(std::string name, std::size_t max_threads, ThreadRole role,
                           Duration max_idle)
    : state_(std::make_shared<State>(std::move(name), max_threads, role, max_idle)) {}

BlockingPool::~BlockingPool() {
  stop();
}

void BlockingPool::enqueue(std::function<void()> task) {
  State& state = *state_;
  MutexLock lock(state.mutex);
  if (state.is_closed) return;
  state.tasks.push_back(std::move(task));
  const auto bell = state.take_sleeper();
  if (!bell) return state.grow();
  lock.unlock();  // Otherwise the thread would wake up only to wait for the mutex.
  bell->sound.notify_one();
}

bool BlockingPool::stop(TimePoint deadline) {
  const State::Tasks dropped = state_->take_tasks();
  return state_->join(deadline);
}

void BlockingPool::finish() {
  state_->join(TimePoint::max());
  for (const auto& task : state_->take_tasks()) task();
}

const std::string& BlockingPool::name() const {
  return state_->name;
}

std::size_t BlockingPool::threads() const {
  MutexLock lock(state_->mutex);
  return state_->threads.size();
}

std::size_t BlockingPool::queued() const {
  MutexLock lock(state_->mutex);
  return state_->tasks.size();
}

std::uint64_t BlockingPool::begun() const {
  MutexLock lock(state_->mutex);
  return state_->begun;
}

Duration BlockingPool::saturated_for() const {
  MutexLock lock(state_->mutex);
  const std::optional<TimePoint> since = state_->saturated_since;
  return since ? SystemClock::instance().now() - *since : Duration::zero();
}

}  // namespace goakt
