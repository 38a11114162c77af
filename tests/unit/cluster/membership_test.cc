#include "goakt/cluster/members/io/membership.h"

#include "goakt/base/mutex.h"
#include "goakt/cluster/go/adapter.h"
#include "goakt/cluster/members/io/etcd_authority.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <thread>
#include <vector>

namespace membership_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

constexpr auto kTimeout = 60s;

bool eventually(const std::function<bool()>& condition) {
  const auto deadline = std::chrono::steady_clock::now() + kTimeout;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(5ms);
  }
  return true;
}

// A node in a cluster that records its events as text: "joined ID", "left ID", "failed ID" or
// "leader ID".
class TestNode {
 public:
  explicit TestNode(MembershipOptions options, Duration timeout = kTimeout)
      : current_(options.authority->view()) {
    options.on_event = [this](const MembershipEvent& event) {
      const char* const kinds[] = {"joined ", "left ", "failed ", "leader "};
      MutexLock lock(mutex_);
      events_.push_back(kinds[static_cast<int>(event.kind)] + event.node.text());
    };
    auto started = Membership::start(std::move(options), timeout);
    if (started)
      membership_ = *std::move(started);
    else
      error_ = started.error().message();
  }

  ~TestNode() {
    if (membership_) membership_->stop();
  }

  Membership* operator->() { return membership_.get(); }

  CurrentView& current() { return *current_; }

  ClusterView view() const { return current_->get(); }

  Member self() const {
    const ClusterView now = view();
    return now.self();
  }

  MemberId leader() const {
    const ClusterView now = view();
    return now.leader() != nullptr ? now.leader()->id : MemberId();
  }

  // Returns the address on which its gossip listens. The kernel has chosen the port.
  net::Endpoint gossip_address() const {
    return net::Endpoint::loopback(self().gossip.address.port);
  }

  // Returns why the start has failed, or an empty string.
  const std::string& error() const { return error_; }

  bool eventually_has(const std::string& event) {
    return eventually([&] { return count(event) > 0; });
  }

  std::ptrdiff_t count(const std::string& event) {
    MutexLock lock(mutex_);
    return std::count(events_.begin(), events_.end(), event);
  }

 private:
  const std::shared_ptr<CurrentView> current_;
  Mutex mutex_;
  std::vector<std::string> events_ GOAKT_GUARDED_BY(mutex_);
  std::string error_;
  // Destroyed first, because its thread uses the other members.
  std::unique_ptr<Membership> membership_;
};

class Errors final : public LogSink {
 public:
  void write(const LogRecord& record) noexcept override {
    MutexLock lock(mutex_);
    for (const LogField& field : record.fields)
      if (field.key == "error") text_ += std::string(field.value.text()) + "\n";
  }

  bool contain(const std::string& part) {
    MutexLock lock(mutex_);
    return text_.find(part) != std::string::npos;
  }

 private:
  Mutex mutex_;
  std::string text_ GOAKT_GUARDED_BY(mutex_);
};

// Detects failures quickly, with a suspicion timeout that is long enough for a busy machine.
gossip::Config quick_profile() {
  auto config = gossip::Config::local();
  config.probe_interval = 200ms;
  config.probe_timeout = 100ms;
  config.gossip_interval = 20ms;
  config.push_pull_interval = 1s;
  config.tcp_timeout = 20s;
  return config;
}

// Returns the options of node 127.0.0.1:`number`. The number is the port of the distributed map,
// which does not run here.
MembershipOptions node_options(std::uint16_t number, const std::string& system = "Orders",
                               std::size_t quorum = 1) {
  MembershipOptions options;
  options.node = {system, "127.0.0.1", 0, number, 0, {}, NodeMeta::Mark{}};
  options.birthdate = SystemClock::instance().wall();
  options.authority = std::make_shared<EtcdAuthority>(
      std::make_shared<CurrentView>(member_of(options.node, options.birthdate)), quorum,
      [](const std::string&) {});
  options.profile = quick_profile();
  return options;
}

}  // namespace

TEST_CASE("members know each other's metadata, and the oldest is the leader") {
  auto first = node_options(1);
  first.node.roles = {"api", "web"};
  TestNode a(std::move(first));
  REQUIRE(a.error() == "");
  CHECK(a.self().id == "127.0.0.1:1");
  CHECK(a.self().is_leader);
  auto second = node_options(2);
  second.seeds = {a.gossip_address()};
  TestNode b(std::move(second));
  REQUIRE(b.error() == "");
  CHECK(a.eventually_has("joined 127.0.0.1:2"));
  CHECK(b.eventually_has("joined 127.0.0.1:1"));
  CHECK(b.leader() == a.self().id);
  CHECK(b.view().size() == 2);
  const ClusterView view = b.view();
  const std::vector<Member>& members = view.members();
  REQUIRE(members.size() == 2);
  CHECK(members[0].id == a.self().id);
  CHECK(members[0].is_leader);
  CHECK(!members[0].is_self);
  CHECK(members[0].gossip.liveness == Liveness::alive);
  CHECK(members[0].node.system == "Orders");
  CHECK(members[0].node.roles == std::vector<std::string>{"api", "web"});
  CHECK(members[0].abilities.coordinates);
  CHECK(members[1].is_self);
  CHECK(members[0].birthdate < members[1].birthdate);

  a->leave(kTimeout);
  CHECK(b.eventually_has("left 127.0.0.1:1"));
  CHECK(b.eventually_has("leader 127.0.0.1:2"));
  CHECK(b.count("joined 127.0.0.1:1") == 1);
  CHECK(!a.self().is_present());
}

