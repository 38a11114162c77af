// The order of tells to a grain that moves among nodes whose connections the test controls.

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/grains/grain_directory.h"
#include "goakt/actor/message/flush_grain.h"
#include "goakt/actor/messages.h"
#include "seeded_system.h"

#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <random>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace grain_order_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;
using internal::FlushGrain;

constexpr std::size_t kNodes = 6;

struct Number {
  std::size_t sender = 0;
  int value = 0;
};

// The values that the grain has handled, by sender.
using Handled = std::array<std::vector<int>, kNodes>;

class Listener final : public Actor {
  void take(const Number& number) { handled_->at(number.sender).push_back(number.value); }

  Handled* handled_;

 public:
  explicit Listener(Handled* handled) : handled_(handled) {}

  static constexpr std::string_view kind = "listener";
  static constexpr auto handles = handlers(&Listener::take);
};

const GrainId& grain() {
  static const GrainId id("listener/a");
  return id;
}

std::vector<int> numbers_up_to(int last) {
  std::vector<int> numbers;
  for (int number = 1; number <= last; ++number) numbers.push_back(number);
  return numbers;
}

// Nodes with one registry. Each connection keeps its order, and delivers when the test says so.
class Network {
 public:
  using Link = std::pair<std::size_t, std::size_t>;

  // What a node believes about the grain.
  struct Belief {
    std::optional<std::size_t> cached;
    // If it is set, the node is in another datacenter, and sends everything there.
    std::optional<std::size_t> gateway;
    bool has_acknowledgements = true;
  };

  Network() {
    for (std::size_t node = 0; node < kNodes; ++node) {
      SystemOptions options;
      options.port = static_cast<int>(node + 1);
      ClusterPorts ports;
      ports.grains = std::make_shared<Port>(*this, node);
      nodes_.push_back(std::make_unique<SeededSystem>(std::move(options), std::move(ports)));
      REQUIRE(system(node).register_grain<Listener>({.deactivate_after = 0s}, &handled));
    }
  }

  ActorSystem& system(std::size_t node) { return **nodes_.at(node); }

  void tell(std::size_t sender) {
    REQUIRE(system(sender).tell(grain(), Number{sender, ++sent.at(sender)}));
  }

  // Its next activation is on that node. The messages that it has not handled become leftovers.
  void begin_move(std::size_t target) {
    home_ = target;
    if (owner_) GrainAccess(system(*owner_)).reactivate(grain(), 0s);
  }

  void move(std::size_t target) {
    home_ = target;
    if (owner_) GrainAccess(system(*owner_)).deactivate(grain(), 0s);
    settle();
    REQUIRE(system(target).tell(grain(), ActivateGrain()));
    settle();
    REQUIRE(owner_ == target);
  }

  void step(std::size_t node, Duration time = 1ms) { nodes_.at(node)->advance(time); }

  void pass(Duration time) {
    for (std::size_t node = 0; node < kNodes; ++node) step(node, time);
    settle();
  }

  // Delivers the next message of a connection, if it has one.
  void deliver(Link link) {
    std::deque<std::function<void()>>& queue = links_[link];
    if (queue.empty()) return;
    const std::function<void()> arrive = std::move(queue.front());
    queue.pop_front();
    arrive();
  }

  // Runs until only the connections that are `stalled` have messages.
  void settle() {
    constexpr int kQuietRounds = 20;
    for (int quiet = 0; quiet < kQuietRounds; ++quiet) {
      for (std::size_t node = 0; node < kNodes; ++node) step(node);
      for (const auto& [link, queue] : links_)
        for (; !queue.empty() && !stalled.contains(link); quiet = 0) deliver(link);
    }
  }

  Handled handled;
  std::array<int, kNodes> sent{};
  std::array<Belief, kNodes> beliefs;
  std::set<Link> stalled;

