#include "goakt/base/async/timer_queue.h"
#include "goakt/cluster/lease/store_lease.h"
#include "goakt/testkit/memory_lease.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace store_transfer_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

// Store leases of several datacenters. A name consists of the node's datacenter and a number.
class Sites {
 public:
  struct Node {
    std::string name;
    // Null if it reaches none.
    storage::MemoryLease* server = nullptr;
    bool has_session = true;
    std::optional<StoreLease> lease = {};
  };

  // The first node takes the store.
  Sites(std::initializer_list<std::string> names) {
    for (const std::string& name : names) {
      start(name, primary);
      after(1s);
    }
    after(6s);
  }

  // A name in capitals is that of a node of the same cluster without datacenter.enabled.
  void start(const std::string& name, storage::MemoryLease& server) {
    Node& node = nodes_.emplace_back(name, &server);
    StoreLeaseOptions options{.node = {.process = nodes_.size(), .name = name},
                              .random_seed = nodes_.size()};
    if (name.starts_with(site_of(name))) options.node.datacenter = site_of(name);
    options.exchange = [this, &node](const auto& request, const auto& done) {
      if (node.server == nullptr) return done(fail(ErrorCode::state_unavailable));
      done(node.server->exchange(request, now()));
    };
    const Executor executor = [this](Duration delay, std::function<void()> task) {
      timers_.at(now() + delay, std::move(task));
    };
    node.lease.emplace(clock_, executor, std::move(options)).start([this, &node] {
      return sessions_of(node);
    });
  }

  void stop(std::string_view name) {
    (*this)[name].lease->leave([](const Status&) {});
    after(200ms);
    crash(name);
  }

  void crash(std::string_view name) { (*this)[name].lease.reset(); }

  void tell(std::string_view name, DatacenterFacts facts) {
    (*this)[name].lease->set_datacenters(std::move(facts));
  }

  // Returns the roles of the running nodes, with a star if the server admits the node's commits.
  std::string after(Duration time) {
    for (; time > 0s; time -= 200ms) {
      clock_.advance(200ms);
      while (const auto task = timers_.take_due(now())) task();
    }
    std::string roles;
    for (const Node& node : nodes_) {
      if (!node.lease) continue;
      const LeaseStatus status = node.lease->status();
      roles += (roles.empty() ? "" : " ") + std::string(to_string(status.role));
      if (node.server != nullptr && node.server->guard(status.pass, now())) roles += "*";
    }
    return roles;
  }

  // Returns a promoted standby of the primary.
  storage::MemoryLease fail_over() const {
    storage::MemoryLease standby = primary;
    standby.fail_over();
    return standby;
  }

  Node& operator[](std::string_view name) { return *std::ranges::find(nodes_, name, &Node::name); }

  LeaseStatus status(std::string_view name) { return (*this)[name].lease->status(); }

  TimePoint now() const { return clock_.now(); }

  storage::MemoryLease primary;

 private:
  static std::string site_of(const std::string& name) {
    return name.starts_with("FRA") ? "fra" : name.substr(0, 3);
  }

  StoreLease::Sessions sessions_of(const Node& self) const {
    StoreLease::Sessions sessions{.has_own = self.has_session};
    for (std::size_t i = 0; i < nodes_.size(); ++i)
      if (const Node& node = nodes_[i];
          &node != &self && node.lease && site_of(node.name) == site_of(self.name))
        sessions.others.insert(i + 1);
    return sessions;
  }

  FakeClock clock_;
  TimerQueue<> timers_;
  std::deque<Node> nodes_;
};

DatacenterFacts transfer(std::string from, std::string to) {
  return {.transfer = StoreTransfer{std::move(from), std::move(to)}};
}

