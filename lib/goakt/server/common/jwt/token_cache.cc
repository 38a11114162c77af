#include "goakt/server/common/jwt/token_cache.h"

#include "goakt/base/limits.h"
#include "goakt/server/common/auth/tokens.h"

namespace goakt::server {

namespace {

std::size_t cached_bytes(const Credential& credential) {
  constexpr std::size_t kOverhead = 384;
  return kOverhead + credential.identity.encode().size();
}

}  // namespace

std::optional<Credential> TokenCache::find(std::string_view token) {
  const std::string hash = sha256(token);
  MutexLock lock(mutex_);
  const Credential* const credential = by_hash_.find(hash);
  if (credential == nullptr) return std::nullopt;
  if (credential->validity.holds()) return *credential;
  erase(hash, *credential);
  return std::nullopt;
}

void TokenCache::add(std::string_view token, const Credential& credential) {
  const std::string hash = sha256(token);
  MutexLock lock(mutex_);
  if (by_hash_.peek(hash) != nullptr) return;
  bytes_ += cached_bytes(by_hash_.insert(hash, credential));
  while (const auto* const oldest = by_hash_.oldest()) {
    if (oldest->value.validity.holds() && !at_limit(Limit::verified_tokens, bytes_ > kMaxBytes))
      break;
    erase(oldest->key, oldest->value);
  }
}

void TokenCache::erase(std::string_view hash, const Credential& credential) {
  bytes_ -= cached_bytes(credential);
  by_hash_.erase(hash);
}

}  // namespace goakt::server
