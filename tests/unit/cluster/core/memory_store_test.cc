#include "tests/unit/cluster/core/memory_store.h"

#include "tests/unit/cluster/core/store_contract.h"

#include <doctest/doctest.h>

namespace memory_store_test {

using namespace goakt;
using namespace goakt::cluster;

TEST_CASE("the store in memory satisfies the contract") {
  FakeClock clock;
  MemoryStore store(clock);
  store_contract::check(
      store, store, [&](Duration duration) { clock.advance(duration); }, std::chrono::seconds(6));
}

}  // namespace memory_store_test
