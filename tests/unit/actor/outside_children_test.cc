#include "goakt/actor/ports/prepared_spawn.h"
#include "goakt/actor/supervisor.h"
#include "goakt/testkit/testkit.h"

#include <doctest/doctest.h>

#include <chrono>
#include <memory>
#include <stdexcept>
#include <utility>

namespace outside_children_test {

using namespace std::chrono_literals;

struct Count {};

struct Throw {};

class Child final : public goakt::Actor {
  int count(const Count&) { return ++count_; }

  int count_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&Child::count);
};

class Parent final : public goakt::Actor {
  void begin(const goakt::PostStart&, goakt::ReceiveContext& ctx) {
    static_cast<void>(ctx.spawn<Child>("own"));  // It fails if the parent is stopping again.
  }

  void fail(const Throw&) { throw std::runtime_error("it has failed"); }

  std::shared_ptr<bool> can_start_;

 public:
  explicit Parent(std::shared_ptr<bool> can_start) : can_start_(std::move(can_start)) {}

  goakt::Status pre_start(goakt::Context&) override {
    if (*can_start_) return {};
    return goakt::fail("parent.Broken", "it cannot start");
  }

  static constexpr auto handles = goakt::handlers(&Parent::begin, &Parent::fail);
};

struct Family {
  explicit Family(goakt::TestKit& kit) {
    kit.allow_failures();
    auto supervisor = std::make_shared<goakt::Supervisor>();
    supervisor->any_error(goakt::Directive::restart);
    parent = kit.spawn<Parent>("parent", {.supervisor = supervisor}, can_start);
    kit.run();
    auto child = parent.child("own");
    REQUIRE(child.has_value());
    own = *child;
    child =
        goakt::spawn_child_from_outside(parent, "guest", {goakt::internal::spec_of<Child>({}), {}});
    REQUIRE(child.has_value());
    guest = *child;
  }

  std::shared_ptr<bool> can_start = std::make_shared<bool>(true);
  goakt::Pid parent, own, guest;
};

TEST_CASE("a child from outside survives the restarts of its parent, with its state") {
  goakt::with_seeds(10, [](goakt::TestKit& kit) {
    const Family family(kit);
    CHECK(kit.ask<int>(family.guest, Count()) == 1);
    REQUIRE(family.parent.restart());
    kit.run();
    kit.tell(family.parent, Throw());
    kit.advance(1s);
    CHECK(family.parent.restart_count() == 2);
    CHECK_FALSE(family.own.is_running());
    CHECK(family.parent.children_count() == 2);
    CHECK(kit.ask<int>(family.guest, Count()) == 2);
    REQUIRE(family.parent.stop());
    kit.run();
    CHECK(kit.system().num_actors() == 0);
  });
}

TEST_CASE("a child from outside stops with a parent whose restart fails or becomes a stop") {
  for (const bool fails : {true, false})
    goakt::with_seeds(10, [fails](goakt::TestKit& kit) {
      const Family family(kit);
      *family.can_start = !fails;
      REQUIRE(family.parent.restart());
      if (!fails) REQUIRE(family.parent.stop());
      kit.advance(1min);
      CHECK(kit.system().num_actors() == 0);
    });
}

TEST_CASE("a child from outside may stop while its parent restarts") {
  goakt::with_seeds(20, [](goakt::TestKit& kit) {
    const Family family(kit);
    REQUIRE(family.parent.restart());
    REQUIRE(family.guest.stop());
    kit.run();
    CHECK(family.parent.restart_count() == 1);
    CHECK(family.parent.children_count() == 1);
  });
}

}  // namespace outside_children_test