TEST_CASE("store transfer: the new owner waits until all members have released the store") {
  Sites sites{"fra1", "fra2", "nyc1", "nyc2"};
  CHECK(sites.after(0s) == "serving* serving* standby standby");
  CHECK(sites.status("nyc1").pass.may_read);
  sites.tell("fra1", transfer("fra", "nyc"));
  CHECK(sites.after(30s) == "handing-over* handing-over* taking-over taking-over");
  CHECK_FALSE(sites.status("fra2").serves());
  sites.tell("fra1", {.has_released = true});
  CHECK(sites.after(2s) == "standby handing-over* taking-over taking-over");
  SUBCASE("in order") {
    sites.tell("fra2", {.has_released = true});
    CHECK(sites.after(2s) == "standby standby serving* serving*");
  }
  SUBCASE("or have expired") {
    sites.crash("fra2");
    CHECK(sites.after(4s) == "standby taking-over taking-over");
    CHECK(sites.after(5s) == "standby serving* serving*");
  }
  CHECK(sites.status("fra1").owner == "nyc");
  CHECK(sites.primary.record().epoch.number < kPromotionStep);
}

TEST_CASE("store transfer: a promotion waits until the owner has expired") {
  Sites sites{"fra1", "nyc1"};
  const std::int64_t epoch = sites.primary.record().epoch.number;
  sites.tell("nyc1", transfer("fra", "nyc"));
  CHECK(sites.after(30s) == "serving* standby");
  CHECK(sites.status("nyc1").is_renewed);
  SUBCASE("because it is cut off") {
    sites["fra1"].server = nullptr;
  }
  SUBCASE("because it has lost its cluster, although it still reads the record") {
    sites["fra1"].has_session = false;
  }
  CHECK(sites.after(4s).ends_with("standby"));
  CHECK_FALSE(sites.status("nyc1").is_renewed);
  CHECK(sites.after(4s).ends_with("serving*"));
  CHECK(sites.primary.record().epoch.number == epoch + kPromotionStep);
  sites["fra1"].server = &sites.primary;
  sites["fra1"].has_session = true;
  CHECK(sites.after(30s) == "standby serving*");
}

TEST_CASE(
    "store transfer: of two promotions, one succeeds, and the other one has no later effect") {
  Sites sites{"fra1", "lon1", "nyc1"};
  sites.crash("fra1");
  sites.tell("lon1", transfer("fra", "lon"));
  sites.tell("nyc1", transfer("fra", "nyc"));
  const std::string roles = sites.after(10s);
  CHECK((roles == "serving* standby" || roles == "standby serving*"));
  sites.crash(sites.primary.record().datacenter + "1");
  CHECK(sites.after(30s) == "standby");
}

TEST_CASE("store transfer: of two promotions on two primaries, exactly one is superseded") {
  Sites sites{"fra1", "lon1", "nyc1"};
  sites.crash("fra1");
  storage::MemoryLease second = sites.fail_over();
  sites["nyc1"].server = &second;
  sites.tell("lon1", transfer("fra", "lon"));
  sites.tell("nyc1", transfer("fra", "nyc"));
  REQUIRE(sites.after(15s) == "serving* serving*");
  const std::int64_t epoch = second.record().epoch.number;
  REQUIRE(sites.primary.record().epoch.number == epoch);
  sites.tell("lon1", {.claim = {"nyc", epoch}});
  sites.tell("nyc1", {.claim = {"lon", epoch}});
  CHECK(sites.after(2s) == "serving* superseded");
}

TEST_CASE("store transfer: a promotion outranks the later changes on the former primary") {
  Sites sites{"fra1", "nyc1"};
  const std::int64_t shared = sites.primary.record().epoch.number;
  storage::MemoryLease second = sites.fail_over();
  sites["nyc1"].server = &second;
  sites.tell("nyc1", transfer("fra", "nyc"));
  REQUIRE(sites.after(15s) == "serving* serving*");
  sites.start("fra2", sites.primary);
  REQUIRE(sites.after(7s) == "serving* serving* serving*");
  sites.stop("fra2");
  const std::int64_t former = sites.primary.record().epoch.number;
  REQUIRE(former > shared + 1);
  sites.tell("fra1", {.claim = {"nyc", second.record().epoch.number}});
  sites.tell("nyc1", {.claim = {"fra", former}});
  CHECK(sites.after(2s) == "superseded serving*");
}