TEST_CASE("the view follows the members, and does not need the gossip thread") {
  std::atomic<bool> is_stuck{false};
  std::atomic<bool> is_released{false};
  TestNode a(node_options(1));
  REQUIRE(a.error() == "");
  const ClusterView alone = a.view();
  CHECK(alone.size() == 1);

  a.current().on_change([&] {
    is_stuck = true;
    eventually([&] { return is_released.load(); });
    is_stuck = false;
  });
  auto second = node_options(2);
  second.seeds = {a.gossip_address()};
  // It does not wait for the first node.
  const auto b = Membership::open(std::move(second));
  REQUIRE(b);
  CHECK(eventually([&] { return is_stuck.load(); }));
  const ClusterView both = a.view();
  CHECK(is_stuck);
  is_released = true;
  CHECK(alone.size() == 1);
  REQUIRE(both.size() == 2);
  CHECK(both.members().front().is_self);
  CHECK(both.members().back().id == "127.0.0.1:2");
  CHECK(both.members().back().has_metadata());
}

TEST_CASE("a node that cannot reach its seed continues alone and joins later") {
  std::uint16_t port = 0;
  {
    TestNode before(node_options(1));
    REQUIRE(before.error() == "");
    port = before.gossip_address().port();
  }
  auto waiting = node_options(2);
  waiting.seeds = {net::Endpoint::loopback(port)};
  TestNode b(std::move(waiting), 100ms);
  REQUIRE(b.error() == "");
  CHECK(b.view().size() == 1);
  CHECK(b.self().is_leader);
  auto late = node_options(1);
  late.node.discovery_port = port;
  TestNode a(std::move(late));
  REQUIRE(a.error() == "");
  CHECK(b.eventually_has("joined 127.0.0.1:1"));
  CHECK(a.eventually_has("joined 127.0.0.1:2"));
}

TEST_CASE("the start fails without a quorum, and waits for one until the timeout") {
  auto alone = node_options(1, "Orders", 2);
  TestNode failed(alone, 50ms);
  CHECK(failed.error().find("only 1 of 2 members") != std::string::npos);

  TestNode a(node_options(1));
  REQUIRE(a.error() == "");
  auto second = node_options(2, "Orders", 2);
  second.seeds = {a.gossip_address()};
  TestNode b(std::move(second));
  REQUIRE(b.error() == "");
  CHECK(b.view().has_quorum());
  a->stop();
  CHECK(b.eventually_has("failed 127.0.0.1:1"));
  CHECK(b.count("left 127.0.0.1:1") == 0);
  CHECK(!b.view().has_quorum());
}

TEST_CASE("a member that has failed leaves the view when gossip forgets it") {
  auto first = node_options(1);
  first.profile->gossip_to_the_dead = 1s;
  TestNode a(std::move(first));
  REQUIRE(a.error() == "");
  auto second = node_options(2);
  second.seeds = {a.gossip_address()};
  TestNode b(std::move(second));
  REQUIRE(a.eventually_has("joined 127.0.0.1:2"));
  const auto is_listed = [&] {
    const ClusterView view = a.view();
    return view.find(b.self().id) != nullptr;
  };
  REQUIRE(is_listed());
  b->stop();
  REQUIRE(a.eventually_has("failed 127.0.0.1:2"));
  CHECK(a.view().size() == 1);
  CHECK(eventually([&] { return !is_listed(); }));
}

TEST_CASE("a start that waits for other members can be cancelled") {
  auto alone = node_options(1, "Orders", 2);
  alone.keep_waiting = [](const std::string&) { return false; };
  TestNode cancelled(alone, 24h);
  CHECK(cancelled.error() == Error(ErrorCode::system_shutting_down).message());
}

TEST_CASE("members of another system are rejected") {
  TestNode a(node_options(1));
  REQUIRE(a.error() == "");
  auto other = node_options(2, "Payments");
  other.seeds = {a.gossip_address()};
  const auto errors = std::make_shared<Errors>();
  other.log = Logger(errors);
  TestNode b(std::move(other), 50ms);
  REQUIRE(b.error() == "");
  CHECK(eventually([&] { return errors->contain("does it have another system.name"); }));
  CHECK(a.view().size() == 1);
  CHECK(b.view().size() == 1);
}

