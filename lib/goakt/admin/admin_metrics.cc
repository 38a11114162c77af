#include "goakt/admin/admin_metrics.h"

#include "goakt/base/limits.h"

namespace goakt::admin {

AdminMetrics::Slot AdminMetrics::acquire(std::atomic<std::size_t>& counter, std::size_t max) {
  if (at_limit(Limit::admin_slots, counter.fetch_add(1) >= max)) {
    counter.fetch_sub(1);
    return nullptr;
  }
  return Slot(&counter,
              [](void* held) { static_cast<std::atomic<std::size_t>*>(held)->fetch_sub(1); });
}

}  // namespace goakt::admin
