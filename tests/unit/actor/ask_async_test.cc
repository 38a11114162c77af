#include "goakt/actor/held_message.h"
#include "seeded_system.h"

#include <doctest/doctest.h>

#include <atomic>
#include <list>
#include <memory>
#include <stdexcept>
#include <string>
#include <thread>

namespace ask_async_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

struct Double {
  int value;
};

struct Keep {};

class Doubler final : public Actor {
  int twice(const Double& m) { return 2 * m.value; }

  void keep(const Keep&, ReceiveContext& ctx) { kept_->emplace_back(ctx); }

  std::list<HeldMessage>* kept_;

 public:
  explicit Doubler(std::list<HeldMessage>* kept = nullptr) : kept_(kept) {}

  static constexpr std::string_view kind = "doubler";
  static constexpr auto handles = handlers(&Doubler::twice, &Doubler::keep);
};

TEST_CASE("an ask with a callback ends exactly once, also if the system stops") {
  std::list<HeldMessage> kept;
  SeededSystem system;
  const Pid actor = *system->spawn<Doubler>("doubler", {}, &kept);
  REQUIRE(system->register_grain<Doubler>());
  Journal journal;
  const auto ask = [&](const Ref& to, auto message, Duration timeout = 1s) {
    system->ask_async<int>(
        to, message, timeout, [&, move_only = std::make_unique<int>()](Result<int> reply) {
          journal.write(reply ? std::to_string(*reply) : reply.error().message());
        });
    system.run();
    return journal.read();
  };
  CHECK(ask(actor, Double{1}) == "2");
  CHECK(ask("doubler", Double{2}) == "4");
  CHECK(ask(GrainId("doubler", "a"), Double{3}) == "6");
  CHECK(ask("ghost", Double{1}).find("not found") != std::string::npos);
  CHECK(ask(Pid(), Double{1}) == error_text(ErrorCode::undefined_actor));
  CHECK(ask(actor, Double{1}, 0s) == error_text(ErrorCode::invalid_timeout));

  system->ask_async(actor, Double{1}, 1s, [](Result<Message>) { throw std::runtime_error("no"); });
  CHECK(ask(actor, Double{4}) == "8");

  CHECK(ask(actor, Keep{}) == "");
  system.advance(2s);
  CHECK(journal.read() == error_text(ErrorCode::request_timeout));

  CHECK(ask(actor, Keep{}, 1h) == "");
  REQUIRE(system->stop());
  CHECK(journal.read() == error_text(ErrorCode::system_shutting_down));
  CHECK(ask(actor, Double{1}) == error_text(ErrorCode::system_shutting_down));
}

TEST_CASE("no callback of an ask is lost while the system stops") {
  std::atomic<int> ended = 0;
  const auto system = threaded_system();
  const Pid actor = *system->spawn<Doubler>("doubler");
  constexpr int kAsks = 5'000;
  std::thread caller([&] {
    for (int i = 0; i < kAsks; ++i)
      system->ask_async(actor, Double{i}, 1h, [&](Result<Message>) { ++ended; });
  });
  CHECK(eventually([&] { return ended > 0; }));
  CHECK(system->stop());
  caller.join();
  CHECK(ended == kAsks);
}

}  // namespace ask_async_test
