#include "goakt/server/common/jwt/token_cache.h"

#include "goakt/base/limits.h"
#include "goakt/server/common/auth/tokens.h"

#include <utility>

namespace goakt::server {

std::size_t TokenCache::Entry::bytes() const {
  constexpr std::size_t kOverhead = 384;
  return kOverhead + credential.identity.encode().size();
}

std::optional<Credential> TokenCache::find(std::string_view token) {
  const std::string hash = sha256(token);
  MutexLock lock(mutex_);
  const auto found = by_hash_.find(hash);
  if (found == by_hash_.end()) return std::nullopt;
  const auto entry = found->second;
  if (!entry->credential.validity.holds()) {
    erase(entry);
    return std::nullopt;
  }
  entries_.splice(entries_.end(), entries_, entry);
  return entry->credential;
}

void TokenCache::add(std::string_view token, const Credential& credential) {
  std::string hash = sha256(token);
  MutexLock lock(mutex_);
  if (by_hash_.contains(hash)) return;
  const auto added = entries_.insert(entries_.end(), Entry{std::move(hash), credential});
  by_hash_.emplace(added->hash, added);
  bytes_ += added->bytes();
  while (!entries_.empty() && (!entries_.front().credential.validity.holds() ||
                               at_limit(Limit::verified_tokens, bytes_ > kMaxBytes)))
    erase(entries_.begin());
}

void TokenCache::erase(Entries::iterator entry) {
  bytes_ -= entry->bytes();
  by_hash_.erase(entry->hash);
  entries_.erase(entry);
}

}  // namespace goakt::server
