#pragma once

#include "goakt/base/limits.h"

#include <cstddef>
#include <list>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace goakt::cluster {

// Values by name. If it is full, it evicts the least recently used one. Not thread-safe.
template <class Value>
class NameCache {
 public:
  // Requires: the capacity is not 0.
  explicit NameCache(std::size_t capacity) : capacity_(capacity) {}

  NameCache(const NameCache&) = delete;
  NameCache& operator=(const NameCache&) = delete;

  // Returns null if the name is unknown. The pointer is valid until the next call.
  Value* find(std::string_view name) {
    const auto found = index_.find(name);
    if (found == index_.end()) return nullptr;
    items_.splice(items_.begin(), items_, found->second);
    return &found->second->value;
  }

  // Adds or replaces a value.
  void insert(std::string_view name, Value value) {
    erase(name);
    if (at_limit(Limit::name_cache, items_.size() == capacity_)) erase(items_.back().name);
    items_.push_front({std::string(name), std::move(value)});
    index_.emplace(items_.front().name, items_.begin());
  }

  void erase(std::string_view name) {
    const auto found = index_.find(name);
    if (found == index_.end()) return;
    const auto item = found->second;
    index_.erase(found);
    items_.erase(item);
  }

  void clear() {
    index_.clear();
    items_.clear();
  }

  std::size_t size() const { return items_.size(); }

 private:
  struct Item {
    std::string name;
    Value value;
  };

  const std::size_t capacity_;
  // The most recently used one is first.
  std::list<Item> items_;
  // The keys point into the items.
  std::unordered_map<std::string_view, typename std::list<Item>::iterator> index_;
};

}  // namespace goakt::cluster
