#include "goakt/testkit/cluster/test_cluster.h"
#include "goakt/testkit/testkit.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <cstdint>
#include <string>
#include <string_view>

namespace stored_test {

using namespace goakt;
using google::protobuf::Int64Value;
using google::protobuf::StringValue;

Int64Value number(std::int64_t value) {
  Int64Value message;
  message.set_value(value);
  return message;
}

// An earlier version has stored its sum as a text.
class Sum final : public Durable<Int64Value> {
  Result<Int64Value> add(const Int64Value& m) {
    change().set_value(state().value() + m.value());
    record(m);
    record(StringValue());
    if (m.value() < 0) return fail("test.Negative", "it is negative");
    return state();
  }

 public:
  static constexpr std::string_view kind = "Sum";
  static constexpr auto handles = handlers(&Sum::add);

  Result<Int64Value> upgrade(std::string_view, std::string_view bytes) override {
    StringValue old;
    CHECK(old.ParseFromString(std::string(bytes)));
    return number(std::stoll(old.value()));
  }
};

void check_database(TestKit& kit, TestKit& caller) {
  const GrainOf<Sum> a("a"), b("b@example.com");
  StringValue old;
  old.set_value("40");
  kit.store_state(b, old);
  CHECK(caller.ask(b, number(2)).value() == 42);
  caller.ask(a, number(1));
  caller.ask_error(a, number(-1));
  caller.ask(b, number(3));

  const auto of_b = kit.events<Int64Value>(b);
  REQUIRE(of_b.size() == 2);
  CHECK(of_b[0].value() == 2);
  CHECK(of_b[1].value() == 3);
  CHECK(kit.events<Int64Value>().size() == 3);
  const auto of_a = kit.events(a);
  REQUIRE(of_a.size() == 2);
  CHECK(of_a[1].is<StringValue>());

  caller.store_state(b, number(7));
  CHECK(caller.ask(b, number(1)).value() == 8);
}

TEST_CASE("a test stores an old state, and reads the recorded events") {
  TestKit kit;
  kit.register_grain<Sum>();
  check_database(kit, kit);
  CHECK_THROWS_AS(kit.store_state(GrainOf<Sum>(""), number(1)), TestFailure);
}

TEST_CASE("each node of a test cluster stores states and reads the events of all") {
  TestCluster cluster(1, {.nodes = 2}, [](Plugin& plugin) { plugin.grain<Sum>(); });
  check_database(cluster.node(0), cluster.node(1));
}

}  // namespace stored_test
