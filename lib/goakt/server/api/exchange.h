#pragma once

#include "goakt/actor/span.h"
#include "goakt/base/clock.h"
#include "goakt/net/http/server/responder.h"
#include "goakt/server/common/caller_quota.h"
#include "goakt/server/common/request_metrics.h"
#include "goakt/server/common/router.h"

#include <cstddef>
#include <memory>
#include <utility>

namespace goakt::api {

// The metrics of the HTTP API for applications, and its quota of concurrent streams. Each open call
// keeps a shared_ptr to this object, because a reply can arrive after the server has stopped.
struct Counters {
  Counters(std::size_t max_streams, Logger problems)
      : log(std::move(problems)), streams(Limit::api_streams, max_streams) {}

  const Logger log;             // of the requests that fail
  server::CallerQuota streams;  // of events and of replies
  server::RequestMetrics requests;
};

// An HTTP request that is being handled asynchronously, together with the means to respond to it.
// It must be answered exactly once. Move-only; any thread may use it.
class Exchange {
 public:
  Exchange(server::Request&& received, http::server::Responder responder,
           std::shared_ptr<Counters> counters);

  void respond(server::HandlerResult result);

  Counters& counters() const { return *counters_; }

  const http::server::Responder& responder() const { return responder_; }

  server::Request request;
  Span span;                 // ends with the response
  bool is_replayed = false;  // the response repeats that of an earlier call with the same key

 private:
  http::server::Responder responder_;
  std::shared_ptr<Counters> counters_;
  TimePoint begin_ = SystemClock::instance().now();
};

}  // namespace goakt::api