 private:
  // The directory of one node, and its route to all others.
  class Port final : public GrainDirectory,
                     public RemoteRoute,
                     public std::enable_shared_from_this<Port> {
   public:
    Port(Network& network, std::size_t node) : network_(network), node_(node) {}

    CachedActor cached(const GrainId& id) override {
      const std::optional<std::size_t> node = belief().gateway ? belief().gateway : belief().cached;
      if (!node) return {};
      return {std::make_shared<const RemoteActor>(actor_on(*node, id)), true};
    }

    void forget(const GrainId&) override {}

    Pid former_handle(const Address& address) override {
      return RemoteHandles(network_.system(node_))
          .make_pid(address, shared_from_this())
          .value_or(Pid());
    }

    std::function<bool(const Address&)> mark_tells() override {
      return [this](const Address& to) {
        return belief().has_acknowledgements || to.qualified_name() != grain().path();
      };
    }

    void locate(const GrainId& id, const ActivationCause&,
                std::function<void(Result<Owner>)> done) override {
      if (belief().gateway) return done(Owner(actor_on(*belief().gateway, id)));
      const std::size_t owner = network_.find_or_activate();
      if (owner == node_) return done(Owner());
      belief().cached = owner;
      done(Owner(actor_on(owner, id)));
    }

    void activate_here(const GrainId&, const ActivationCause&,
                       std::function<void(Result<Pid>)> done) override {
      done(fail(ErrorCode::internal));
    }

    void release(const GrainId&, GrainEnd, bool has_leftovers) override {
      network_.owner_.reset();
      if (has_leftovers) network_.predecessor_ = node_;
      belief().cached.reset();
    }

    Status deliver(const Address& to, Envelope* message) override {
      return pass_on(to, message, GrainSource::this_node);
    }

    Status pass_on(const Address& to, Envelope* envelope, GrainSource source) override {
      const Message message(envelope);
      const Link link{node_, static_cast<std::size_t>(to.port() - 1)};
      if (to.qualified_name() != grain().path()) return {};
      if (const auto* const flush = message.as<FlushGrain>())
        network_.send_flush(link, *flush, envelope->origin);
      else if (const auto* const number = message.as<Number>())
        network_.send_tell(link, *number, next_hop(source));
      return {};
    }

    void watch(const Address&, const Pid&, std::function<void(Status)>) override {}

    void unwatch(const Address&, const Pid&) override {}

    void command(const Address&, RemoteCommand, Duration, std::function<void(Status)>) override {}

   private:
    Belief& belief() { return network_.beliefs.at(node_); }

    RemoteActor actor_on(std::size_t node, const GrainId& id) {
      return {network_.address_on(node, id), shared_from_this()};
    }

    Network& network_;
    const std::size_t node_;
  };

  Address address_on(std::size_t node, const GrainId& id) {
    return Address::parse(RemoteAccess(system(node)).prefix() + id.path()).value_or(Address());
  }

  std::size_t find_or_activate() {
    if (owner_) return *owner_;
    owner_ = home_;
    beliefs.at(home_).cached.reset();
    std::optional<Address> predecessor;
    if (const auto former = std::exchange(predecessor_, {}); former && former != home_)
      predecessor = address_on(*former, grain());
    const GrainAccess grains(system(home_));
    grains.post(grain(),
                [grains, predecessor] { CHECK(grains.activate(grain(), {}, predecessor)); });
    return home_;
  }

  // As in a cluster, a tell that misses the grain corrects the caches of both nodes.
  void send_tell(Link link, Number number, GrainSource source) {
    links_[link].emplace_back([this, link, number, source] {
      const auto [from, to] = link;
      if (!GrainAccess(system(to)).find(grain())) {
        beliefs.at(to).cached.reset();
        links_[{to, from}].emplace_back([this, link] { beliefs.at(link.first).cached.reset(); });
      }
      RemoteAccess(system(to)).accept_tell(grain(), Message::of(number), {}, source);
    });
  }

  void send_flush(Link link, const FlushGrain& flush, std::uint64_t origin) {
    const auto on_reply = [this, link, origin](const Result<Message>& reply) {
      if (!reply) return;  // The first node has its own timeout.
      links_[{link.second, link.first}].emplace_back(
          [origin] { RemoteAccess::answer(origin, Message::make<Ack>()); });
    };
    links_[link].emplace_back([this, link, flush, on_reply] {
      RemoteAccess(system(link.second)).ask_async(grain(), Message::of(flush), {}, 1h, on_reply);
    });
  }

  std::optional<std::size_t> owner_;
  // The node on which the last activation has leftovers.
  std::optional<std::size_t> predecessor_;
  std::size_t home_ = 1;
  std::map<Link, std::deque<std::function<void()>>> links_;
  std::vector<std::unique_ptr<SeededSystem>> nodes_;
};

