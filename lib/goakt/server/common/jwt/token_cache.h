#pragma once

#include "goakt/base/lru_cache.h"
#include "goakt/base/mutex.h"
#include "goakt/server/common/auth/credential.h"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::server {

// Caches the results of verifying JSON Web Tokens, so that the signature of each token is checked
// only once. The cache stores a hash of each token, and never the token itself. Thread-safe.
class TokenCache {
 public:
  // Beyond this size, the token that has been unused longest is forgotten.
  static constexpr std::size_t kMaxBytes = 32 << 20;

  // Returns nothing if the token is unknown, has expired, or has lost its key.
  std::optional<Credential> find(std::string_view token);
  void add(std::string_view token, const Credential& credential);

 private:
  void erase(std::string_view hash, const Credential& credential) GOAKT_REQUIRES(mutex_);

  Mutex mutex_;
  LruCache<Credential> by_hash_ GOAKT_GUARDED_BY(mutex_);
  std::size_t bytes_ GOAKT_GUARDED_BY(mutex_) = 0;
};

}  // namespace goakt::server