TEST_CASE("store transfer: a former primary stays superseded when the claim is forgotten") {
  Sites sites{"fra1"};
  sites.tell("fra1", {.claim = {"nyc", kPromotionStep + 1}});
  CHECK(sites.status("fra1").pass.ticket == 0);
  CHECK(sites.after(1s) == "superseded");
  sites.crash("fra1");
  sites.start("fra2", sites.primary);
  sites.start("nyc1", sites.primary);
  CHECK(sites.after(30s) == "superseded superseded");
  CHECK(sites.status("fra2").owner == "nyc");
  CHECK_FALSE(sites.status("fra2").pass.may_read);
  sites.tell("fra2", transfer("nyc", "fra"));
  CHECK(sites.after(2s) == "serving* standby");
}

TEST_CASE("store transfer: a superseded node does not take the mark to the next server") {
  Sites sites{"fra1", "nyc1"};
  storage::MemoryLease second = sites.fail_over();
  sites["nyc1"].server = nullptr;
  sites.tell("fra1", {.claim = {"nyc", kPromotionStep + 1}});
  REQUIRE(sites.after(1s) == "superseded standby");
  const storage::LeaseRecord record = second.record();
  sites.tell("fra1", {});
  sites["fra1"].server = &second;
  sites.after(2s);
  CHECK(second.record() == record);
}

TEST_CASE("store transfer: a node that is superseded during a hand-over stops renewing") {
  Sites sites{"fra1"};
  sites.tell("fra1", transfer("fra", "nyc"));
  REQUIRE(sites.after(1s) == "handing-over*");
  sites.tell("fra1", {.claim = {"nyc", kPromotionStep + 1}});
  CHECK(sites.after(1s) == "superseded");
  CHECK_FALSE(sites.status("fra1").is_renewed);
}

TEST_CASE("store transfer: a claim that is only ahead of a node's last reading changes nothing") {
  Sites sites{"fra1", "lon1", "nyc1"};
  sites["lon1"].server = nullptr;
  sites.crash("fra1");
  sites.tell("nyc1", transfer("fra", "nyc"));
  REQUIRE(sites.after(10s) == "standby serving*");
  const storage::LeaseRecord record = sites.primary.record();
  sites.tell("lon1", {.claim = {"nyc", record.epoch.number}});
  sites["lon1"].server = &sites.primary;
  CHECK(sites.after(10s) == "standby serving*");
  CHECK(sites.primary.record() == record);
}

TEST_CASE("store transfer: the passes for a former primary expire before a promotion") {
  Sites sites{"fra1", "lon1"};
  const char* reader = "fra1";
  SUBCASE("that of a member") {}
  SUBCASE("that of a standby, although no member is listed") {
    sites.stop("fra1");
    reader = "lon1";
  }
  storage::MemoryLease second = sites.fail_over();
  sites["fra1"].server = sites["lon1"].server = nullptr;
  sites.start("nyc1", second);
  sites.tell("nyc1", transfer("fra", "nyc"));
  REQUIRE(sites.now() < sites.status(reader).pass.expires);
  while (sites.now() < sites.status(reader).pass.expires) {
    CHECK(second.record().datacenter == "fra");
    sites.after(200ms);
  }
  CHECK(sites.after(3s).ends_with("serving*"));
}

TEST_CASE("store transfer: a store gets its datacenter in a rolling update") {
  Sites sites{"FRA1", "FRA2", "nyc1"};
  CHECK(sites.after(0s) == "none* none* none");
  CHECK(sites.status("FRA1").pass.expires == TimePoint::max());
  const std::uint64_t cluster = sites.primary.record().cluster;
  sites.stop("FRA1");
  sites.start("fra1", sites.primary);
  CHECK(sites.after(2s) == "none* standby serving*");
  sites.stop("FRA2");
  sites.start("fra2", sites.primary);
  CHECK(sites.after(2s) == "standby serving* serving*");
  CHECK(sites.primary.record().cluster == cluster);
}

}  // namespace store_transfer_test
