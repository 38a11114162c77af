#include "goakt/cluster/names/address_cache.h"

#include <algorithm>
#include <functional>
#include <utility>

namespace goakt::cluster {

namespace {

constexpr std::size_t kAddressShards = 32;

}  // namespace

AddressCache::AddressCache(Clock& clock, std::size_t capacity) : clock_(clock) {
  while (shards_.size() < kAddressShards)
    shards_.push_back(std::make_unique<Shard>(std::max<std::size_t>(capacity / kAddressShards, 1)));
}

AddressCache::Shard& AddressCache::shard_of(std::string_view name) {
  return *shards_[std::hash<std::string_view>()(name) % kAddressShards];
}

CachedActor AddressCache::find(std::string_view name) {
  Shard& shard = shard_of(name);
  MutexLock lock(shard.mutex);
  const Entry* const entry = shard.entries.find(name);
  if (entry == nullptr) return {};
  if (entry->owner->is_forgotten) {
    shard.entries.erase(name);
    return {};
  }
  const TimePoint now = clock_.now();
  const bool is_confirmed = now < entry->confirmed_until;
  if (!is_confirmed && now >= entry->owner->trusted_until.load()) return {};
  return {entry->actor, is_confirmed};
}

void AddressCache::insert(std::string_view name, Entry entry) {
  Shard& shard = shard_of(name);
  MutexLock lock(shard.mutex);
  shard.entries.insert(name, std::move(entry));
}

void AddressCache::confirm(std::string_view name, TimePoint until) {
  Shard& shard = shard_of(name);
  MutexLock lock(shard.mutex);
  if (Entry* const entry = shard.entries.find(name)) entry->confirmed_until = until;
}

void AddressCache::erase(std::string_view name) {
  Shard& shard = shard_of(name);
  MutexLock lock(shard.mutex);
  shard.entries.erase(name);
}

void AddressCache::erase_forgotten() {
  for (const auto& owned : shards_) {
    Shard& shard = *owned;
    MutexLock lock(shard.mutex);
    shard.entries.erase_if([](const Entry& entry) { return entry.owner->is_forgotten.load(); });
  }
}

void AddressCache::clear() {
  for (const auto& owned : shards_) {
    Shard& shard = *owned;
    MutexLock lock(shard.mutex);
    shard.entries.clear();
  }
}

}  // namespace goakt::cluster