TEST_CASE("tells that two former nodes pass on keep their order when the grain moves again") {
  Network network;
  // Neither the sender nor the first of the grain's nodes learns of a move.
  network.stalled = {{1, 0}, {2, 1}};
  const auto tell_after_move = [&](std::size_t target) {
    network.move(target);
    network.tell(0);
    network.settle();
  };
  tell_after_move(1);
  tell_after_move(2);
  network.beliefs[1].gateway = 2;
  network.stalled.insert({2, 3});
  tell_after_move(3);
  tell_after_move(4);
  CHECK(network.handled[0] == numbers_up_to(2));

  network.stalled.clear();
  network.settle();
  CHECK(network.handled[0] == numbers_up_to(4));
}

TEST_CASE("tells keep their order when their sender changes its gateway") {
  Network network;
  network.move(3);
  network.beliefs[0].gateway = 1;
  network.stalled = {{1, 3}};
  network.tell(0);
  network.settle();
  SUBCASE("to another one") {
    network.beliefs[0].gateway = 2;
  }
  SUBCASE("to the node of the grain") {
    network.beliefs[0].gateway = 3;
  }
  network.tell(0);
  network.settle();
  CHECK(network.handled[0].empty());

  network.stalled.clear();
  network.settle();
  CHECK(network.handled[0] == numbers_up_to(2));
}

TEST_CASE("a grain waits for the leftovers of its predecessor for any time") {
  Network network;
  network.move(1);
  network.stalled = {{1, 2}};
  network.begin_move(2);
  network.tell(1);
  network.settle();
  REQUIRE(network.handled[1].empty());
  SUBCASE("while it runs") {}
  SUBCASE("before it moves on") {
    network.begin_move(3);
  }
  network.tell(0);
  for (int minute = 0; minute < 10; ++minute) network.pass(1min);
  CHECK(network.handled[0].empty());

  network.stalled.clear();
  network.settle();
  network.pass(1s);
  CHECK(network.handled[0] == numbers_up_to(1));
  CHECK(network.handled[1] == numbers_up_to(1));
}

TEST_CASE("a flood of other grains does not take the trail of a tell that is on its way") {
  Network network;
  network.move(3);
  network.beliefs[0].gateway = 1;
  network.stalled = {{1, 3}};
  network.tell(0);
  SUBCASE("and has no acknowledgement") {
    network.beliefs[0].has_acknowledgements = false;
  }
  SUBCASE("and has missed the mailbox") {
    const std::string gateway = RemoteAccess(network.system(1)).prefix() + grain().path();
    RemoteAccess(network.system(0)).follow_tells(Address::parse(gateway).value_or(Address()), {});
  }
  network.settle();
  // Only the grains of its shard compete with it.
  constexpr std::size_t kShards = 64;
  for (int name = 0, told = 0; told < 2'000; ++name) {
    const GrainId other("listener", std::to_string(name));
    if (other.hash() % kShards != grain().hash() % kShards) continue;
    REQUIRE(network.system(0).tell(other, Number()));
    if (++told % 500 == 0) network.step(0, 21s);
  }
  network.beliefs[0].gateway = 2;
  network.tell(0);
  network.settle();
  network.stalled.clear();
  network.settle();
  CHECK(network.handled[0] == numbers_up_to(2));
}

TEST_CASE("tells arrive once and in order, however often their grain moves") {
  for (unsigned seed = 1; seed <= 20; ++seed) {
    INFO("seed ", seed);
    std::mt19937 random(seed);
    // Node 0 is in another datacenter.
    const auto member = [&random] { return 1 + random() % (kNodes - 1); };
    Network network;
    network.beliefs[0].gateway = member();
    for (int step = 0; step < 3'000; ++step) {
      const std::size_t choice = random() % 100;
      if (choice < 8)
        network.tell(random() % kNodes);
      else if (choice < 11)
        network.begin_move(member());
      else if (choice < 12)
        network.beliefs[0].gateway = member();
      else if (choice < 40)
        network.step(random() % kNodes);
      else
        network.deliver({random() % kNodes, random() % kNodes});
    }
    network.settle();
    for (std::size_t sender = 0; sender < kNodes; ++sender)
      CHECK(network.handled.at(sender) == numbers_up_to(network.sent.at(sender)));
  }
}

}  // namespace grain_order_test
