// The kinds of rows in the table `messages`: their labels, contents, limits and counts.

#include "goakt/durable/storage/durable_work.h"

#include "tests/unit/durable/contract.h"

#include <doctest/doctest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace engine_test {
namespace {

TEST_CASE("each kind of row has the label that operators know") {
  const std::pair<RowKey, std::string> labels[] = {
      {RowKey(), ""},
      {RowKey{RowKind::expiry}, ".expiry"},
      {RowKey{RowKind::position}, ".position"},
      {RowKey{RowKind::activity, "pay"}, "activity:pay"},
      {RowKey{RowKind::reminder, "activity"}, "activity"}};
  for (const auto& [key, label] : labels) {
    CHECK(label_of(key) == label);
    CHECK((key_of_label(label) == key));
  }
}

ON_EACH_ENGINE("a reminder and an activity of the same name are different rows") {
  const RowKey activity{RowKind::activity, "x"}, alarm{RowKind::reminder, "x"};
  Writer actor(db, "a/1");
  actor.commit(
      {add_row(activity, 0s, "1"), add_row(alarm, 0s, "2"), add_row({RowKind::expiry}, 1h)});
  actor.commit({remove_row(alarm), remove_row({RowKind::position})});
  const std::vector<DueMessage> due = actor.fetch();
  REQUIRE(due.size() == 1);
  CHECK((due[0].key == activity));
  CHECK(value_of(db.status()).expiries == 1);

  actor.commit({add_row(alarm, 1h), Effect{Effect::Op::forget}});
  CHECK(Writer(db, "a/1").row.own_rows.empty());
}

ON_EACH_ENGINE("a load returns the content of an expiry and of a position") {
  const StoredExpiry::Delay delay{WallTime(1'700'000'000'000'001us), WallTime(1'700'000'600s)};
  Effect expiry = add_row({RowKind::expiry}, 1h);
  expiry.expiry = {20s, delay};
  Writer(db, "a/1").commit({add_row({RowKind::position}, 1h, "{}"), expiry});

  Writer actor(db, "a/1");
  REQUIRE(actor.row.own_rows.size() == 2);
  const StoredExpiry& stored = actor.row.own_rows[0].expiry;
  CHECK((stored.time_to_live == 20s));
  CHECK((stored.delay && stored.delay->end == delay.end && stored.delay->limit == delay.limit));
  CHECK(actor.row.own_rows[1].body == "{}");

  // The row is postponed, and gets the new content nevertheless.
  expiry = add_row({RowKind::expiry}, 2h);
  expiry.expiry = {30s};
  actor.commit({remove_row({RowKind::expiry}), expiry});
  const StoredExpiry renewed = Writer(db, "a/1").row.own_rows.at(0).expiry;
  CHECK((renewed.time_to_live == 30s && !renewed.delay));
}

ON_EACH_ENGINE("a load returns all reminders, however many activities there are") {
  std::vector<Effect> effects = {add_row({RowKind::expiry}, 1h), add_row({RowKind::position}, 1h),
                                 add_row({RowKind::reminder, "a"}, 1h),
                                 add_row({RowKind::reminder, "z"}, 1h)};
  for (std::size_t i = 0; i < kMaxLoadedOthers; ++i)
    effects.push_back(add_row({RowKind::activity, std::to_string(i)}, 1h));
  Writer(db, "a/1").commit(std::move(effects));

  const Writer again(db, "a/1");
  const std::vector<OwnRow>& rows = again.row.own_rows;
  CHECK(std::ranges::is_sorted(rows, {}, &OwnRow::key));
  CHECK(count_rows(rows, RowKind::activity) == kMaxLoadedActivities + 1);
  CHECK(count_rows(rows, RowKind::reminder) == 2);

  const StoreStatus status = value_of(db.status());
  CHECK(status.reminders == 2);
  CHECK(std::cmp_equal(status.activities, kMaxLoadedOthers));
  CHECK(status.expiries == 1);
}

}  // namespace
}  // namespace engine_test
