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

// A thread pool for HTTP requests whose handlers may block. Each HTTP listener has one, and there
// is one for requests that other nodes forward.
//
// A handler may block for a long time, so the pool limits the number of requests of each caller
// (see CallerQuota). An operator's administrative changes, such as stopping an actor, have a
// separate quota and the highest priority. The operator can therefore stop a stuck actor even if
// the pool is full of asks that wait for that actor. Health probes have separate threads.
// Thread-safe.
class RequestPool {
 public:
  static constexpr std::size_t kCapacity = 128;
  // With this many threads, no admitted request waits for another.
  static constexpr std::size_t kMaxRequests = CallerQuota::with_reserve(kCapacity);

  // The permission to run one HTTP request on the threads of a RequestPool. The request counts
  // against its caller's quota until it has produced its response.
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
