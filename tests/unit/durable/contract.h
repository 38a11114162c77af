#pragma once

#include "goakt/durable/storage/feed.h"
#include "goakt/testkit/memory_engine.h"
#include "tests/unit/durable/stores.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

// What the tests share that all engines must pass.
namespace engine_test {

// All nodes share one engine, which has the options of the first.
class MemoryStore final : public TestStore {
 public:
  std::shared_ptr<Engine> open(const EngineOptions& options) override {
    if (!engine_) engine_ = open_memory(clock_, options);
    return engine_;
  }

  void pass(std::chrono::seconds time) override { clock_->set_wall(clock_->wall() + time); }

  WallTime now() const override { return clock_->wall(); }

 private:
  const std::shared_ptr<FakeClock> clock_ = std::make_shared<FakeClock>();
  std::shared_ptr<Engine> engine_;
};

// Runs the test case once for each engine.
#define ON_EACH_ENGINE(name) ON_EACH_ENGINE_(name, GOAKT_CONCAT(contract_, __COUNTER__))
#define ON_EACH_ENGINE_(name, function)                                   \
  void function(TestStore& store, Connection& db);                        \
  TEST_CASE("engine: " name) {                                            \
    SUBCASE("memory") {                                                   \
      run_on<MemoryStore>(function);                                      \
    }                                                                     \
    SUBCASE("SQLite") {                                                   \
      run_on<SqliteStore>(function);                                      \
    }                                                                     \
    SUBCASE("PostgreSQL") {                                               \
      if (PostgresStore::is_installed()) run_on<PostgresStore>(function); \
    }                                                                     \
  }                                                                       \
  void function([[maybe_unused]] TestStore& store, Connection& db)

inline constexpr auto kRetention = 24h;

template <class Store>
void run_on(void (*test)(TestStore&, Connection&)) {
  Store store;
  test(store, *store.connect({.timeout = kPatient.timeout,
                              .event_retention = kRetention,
                              .event_max_age = 10 * kRetention,
                              .max_loaded_keys = 3}));
}

inline Effect event(std::string body, std::int64_t tag = 0) {
  return {Effect::Op::event, "test.Event", tag, std::move(body)};
}

// For any thread. On a busy machine, a save can time out while another one extends a table.
inline void commit_beside_others(Writer& actor, std::vector<Effect> effects) {
  const Save save = actor.next(std::move(effects));
  Result<bool> saved = actor.try_save(save);
  if (!saved && saved.error().is(ErrorCode::request_timeout)) saved = actor.try_save(save);
  CHECK(saved.value_or(false));
}

// Checks that a time is `delay` after a moment between `begin` and now.
inline void check_time(TestStore& store, WallTime time, WallTime begin, Duration delay) {
  CHECK(time >= std::chrono::floor<std::chrono::microseconds>(begin) + delay);
  CHECK(time <= store.now() + delay);
}

// Returns the events of the feed as POSITION=BODY.
inline std::string feed(Connection& db, std::optional<EventCursor> after = {},
                        std::size_t limit = 100) {
  value_of(db.poll({}));
  const EventPage page = value_of(read_events(db, {.after = after, .limit = limit}));
  std::string text;
  for (const EventRow& row : page.events)
    text += (text.empty() ? "" : " ") + std::to_string(row.position) + "=" + row.event.bytes;
  return text;
}

}  // namespace engine_test
