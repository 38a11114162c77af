#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/lru_cache.h"
#include "goakt/base/mutex.h"
#include "goakt/server/admin/rest.h"

#include <functional>
#include <map>
#include <string>

namespace goakt::admin {

// Stores the responses to admin requests that carry an Idempotency-Key header, so that a client can
// safely retry a change whose response was lost. A key is valid for one caller and one path. A
// response is kept for ten minutes, but the oldest ones are removed earlier if the store exceeds
// its limit on entries or bytes. Messages to actors do not use this store; see CallKey.
// Thread-safe.
class IdempotencyStore {
 public:
  static constexpr Duration kKept = std::chrono::minutes(10);
  static constexpr std::size_t kEntries = 10'000;
  static constexpr std::size_t kBytes = 64 << 20;
  static constexpr std::size_t kMaxKeyLength = 128;

  explicit IdempotencyStore(const Clock& clock) : clock_(clock), begin_(clock.now()) {}

  // Returns the stored response, or calls `run` and stores its response. Problems: invalid_argument
  // for an invalid key or age, idempotency_mismatch if the key was used with another query, body or
  // If-Match, wrong_state while the first request is running, node_timeout if the first attempt was
  // made before this node started: it may have been executed, and its key is lost.
  Response respond(const Request& request, const std::function<Response()>& run);

 private:
  struct Entry {
    std::string fingerprint;
    TimePoint at{};
    bool running = true;
    Response response;
  };

  // Removes expired entries and those beyond the limits.
  void shrink(TimePoint now) GOAKT_REQUIRES(mutex_);

  const Clock& clock_;
  const TimePoint begin_;
  Mutex mutex_;
  // A replay does not count as a use, so that the entries stay in the order of their expiry.
  LruCache<Entry, std::map> entries_ GOAKT_GUARDED_BY(mutex_);
  std::size_t bytes_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::admin
