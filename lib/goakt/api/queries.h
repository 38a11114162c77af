#pragma once

#include "goakt/api/exchange.h"
#include "goakt/base/async/quota.h"
#include "goakt/rest/worker_pool.h"
#include "goakt/schema/message_types.h"

#include <cstddef>

namespace goakt::manage {
class LocalNode;
}

namespace goakt::rest {
struct QueryParameters;
}

namespace goakt::api {

// Runs the queries of applications on threads of their own, so that a slow query or a large page
// delays only other queries. Thread-safe.
class Queries {
 public:
  static constexpr std::size_t kThreads = 8;
  static constexpr std::size_t kMaxOpen = 512;  // queries that run or wait for a thread

  Queries(const manage::LocalNode& node, const schema::CurrentTypes& types)
      : node_(node), types_(types) {}

  // The route's parameter is {kind}. Requires: check_access() has admitted the request. Never
  // blocks.
  void start(Exchange&& exchange);

 private:
  rest::OrProblem<void> check_kind(const rest::Request& request) const;
  rest::HandlerResult run(const rest::Request& request,
                          const rest::QueryParameters& parameters) const;

  const manage::LocalNode& node_;
  const schema::CurrentTypes& types_;
  Quota open_{Limit::api_queries, kMaxOpen};
  rest::WorkerPool workers_{kThreads};  // last, because its destructor waits for the tasks
};

}  // namespace goakt::api
