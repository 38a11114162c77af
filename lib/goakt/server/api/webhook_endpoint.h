#pragma once

#include "goakt/base/async/blocking_pool.h"
#include "goakt/base/async/rate_limit.h"
#include "goakt/base/clock.h"
#include "goakt/base/log.h"
#include "goakt/plugin/webhook/webhook.h"
#include "goakt/server/api/exchange.h"
#include "goakt/server/common/caller_quota.h"

#include <cstddef>
#include <string>
#include <string_view>

namespace goakt::api {

class AdmissionControl;
class Calls;

// The path of each webhook begins with this text, which its name follows.
inline constexpr std::string_view kWebhookPrefix = "/v1/webhooks/";

// Handles the HTTP requests for one webhook. For each request, it runs a function of the
// application, which verifies the request and may turn it into a message for a grain. That message
// is then sent like any other call to a grain.
//
// Anybody can send unverified requests. To contain a flood of them, each webhook has its own
// threads, its own request quota, and its own limit on log lines. Thread-safe.
class WebhookEndpoint {
 public:
  static constexpr std::size_t kThreads = 2;
  // Requests that are being verified, or wait for that.
  static constexpr std::size_t kMaxUnverified = 128;

  // `connections` is the limit of the port, and `bytes` that of unverified bodies. The references
  // must outlive this object.
  WebhookEndpoint(const goakt::internal::Webhook& webhook, AdmissionControl& admission,
                  Calls& calls, std::size_t connections, std::size_t bytes, Logger log);

  // Requires: the request has its `head`. Never blocks.
  void start(Exchange&& exchange);

 private:
  // Runs on a thread of the pool. Takes the request's body.
  OrProblem<WebhookCall> receive(server::Request& request, WallTime received);
  void pass_on(Exchange&& exchange, WebhookCall call, std::size_t bytes);
  void warn(const server::Request& request, const Error& error);

  const goakt::internal::Webhook& webhook_;
  AdmissionControl& admission_;
  Calls& calls_;
  const Logger log_;
  server::CallerQuota unverified_;
  // One line in ten seconds for each code, so that forgeries cannot hide a failure of `route`.
  RateLimit warnings_{0.1, 0.1, SystemClock::instance(), std::chrono::seconds(10)};
  BlockingPool pool_{"goakt-webhook", kThreads};  // last, because its tasks use the others
};

}  // namespace goakt::api
