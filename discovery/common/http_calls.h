#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/net/http/client/client.h"

#include <chrono>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::discovery {

// An HTTP client for a discovery service with several equivalent servers. It sends one request at a
// time. Each request uses a new connection, so that renewed certificate files take effect at once.
//
// After a server has failed, later requests go to the next one. The failed request is retried on
// the next server only if it could not be sent at all; see http::Failover.
class HttpCalls {
 public:
  // Returns true if a response shows that its server has failed.
  using IsFailure = bool (*)(const http::Response&);

  static bool is_server_error(const http::Response& response) { return response.status >= 500; }

  // `servers` must not be empty.
  HttpCalls(std::vector<http::Address> servers, http::Tls tls,
            IsFailure is_failure = is_server_error)
      : servers_(std::move(servers)), tls_(std::move(tls)), is_failure_(is_failure) {}

  // The server that gets the next request comes first.
  const std::vector<http::Address>& servers() const { return servers_; }

  // Errors: those of http::Client, request_canceled.
  [[nodiscard]] Result<http::Response> send(const http::Request& request, Duration timeout);
  // Passes the body of a successful response to `receive` as it arrives. Returns after `timeout`
  // without data.
  [[nodiscard]] Result<http::Response> stream(const http::Request& request, Duration timeout,
                                              const http::Receiver& receive);

  // Ends the current request and lets later ones fail. Thread-safe.
  void cancel();

 private:
  [[nodiscard]] Result<http::Response> attempt(const http::Request& request,
                                               http::Timeouts timeouts,
                                               std::chrono::milliseconds connect_timeout,
                                               const http::Receiver& receive);

  std::vector<http::Address> servers_;
  const http::Tls tls_;
  const IsFailure is_failure_;
  // The first server has responded to the previous request.
  bool has_responded_ = false;
  Mutex mutex_;
  bool is_cancelled_ GOAKT_GUARDED_BY(mutex_) = false;
  // That of the current request.
  http::Client* client_ GOAKT_GUARDED_BY(mutex_) = nullptr;
};

// Parses a setting that is a list of HOST:PORT or URLs. The error names the key.
[[nodiscard]] Result<std::vector<http::Address>> server_addresses(
    const config::Settings& settings, config::TypedKey<config::KeyType::list> key,
    std::string_view default_scheme);

}  // namespace goakt::discovery
