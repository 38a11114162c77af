#include "goakt/node/telemetry/recent_names.h"

#include "goakt/base/grain_id.h"
#include "goakt/node/telemetry/event_log.h"

#include <doctest/doctest.h>

#include <cstddef>
#include <string>

namespace recent_names_test {

using namespace goakt;
using telemetry::EventLog;
using telemetry::RecentNames;

std::string address_of(const std::string& name) {
  return "goakt://sys@127.0.0.1:1/" + name;
}

TEST_CASE("recent names: a new name replaces the oldest") {
  RecentNames names;
  for (std::size_t i = 0; i < RecentNames::kKept + 2; ++i) names.add(std::to_string(i));
  CHECK_FALSE(names.contains("0"));
  CHECK_FALSE(names.contains("1"));
  CHECK(names.contains("2"));
  CHECK(names.contains(std::to_string(RecentNames::kKept + 1)));
}

TEST_CASE("recent names: the event log knows what has ended, but not what was only addressed") {
  EventLog log("test");
  const auto publish = log.subscription().filter;
  publish(ActorStopped{address_of("parent/child"), {}});
  publish(ActorPassivated{address_of(GrainId("cart", "a b").path()), {}});
  publish(NodeLeft{"127.0.0.1:3320", {}, "n3"});
  log.add("dc.changed", "nyc", "gone");
  log.add("actor.quarantined", "crasher", "");
  log.add("deadletter", "misspelt", "");
  for (const char* object : {"actor/parent/child", "grain/cart/a b", "grain/Cart/a b", "node/n3",
                             "node/127.0.0.1:3320", "dc/nyc", "actor/crasher"})
    CHECK_MESSAGE(log.is_recent(object), std::string(object));
  for (const char* object :
       {"actor/child", "grain/crat/a b", "actor/n3", "node/nyc", "actor/misspelt", "grain/"})
    CHECK_FALSE_MESSAGE(log.is_recent(object), std::string(object));
}

TEST_CASE("recent names: grains displace no actor") {
  EventLog log("test");
  const auto publish = log.subscription().filter;
  publish(ActorStopped{address_of("importer"), {}});
  for (std::size_t i = 0; i <= RecentNames::kKept; ++i)
    publish(ActorPassivated{address_of(GrainId("cart", std::to_string(i)).path()), {}});
  CHECK(log.is_recent("actor/importer"));
  CHECK_FALSE(log.is_recent("grain/cart/0"));
  CHECK(log.is_recent("grain/cart/1"));
}

}  // namespace recent_names_test
