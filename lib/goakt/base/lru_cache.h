#pragma once

#include "goakt/base/limits.h"

#include <cstddef>
#include <cstdint>
#include <list>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace goakt {

// Keeps values by key and in the order of their last use, so that the least recently used one can
// be evicted. A value keeps its address until it is removed. Not thread-safe.
//
// Pass std::map as `Index` where a client could choose many keys that collide in a hash table.
template <class Value, template <class...> class Index = std::unordered_map>
class LruCache {
 public:
  struct Item {
    std::string key;
    Value value;
  };

  // Never evicts a value. The owner does that, for example by age or by size in bytes.
  LruCache() = default;

  // Evicts values beyond `capacity`, which must not be 0, and counts them for `limit`.
  LruCache(std::size_t capacity, Limit limit) : capacity_(capacity), limit_(limit) {}

  LruCache(const LruCache&) = delete;
  LruCache& operator=(const LruCache&) = delete;

  // Returns the value and makes it the most recently used one, or returns null.
  Value* find(std::string_view key) {
    const auto found = index_.find(key);
    if (found == index_.end()) return nullptr;
    items_.splice(items_.begin(), items_, found->second);
    return &found->second->value;
  }

  // Returns the value or null, and leaves the order as it is.
  const Value* peek(std::string_view key) const {
    const auto found = index_.find(key);
    return found == index_.end() ? nullptr : &found->second->value;
  }

  // Adds or replaces a value.
  Value& insert(std::string_view key, Value value) {
    erase(key);
    if (at_limit(limit_, items_.size() == capacity_)) erase(items_.back().key);
    Item& item = items_.emplace_front(Item{std::string(key), std::move(value)});
    index_.emplace(item.key, items_.begin());
    return item.value;
  }

  void erase(std::string_view key) {
    const auto found = index_.find(key);
    if (found == index_.end()) return;
    const auto item = found->second;
    index_.erase(found);
    items_.erase(item);
  }

  template <class Predicate>
  void erase_if(Predicate matches) {
    for (auto next = items_.begin(); next != items_.end();)
      if (const Item& item = *next++; matches(item.value)) erase(item.key);
  }

  void clear() {
    index_.clear();
    items_.clear();
  }

  std::size_t size() const { return items_.size(); }

  // Returns the least recently used item, or null if the cache is empty.
  Item* oldest() { return items_.empty() ? nullptr : &items_.back(); }

  // Returns the least recently used item whose value satisfies the predicate, or null.
  template <class Predicate>
  Item* oldest(Predicate matches) {
    for (auto item = items_.rbegin(); item != items_.rend(); ++item)
      if (matches(item->value)) return &*item;
    return nullptr;
  }

 private:
  const std::size_t capacity_ = SIZE_MAX;
  const Limit limit_ = {};
  // The most recently used one is first.
  std::list<Item> items_;
  // The keys point into the items.
  Index<std::string_view, typename std::list<Item>::iterator> index_;
};

}  // namespace goakt
