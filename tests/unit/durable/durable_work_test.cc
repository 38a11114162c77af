// The codec of durable/storage/durable_work.h, and the limits and counts of its types.

#include "goakt/durable/storage/durable_work.h"

#include "tests/unit/durable/contract.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace engine_test {
namespace {

TEST_CASE("each type of work has the row that release 3.0 reads and writes") {
  const auto check_row = [](const Work& named, const std::string& name,
                            const std::string& schedule) {
    CAPTURE(name);
    const Work decoded = decode_work(name, schedule);
    CHECK(decoded.index() == named.index());
    for (const Work& each : {named, decoded}) {
      CHECK(add_row(each, 1s).key == name);
      CHECK(add_row(each, 1s).schedule == schedule);
    }
  };
  check_row(work::Reminder{"activity", "50 every 10"}, "activity", "50 every 10");
  check_row(work::Activity{"pay"}, "activity:pay", "");
  check_row(work::Expiry{20s}, ".expiry", "20000");
  check_row(work::Expiry{20s, work::Expiry::Delay{WallTime(1s), WallTime(2s)}}, ".expiry",
            "20000 1000000000 2000000000");
  check_row(work::Position{"{}"}, ".position", "{}");
  CHECK(is_row_of<work::Message>(""));
}

ON_EACH_ENGINE("a load returns all reminders, however many activities sort among them") {
  std::vector<Effect> effects = {add_row(work::Expiry{1h}, 1h), add_row(work::Position{}, 1h),
                                 add_row(work::Reminder{"a"}, 1h),
                                 add_row(work::Reminder{"activitys"}, 1h),
                                 add_row(work::Reminder{"z", "rule"}, 1h)};
  for (std::size_t i = 0; i < kMaxLoadedNames; ++i)
    effects.push_back(add_row(work::Activity{std::to_string(i)}, 1h));
  Writer(db, "a/1").commit(std::move(effects));

  const Writer again(db, "a/1");
  const std::vector<StoredReminder>& rows = again.row.reminders;
  REQUIRE(rows.size() == kMaxLoadedNames + 2);
  CHECK(std::ranges::is_sorted(rows, {}, &StoredReminder::name));
  CHECK(count_rows<work::Reminder>(rows) == 3);
  CHECK(rows.back().schedule == "rule");

  const StoreStatus status = value_of(db.status());
  CHECK(status.reminders == 3);
  CHECK(std::cmp_equal(status.activities, kMaxLoadedNames));
  CHECK(status.expiries == 1);
}

}  // namespace
}  // namespace engine_test
