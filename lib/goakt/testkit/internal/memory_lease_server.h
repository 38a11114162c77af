#pragma once

#include "goakt/base/mutex.h"
#include "goakt/testkit/memory_lease.h"

#include <memory>
#include <optional>
#include <utility>

namespace goakt::storage {

// Stands in for the database server that keeps the store lease, in tests that use the in-memory
// storage engine. All connections of the engine share one server, and therefore see the same fake
// lease (MemoryLease). Thread-safe.
class MemoryLeaseServer : public std::enable_shared_from_this<MemoryLeaseServer> {
 public:
  // A null clock stands for the real one.
  explicit MemoryLeaseServer(std::shared_ptr<const Clock> clock) : clock_(std::move(clock)) {}

  std::unique_ptr<LeaseConnection> connect() { return std::make_unique<Link>(shared_from_this()); }

  // `pass` is null for an actor system without a cluster.
  Status guard(const SharedLeasePass* pass) const {
    const auto presented = pass != nullptr ? std::optional(pass->get()) : std::nullopt;
    MutexLock lock(mutex_);
    return lease_.guard(presented, now());
  }

 private:
  class Link final : public LeaseConnection {
   public:
    explicit Link(std::shared_ptr<MemoryLeaseServer> server) : server_(std::move(server)) {}

    Result<LeaseView> exchange(const LeaseRequest& request) override {
      MutexLock lock(server_->mutex_);
      return server_->lease_.exchange(request, server_->now());
    }

   private:
    const std::shared_ptr<MemoryLeaseServer> server_;
  };

  // A database knows only the time of day.
  TimePoint now() const {
    return TimePoint((clock_ ? clock_->wall() : SystemClock::instance().wall()).time_since_epoch());
  }

  const std::shared_ptr<const Clock> clock_;
  mutable Mutex mutex_;
  MemoryLease lease_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::storage
