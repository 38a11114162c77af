#include "goakt/actor/held_message.h"

#include "tests/unit/actor/seeded_system.h"
#include "tests/unit/start_ask.h"

#include <doctest/doctest.h>

#include <thread>
#include <utility>
#include <vector>

namespace held_message_test {

using namespace goakt;
using namespace goakt::testing;
using namespace std::chrono_literals;

struct Question {
  int number;
};

class Keeper final : public Actor {
  void keep(const Question&, ReceiveContext& ctx) { kept_.emplace_back(ctx); }

  std::vector<HeldMessage>& kept_;

 public:
  explicit Keeper(std::vector<HeldMessage>& kept) : kept_(kept) {}

  static constexpr auto handles = handlers(&Keeper::keep);
};

TEST_CASE("a held ask is answered after its handler, from any thread") {
  std::vector<HeldMessage> kept;
  const auto system = threaded_system();
  const auto keeper = system->spawn<Keeper>("keeper", {.keep_on_restart = true}, std::ref(kept));
  REQUIRE(keeper);
  const auto ask = [&](int number) {
    return start_ask(*keeper, Message::of(Question{number}), 30s);
  };
  const auto answered = ask(1);
  const auto rejected = ask(2);
  const auto dropped = ask(3);
  REQUIRE(keeper->tell(Question{4}));
  REQUIRE(eventually([&] { return keeper->processed_count() == 4; }));
  REQUIRE(keeper->stop_blocking());  // from here on, only this thread uses `kept`
  REQUIRE(kept.size() == 4);
  CHECK(!answered->is_done());

  CHECK(kept[0].is_open());
  CHECK(kept[0].message().as<Question>()->number == 1);
  std::thread([&] { CHECK(kept[0].reply(Question{10})); }).join();
  CHECK(answered->is_done());
  const auto reply = answered->wait();
  REQUIRE(reply);
  CHECK(reply->as<Question>()->number == 10);
  CHECK(!kept[0].is_open());
  CHECK(!kept[0].reply(Question{11}));

  CHECK(kept[1].reject(Error::user("test.No", "no")));
  const auto refusal = rejected->wait();
  REQUIRE(!refusal);
  CHECK(refusal.error().type_name() == "test.No");

  CHECK(!kept[3].is_open());  // it was told
  CHECK(!kept[3].reply(Question{12}));

  kept.clear();
  const auto nothing = dropped->wait();
  REQUIRE(!nothing);
  CHECK(nothing.error().is(ErrorCode::no_reply));
}

}  // namespace held_message_test
