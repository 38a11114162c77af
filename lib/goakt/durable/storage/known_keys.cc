#include "goakt/durable/storage/known_keys.h"

#include "goakt/base/checked_time.h"

#include <functional>
#include <string>
#include <utility>

namespace goakt::storage {

namespace {

std::size_t hash_of_key(std::string_view key) {
  return std::hash<std::string_view>()(key);
}

}  // namespace

KnownKeys::KnownKeys(const Loaded& row, Duration retention, TimePoint now)
    : retention_(retention),
      end_of_current_(time_after(now, retention)),
      is_incomplete_(row.has_more_keys) {
  if (is_incomplete_) return;
  for (const std::string& key : row.keys) previous_.insert(hash_of_key(key));
}

void KnownKeys::add(std::string_view key, TimePoint now) {
  expire(now);
  current_.insert(hash_of_key(key));
}

bool KnownKeys::may_contain(std::string_view key) const {
  const std::size_t hash = hash_of_key(key);
  return is_incomplete_ || current_.contains(hash) || previous_.contains(hash);
}

void KnownKeys::expire(TimePoint now) {
  if (now < end_of_current_) return;
  previous_ = std::exchange(current_, Hashes());
  if (now >= time_after(end_of_current_, retention_)) previous_ = Hashes();
  is_incomplete_ = false;
  end_of_current_ = time_after(now, retention_);
}

}  // namespace goakt::storage
