#include "goakt/base/limits.h"

#include <array>
#include <atomic>
#include <cstddef>
#include <iterator>

namespace goakt {

namespace {

constexpr LimitInfo kLimitInfos[] = {
#define GOAKT_LIMIT_INFO(name, effect) {Limit::name, #name, #effect},
    GOAKT_LIMITS(GOAKT_LIMIT_INFO)
#undef GOAKT_LIMIT_INFO
};

constinit std::array<std::atomic<std::uint64_t>, std::size(kLimitInfos)> limit_counters{};

}  // namespace

void count_limit(Limit limit) noexcept {
  limit_counters[static_cast<std::size_t>(limit)].fetch_add(1, std::memory_order_relaxed);
}

std::uint64_t times_reached(Limit limit) noexcept {
  return limit_counters[static_cast<std::size_t>(limit)].load(std::memory_order_relaxed);
}

std::vector<LimitInfo> all_limits() {
  return {std::begin(kLimitInfos), std::end(kLimitInfos)};
}

}  // namespace goakt