TEST_CASE("members with another kind of store are rejected") {
  TestNode a(node_options(1));
  REQUIRE(a.error() == "");
  auto other = node_options(2);
  other.store_kind = "etcd";
  other.seeds = {a.gossip_address()};
  const auto errors = std::make_shared<Errors>();
  other.log = Logger(errors);
  TestNode b(std::move(other), 50ms);
  REQUIRE(b.error() == "");
  CHECK(eventually([&] { return errors->contain("another system.name or cluster.store"); }));
  CHECK(a.view().size() == 1);
}

TEST_CASE("a node with another cluster protocol does not start, and never becomes a member") {
  auto first = node_options(1);
  auto other = node_options(2);
  SUBCASE("with the map") {}
  SUBCASE("with etcd") {
    first.store_kind = other.store_kind = "etcd";
  }
  TestNode a(std::move(first));
  REQUIRE(a.error() == "");
  other.node.goaktd->protocol = kClusterProtocol + 1;
  other.seeds = {a.gossip_address()};
  const TestNode b(std::move(other));
  CHECK(b.error().starts_with("the node 127.0.0.1:1 has the cluster protocol " +
                              std::to_string(kClusterProtocol) + ", but 127.0.0.1:2 has"));
  CHECK(a.count("joined 127.0.0.1:2") == 0);
}

TEST_CASE("a node of another datacenter, or of none, does not start, and never becomes a member") {
  auto first = node_options(1);
  first.node.goaktd->datacenter = "fra";
  TestNode a(std::move(first));
  REQUIRE(a.error() == "");
  const auto joining = [&](std::uint16_t number, const char* datacenter) {
    auto options = node_options(number);
    options.node.goaktd->datacenter = datacenter;
    options.seeds = {a.gossip_address()};
    return options;
  };
  const TestNode b(joining(2, "nyc"));
  CHECK(b.error().starts_with(
      "the node 127.0.0.1:1 has the datacenter fra, but 127.0.0.1:2 has the datacenter nyc"));
  const TestNode c(joining(3, ""));
  CHECK(c.error().starts_with(
      "the node 127.0.0.1:1 has the datacenter fra, but 127.0.0.1:3 has no datacenter"));
  const TestNode d(joining(4, "fra"));
  CHECK(d.error() == "");
  CHECK(a.eventually_has("joined 127.0.0.1:4"));
  CHECK(a.count("joined 127.0.0.1:2") + a.count("joined 127.0.0.1:3") == 0);
}

TEST_CASE("a Go member accepts any cluster protocol, but does not unite two of them") {
  auto go = node_options(1);
  go.node.goaktd.reset();
  TestNode a(std::move(go));
  auto second = node_options(2);
  auto third = node_options(3);
  second.seeds = third.seeds = {a.gossip_address()};
  third.node.goaktd->protocol = kClusterProtocol + 1;
  const TestNode b(std::move(second));
  REQUIRE(b.error() == "");
  REQUIRE(a.eventually_has("joined 127.0.0.1:2"));
  const TestNode c(std::move(third));
  CHECK(c.error().starts_with("the node 127.0.0.1:2 has the cluster protocol"));
  CHECK(a.count("joined 127.0.0.1:3") == 0);
}

TEST_CASE("members tell each other which store they use, and the oldest with a session leads") {
  TestNode a(node_options(1));
  REQUIRE(a.error() == "");
  const auto join = [&](std::uint16_t number) {
    auto options = node_options(number);
    options.seeds = {a.gossip_address()};
    return options;
  };
  TestNode b(join(2)), c(join(3)), d(join(4));
  b->announce_store("one");
  c->announce_store("two");
  using enum Standing;
  const auto have_standing = [&](const std::vector<Standing>& expected) {
    const ClusterView view = a.view();
    return std::ranges::equal(view.members(), expected, {}, &Member::standing);
  };
  CHECK(eventually([&] { return have_standing({no_session, working, other_store, no_session}); }));
  CHECK(eventually([&] { return a.leader() == b.self().id && b.self().is_leader; }));
  a->announce_store("one");
  CHECK(eventually([&] { return have_standing({working, working, other_store, no_session}); }));
  CHECK(eventually([&] { return a.self().is_leader && b.leader() == a.self().id; }));
  b->announce_store("");
  CHECK(eventually([&] { return have_standing({working, no_session, other_store, no_session}); }));
}

TEST_CASE("metadata that is too long is rejected, and the longest has room for the store") {
  auto roles = node_options(1);
  roles.node.roles = {std::string(500, 'r')};
  CHECK(TestNode(roles).error().find("the maximum is 512") != std::string::npos);
  // Finds the longest role that fits.
  for (std::size_t size = 400; size > 0; --size) {
    roles.node.roles = {std::string(size, 'r')};
    TestNode member(roles);
    if (member.error() != "") continue;
    const std::string store(cluster::kStoreIdLength, 's');
    member->announce_store(store);
    CHECK(eventually([&] { return member.self().node.store() == store; }));
    CHECK(member.self().node.roles == roles.node.roles);
    break;
  }
}

}  // namespace membership_test
