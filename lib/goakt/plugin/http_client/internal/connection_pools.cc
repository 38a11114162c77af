#include "goakt/plugin/http_client/internal/connection_pools.h"

#include "goakt/base/assert.h"

#include <algorithm>
#include <utility>

namespace goakt::http_client {

// Holds the libcurl connection cache for one server and its set of IP addresses. The number of
// connections is estimated as the peak number of concurrent requests, because libcurl opens a
// connection only if none is idle.
class ConnectionPools::Pool {
 public:
  Pool(std::string its_key, std::size_t& total) : key(std::move(its_key)), total_(total) {
    GOAKT_ASSERT(share != nullptr);
    curl_share_setopt(share, CURLSHOPT_SHARE, CURL_LOCK_DATA_CONNECT);
    curl_share_setopt(share, CURLSHOPT_SHARE, CURL_LOCK_DATA_DNS);
  }

  Pool(const Pool&) = delete;
  Pool& operator=(const Pool&) = delete;

  ~Pool() {
    GOAKT_ASSERT(requests_ == 0);
    curl_share_cleanup(share);
    total_ -= connections_;
  }

  bool has_idle_connection() const { return requests_ < connections_; }

  bool is_unused() const { return requests_ == 0; }

  void add_request() {
    if (requests_++ < connections_) return;
    ++connections_;
    ++total_;
  }

  void remove_request() { --requests_; }

  const std::string key;
  CURLSH* const share = curl_share_init();
  const TimePoint opened = SystemClock::instance().now();

 private:
  std::size_t& total_;
  std::size_t requests_ = 0;
  std::size_t connections_ = 0;
};

ConnectionPools::Lease ConnectionPools::attach(CURL* request, const std::string& server,
                                               Addresses addresses) {
  std::ranges::sort(addresses);
  std::string key = server;
  for (const net::Endpoint& address : addresses) key.append(" ").append(address.ip());
  const Lease* const found = pools_.find(key);
  Lease pool = found != nullptr ? *found : nullptr;
  // A pool without an idle connection is in use, so make_room() does not remove it.
  if (!(pool && pool->has_idle_connection()) && !make_room()) {
    curl_easy_setopt(request, CURLOPT_FORBID_REUSE, 1L);
    return nullptr;
  }
  if (!pool) pool = pools_.insert(key, std::make_shared<Pool>(key, connections_));
  pool->add_request();
  curl_easy_setopt(request, CURLOPT_SHARE, pool->share);
  return pool;
}

void ConnectionPools::detach(CURL* request, const Lease& pool, bool has_responded) {
  if (!pool) return;
  curl_easy_setopt(request, CURLOPT_SHARE, static_cast<CURLSH*>(nullptr));
  pool->remove_request();
  if (has_responded) return;
  if (const Lease* const current = pools_.peek(pool->key); current != nullptr && *current == pool)
    pools_.erase(pool->key);
}

void ConnectionPools::retire_old() {
  const TimePoint now = SystemClock::instance().now();
  pools_.erase_if([&](const Lease& pool) { return now - pool->opened >= kMaxAge; });
}

bool ConnectionPools::make_room() {
  if (connections_ < capacity_) return true;
  const auto* const unused = pools_.oldest([](const Lease& pool) { return pool->is_unused(); });
  if (unused != nullptr) pools_.erase(unused->key);
  return connections_ < capacity_;
}

}  // namespace goakt::http_client
