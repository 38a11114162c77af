#include "goakt/cluster/discovery/peer_finder.h"

#include "discovery/static/static_provider.h"
#include "goakt/base/mutex.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <string>
#include <vector>

namespace peer_finder_test {

using namespace goakt;
using namespace goakt::discovery;
using namespace std::chrono_literals;

namespace {

constexpr auto kTimeout = 60s;

using Texts = std::vector<std::string>;

// What a test provider returns, and what it was asked for.
class Server {
 public:
  Result<Texts> find() {
    MutexLock lock(mutex_);
    ++searches_;
    changed_.notify_all();
    if (!error_.empty()) return fail(ErrorCode::unreachable, error_);
    return addresses_;
  }

  void set(Texts addresses) {
    MutexLock lock(mutex_);
    addresses_ = std::move(addresses);
    error_.clear();
    ++version_;
    changed_.notify_all();
  }

  void set_error(std::string error) {
    MutexLock lock(mutex_);
    error_ = std::move(error);
    ++version_;
    changed_.notify_all();
  }

  void publish(bool value) {
    MutexLock lock(mutex_);
    is_published_ = value;
  }

  bool is_published() const {
    MutexLock lock(mutex_);
    return is_published_;
  }

  void cancel() {
    MutexLock lock(mutex_);
    is_cancelled_ = true;
    changed_.notify_all();
  }

  void wait_for_change(Duration timeout) {
    MutexLock lock(mutex_);
    changed_.wait_for(lock, timeout, [this]() GOAKT_REQUIRES(mutex_) {
      return is_cancelled_ || std::exchange(seen_, version_) != version_;
    });
  }

  // Returns when that many further searches have begun.
  void wait_for_searches(int count) {
    MutexLock lock(mutex_);
    const int end = searches_ + count;
    REQUIRE(changed_.wait_for(lock, kTimeout,
                              [&]() GOAKT_REQUIRES(mutex_) { return searches_ >= end; }));
  }

  // Returns when the first answer has been processed, which the start of a second search proves.
  void wait_for_first_answer() {
    MutexLock lock(mutex_);
    REQUIRE(
        changed_.wait_for(lock, kTimeout, [&]() GOAKT_REQUIRES(mutex_) { return searches_ >= 2; }));
  }

 private:
  mutable Mutex mutex_;
  CondVar changed_;
  Texts addresses_ GOAKT_GUARDED_BY(mutex_);
  std::string error_ GOAKT_GUARDED_BY(mutex_);
  int searches_ GOAKT_GUARDED_BY(mutex_) = 0;
  int version_ GOAKT_GUARDED_BY(mutex_) = 0;
  int seen_ GOAKT_GUARDED_BY(mutex_) = 0;
  bool is_published_ GOAKT_GUARDED_BY(mutex_) = false;
  bool is_cancelled_ GOAKT_GUARDED_BY(mutex_) = false;
};

class TestProvider final : public Provider {
 public:
  explicit TestProvider(Server& server) : server_(server) {}

  std::string_view name() const override { return "test"; }

  Status publish(Duration) override {
    server_.publish(true);
    return {};
  }

  Result<Texts> find(Duration) override { return server_.find(); }

  void wait_for_change(Duration timeout) override { server_.wait_for_change(timeout); }

  Status remove(Duration) override {
    server_.publish(false);
    return {};
  }

  void cancel() override { server_.cancel(); }

 private:
  Server& server_;
};

// Collects what a PeerFinder reports.
class Reports {
 public:
  void add(const std::vector<net::Endpoint>& addresses) {
    Texts texts;
    for (const net::Endpoint& address : addresses) texts.push_back(address.to_string());
    MutexLock lock(mutex_);
    all_.push_back(std::move(texts));
    changed_.notify_all();
  }

  // Returns report number `index`.
  Texts wait_for(std::size_t index) {
    MutexLock lock(mutex_);
    REQUIRE(changed_.wait_for(lock, kTimeout,
                              [&]() GOAKT_REQUIRES(mutex_) { return all_.size() > index; }));
    return all_[index];
  }

  std::size_t count() const {
    MutexLock lock(mutex_);
    return all_.size();
  }

