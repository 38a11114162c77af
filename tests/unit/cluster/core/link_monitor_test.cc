#include "goakt/cluster/members/link_monitor.h"

#include "goakt/base/formats/json.h"
#include "goakt/base/random.h"
#include "goakt/cluster/members/split_brain/isolation.h"
#include "goakt/cluster/timing.h"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace link_monitor_test {

using namespace goakt;
using namespace goakt::cluster;
using namespace std::chrono_literals;

namespace {

constexpr std::uint16_t kGossip = 1, kMap = 2, kRemoting = 3;
// Leaves the rest of 30 seconds to gossip, the fence and the relocation.
constexpr Duration kIsolationTime = 18s;

// Monitors on virtual time. The nodes are named "a", "b" and so on, from the oldest. Gossip and the
// resolver are reduced to what they report: members never fail, but fall silent.
class Network {
 public:
  struct Node final : LinkMonitor::Transport {
    Node(Network& all, LinkNode node) : network(all), self(std::move(node)) {}

    void probe(const LinkNode& to, std::uint16_t port, std::optional<std::int64_t>,
               Duration timeout, LinkMonitor::Done done) override {
      ++network.connections;
      if (network.accepts(name(), to.host[0], port)) return done({});
      network.post(timeout, [done] { done(fail(ErrorCode::request_timeout)); });
    }

    void keep_alive(const std::vector<LinkNode>& others,
                    Callback<std::set<std::string>> done) override {
      std::set<std::string> ids;
      for (const LinkNode& other : others)
        if (network.has_traffic(name(), other.id[0], kMap) &&
            network.has_traffic(name(), other.id[0], kRemoting))
          ids.insert(other.id);
      done(ids);
    }

    void ask(const std::string& address, std::string bytes, Duration timeout,
             std::function<void(Result<LinkMonitor::Response>)> done) override {
      ++network.requests;
      if (!network.reaches(name(), address[0], kGossip))
        return network.post(timeout, [done] { done(fail(ErrorCode::unreachable, "i/o timeout")); });
      Node& other = network[address[0]];
      if (other.is_frozen)
        return network.post(timeout, [done] { done(fail(ErrorCode::unreachable, "i/o timeout")); });
      if (other.is_go) return done(std::nullopt);
      other.monitor->on_request(std::move(bytes), [done](std::string text) { done(text); });
    }

    void join(const std::string& address, LinkMonitor::Done done) override {
      if (is_muted || network[address[0]].is_muted) return done(fail(ErrorCode::unreachable));
      ++exchanges;
      network.post(1ms, [this, done] {
        is_member = true;
        done({});
      });
    }

    void announce(const std::string& address) override { informed += address[0]; }

    void mute(bool muted) override { is_muted = muted; }

    void on_status(const LinkStatus& changed) override {
      status = changed;
      if (!status.isolation.empty()) was_isolated = true;
    }

    LinkView view() const {
      LinkView result{.has_started = is_member};
      for (const Node& other : network.nodes) {
        if (&other == this || !is_member || !other.is_member) continue;
        result.checks_links &= !other.is_go;
        if (!other.is_go && !other.is_muted && !is_muted) result.members.push_back(other.self);
        if (other.is_frozen) {
          result.silent.push_back(other.self.id);
          continue;
        }
        if (is_muted || (!other.is_muted && (!network.reaches(name(), other.name(), kGossip) ||
                                             !network.reaches(other.name(), name(), kGossip))))
          result.silent.push_back(other.self.id);
        if (!is_muted && !other.is_muted && network.has_traffic(name(), other.name(), kGossip) &&
            network.has_traffic(other.name(), name(), kGossip))
          result.responders.insert(other.self.id);
      }
      return result;
    }

    char name() const { return self.id[0]; }

    Network& network;
    const LinkNode self;
    bool is_member = true, is_go = false, is_muted = false, was_isolated = false;
    // Only its kernel responds.
    bool is_frozen = false;
    int exchanges = 0;
    std::string informed;
    LinkStatus status;
    std::optional<LinkMonitor> monitor;
  };

