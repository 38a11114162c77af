#pragma once

#include "goakt/base/limits.h"

#include <atomic>
#include <cstddef>
#include <memory>

namespace goakt {

// Limits the total amount of work in progress, whether it is queued or running. Each piece of work
// holds a share of the quota until it has ended. Thread-safe.
class Quota {
 public:
  // Its amount returns to the quota when the last copy is destroyed. It may outlive the quota.
  using Share = std::shared_ptr<void>;

  // The usual capacity for requests that wait for a thread, in bytes.
  static constexpr std::size_t kRequestBytes = std::size_t{256} << 20;

  Quota(Limit limit, std::size_t capacity) : limit_(limit), capacity_(capacity) {}

  Quota(const Quota&) = delete;
  Quota& operator=(const Quota&) = delete;

  // Returns null if the quota is used up. Otherwise any amount is granted, so that small shares
  // cannot starve a large one.
  [[nodiscard]] Share take(std::size_t amount = 1) {
    std::size_t before = *used_;
    do {
      if (at_limit(limit_, before >= capacity_)) return nullptr;
    } while (!used_->compare_exchange_weak(before, before + amount));
    return Share(used_.get(), [used = used_, amount](void*) { *used -= amount; });
  }

  // Takes the bytes of a request, which occupies memory besides its body.
  [[nodiscard]] Share take_request(std::size_t body_bytes) { return take(body_bytes + 4'096); }

  std::size_t used() const { return *used_; }

  std::size_t capacity() const { return capacity_; }

 private:
  const Limit limit_;
  const std::size_t capacity_;
  const std::shared_ptr<std::atomic<std::size_t>> used_ =
      std::make_shared<std::atomic<std::size_t>>(0);
};

}  // namespace goakt
