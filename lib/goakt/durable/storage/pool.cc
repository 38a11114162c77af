#include "goakt/durable/storage/pool.h"

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/mutex.h"

#include <optional>
#include <thread>
#include <utility>
#include <vector>

namespace goakt::storage {

namespace {

// Runs database requests on a pool of threads and connections. There are at most as many threads as
// connections, so a request always finds an idle connection. The most recently used connection is
// chosen, because its caches are warm.
class ConnectionPool final : public Pool {
 public:
  ConnectionPool(Engine& engine, std::string_view system, std::size_t connections)
      : threads_("goakt-state", connections, ThreadRole::shared, /*max_idle=*/kLongestTimespan) {
    const Connector connect = engine.share_sessions(connections);
    for (std::size_t i = 0; i < connections; ++i) idle_.push_back(connect(system));
  }

  ~ConnectionPool() override { close(); }

  void run(std::function<void(Connection&)> request, std::function<void()> done) override {
    Job job{std::move(request), std::move(done)};
    MutexLock lock(mutex_);
    if (is_closed_) return;
    // A request that follows from a response stays on its thread, instead of waking another.
    for (Sequel* sequel : sequels_) {
      if (sequel->thread != std::this_thread::get_id() || sequel->job || threads_.queued() != 0)
        continue;
      sequel->job = std::move(job);
      return;
    }
    lock.unlock();
    threads_.submit([this, job = std::move(job)]() mutable { serve(std::move(job)); });
  }

  void close() override {
    MutexLock lock(mutex_);
    is_closed_ = true;
    lock.unlock();
    threads_.finish();
    lock.lock();
    idle_.clear();
  }

 private:
  struct Job {
    std::function<void(Connection&)> request;
    std::function<void()> done;
  };

  // What a thread does next. Only that thread uses `job`.
  struct Sequel {
    const std::thread::id thread;
    std::optional<Job> job;
  };

  void serve(Job first) {
    Sequel sequel{std::this_thread::get_id(), std::move(first)};
    MutexLock lock(mutex_);
    std::unique_ptr<Connection> connection = std::move(idle_.back());
    idle_.pop_back();
    sequels_.push_back(&sequel);
    lock.unlock();
    while (const std::optional<Job> job = std::exchange(sequel.job, std::nullopt)) {
      job->request(*connection);
      job->done();
    }
    lock.lock();
    std::erase(sequels_, &sequel);
    idle_.push_back(std::move(connection));
  }

  Mutex mutex_;
  std::vector<std::unique_ptr<Connection>> idle_ GOAKT_GUARDED_BY(mutex_);
  std::vector<Sequel*> sequels_ GOAKT_GUARDED_BY(mutex_);
  bool is_closed_ GOAKT_GUARDED_BY(mutex_) = false;
  BlockingPool threads_;
};

}  // namespace

std::shared_ptr<Pool> make_thread_pool(Engine& engine, std::string_view system,
                                       std::size_t connections) {
  return std::make_shared<ConnectionPool>(engine, system, connections);
}

}  // namespace goakt::storage
