#include "goakt/cluster/members/node_names.h"

#include "goakt/base/limits.h"

#include <doctest/doctest.h>

#include <string>

namespace node_names_test {

using namespace goakt;
using cluster::NodeNames;

TEST_CASE("a node has one name for all its addresses, or else its id") {
  NodeNames names;
  names.add({"a:3320", "a:50052", "n1"});
  names.add({"b:3320", "b:50052", ""});
  CHECK(names.of("a:3320") == "n1");
  CHECK(names.of("a:50052") == "n1");
  CHECK(names.of("b:50052") == "b:3320");
  CHECK(names.of("c:50052") == "c:50052");
  names.add({"invalid:3320", "", ""});
  CHECK(names.of("").empty());
}

TEST_CASE("a name that present members share identifies none of them") {
  NodeNames names;
  names.add({"a:3320", "a:50052", "n1"});
  names.add({"b:3320", "b:50052", "n1"});
  CHECK(names.of("a:3320") == "a:3320");
  CHECK(names.of("b:3320") == "b:3320");
  names.set_departed("a:3320");
  CHECK(names.of("a:3320") == "a:3320");
  CHECK(names.of("b:3320") == "n1");
}

TEST_CASE("a departed member keeps its name until its address is reused or it is forgotten") {
  NodeNames names;
  names.add({"a:3320", "a:50052", "n1"});
  names.set_departed("a:3320");
  CHECK(names.of("a:50052") == "n1");
  names.add({"a:3320", "a:50052", "n2"});
  CHECK(names.of("a:50052") == "n2");
  names.set_departed("a:3320");

  const auto before = times_reached(Limit::departed_names);
  for (std::size_t i = 0; i < NodeNames::kMaxDeparted; ++i) {
    CHECK(names.of("a:3320") == "n2");
    const std::string id = "b:" + std::to_string(i);
    names.add({id, "", "other"});
    names.set_departed(id);
  }
  CHECK(names.of("a:3320") == "a:3320");
  CHECK(times_reached(Limit::departed_names) == before + 1);
}

}  // namespace node_names_test
