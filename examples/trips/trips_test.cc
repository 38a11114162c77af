#include "sales.h"
#include "trip.h"

#include <goakt/testkit/testkit.h>

#include <doctest/doctest.h>

#include <chrono>
#include <map>
#include <set>
#include <string>
#include <vector>

// Tests of the saga with the test kit (docs/guides/testing.md). Stubs replace the service.
namespace trips_test {

using namespace std::chrono_literals;
using goakt::ActivityContext;
using goakt::Result;
using goakt::TestKit;
using TripId = goakt::GrainOf<trip::Trip>;
using Calls = std::vector<std::string>;

// Each call takes a second. The item "full" is refused, and "down" fails in every attempt.
// "terse" is reserved without a confirmation.
struct Service {
  Calls calls;
  std::map<std::string, std::set<std::string>> ids;  // by call
  bool refuses_cancellations = false;

  void note(const std::string& call, const ActivityContext& ctx) {
    if (ids[call].insert(ctx.id()).second) calls.push_back(call);
  }

  void replace_activities(TestKit& kit) {
    const auto reserve = [this](const trip::Order& order,
                                ActivityContext& ctx) -> Result<trip::Confirmation> {
      note("reserve " + order.step(), ctx);
      if (order.item() == "full") return refusal();
      if (order.item() == "down") return goakt::fail("http.503", "down");
      if (order.item() == "terse")
        return goakt::unexpected(
            goakt::accepted_error(goakt::Error(goakt::ErrorCode::invalid_response), 202));
      return trip::Confirmation();
    };
    const auto cancel = [this](const trip::Order& order,
                               ActivityContext& ctx) -> Result<trip::Cancellation> {
      note("cancel " + order.step(), ctx);
      if (refuses_cancellations) return refusal();
      return trip::Cancellation();
    };
    kit.stub<trip::Reserve>(reserve, {.delay = 1s, .options = {.timeout = 5s, .attempts = 3}});
    kit.stub<trip::Cancel>(cancel, {.delay = 1s, .options = {.timeout = 5s}});
    kit.register_grain<trip::Trip>();
  }

  static tl::unexpected<goakt::Error> refusal() {
    return goakt::unexpected(goakt::final_error(goakt::Error::user("http.422", "refused")));
  }
};

TripId book(TestKit& kit, const std::string& name, const std::string& hotel) {
  trip::Book m;
  m.set_customer("ada");
  m.set_hotel(hotel);
  m.set_price(100);
  const TripId id(name);
  REQUIRE(kit.ask(id, m).status() == trip::BOOKING);
  return id;
}

trip::Booking settled(TestKit& kit, const TripId& id) {
  kit.advance(1min);
  return kit.ask(id, trip::GetBooking());
}

TEST_CASE("a trip reserves each step under one id, although it crashes") {
  for (const auto crash_after : {500ms, 1500ms, 2500ms}) {
    Service service;
    TestKit kit;
    service.replace_activities(kit);
    const TripId id = book(kit, "rome", "ritz");
    kit.advance(crash_after);
    kit.crash(id);
    CHECK(settled(kit, id).status() == trip::BOOKED);
    CHECK(service.calls == Calls{"reserve flight", "reserve hotel", "reserve payment"});
  }
}

TEST_CASE("a step that is refused or never succeeds is cancelled, and so are those before it") {
  for (const std::string hotel : {"full", "down"}) {
    Service service;
    TestKit kit;
    service.replace_activities(kit);
    const trip::Booking booking = settled(kit, book(kit, "rome", hotel));
    CHECK(booking.status() == trip::CANCELLED);
    CHECK(booking.reason().starts_with("hotel: "));
    CHECK(service.calls ==
          Calls{"reserve flight", "reserve hotel", "cancel hotel", "cancel flight"});
  }
}

TEST_CASE("a step that is accepted without a confirmation is not cancelled") {
  Service service;
  TestKit kit;
  service.replace_activities(kit);
  CHECK(settled(kit, book(kit, "rome", "terse")).status() == trip::BOOKED);
  CHECK(service.calls == Calls{"reserve flight", "reserve hotel", "reserve payment"});
}

TEST_CASE("a trip whose cancellation is refused is left to a person") {
  Service service;
  service.refuses_cancellations = true;
  TestKit kit;
  service.replace_activities(kit);
  CHECK(settled(kit, book(kit, "rome", "full")).status() == trip::STUCK);
}

TEST_CASE("a trip refuses end users and oversized bookings") {
  Service service;
  TestKit kit;
  service.replace_activities(kit);
  const TripId id("rome");
  trip::Book m;
  const auto user = goakt::Caller::user("mallory", {{"trips", "rome"}});
  CHECK(kit.ask_error(id, goakt::sent_by(user, m)).is(goakt::ErrorCode::permission_denied));
  m.set_hotel(std::string(2000, 'x'));
  CHECK(kit.ask_error(id, m).type_name() == "trip.Invalid");
}

TEST_CASE("a booking may be repeated, but not with other terms") {
  Service service;
  TestKit kit;
  service.replace_activities(kit);
  const TripId id("rome");
  trip::Book m;
  m.set_price(480);
  for (int attempt = 0; attempt < 2; ++attempt) CHECK(kit.ask(id, m).price() == 480);
  m.set_hotel("ritz");
  CHECK(kit.ask_error(id, m).type_name() == "trip.Exists");
}

TEST_CASE("queries and the projection agree with the trips") {
  Service service;
  TestKit kit;
  service.replace_activities(kit);
  kit.register_grain<trip::Sales>();
  book(kit, "oslo", "full");
  book(kit, "paris", "ritz");
  settled(kit, book(kit, "rome", "ritz"));

  const auto page =
      kit.query<trip::Trip>(goakt::where("customer", "ada").where("status", trip::CANCELLED));
  REQUIRE(page.items.size() == 1);
  CHECK(page.items.front().name == "oslo");
  kit.catch_up<trip::Sales>();
  const trip::Totals totals = kit.ask(goakt::projection_of<trip::Sales>(), trip::GetTotals());
  CHECK(totals.cancelled() == 1);
  CHECK(totals.revenue() == 200);
}

}  // namespace trips_test
