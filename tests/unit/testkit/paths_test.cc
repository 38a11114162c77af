#include "goakt/actor/inspection/inspect.h"
#include "goakt/testkit/cluster/test_cluster.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <numeric>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace testkit_paths_test {

using namespace std::chrono_literals;
using goakt::ErrorCode;
using goakt::GrainId;
using goakt::ReceiveContext;
using goakt::TestCluster;
using Number = google::protobuf::Int64Value;
using Text = google::protobuf::StringValue;
using Numbers = std::vector<std::int64_t>;
// What the actors have handled, by the name of the sender.
using Journal = std::map<std::string, Numbers>;

Number number(std::int64_t value) {
  return goakt::make<Number>([&](Number& made) { made.set_value(value); });
}

Numbers first_numbers(std::int64_t count) {
  Numbers numbers(static_cast<std::size_t>(count));
  std::iota(numbers.begin(), numbers.end(), 0);
  return numbers;
}

// A top-level actor has the child d0, which has the child probe.
class Site final : public goakt::Actor {
  void begin(const goakt::PostStart&, ReceiveContext& ctx) {
    const std::string name = ctx.self().name();
    if (name != "probe") CHECK(ctx.spawn<Site>(name == "d0" ? "probe" : "d0", {}, journal_));
  }

  void note(const Number& m, ReceiveContext& ctx) {
    (*journal_)[ctx.sender().name()].push_back(m.value());
  }

  Text identify(const Text&, ReceiveContext& ctx) {
    return goakt::make<Text>([&](Text& made) { made.set_value(ctx.self().path()); });
  }

  Journal* journal_;

 public:
  explicit Site(Journal* journal) : journal_(journal) {}

  std::optional<std::string> save_snapshot() const override { return ""; }

  goakt::Status restore_snapshot(std::string_view) override { return {}; }

  static constexpr std::string_view kind = "site";
  static constexpr auto handles = goakt::handlers(&Site::begin, &Site::note, &Site::identify);
};

// It is slower than its senders, so it has a backlog when it moves.
class Meter final : public goakt::Actor {
  goakt::Task<void> note(const Number& m, ReceiveContext& ctx) {
    (*journal_)[ctx.sender().name()].push_back(m.value());
    auto pause = ctx.sleep(1ms);
    static_cast<void>(co_await pause);
  }

  Journal* journal_;

 public:
  explicit Meter(Journal* journal) : journal_(journal) {}

  static constexpr std::string_view kind = "meter";
  static constexpr auto handles = goakt::handlers(&Meter::note);
};

// The same for a sender whose activations end, so that their handles have no name any more.
class Tally final : public goakt::Actor {
  goakt::Task<void> note(const Number& m, ReceiveContext& ctx) {
    (*journal_)["tally"].push_back(m.value());
    auto pause = ctx.sleep(1ms);
    static_cast<void>(co_await pause);
  }

  Journal* journal_;

 public:
  explicit Tally(Journal* journal) : journal_(journal) {}

  static constexpr std::string_view kind = "tally";
  static constexpr auto handles = goakt::handlers(&Tally::note);
};

// A sender that a drain moves.
class Relay final : public goakt::Actor {
  void pass(const Number& m, ReceiveContext& ctx) { ctx.tell(GrainId(Tally::kind, "1"), m); }

 public:
  static constexpr std::string_view kind = "relay";
  static constexpr auto handles = goakt::handlers(&Relay::pass);
};

struct Beat {};

// Tells the numbers below `count`, two in each millisecond.
class Sender final : public goakt::Actor {
  void begin(const goakt::PostStart&, ReceiveContext& ctx) { ctx.schedule(Beat{}, 1ms, "beat"); }

  void beat(const Beat&, ReceiveContext& ctx) {
    for (int i = 0; i < 2 && next_ < count_; ++i) ctx.tell(to_, number(next_++));
  }

  const goakt::Ref to_;
  const std::int64_t count_;
  std::int64_t next_ = 0;

 public:
  Sender(goakt::Ref to, std::int64_t count) : to_(std::move(to)), count_(count) {}

  static constexpr auto handles = goakt::handlers(&Sender::begin, &Sender::beat);
};

goakt::TestPlugin sites(Journal& journal) {
  return [&journal](goakt::Plugin& plugin) {
    plugin.actor<Site>(Site::kind, {}, &journal);
    plugin.grain<Meter>({}, &journal);
    plugin.grain<Tally>({}, &journal);
    plugin.grain<Relay>();
  };
}

void spawn_site(TestCluster& cluster, const std::string& name, std::size_t node) {
  cluster.node(node).spawn_on(name, Site::kind, {.node = cluster.address(node)});
  cluster.advance(10ms);
}

// Starts a sender on each node but the first.
void start_senders(TestCluster& cluster, const goakt::Ref& to, std::int64_t count) {
  for (std::size_t node = 1; node < cluster.size(); ++node)
    cluster.node(node).spawn<Sender>("sender-" + std::to_string(node), {}, to, count);
}

void expect_all_in_order(TestCluster& cluster, Journal& journal, std::int64_t count) {
  for (std::size_t node = 1; node < cluster.size(); ++node) {
    const Numbers& handled = journal["sender-" + std::to_string(node)];
    cluster.run_until([&] { return std::ssize(handled) >= count; });
    CHECK((handled == first_numbers(count)));
  }
}