  explicit Network(int size, SplitBrainStrategy strategy = {}, std::size_t quorum = 1,
                   Duration stagger = 730ms) {
    for (int i = 0; i < size; ++i) {
      const std::string id(1, static_cast<char>('a' + i));
      Node& node = nodes.emplace_back(*this, LinkNode{id, i, id, kGossip, kMap, kRemoting});
      const auto judge = [strategy, quorum](const LinkEvidence& evidence) {
        return reasons_to_isolate(evidence, strategy, quorum);
      };
      node.monitor.emplace(clock_, std::bind_front(&Network::post, this), node,
                           LinkMonitorOptions{node.self, judge, [&node] { return node.view(); }});
      run_for(stagger);  // The rounds of the nodes do not coincide.
    }
  }

  Node& operator[](char name) { return nodes.at(static_cast<unsigned char>(name - 'a')); }

  void close(std::string_view senders, std::string_view receivers,
             const std::vector<std::uint16_t>& ports = {kGossip, kMap, kRemoting}) {
    for (const char from : senders)
      for (const char to : receivers)
        for (const std::uint16_t port : ports) closed.try_emplace({from, to, port}, clock_.now());
  }

  void cut(std::string_view some, std::string_view others) {
    close(some, others);
    close(others, some);
  }

  bool reaches(char from, char to, std::uint16_t port) const {
    return !closed.contains({from, to, port});
  }

  bool accepts(char from, char to, std::uint16_t port) const {
    return reaches(from, to, port) && !refuses_new.contains({to, port});
  }

  // The end of the traffic is noticed as late as it can be.
  bool has_traffic(char from, char to, std::uint16_t port) const {
    const auto since = closed.find({from, to, port});
    const Duration delay = port == kMap ? Duration(5s) : kLinkInterval;
    return since == closed.end() || clock_.now() - since->second < delay;
  }

  void post(Duration delay, std::function<void()> task) {
    tasks_.emplace(clock_.now() + delay, std::move(task));
  }

  void run_for(Duration how_long) {
    const TimePoint end = clock_.now() + how_long;
    while (!tasks_.empty() && tasks_.begin()->first <= end) {
      const auto next = tasks_.extract(tasks_.begin());
      clock_.advance(next.key() - clock_.now());
      next.mapped()();
    }
    clock_.advance(end - clock_.now());
  }

  // Returns the names of the nodes that have this property.
  std::string which(bool Node::*property) const {
    std::string names;
    for (const Node& node : nodes)
      if (node.*property) names += node.name();
    return names;
  }

  std::string muted_after(Duration how_long) {
    run_for(how_long);
    return which(&Node::is_muted);
  }

  // Returns the error of the attempt.
  std::string join(char name, char seed) {
    const auto outcome = std::make_shared<std::string>("no outcome");
    (*this)[name].monitor->join((*this)[seed].self.gossip_address(), [outcome](const Status& s) {
      *outcome = s ? std::string() : s.error().message();
    });
    run_for(kLinkRequestTimeout);
    return *outcome;
  }

 private:
  FakeClock clock_;
  std::multimap<TimePoint, std::function<void()>> tasks_;

 public:
  // With the time at which they were closed.
  std::map<std::tuple<char, char, std::uint16_t>, TimePoint> closed;
  // The ports at which only the connections that are open work.
  std::set<std::pair<char, std::uint16_t>> refuses_new;
  int connections = 0;
  int requests = 0;
  std::deque<Node> nodes;
};

}  // namespace

TEST_CASE("members with working links exchange no reports") {
  Network network(5);
  CHECK(network.muted_after(24s) == "");
  CHECK(network.requests == 0);
}

TEST_CASE("the connections that a member opens do not grow with the number of members") {
  for (const int size : {10, 100}) {
    CAPTURE(size);
    Network network(size, {}, 1, 10ms);
    network.run_for(kLinkInterval);
    network.connections = 0;
    network.run_for(2 * kLinkInterval);
    // Each member probes the three ports of one other in each round.
    CHECK(network.connections == 2 * 3 * size);
  }
}

TEST_CASE("a member that hangs costs each other one a single request in each round") {
  Network network(10, {}, 1, 10ms);
  network['c'].is_frozen = true;
  network.run_for(kLinkInterval);
  network.requests = 0;
  network.run_for(2 * kLinkInterval);
  CHECK(network.requests == 2 * 9);
}