 private:
  mutable Mutex mutex_;
  CondVar changed_;
  std::vector<Texts> all_ GOAKT_GUARDED_BY(mutex_);
};

PeerFinderOptions options(Reports& reports, Duration startup_window = 1h) {
  PeerFinderOptions options;
  options.self = {"orders", "10.0.0.1:3322"};
  options.startup_window = startup_window;
  options.interval = 1h;
  options.on_found = [&](const auto& addresses) { reports.add(addresses); };
  return options;
}

PeerFinderOptions options(Reports& reports, Server& server, Duration startup_window = 1h) {
  PeerFinderOptions all = options(reports, startup_window);
  all.providers.push_back(std::make_unique<TestProvider>(server));
  return all;
}

}  // namespace

TEST_CASE("addresses are reported when they change, and remain after errors and empty answers") {
  Server server;
  Reports reports;
  server.set({"10.0.0.2:3322", "10.0.0.1:3322", "10.0.0.2:3322", "10.0.0.3"});
  PeerFinder finder(options(reports, server));
  CHECK(reports.wait_for(0) == Texts{"10.0.0.1:3322", "10.0.0.2:3322", "10.0.0.3:3322"});
  CHECK(server.is_published());
  server.set_error("no route");
  server.wait_for_searches(2);
  const ProviderStatus failing = finder.status().at(0);
  CHECK(failing.provider == "test");
  CHECK(failing.last_error == "no route");
  CHECK(failing.failing_since);
  CHECK(failing.last_success);
  CHECK(!failing.published_since);
  CHECK(failing.addresses.size() == 4);
  server.set({});
  server.wait_for_searches(2);
  server.set({"10.0.0.4:3322"});
  CHECK(reports.wait_for(1) == Texts{"10.0.0.4:3322"});
  const ProviderStatus works = finder.status().at(0);
  CHECK(!works.failing_since);
  CHECK(works.published_since);
  CHECK(works.last_error == "no route");
  finder.stop();
  CHECK(!server.is_published());
}

TEST_CASE("an empty first answer is retried; the node itself is an answer") {
  Server server;
  Reports reports;
  PeerFinder finder(options(reports, server));
  server.wait_for_searches(3);
  CHECK(reports.count() == 0);
  server.set({"10.0.0.1:3322"});
  CHECK(reports.wait_for(0) == Texts{"10.0.0.1:3322"});
}

TEST_CASE("without any answer, the node is alone at the end of the start") {
  Server server;
  Reports reports;
  server.set_error("no route");
  const auto begin = std::chrono::steady_clock::now();
  PeerFinder finder(options(reports, server, 200ms));
  CHECK(reports.wait_for(0) == Texts{});
  CHECK(std::chrono::steady_clock::now() - begin >= 200ms);
  server.set({"10.0.0.2:3322"});
  CHECK(reports.wait_for(1) == Texts{"10.0.0.2:3322"});
}

TEST_CASE("the addresses of several providers are combined") {
  Server one, two;
  Reports reports;
  PeerFinderOptions both = options(reports, one);
  both.providers.push_back(std::make_unique<TestProvider>(two));
  one.set({"10.0.0.1:3322"});
  PeerFinder finder(std::move(both));
  one.wait_for_first_answer();
  CHECK(reports.count() == 0);
  two.set({"10.0.0.2:3322"});
  CHECK(reports.wait_for(0) == Texts{"10.0.0.1:3322", "10.0.0.2:3322"});
}

TEST_CASE("other providers take over, and the addresses remain until these have answered") {
  Server before, after;
  Reports reports;
  before.set({"10.0.0.2:3322"});
  PeerFinder finder(options(reports, before));
  CHECK(reports.wait_for(0) == Texts{"10.0.0.2:3322"});
  after.set_error("no route");
  std::vector<std::unique_ptr<Provider>> providers;
  providers.push_back(std::make_unique<TestProvider>(after));
  finder.set_providers(std::move(providers));
  CHECK(!before.is_published());
  after.wait_for_searches(2);
  CHECK(finder.status().at(0).last_error == "no route");
  CHECK(reports.count() == 1);
  after.set({"10.0.0.3:3322"});
  CHECK(reports.wait_for(1) == Texts{"10.0.0.3:3322"});
  finder.stop();
  finder.set_providers({});
  CHECK(!after.is_published());
}

TEST_CASE("the hosts of a static list are resolved, and a node without a list is alone") {
  Reports reports, alone;
  PeerFinderOptions listed = options(reports);
  listed.providers.push_back(make_static(listed.self, {"127.0.0.1:1", "localhost:2", "[::1]:3"}));
  PeerFinder finder(std::move(listed));
  const Texts found = reports.wait_for(0);
  for (const char* const address : {"127.0.0.1:1", "127.0.0.1:2", "[::1]:3"})
    CHECK(std::count(found.begin(), found.end(), address) == 1);
  CHECK(!finder.status().at(0).published_since);

  PeerFinderOptions empty = options(alone);
  empty.providers.push_back(make_static(empty.self, {}));
  PeerFinder other(std::move(empty));
  CHECK(alone.wait_for(0) == Texts{"10.0.0.1:3322"});
}

TEST_CASE("a host name that cannot be resolved is reported, the others are used") {
  Reports reports;
  PeerFinderOptions listed = options(reports);
  listed.providers.push_back(make_static(listed.self, {"name.invalid:1", "10.0.0.2:2"}));
  PeerFinder finder(std::move(listed));
  CHECK(reports.wait_for(0) == Texts{"10.0.0.1:3322", "10.0.0.2:2"});
  CHECK(finder.status().at(0).last_error.find("resolve name.invalid") == 0);
}

}  // namespace peer_finder_test
