#pragma once

#include "goakt/base/async/quota.h"

#include <atomic>
#include <cstddef>
#include <memory>
#include <string_view>

namespace goakt::api {

// Bounds the open calls and streams of each end user. A rate cannot do that: with requests that
// last, one user would gradually take the places of all. Thread-safe.
class UserQuota {
 public:
  explicit UserQuota(std::size_t capacity);

  // Users keep the shares that they have.
  void set_capacity(std::size_t capacity) { capacity_ = capacity; }

  // Returns null if the user has `capacity` shares. A share may outlive this object.
  [[nodiscard]] Quota::Share take(std::string_view user);

 private:
  struct Table;

  std::atomic<std::size_t> capacity_;
  const std::shared_ptr<Table> table_;
};

}  // namespace goakt::api