TEST_CASE("a member lists the ports that it cannot reach, unless it does not probe") {
  Network network(3);
  network.close("a", "c", {kMap});
  network.run_for(3 * kLinkInterval);
  CHECK(describe(network['a'].monitor->broken_links().value(), unnamed) ==
        "a cannot reach port 2 (map) of c");
  CHECK(network['b'].monitor->broken_links().value().empty());
  network['c'].is_go = true;
  CHECK_FALSE(network['a'].monitor->broken_links().has_value());
}

TEST_CASE("a port that refuses only new connections is found") {
  Network network(5);
  network.refuses_new.insert({'b', kRemoting});
  CHECK(network.muted_after(kIsolationTime + 3 * kLinkInterval) == "b");
}

TEST_CASE("only the member with a closed port isolates itself, and it returns after the heal") {
  for (const std::uint16_t port : {kGossip, kMap, kRemoting}) {
    for (const bool is_inbound : {true, false}) {
      CAPTURE(port);
      CAPTURE(is_inbound);
      Network network(3);
      network.close(is_inbound ? "bc" : "a", is_inbound ? "a" : "bc", {port});
      CHECK(network.muted_after(kIsolationTime) == "a");
      CHECK(network.muted_after(20s) == "a");
      network.closed.clear();
      CHECK(network.muted_after(15s) == "");
      CHECK(network['a'].status.isolation == "");
      CHECK(network.which(&Network::Node::was_isolated) == "a");
    }
  }
}

TEST_CASE("the younger end of a broken link isolates itself, and the others know why") {
  Network network(3);
  network.close("b", "c", {kMap});
  CHECK(network.muted_after(kIsolationTime) == "c");
  network.run_for(10s);
  CHECK(network['a'].monitor->isolated_nodes() ==
        std::map<std::string, std::string>{{"c", "b cannot reach port 2 (map) of c"}});
}

TEST_CASE("whatever links break, the remaining members are fully connected") {
  for (std::uint64_t seed = 13; seed <= 18; ++seed) {
    CAPTURE(seed);
    Rng random(seed);
    Network network(7);
    // Three links, so that a majority can always remain.
    for (int i = 0; i < 3; ++i) {
      const std::uint64_t from = random.below(7), to = (from + 1 + random.below(6)) % 7;
      network.close(network.nodes[from].self.id, network.nodes[to].self.id,
                    {static_cast<std::uint16_t>(1 + random.below(3))});
    }
    const std::string muted = network.muted_after(kIsolationTime);
    CHECK(muted.size() <= 3);
    for (const auto& [link, since] : network.closed)
      CHECK((network[std::get<0>(link)].is_muted || network[std::get<1>(link)].is_muted));
  }
}

TEST_CASE("a complete split and a brief fault isolate no member") {
  Network network(5, {.kind = SplitBrainStrategy::Kind::lease});
  SUBCASE("a lost machine") {
    network.cut("a", "bcde");
  }
  SUBCASE("a split, which either side may win") {
    network.cut("abc", "de");
  }
  SUBCASE("a fault that becomes a split") {
    network.close("a", "e", {kMap});
    network.run_for(1s);
    network.cut("abc", "de");
  }
  SUBCASE("a closed port that opens again") {
    network.close("bcde", "a");
    network.run_for(6s);
    network.closed.clear();
  }
  network.run_for(24s);
  CHECK(network.which(&Network::Node::was_isolated) == "");
}

TEST_CASE("no member isolates itself if the others could not continue, or beside Go members") {
  const auto muted = [](Network& network) {
    network.cut("b", "c");
    return network.muted_after(24s);
  };
  Network of_three(3, {}, 3);
  CHECK(muted(of_three) == "");
  Network mixed(4);
  mixed['d'].is_go = true;
  CHECK(muted(mixed) == "");
}

TEST_CASE("a new node joins only when its links to all members work in both directions") {
  Network network(4);
  network['d'].is_member = false;
  SUBCASE("inbound") {
    network.close("b", "d", {kRemoting});
    CHECK(network.join('d', 'a') == "b cannot reach port 3 (remoting) of d");
  }
  SUBCASE("outbound") {
    network.close("d", "c", {kMap});
    CHECK(network.join('d', 'a') == "d cannot reach port 2 (map) of c");
  }
  CHECK(network.join('a', 'd').starts_with("the node has isolated itself: "));
  CHECK(network.muted_after(24s) == "d");
  CHECK_FALSE(network['d'].is_member);
  network.closed.clear();
  CHECK(network.muted_after(10s) == "");
  CHECK(network['d'].is_member);
}

