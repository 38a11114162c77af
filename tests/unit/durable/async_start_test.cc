#include "goakt/testkit/testkit.h"

#include <doctest/doctest.h>

#include <chrono>
#include <functional>
#include <string>

namespace async_start_test {

using namespace std::chrono_literals;
using namespace goakt;

struct GetConfig {};

struct Config {
  int value = 0;
};

// Asks for its configuration at each start.
class Configured final : public Actor {
  Config get(const GetConfig&) const { return config_; }

  const Pid source_;
  Config config_;

 public:
  explicit Configured(Pid source) : source_(source) {}

  static constexpr auto handles = handlers(&Configured::get);

  Task<Status> pre_start_async(ReceiveContext& ctx) override {
    const GetConfig request;
    Result<Config> config = co_await ctx.ask<Config>(source_, request, 1min);
    if (!config) co_return unexpected(std::move(config).error());
    config_ = *config;
    co_return Status();
  }
};

// Replies with the number of the request. Rejects or ignores it if the test says so.
struct Source {
  Pid spawn(ActorSystem& system) {
    return *system.spawn_function("source",
                                  [this](ReceiveContext& ctx) {
                                    if (ctx.message<GetConfig>() == nullptr) return Status();
                                    if (++requests <= rejects)
                                      ctx.reject(Error::user("test.NotYet", "not yet"));
                                    else if (is_silent)
                                      ctx.stash();
                                    else
                                      ctx.response(Config{requests});
                                    return Status();
                                  },
                                  {.stashing = true});
  }

  int requests = 0;
  int rejects = 0;
  bool is_silent = false;
};

TEST_CASE("a spawn waits for pre_start_async, and tries it again after an error") {
  Source source{.rejects = 2};
  TestKit kit;
  const Pid asked = source.spawn(kit.system());
  CHECK(kit.ask(kit.spawn<Configured>("a", {}, asked), GetConfig{}).value == 3);
  source.rejects = 100;
  const Error error = kit.system().spawn<Configured>("b", {}, asked).error();
  CHECK(error.is(ErrorCode::init_failure));
  CHECK(error.message().ends_with("not yet"));
}

TEST_CASE("a start that waits leaves the only worker to other actors") {
  Source source;
  const auto system = *ActorSystem::create("test", {.workers = 1, .inline_ask = false});
  REQUIRE(system->start());
  const Pid asked = source.spawn(*system);
  const auto actor = *system->spawn<Configured>("a", {}, asked);
  REQUIRE(actor.restart());
  CHECK(actor.ask(GetConfig{}, 1min)->value == 2);

  const auto parent = *system->spawn_function("parent", [&](ReceiveContext& ctx) {
    if (ctx.is_ask()) ctx.response(Config{ctx.spawn<Configured>("child", {}, asked) ? 1 : 0});
    return Status();
  });
  CHECK(parent.ask<Config>(GetConfig{}, 1min)->value == 1);
}

TEST_CASE("a stop ends a restart that is waiting") {
  Source source;
  TestKit kit;
  const auto actor = kit.spawn<Configured>("a", {}, source.spawn(kit.system()));
  source.is_silent = true;
  REQUIRE(actor.restart());
  auto waiting = kit.begin_ask(actor, GetConfig{});
  kit.run();
  CHECK(source.requests == 2);
  REQUIRE(actor.stop());
  kit.run();
  CHECK_FALSE(kit.system().actor_exists("a"));
  CHECK(waiting.error().is(ErrorCode::dead));
}

}  // namespace async_start_test
