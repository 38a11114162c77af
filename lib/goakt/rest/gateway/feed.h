#pragma once

#include "goakt/base/async/quota.h"
#include "goakt/net/function.h"
#include "goakt/rest/router.h"
#include "goakt/schema/message_types.h"

#include <cstddef>
#include <memory>
#include <mutex>

namespace goakt::manage {
class LocalNode;
}

namespace goakt::rest {

// Serves GET /v1/state/events. One thread with one connection to the database reads for all
// clients, and followers at the same position share a query. Each port has its own object, so that
// applications cannot keep operators out. Thread-safe.
class Feed {
 public:
  static constexpr std::size_t kMaxWaiting = 512;  // requests that wait for the thread

  // Each follower has one of the `streams`.
  Feed(const manage::LocalNode& node, const schema::CurrentTypes& types, Quota& streams);
  ~Feed();

  // Calls `done` once, on any thread, with the events of the kinds that the caller may see. Never
  // blocks.
  void serve(const Request& request, net::Function<void(HandlerResult)> done);

 private:
  class Reader;

  const manage::LocalNode& node_;
  const schema::CurrentTypes& types_;
  Quota& streams_;
  Quota waiting_{Limit::feed_requests, kMaxWaiting};
  // The first request starts the thread.
  std::once_flag has_reader_;
  std::unique_ptr<Reader> reader_;
};

}  // namespace goakt::rest
