#pragma once

#include "goakt/base/address.h"
#include "goakt/base/clock.h"
#include "goakt/base/limits.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <unordered_map>
#include <utility>

namespace goakt::cluster {

// The addresses of actors on other nodes, by name. If it is full, it drops names that have not been
// used for a long time. Not thread-safe.
class NameCache {
 public:
  struct Entry {
    Address address;
    // The session of the node that runs the actor, as text.
    std::string owner;
    TimePoint resolved_at{};
    // For an actor of another datacenter, how often the datacenters had changed.
    std::uint64_t changes = 0;
  };

  explicit NameCache(std::size_t capacity) : half_(capacity / 2 + 1) {}

  // Returns null if the name is unknown. The pointer is valid until the next call.
  const Entry* find(const std::string& name) {
    if (const auto found = recent_.find(name); found != recent_.end()) return &found->second;
    const auto found = older_.find(name);
    if (found == older_.end()) return nullptr;
    Entry entry = std::move(found->second);
    older_.erase(found);
    return &insert(name, std::move(entry));
  }

  // Adds or replaces an entry.
  const Entry& insert(const std::string& name, Entry entry) {
    // The names that were not used since the last exchange are dropped.
    if (at_limit(Limit::name_cache, recent_.size() >= half_)) older_ = std::exchange(recent_, {});
    older_.erase(name);
    return recent_.insert_or_assign(name, std::move(entry)).first->second;
  }

  void erase(const std::string& name) {
    recent_.erase(name);
    older_.erase(name);
  }

  // Removes the entries for which `predicate(entry)` is true.
  template <class Predicate>
  void erase_if(Predicate predicate) {
    const auto matches = [&](const auto& item) { return predicate(item.second); };
    std::erase_if(recent_, matches);
    std::erase_if(older_, matches);
  }

  std::size_t size() const { return recent_.size() + older_.size(); }

 private:
  std::size_t half_;
  std::unordered_map<std::string, Entry> recent_;
  std::unordered_map<std::string, Entry> older_;
};

}  // namespace goakt::cluster