TEST_CASE("a new node exchanges the members with one seed, and announces itself to the others") {
  Network network(5);
  auto& added = network['e'];
  added.is_member = false;
  int joined = 0;
  for (const char seed : {'a', 'b', 'c', 'd'})
    added.monitor->join(network[seed].self.gossip_address(),
                        [&](const Status& outcome) { joined += outcome ? 1 : 0; });
  network.run_for(1s);
  CHECK(joined == 4);
  CHECK(added.exchanges == 1);
  CHECK(added.informed.size() == 3);
}

TEST_CASE("a member that has just failed keeps no new node from joining") {
  Network network(4);
  network['d'].is_member = false;
  network.cut("c", "abd");
  network.run_for(3 * kLinkInterval);
  CHECK(network.join('d', 'a') == "");
}

TEST_CASE("a new node is not blamed for a member that the others cannot reach either") {
  Network network(4, {}, 3);
  network['d'].is_member = false;
  network.close("abd", "c", {kRemoting});
  CHECK(network.muted_after(24s) == "");
  CHECK(network.join('d', 'a') == "");
}

TEST_CASE("a new node that finds only an isolated member begins no cluster") {
  Network network(4);
  network['d'].is_member = false;
  network.cut("b", "c");
  REQUIRE(network.muted_after(kIsolationTime) == "c");
  CHECK(network.join('d', 'c').starts_with("the node has isolated itself: "));
  CHECK(network['d'].status.awaited.starts_with("c has isolated itself: "));
  CHECK(network.join('d', 'a') == "");
  CHECK(network['d'].status == LinkStatus());
}

TEST_CASE("a new node does not keep waiting for a seed that has ended while it was joining") {
  Network network(2);
  network['b'].is_member = false;
  network['a'].is_muted = true;  // It responds to the check, but no longer gossips.
  REQUIRE(network.join('b', 'a') != "");
  network.run_for(3 * kLinkInterval);
  CHECK(network['b'].status.awaited != "");
  network.cut("a", "b");
  network.run_for(kLinkInterval + kLinkRequestTimeout);
  CHECK(network['b'].status == LinkStatus());
}

TEST_CASE("isolated nodes recover when all other members have ended") {
  Network network(5);
  network.close("abc", "de", {kMap});
  REQUIRE(network.muted_after(kIsolationTime) == "de");
  for (const char name : {'a', 'b', 'c'}) network[name].is_member = false;
  CHECK(network.muted_after(10s) == "");
}

TEST_CASE("a Go node is joined without a check") {
  Network network(2);
  network['a'].is_go = true;
  network['b'].is_member = false;
  network.close("a", "b");
  CHECK(network.join('b', 'a') == "");
}

TEST_CASE("a node with another cluster protocol is told that a cluster runs here") {
  Network network(2);
  network['b'].is_member = false;
  for (const char name : {'a', 'b'}) {
    Json response;
    network[name].monitor->on_request(R"({"kind":1})", [&](const std::string& text) {
      response = Json::parse(text).value_or(Json());
    });
    network.run_for(1s);
    CHECK(response.is_true("has_started") == (name == 'a'));
    CHECK(response.text("sender.id") == std::string(1, name));
    // Release 3.1 requires these, and ignores a message whose `database` is not like its own.
    for (const char* const key :
         {"kind", "round", "isolation", "reports", "broken", "has_go_members", "members"})
      CHECK(response.find(key) != nullptr);
    CHECK(response.find("database") == nullptr);
  }
}

TEST_CASE("invalid messages of link monitors are rejected") {
  const std::string valid =
      LinkMessage{.sender = {"a"}, .reports = {{{"b"}, 3, {{"b", "a", "map", 2}}, 7}}}.encode();
  const auto decoded = LinkMessage::decode(valid);
  REQUIRE(decoded);
  CHECK(decoded->encode() == valid);
  for (std::size_t size = 0; size < valid.size(); ++size)
    CHECK_FALSE(LinkMessage::decode(valid.substr(0, size)));
  for (const std::string& text : {std::string("[]"), std::string(R"({"sender":1})"),
                                  std::string(valid).replace(valid.find('7'), 1, "1e300"),
                                  std::string(50'000, '[') + std::string(50'000, ']')})
    CHECK_FALSE(LinkMessage::decode(text));
}

}  // namespace link_monitor_test
