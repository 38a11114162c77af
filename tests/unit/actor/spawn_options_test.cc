#include "goakt/actor/spawn_options.h"

#include "goakt/actor/detail/factories.h"
#include "goakt/actor/extension.h"
#include "tests/unit/actor/seeded_system.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace spawn_options_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

struct Tag final : Dependency {
  explicit Tag(std::string text) : name(std::move(text)) {}

  std::string id() const override { return name; }

  Result<std::string> marshal() const override { return name; }

  Status unmarshal(std::string_view) override { return {}; }

  std::string name;
};

struct Idler final : Actor {
  void receive(ReceiveContext&) override {}
};

template <class T>
std::string refusal(const Result<T>& result) {
  REQUIRE_FALSE(result);
  return result.error().is(ErrorCode::invalid_argument) ? result.error().message() : "";
}

TEST_CASE("an option that a spawn sets replaces that of the kind, and the others remain") {
  const auto old_log = std::make_shared<Tag>("log"), new_log = std::make_shared<Tag>("log"),
             cache = std::make_shared<Tag>("cache");
  const SpawnOptions kind{.long_lived = true,
                          .mailbox = Mailbox::bounded(2),
                          .stashing = true,
                          .dependencies = {old_log, cache},
                          .relocatable = false,
                          .role = "web"};
  const SpawnOptions unchanged = internal::with_defaults({}, kind);
  CHECK((unchanged.long_lived && unchanged.mailbox && unchanged.stashing));
  CHECK_FALSE(unchanged.relocatable);
  CHECK(unchanged.role == "web");
  CHECK(unchanged.dependencies == kind.dependencies);

  const SpawnOptions own{
      .passivation = Passivation::time_based(1s), .dependencies = {new_log}, .role = "db"};
  const SpawnOptions all = internal::with_defaults(own, kind);
  CHECK(all.passivation == own.passivation);
  CHECK_FALSE(all.long_lived);
  CHECK(all.role == "db");
  CHECK(all.dependencies == std::vector<std::shared_ptr<Dependency>>{cache, new_log});
  CHECK_FALSE(internal::with_defaults({.long_lived = true}, own).passivation);
}

TEST_CASE("spawn_on refuses options that cannot travel or that contradict each other") {
  SeededSystem system;
  const auto why = [&](const SpawnOnOptions& options) {
    return refusal(system->spawn_on("a", "kind", options));
  };
  const auto patient = std::make_shared<Supervisor>();
  patient->exponential_backoff(1s, 9s);
  const Singleton one;
  CHECK(why({.singleton = one, .actor = {.long_lived = true, .role = "web"}}) == "");
  CHECK(why({.actor = {.mailbox = Mailbox::bounded(2)}}) ==
        "the option mailbox does not apply to spawn_on");
  CHECK(why({.actor = {.dispatcher = DispatcherKind::blocking}}) != "");
  CHECK(why({.actor = {.keep_on_restart = true}}) != "");
  CHECK(why({.actor = {.supervisor = patient}}) != "");
  CHECK(why({.actor = {.passivation = Passivation::time_based(1s), .long_lived = true}}) != "");
  CHECK(why({.placement = Placement::random, .node = "b:1"}) != "");
  CHECK(why({.node = "b:1", .singleton = one}) != "");
  CHECK(why({.singleton = one, .actor = {.passivation = Passivation::time_based(1s)}}) != "");
  CHECK(why({.singleton = one, .actor = {.relocatable = false}}) != "");
}

TEST_CASE("a kind of grain refuses the options that do not apply to grains") {
  SeededSystem system;
  const auto add = [&](const SpawnOptions& options) {
    return system->register_grain<Idler>("idler", {.actor = options});
  };
  CHECK(refusal(add({.passivation = Passivation::time_based(1s)})) ==
        "the option passivation does not apply to grains");
  CHECK(refusal(add({.long_lived = true})) != "");
  CHECK(refusal(add({.relocatable = false})) != "");
  CHECK(refusal(add({.keep_on_restart = true})) != "");
  CHECK(add({.stashing = true, .init_timeout = 2s, .role = "web"}));
}

}  // namespace spawn_options_test
