#include "goakt/durable/durable.h"
#include "goakt/testkit/testkit.h"

#include <doctest/doctest.h>
#include <google/protobuf/struct.pb.h>

#include <chrono>
#include <cstddef>
#include <string>
#include <string_view>

namespace kept_reference_test {

using namespace std::chrono_literals;
using namespace goakt;
using google::protobuf::Struct;
using google::protobuf::Value;

constexpr std::size_t kLarge = 100'000;

struct Fill {
  std::size_t padding = 0;
  bool is_rejected = false;
};

struct Get {
  bool writes = false;  // through the kept pointer
};

struct Zero {};

struct ZeroLater {
  Pid witness;
};

// Keeps a pointer to a message within its state.
class Keeper final : public Durable<Struct> {
  Status fill(const Fill& m) {
    auto& fields = *change().mutable_fields();
    for (int i = 0; i < 20; ++i) fields[std::to_string(i)].set_bool_value(true);
    fields["padding"].set_string_value(std::string(m.padding, ' '));
    kept_ = &fields["number"];
    kept_->set_number_value(1);
    if (m.is_rejected) return fail("test.No", "no");
    return {};
  }

  Value get(const Get& m) {
    if (m.writes) kept_->set_number_value(0);
    return state().fields().at("number");
  }

  Status zero(const Zero&) {
    kept_->set_number_value(0);
    return {};
  }

  Task<Status> zero_later(const ZeroLater& m, ReceiveContext& ctx) {
    Status slept = co_await ctx.sleep(1ms);
    kept_->set_number_value(0);
    if (!m.witness) co_return slept;
    ctx.tell(m.witness, state());
    co_return co_await ctx.sleep(1ms);
  }

  Value* kept_ = nullptr;

 public:
  static constexpr std::string_view kind = "keeper";
  static constexpr auto handles =
      handlers(&Keeper::fill, &Keeper::get, &Keeper::zero, &Keeper::zero_later);
};

bool is_stray_change(const Error& error) {
  return error.is(ErrorCode::invalid_argument) &&
         error.message().find("kept from an earlier change()") != std::string::npos;
}

struct Fixture {
  Fixture() {
    kit.register_grain<Keeper>();
    kit.allow_failures();
  }

  double number() { return kit.ask(keeper, Get()).number_value(); }

  TestKit kit{1};
  const GrainOf<Keeper> keeper{"a"};
};

TEST_CASE_FIXTURE(Fixture, "a write through a kept reference fails its handler, and is undone") {
  TestProbe witness = kit.probe();
  for (const std::size_t padding : {std::size_t{0}, 4 * kLarge}) {
    for (const Message& write :
         {Message::of(Zero()), Message::of(ZeroLater()), Message::of(ZeroLater{witness.pid()})}) {
      kit.ask(keeper, Fill{padding});
      CHECK(number() == 1);
      CHECK(is_stray_change(kit.ask_error(keeper, *write.copy())));
      CHECK(number() == 1);
      kit.advance(10s);  // The supervisor limits the rate of restarts.
    }
  }
  witness.expect_none();
}

TEST_CASE_FIXTURE(Fixture, "a write through a kept reference is never acknowledged after reads") {
  for (const std::size_t padding : {std::size_t{0}, kLarge}) {
    for (int reads = 0; reads < 4; ++reads) {
      kit.ask(keeper, Fill{padding});
      for (int i = 0; i < reads; ++i) CHECK(number() == 1);
      CHECK(is_stray_change(kit.ask_error(keeper, Get{.writes = true})));
      CHECK(number() == 1);
      kit.crash(keeper);
      CHECK(number() == 1);
      kit.advance(10s);  // The supervisor limits the rate of restarts.
    }
  }
}

TEST_CASE_FIXTURE(Fixture, "a rollback that reorders a map is not taken for a change") {
  kit.ask(keeper, Fill());
  for (int i = 0; i < 10; ++i) {
    CHECK(kit.ask_error(keeper, Fill{.is_rejected = true}).type_name() == "test.No");
    CHECK(number() == 1);
  }
}

}  // namespace kept_reference_test
