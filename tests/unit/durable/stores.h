#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"
#include "tests/interop/server_process.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

// Empty databases for the tests of the engines, and single requests to them.
namespace engine_test {

using namespace std::chrono_literals;
using namespace goakt;
using namespace goakt::storage;

// For tests in which no request must time out, however busy the machine is.
inline constexpr EngineOptions kPatient{.timeout = 60s, .creates_store = true};

template <class Condition>
bool becomes_true(Condition condition) {
  const auto deadline = std::chrono::steady_clock::now() + kPatient.timeout;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(10ms);
  }
  return true;
}

template <class T>
T value_of(Result<T> result) {
  if (!result) FAIL(result.error().message());
  return *std::move(result);
}

// Checks the code of an error and a part of its message.
template <class T>
void check_error(const Result<T>& result, ErrorCode code, std::string_view text) {
  INFO("expected: ", std::string(text));
  REQUIRE(!result);
  const std::string message = result.error().message();
  CAPTURE(message);
  CHECK(result.error().code() == code);
  CHECK(message.find(text) != std::string::npos);
}

class TestStore {
 public:
  virtual ~TestStore() = default;

  // Returns an engine, as each node has one.
  virtual std::shared_ptr<Engine> open(const EngineOptions& options) = 0;
  // Lets time pass for the rows. A negative time is a step back of the database's clock.
  virtual void pass(std::chrono::seconds time) = 0;

  virtual WallTime now() const { return SystemClock::instance().wall(); }

  std::unique_ptr<Connection> connect(const EngineOptions& options = kPatient) {
    return open(options)->connect();
  }
};

class SqliteStore final : public TestStore {
 public:
  std::shared_ptr<Engine> open(const EngineOptions& options) override;
  void pass(std::chrono::seconds time) override;
  // Runs statements in a session that lasts as long as this object. Returns the first value.
  std::string sql(const std::string& statements);

  const TestFolder folder;
  const std::string path = folder.path() / "state.db";

 private:
  std::shared_ptr<void> session_;
};

// A database of its own in a server that all test cases share. It requires TLS and a password.
class PostgresStore final : public TestStore {
 public:
  static constexpr const char* kPassword = "hunter2-secret";

  // Starts the server. If it is not installed, reports the test case as skipped and returns false.
  static bool is_installed();
  static std::string endpoint();
  static std::string certificate();

  PostgresStore();
  std::shared_ptr<Engine> open(const EngineOptions& options) override;
  void pass(std::chrono::seconds time) override;
  // Runs statements in a session that lasts as long as this object. Returns the first value.
  std::string sql(const std::string& statements);
  // Repeats a query until its first value is `expected`.
  void wait_until(const std::string& query, const std::string& expected);
  std::string url(const std::string& endpoints = endpoint(),
                  const std::string& credentials = std::string("goakt:") + kPassword) const;

  const std::string name;

 private:
  std::shared_ptr<void> session_;
};

// A row, as its activation knows it.
struct Writer {
  Writer(Connection& connection, std::string actor) : db(connection), id(std::move(actor)) {
    const std::string_view ids[] = {id};
    row = value_of(db.load(ids)).at(0);
  }

  // Returns the next save.
  Save next(std::vector<Effect> effects = {}, std::optional<Value> value = {}) {
    return {id, row.token, ++row.version, std::move(value), std::move(effects), row.created};
  }

  Result<bool> try_save(const Save& request) {
    const Save* const requests[] = {&request};
    GOAKT_TRY(const auto saved, db.save(requests));
    return saved.at(0).has_value();
  }

  bool save(const Save& request) { return value_of(try_save(request)); }

  void commit(std::vector<Effect> effects) { REQUIRE(save(next(std::move(effects)))); }

  void write(std::string bytes) { REQUIRE(save(next({}, Value{"test.State", std::move(bytes)}))); }

  Result<Verified> try_verify(std::size_t limit = 0) {
    const Verify request{id, row.token, row.version, limit, row.created};
    const Verify* const requests[] = {&request};
    GOAKT_TRY(auto verified, db.verify(requests));
    return std::move(verified.at(0));
  }

  Result<Found> try_look_up(std::string key) {
    const Lookup request{id, std::move(key)};
    const Lookup* const requests[] = {&request};
    GOAKT_TRY(auto found, db.look_up(requests));
    return std::move(found.at(0));
  }

  std::string reply(std::string key) {
    return value_of(try_look_up(std::move(key))).value_or("(none)");
  }

  bool is_current() { return value_of(try_verify()).has_value(); }

  // Returns why a verify and a save are refused, and checks that they agree.
  Refusal refusal() {
    const Save request{id, row.token, row.version + 1, {}, {}, row.created};
    const Save* const requests[] = {&request};
    const Verified verified = value_of(try_verify());
    const Saved saved = value_of(db.save(requests)).at(0);
    REQUIRE((!verified && !saved));
    CHECK(verified.error() == saved.error());
    return saved.error();
  }

  std::vector<DueMessage> fetch(std::size_t limit = 256) {
    Verified due = value_of(try_verify(limit));
    REQUIRE(due.has_value());
    return *std::move(due);
  }

  // Returns the bodies of the due messages, concatenated.
  std::string due(std::size_t limit = 256) {
    std::string bodies;
    for (const DueMessage& message : fetch(limit)) bodies += message.body;
    return bodies;
  }

  Connection& db;
  const std::string id;
  Loaded row;
};

// Checks that each request fails with state_unavailable and the text.
void check_all_refused(Writer& writer, std::string_view text);

}  // namespace engine_test
