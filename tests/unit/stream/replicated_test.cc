#include "goakt/data.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <future>
#include <memory>
#include <vector>

namespace stream_replicated_test {

using namespace goakt;
using Numbers = crdt::Set<std::int64_t>;

TEST_CASE("threads update and read one key at once, and a subscriber sees the last value") {
  constexpr std::int64_t kThreads = 4;
  constexpr std::int64_t kEach = 200;
  std::promise<void> complete;
  const std::future<void> completed = complete.get_future();
  const auto system = *ActorSystem::create("sys");
  REQUIRE(system->start());
  const crdt::Replicated<Numbers> numbers(*system, "numbers");
  const auto subscriber = system->spawn_function("subscriber", [&](ReceiveContext& ctx) -> Status {
    const auto* changed = ctx.message<crdt::Changed<Numbers>>();
    if (changed == nullptr) return numbers.subscribe(ctx);
    if (changed->value->size() == kThreads * kEach) complete.set_value();
    return {};
  });
  REQUIRE(subscriber);
  REQUIRE(subscriber->tell(Ack{}));
  std::vector<std::future<bool>> threads;
  for (std::int64_t first = 0; first < kThreads * kEach; first += kEach)
    threads.push_back(std::async(std::launch::async, [&system, first] {
      const crdt::Replicated<Numbers> own(*system, "numbers");
      for (std::int64_t n = first; n < first + kEach; ++n)
        if (!own.update([n](Numbers& set) { set.add(n); }) || !own.get().contains(n)) return false;
      return true;
    }));
  for (auto& thread : threads) CHECK(thread.get());
  CHECK(completed.wait_for(std::chrono::minutes(1)) == std::future_status::ready);
  REQUIRE(system->stop());
}

}  // namespace stream_replicated_test