TEST_CASE("trees of the same shape share a node, and every node reaches each of their actors") {
  Journal journal;
  TestCluster cluster(1, {.nodes = 2}, sites(journal));
  for (const char* name : {"a", "b"}) spawn_site(cluster, name, 0);
  for (std::size_t node = 0; node < 2; ++node) {
    goakt::TestKit& kit = cluster.node(node);
    for (const std::string path : {"a/d0", "b/d0", "a/d0/probe", "b/d0/probe"}) {
      INFO(path, " from node ", node);
      const std::string address = cluster.address(0) + "/" + path;
      CHECK(kit.ask<Text>(path, Text()).value().ends_with(address));
      const auto handle = kit.system().actor_of(path);
      REQUIRE(handle);
      CHECK(handle->path().ends_with(address));
      CHECK(kit.ask<Text>(*handle, Text()).value().ends_with(address));
    }
    for (const std::string path : {"a/d1", "c/d0", "a/probe"}) {
      INFO(path, " from node ", node);
      CHECK_FALSE(kit.system().actor_exists(path));
      CHECK(kit.ask_error(path, Text()).is(ErrorCode::actor_not_found));
    }
  }
}

TEST_CASE("the end of a local path counts only if no top-level actor has its first name") {
  Journal journal;
  TestCluster cluster(1, {.nodes = 2}, sites(journal));
  spawn_site(cluster, "a", 0);
  CHECK(cluster.node(0).ask<Text>("d0/probe", Text()).value().ends_with("/a/d0/probe"));
  spawn_site(cluster, "d0", 1);
  const auto whole = cluster.node(0).system().actor_of("d0/probe");
  REQUIRE(whole);
  CHECK(whole->path().ends_with(cluster.address(1) + "/d0/probe"));
}

TEST_CASE("tells to the path of a descendant arrive once and in order while its tree moves") {
  constexpr std::int64_t kCount = 3'000;
  for (const char* path : {"site/d0", "site/d0/probe"}) {
    Journal journal;
    goakt::with_seeds(2, {}, sites(journal), [&](TestCluster& cluster) {
      INFO(path, " with seed ", cluster.seed());
      journal.clear();
      spawn_site(cluster, "site", 0);
      start_senders(cluster, path, kCount);
      cluster.advance(100ms);
      cluster.drain(0);
      expect_all_in_order(cluster, journal, kCount);
    });
  }
}

TEST_CASE("tells to a grain arrive once and in order while a drain moves it") {
  constexpr std::int64_t kCount = 600;
  Journal journal;
  goakt::with_seeds(5, {}, sites(journal), [&](TestCluster& cluster) {
    INFO("seed ", cluster.seed());
    journal.clear();
    const GrainId meter(Meter::kind, "1");
    cluster.node(0).ask(meter, goakt::ActivateGrain());
    REQUIRE(cluster.node_of(meter) == 0U);
    start_senders(cluster, meter, kCount);
    cluster.advance(50ms);
    cluster.drain(0);
    expect_all_in_order(cluster, journal, kCount);
  });
}

TEST_CASE("a sender that moves does not overtake its tells in the mailbox of a grain that moves") {
  constexpr std::int64_t kCount = 3'000;
  Journal journal;
  goakt::with_seeds(5, {}, sites(journal), [&](TestCluster& cluster) {
    INFO("seed ", cluster.seed());
    journal.clear();
    const GrainId relay(Relay::kind, "1");
    const GrainId tally(Tally::kind, "1");
    for (const GrainId& grain : {relay, tally}) {
      cluster.node(0).ask(grain, goakt::ActivateGrain());
      REQUIRE(cluster.node_of(grain) == 0U);
    }
    cluster.node(2).spawn<Sender>("sender", {}, goakt::Ref(relay), kCount);
    const Numbers& handled = journal["tally"];
    // As many again wait in the mailbox by then.
    cluster.run_until([&] { return handled.size() >= 50; });
    cluster.drain(0);
    // Only a further number activates it again, so it was still sending.
    cluster.run_until([&] { return cluster.node_of(relay).has_value(); });
    cluster.drain(1);
    cluster.run_until([&] { return std::ssize(handled) >= kCount; });
    CHECK((handled == first_numbers(kCount)));
  });
}

TEST_CASE("try_tell by name fails if the queue to the receiver's node is full") {
  Journal journal;
  TestCluster cluster(1, {.nodes = 2}, sites(journal));
  spawn_site(cluster, "site", 0);
  goakt::TestKit& kit = cluster.node(1);
  kit.ask<Text>("site", Text());
  std::optional<ErrorCode> refusal;
  const auto flood =
      kit.system().spawn_function("flood", [&](ReceiveContext& ctx) -> goakt::Status {
        if (ctx.message<Beat>() == nullptr) return {};
        // Nothing is sent during this turn, and the queue takes 32 MiB.
        Text large;
        large.set_value(std::string(1 << 20, 'x'));
        for (int i = 0; i < 64 && !refusal; ++i)
          if (const goakt::Status sent = ctx.try_tell("site", large); !sent)
            refusal = sent.error().code();
        return {};
      });
  REQUIRE(flood);
  kit.tell(*flood, Beat{});
  kit.run();
  CHECK((refusal == ErrorCode::remote_send_backpressure));
  CHECK(kit.dead_letters().empty());
}

TEST_CASE("a dead letter is sent again to its path on whichever node that is") {
  Journal journal;
  TestCluster cluster(1, {.nodes = 2}, sites(journal));
  goakt::TestKit& kit = cluster.node(1);
  kit.spawn<Sender>("sender-1", {}, goakt::Ref("site/d0"), 1);
  const goakt::DeadLetter letter = kit.expect_dead_letter<Number>();
  CHECK(goakt::tell_again(kit.system(), letter).error().is(ErrorCode::actor_not_found));
  spawn_site(cluster, "site", 0);
  REQUIRE(goakt::tell_again(kit.system(), letter));
  cluster.run_until([&] { return !journal.empty(); });
  CHECK((journal.begin()->second == Numbers{0}));
}

}  // namespace testkit_paths_test
