#include "goakt/durable/storage/pool.h"

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/mutex.h"

#include <deque>
#include <utility>

namespace goakt::storage {

namespace {

// There are at most as many threads as connections, so each request finds an idle connection.
class ConnectionPool final : public Pool {
 public:
  ConnectionPool(Engine& engine, std::string_view system, std::size_t connections)
      : threads_("goakt-state", connections, ThreadRole::shared, /*max_idle=*/kLongestTimespan) {
    const Connector connect = engine.share_sessions(connections);
    for (std::size_t i = 0; i < connections; ++i) idle_.push_back(connect(system));
  }

  ~ConnectionPool() override { close(); }

  void run(std::function<void(Connection&)> request, std::function<void()> done) override {
    threads_.submit([this, request = std::move(request), done = std::move(done)] {
      serve(request);
      done();
    });
  }

  void close() override {
    threads_.finish();
    MutexLock lock(mutex_);
    idle_.clear();
  }

 private:
  void serve(const std::function<void(Connection&)>& request) {
    MutexLock lock(mutex_);
    std::unique_ptr<Connection> connection = std::move(idle_.front());
    idle_.pop_front();
    lock.unlock();
    request(*connection);
    lock.lock();
    idle_.push_back(std::move(connection));
  }

  Mutex mutex_;
  std::deque<std::unique_ptr<Connection>> idle_ GOAKT_GUARDED_BY(mutex_);
  BlockingPool threads_;
};

}  // namespace

std::shared_ptr<Pool> make_thread_pool(Engine& engine, std::string_view system,
                                       std::size_t connections) {
  return std::make_shared<ConnectionPool>(engine, system, connections);
}

}  // namespace goakt::storage
