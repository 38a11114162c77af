#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/durable/query/query_access.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/server/api/exchange.h"
#include "goakt/server/common/caller_quota.h"

#include <cstddef>
#include <memory>

namespace goakt::operations {
class LocalNode;
}

namespace goakt::api {

// Runs the index queries that arrive through the HTTP API for applications. No thread blocks while
// the database works. The results are converted to JSON on a dedicated thread pool, so that a large
// result delays only other queries. Thread-safe.
class Queries {
 public:
  static constexpr std::size_t kThreads = 8;
  static constexpr std::size_t kMaxOpen = 512;  // queries that have not been answered

  Queries(const operations::LocalNode& node, const schema::CurrentTypes& types)
      : node_(node), types_(types) {}

  ~Queries() { workers_->finish(); }

  // The route's parameter is {kind}. Requires: check_access() has admitted the request. Never
  // blocks.
  void start(Exchange&& exchange);

 private:
  struct Open;

  template <class T, class Print>
  Callback<T> respond_later(std::shared_ptr<Open> query, Print print);
  OrProblem<void> check_kind(const server::Request& request) const;
  server::HandlerResult print_page(const Open& query, Result<StoredPage> page) const;

  const operations::LocalNode& node_;
  const schema::CurrentTypes& types_;
  server::CallerQuota open_{Limit::api_queries, kMaxOpen};
  // Shared, because a result can arrive after the server has stopped.
  const std::shared_ptr<BlockingPool> workers_ =
      std::make_shared<BlockingPool>("goakt-http-job", kThreads);
};

}  // namespace goakt::api
