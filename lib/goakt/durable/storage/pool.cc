#include "goakt/durable/storage/pool.h"

#include "goakt/base/mutex.h"
#include "goakt/base/thread_role.h"

#include <deque>
#include <optional>
#include <thread>
#include <utility>
#include <vector>

namespace goakt::storage {

namespace {

class ThreadPool final : public Pool {
 public:
  ThreadPool(Engine& engine, std::string_view system, std::size_t connections) {
    for (std::size_t i = 0; i < connections; ++i)
      threads_.emplace_back([this, connection = engine.connect(system)] { serve(*connection); });
  }

  ~ThreadPool() override { close(); }

  void run(std::function<void(Connection&)> request, std::function<void()> done) override {
    {
      MutexLock lock(mutex_);
      if (is_closed_) return;
      jobs_.push_back({std::move(request), std::move(done)});
    }
    changed_.notify_one();
  }

  void close() override {
    {
      MutexLock lock(mutex_);
      is_closed_ = true;
    }
    changed_.notify_all();
    threads_.clear();
  }

 private:
  struct Job {
    std::function<void(Connection&)> request;
    std::function<void()> done;
  };

  std::optional<Job> next() {
    MutexLock lock(mutex_);
    changed_.wait(lock, [this]() GOAKT_REQUIRES(mutex_) { return is_closed_ || !jobs_.empty(); });
    if (jobs_.empty()) return {};
    Job job = std::move(jobs_.front());
    jobs_.pop_front();
    return job;
  }

  void serve(Connection& connection) {
    name_thread("goakt-state", ThreadRole::shared);
    while (const auto job = next()) {
      job->request(connection);
      job->done();
    }
  }

  Mutex mutex_;
  CondVar changed_;
  std::deque<Job> jobs_ GOAKT_GUARDED_BY(mutex_);
  bool is_closed_ GOAKT_GUARDED_BY(mutex_) = false;
  std::vector<std::jthread> threads_;
};

}  // namespace

std::shared_ptr<Pool> make_thread_pool(Engine& engine, std::string_view system,
                                       std::size_t connections) {
  return std::make_shared<ThreadPool>(engine, system, connections);
}

}  // namespace goakt::storage
