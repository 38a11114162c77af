#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/lru_cache.h"
#include "goakt/plugin/http_client/internal/host_names.h"

#include <chrono>
#include <cstddef>
#include <curl/curl.h>
#include <map>
#include <memory>
#include <string>

namespace goakt::http_client {

// The pools of keep-alive connections that the HTTP client for activities uses. There is a separate
// pool for each combination of a server and its resolved IP addresses. This ensures that a request
// never reuses a connection to an address that ActivityOptions::destinations forbids for the
// request's activity.
//
// Connections are replaced after kMaxAge, but libcurl offers no way to close one particular
// connection. This class therefore retires a whole pool: the pool gets no further requests, and its
// connections close when its last request has ended. Not thread-safe.
class ConnectionPools {
 public:
  // A load balancer that gets new servers sends them only new connections.
  static constexpr Duration kMaxAge = std::chrono::minutes(1);

  class Pool;
  // Null for a request whose connection is closed afterwards. It must not outlive this object.
  using Lease = std::shared_ptr<Pool>;

  // `capacity` limits the connections of all pools.
  explicit ConnectionPools(std::size_t capacity) : capacity_(capacity) {}

  // Lets a request that is not yet running use the pool of its server.
  Lease attach(CURL* request, const std::string& server, Addresses addresses);
  // Call it when the request has stopped running. If the server has not responded, it or a firewall
  // has probably forgotten the other connections too.
  void detach(CURL* request, const Lease& pool, bool has_responded);

  // Retires the pools that have reached kMaxAge.
  void retire_old();

  bool is_empty() const { return pools_.size() == 0; }

 private:
  bool make_room();

  const std::size_t capacity_;
  std::size_t connections_ = 0;  // the most that the pools can have, including retired ones
  LruCache<Lease, std::map> pools_;
};

}  // namespace goakt::http_client
