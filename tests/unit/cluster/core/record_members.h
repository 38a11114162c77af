#pragma once

#include "goakt/base/async/strand.h"
#include "goakt/base/clock.h"
#include "goakt/cluster/records/io/database_journal.h"
#include "goakt/cluster/records/records.h"
#include "goakt/cluster/records/registry_journal.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/testkit/memory_engine.h"
#include "memory_store.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

// Members that have nothing but records, on virtual time.
namespace record_members {

using namespace goakt;
using namespace std::chrono_literals;

struct Traffic {
  std::size_t requests = 0;
  std::size_t bytes = 0;
};

// One member's way to a store, which a test can count and redirect.
class StoreLink final : public cluster::Store {
 public:
  StoreLink(cluster::Store& first, Traffic& traffic) : target(&first), traffic_(traffic) {}

  void get(std::string key, Callback<std::optional<cluster::StoreEntry>> done) override {
    use(0).get(std::move(key), [this, done](Result<std::optional<cluster::StoreEntry>> entry) {
      if (*entry) traffic_.bytes += (*entry)->value.size();
      done(std::move(entry));
    });
  }

  void create(std::string key, std::string value, Duration ttl,
              Callback<cluster::StoreWrite> done) override {
    if (fails_write()) return done(fail(ErrorCode::unreachable));
    use(value.size()).create(std::move(key), value, ttl, std::move(done));
  }

  void replace(std::string key, std::string value, cluster::Expected expected,
               Callback<cluster::StoreWrite> done) override {
    if (fails_write()) return done(fail(ErrorCode::unreachable));
    use(value.size()).replace(std::move(key), value, std::move(expected), std::move(done));
  }

  void remove(std::string key, cluster::Expected expected,
              Callback<cluster::StoreWrite> done) override {
    use(0).remove(std::move(key), std::move(expected), std::move(done));
  }

  void list(std::string prefix, Callback<std::vector<cluster::StoreEntry>> done) override {
    use(0).list(std::move(prefix), [this, done](Result<std::vector<cluster::StoreEntry>> entries) {
      for (const cluster::StoreEntry& entry : *entries) traffic_.bytes += entry.value.size();
      done(std::move(entries));
    });
  }

  void renew(std::string, Callback<bool> done) override { done(fail(ErrorCode::internal)); }

  void increment(std::string, Callback<std::uint64_t> done) override {
    done(fail(ErrorCode::internal));
  }

  std::unique_ptr<cluster::StoreWatch> watch(
      std::string, cluster::WatchedChanges,
      std::function<void(const cluster::StoreChange&)>) override {
    return nullptr;
  }

  cluster::Store* target;
  // After so many, all writes fail.
  std::size_t writes_left = SIZE_MAX;

 private:
  cluster::Store& use(std::size_t bytes) {
    ++traffic_.requests;
    traffic_.bytes += bytes;
    return *target;
  }

  bool fails_write() {
    return std::exchange(writes_left, std::max<std::size_t>(writes_left, 1) - 1) == 0;
  }

  Traffic& traffic_;
};

enum class DatabaseIs : std::uint8_t { absent, up, down, silent, losing_responses };

class Members {
 public:
  struct Member {
    std::shared_ptr<StoreLink> registry;
    std::shared_ptr<records::Records> records;
  };

  explicit Members(DatabaseIs first_state = DatabaseIs::absent) : state(first_state) {}

  Member add(const std::string& name = "test", const std::string& former_name = {},
             bool is_successor = true) {
    Member member{std::make_shared<StoreLink>(store, registry_traffic), nullptr};
    records::Journals journals;
    if (name == "test")
      journals.registry = std::make_shared<records::RegistryJournal>(member.registry);
    if (state != DatabaseIs::absent)
      journals.database =
          std::make_shared<records::DatabaseJournal>(records::DatabaseJournal::Options{
              std::bind_front(&Members::serve, this), name, former_name,
              [is_successor] { return Result<bool>(is_successor); }});
    member.records = std::make_shared<records::Records>(journals, clock, executor());
    bool is_open = false;
    member.records->open([&] { is_open = true; });
    run_until([&] { return is_open; });
    return member;
  }

  Executor executor() {
    return [this](Duration delay, std::function<void()> task) {
      tasks_.emplace(clock.now() + delay, std::move(task));
    };
  }

  void run_until(const std::function<bool()>& is_done) {
    const TimePoint limit = clock.now() + 1h;
    while (!is_done()) {
      if (tasks_.empty() || clock.now() > limit) FAIL("it never happens");
      const auto next = tasks_.extract(tasks_.begin());
      clock.advance(std::max(Duration::zero(), next.key() - clock.now()));
      next.mapped()();
    }
  }

  void pass(Duration time) {
    bool has_passed = false;
    executor()(time, [&] { has_passed = true; });
    run_until([&] { return has_passed; });
  }

  // Returns the result of the coroutine that `begin` returns.
  template <class T, class Begin>
  Result<T> await(const Begin& begin) {
    const auto strand = std::make_shared<coro::Strand>(clock, executor());
    std::optional<Result<T>> result;
    strand->serve<T>([&](Result<T> value) { result.emplace(std::move(value)); }, begin);
    run_until([&] { return result.has_value(); });
    strand->close();
    return std::move(*result);
  }

  Result<bool> change(const Member& member, const records::Records::Change& fill) {
    return await<bool>([&] { return member.records->change(fill); });
  }

  FakeClock clock;
  cluster::MemoryStore store{clock};
  // The store of the other side of a partition.
  cluster::MemoryStore other_store{clock};
  DatabaseIs state;
  std::shared_ptr<storage::Engine> engine = storage::open_memory(std::make_shared<FakeClock>());
  Traffic registry_traffic;
  std::size_t database_requests = 0;

 private:
  void serve(const records::DatabaseJournal::Request& request, const Callback<void>& done) {
    ++database_requests;
    const auto refuse = [done] { done(fail(ErrorCode::state_unavailable, "it is down")); };
    if (state == DatabaseIs::down) return refuse();
    if (state == DatabaseIs::silent) return executor()(20s, refuse);
    const auto database = engine->connect();
    if (state != DatabaseIs::losing_responses) return done(request(*database));
    const storage::RecordCursor before = database->read_records("test", {})->end;
    Status served = request(*database);
    if (database->read_records("test", {})->end != before) return refuse();
    done(std::move(served));
  }

  std::multimap<TimePoint, std::function<void()>> tasks_;
};

}  // namespace record_members
