#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/server/common/caller_quota.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"

#include <cstddef>

namespace goakt::server {

// Returns true for the health checks and the static documents of this node. Requires: the request
// is matched to its route, if it has one.
bool is_local_probe(const Request& request);

// The threads for the requests of one listener, or for those of other nodes. Any handler may wait
// for long, so each request counts against the quota of its caller. Changes may use the reserve,
// and probes have threads of their own. Thread-safe.
class RequestPool {
 public:
  static constexpr std::size_t kCapacity = 128;
  // With this many threads, no admitted request waits for another.
  static constexpr std::size_t kMaxRequests = CallerQuota::with_reserve(kCapacity);

  // The permission to submit one task to the pool. The task holds the share of the quota in `place`
  // until it has its response.
  struct Permit {
    BlockingPool* workers;
    Quota::Share place;
  };

  RequestPool(std::size_t threads, std::size_t capacity, std::size_t bytes);

  // Requires: the request is authenticated and matched to its route, if it has one. Discards the
  // body of a probe. Problem: rate_limited.
  OrProblem<Permit> admit(Request& request);

  // Stops after all submitted tasks.
  void finish();

  std::size_t threads() const { return workers_.threads() + probe_workers_.threads(); }

 private:
  CallerQuota requests_;
  CallerQuota probes_;
  BlockingPool workers_;
  BlockingPool probe_workers_;
};

}  // namespace goakt::server
