#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/async/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/cluster/names/run_claim.h"
#include "goakt/cluster/store/store.h"

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>

namespace goakt::cluster {

// Decides whether this node sends the message for a due run of a cluster-wide schedule. For each
// such run, oldest first, it tries to create an entry (RunClaim) in the cluster's Store, and the
// node that succeeds sends the message. The number of requests in flight is limited, so a backlog
// of runs cannot hold up other requests to the Store for long. Thread-safe.
class GOAKT_INTERNAL_API RunClaimer {
 public:
  // Together they fit into one request to etcd.
  static constexpr std::size_t kMaxInFlight = 64;
  // Further runs are skipped.
  static constexpr std::size_t kMaxWaiting = 65'536;

  // `store` must exist until close().
  RunClaimer(Store& store, Clock& clock, Executor executor, Logger log);

  ~RunClaimer() { close(); }

  // Calls `done` with true if this node is to send the message of the run.
  void claim(RunClaim run, std::function<void(bool)> done);

  // Drops the open claims without calling their functions.
  void close() { strand_->close(); }

  // Returns the number of runs whose claim has not begun.
  std::size_t waiting() const;

  // Returns the number of runs that this node could not claim in time. Another may have sent them.
  std::uint64_t skipped() const { return skipped_; }

 private:
  struct Request {
    RunClaim run;
    std::function<void(bool)> done;
  };

  coro::Task<> work();
  // The result is false if another node has the run.
  coro::Task<Result<bool>> create_entry(const RunClaim& run);
  void finish(Request request, const Result<bool>& is_own);

  Clock& clock_;
  const Logger log_;
  const std::shared_ptr<coro::Strand> strand_;
  Store& store_;
  std::deque<Request> waiting_;
  std::size_t workers_ = 0;
  std::atomic<std::uint64_t> skipped_{0};
};

}  // namespace goakt::cluster
