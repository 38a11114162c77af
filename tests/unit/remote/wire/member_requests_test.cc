#include "goakt/remote/wire/member_requests.h"

#include <doctest/doctest.h>

#include <internal/placement.pb.h>
#include <limits>
#include <string>
#include <vector>

namespace member_requests_test {

using namespace goakt;
using goaktd::v1::GrainLoadsResponse;

// Returns what this node makes of that report of a peer.
WorkReport received(const WorkReport& sent) {
  const auto exchange = wire::GetWork().encode({});
  auto& work = *static_cast<GrainLoadsResponse&>(*exchange->messages.response).mutable_work();
  work.set_load(sent.work.load);
  work.set_utilization(sent.work.utilization);
  work.set_workers(static_cast<std::uint32_t>(sent.workers));
  for (const BusyActor& busy : sent.busiest) {
    auto& actor = *work.add_busiest();
    actor.set_name(busy.name);
    actor.set_kind(busy.kind);
    actor.set_is_grain(busy.is_grain);
    actor.set_workers(busy.workers);
  }
  return exchange->read()->work;
}

TEST_CASE("a sound report of work arrives as it was sent") {
  const WorkReport report{
      {3.5, 0.75}, 2, {{"grain/cart/a@b", "cart", true, 1}, {"mailer", "mail", false, 0.25}}};
  CHECK(received(report) == report);
}

TEST_CASE("absurd figures of work are bounded") {
  using Limits = std::numeric_limits<double>;
  for (const double none : {-Limits::infinity(), -1.0}) {
    CHECK(received({{none, none}, 1, {{"a", "k", false, 1}}}) == WorkReport{{}, 1});
    CHECK(received({{1, 1}, 1, {{"a", "k", false, none}}}).busiest.empty());
  }
  for (const double huge : {Limits::quiet_NaN(), Limits::infinity(), Limits::max()})
    CHECK(received(
              {{huge, huge}, 4'000'000'000, {{"a", "k", false, huge}, {"b", "k", false, huge}}}) ==
          WorkReport{{1'000, 1}, 4'096, {{"a", "k", false, 2'048}, {"b", "k", false, 2'048}}});
  CHECK(received({{5, 1}, 0, {{"a", "k", false, 1}}}) == WorkReport());
}

TEST_CASE("the busiest actors of a peer are few, distinct, in order and have possible names") {
  const std::string endless(2'000, 'x');
  const std::vector<BusyActor> sent{{"a", "k", false, 0.125},
                                    {"a", "k", false, 0.125},
                                    {"", "k", false, 0.125},
                                    {endless, "k", false, 0.125},
                                    {"c", endless, false, 0.125},
                                    {"cart", "cart", true, 0.125},
                                    {"grain/cart/" + endless, "cart", true, 0.125},
                                    {"b", "k", false, 0.5}};
  CHECK(received({{1, 1}, 1, sent}).busiest == std::vector{sent.back(), sent.front()});

  WorkReport many{{1, 1}, 1};
  for (int i = 0; i < 1'000; ++i) many.busiest.push_back({std::to_string(i), "k", false, 0.001});
  CHECK(received(many).busiest.size() == WorkReport::kMaxBusiest);
}

}  // namespace member_requests_test
