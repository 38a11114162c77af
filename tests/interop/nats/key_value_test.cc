#include "goakt/net/nats/key_value.h"

#include "tests/interop/nats/nats_server.h"

#include <doctest/doctest.h>

#include <atomic>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace nats_key_value_test {

using namespace goakt;
using namespace goakt::nats;
using namespace std::chrono_literals;

namespace {

// A server with a bucket, and a client of it.
class Store {
 public:
  Store() : server("jetstream { store_dir: \"" + (folder.path() / "data").string() + "\" }\n") {
    connect();
  }

  void connect() {
    bucket.reset();
    REQUIRE(eventually([this] {
      auto connected = Client::connect({.servers = {server.url()}, .server_timeout = 10s});
      if (connected) client = std::move(*connected);
      return connected.has_value();
    }));
    // JetStream starts after the server.
    REQUIRE(eventually([this] {
      auto opened = open();
      if (opened) bucket = std::move(*opened);
      return opened.has_value();
    }));
  }

  Result<Bucket> open() const {
    return Bucket::open(*client, {.name = "test", .ttl = 1h, .timeout = 10s});
  }

  const TestFolder folder;
  NatsServer server;
  std::optional<Client> client;
  std::optional<Bucket> bucket;
};

template <class T>
T must(Result<T> result) {
  REQUIRE_MESSAGE(result, (result ? "" : result.error().message()));
  return std::move(*result);
}

}  // namespace

TEST_CASE("entries are written, read, listed and removed") {
  const Store store;
  Bucket bucket = must(store.open());
  CHECK(must(bucket.get("a")) == std::nullopt);
  CHECK(must(bucket.list()).entries.empty());
  const std::string bytes("\0\1", 2);
  const auto first = must(bucket.put("a.record", bytes));
  const auto second = must(bucket.put("b", ""));
  CHECK(second > first);
  CHECK(must(bucket.get("a.record")) == Entry{"a.record", bytes, first});
  CHECK(must(bucket.list()).entries ==
        std::vector<Entry>{{"a.record", bytes, first}, {"b", "", second}});
  CHECK(bucket.remove("a.record"));
  CHECK(bucket.remove("unknown"));
  CHECK(must(bucket.get("a.record")) == std::nullopt);
  CHECK(must(bucket.list()).entries == std::vector<Entry>{{"b", "", second}});
  CHECK(must(bucket.list()).status.ttl == 1h);
  const auto refused = bucket.put("not a key", "");
  REQUIRE_FALSE(refused);
  CHECK(refused.error().is(ErrorCode::invalid_argument));
}

TEST_CASE("an entry is only written if it has the expected revision") {
  const Store store;
  Bucket bucket = must(store.open());
  const auto first = must(bucket.put_if("a", "1", 0));
  REQUIRE(first);
  CHECK(must(bucket.put_if("a", "2", 0)) == std::nullopt);
  const auto second = must(bucket.put_if("a", "2", *first));
  REQUIRE(second);
  CHECK(must(bucket.put_if("a", "3", *first)) == std::nullopt);
  CHECK(must(bucket.get("a"))->value == "2");
  CHECK(bucket.remove("a"));
  CHECK(must(bucket.put_if("a", "3", *second)) == std::nullopt);
  CHECK(must(bucket.put_if("a", "3", 0)));
}

TEST_CASE("a watch reports what exists and all changes, and a new one continues after a restart") {
  Store store;
  const auto first = must(store.bucket->put("a", "1"));
  std::optional<Watch> watch = must(store.bucket->watch());
  CHECK(must(watch->next(kTimeout)) == Change{Change::Kind::put, {"a", "1", first}});
  CHECK(must(watch->next(kTimeout)).kind == Change::Kind::caught_up);
  const auto second = must(store.bucket->put("a", "2"));
  CHECK(must(watch->next(kTimeout)) == Change{Change::Kind::put, {"a", "2", second}});

  store.server.kill();
  store.server.start();
  REQUIRE(eventually([&] { return store.client->is_closed(); }));
  CHECK_FALSE(store.bucket->put("a", "lost"));
  CHECK_FALSE(watch->next(kTimeout));

  watch.reset();
  store.connect();
  std::uint64_t third = 0;
  CHECK(eventually([&] {
    const auto written = store.bucket->put("a", "3");
    if (written) third = *written;
    return written.has_value();
  }));
  watch = must(store.bucket->watch());
  CHECK(must(watch->next(kTimeout)) == Change{Change::Kind::put, {"a", "3", third}});
  CHECK(must(watch->next(kTimeout)).kind == Change::Kind::caught_up);
  CHECK(store.bucket->remove("a"));
  CHECK(must(watch->next(kTimeout)) == Change{Change::Kind::removed, {"a", "", third + 1}});
}

TEST_CASE("watches can end while changes arrive") {
  Store store;
  must(store.bucket->put("a", "0"));
  std::atomic<bool> is_done = false;
  std::thread writer([&] {
    while (!is_done) static_cast<void>(store.bucket->put("a", "1"));
  });
  int reported = 0;
  for (int i = 0; i < 300; ++i)
    if (auto watch = store.bucket->watch(); watch && watch->next(kTimeout)) ++reported;
  is_done = true;
  writer.join();
  CHECK(reported == 300);
}

TEST_CASE("cancelling a watch ends the wait for a change") {
  const Store store;
  Watch watch = must(store.bucket->watch());
  CHECK(must(watch.next(kTimeout)).kind == Change::Kind::caught_up);
  std::thread canceller([&] { watch.cancel(); });
  const auto change = watch.next(kTimeout);
  canceller.join();
  REQUIRE_FALSE(change);
  CHECK(change.error().is(ErrorCode::request_canceled));
}

TEST_CASE("a server without JetStream is an error") {
  const NatsServer server;
  CHECK(eventually([&] {
    const auto client = Client::connect({.servers = {server.url()}, .server_timeout = 10s});
    if (!client) return false;
    const auto bucket = Bucket::open(*client, {.name = "test"});
    return !bucket && bucket.error().message().find("JetStream") != std::string::npos;
  }));
}

}  // namespace nats_key_value_test
