#include "contract.h"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

namespace engine_test {

// Returns the rows in the order of their keys.
std::vector<RecordRow> records_after(Connection& db, RecordCursor known) {
  std::vector<RecordRow> rows = value_of(db.read_records("a", known)).rows;
  std::ranges::sort(rows, {}, &RecordRow::key);
  return rows;
}

ON_EACH_ENGINE("records are appended only to the last batch, and read from any known one") {
  using Rows = std::vector<RecordRow>;
  CHECK((value_of(db.read_records("a", {})).end == RecordCursor()));
  std::string long_key = "z";
  for (int i = 0; i < 300; ++i) long_key += Uuid::random().to_string();
  const Rows first{{"pin", std::string("a\0\xff", 3), std::string("\0v", 2), "one"},
                   {"pin", "b", std::string(), ""},
                   {"pin", long_key, "v", "two"}};
  const Rows second{{"pin", "b", std::nullopt, "three"}};
  CHECK(value_of(db.append_records("a", {}, -5, first)));
  CHECK((records_after(db, {}) == first));
  CHECK(!value_of(db.append_records("a", {}, 6, second)));
  CHECK(!value_of(db.append_records("a", {1, 6}, 6, second)));
  CHECK(value_of(db.append_records("a", {1, -5}, 6, second)));
  CHECK(value_of(db.append_records("another", {}, 7, second)));

  const RecordPage news = value_of(db.read_records("a", {1, -5}));
  CHECK((news.end == RecordCursor{2, 6}));
  CHECK(!news.is_whole);
  CHECK((news.rows == second));
  CHECK(records_after(db, {2, 6}).empty());
  // These come from a reader whose database has been restored since.
  for (const RecordCursor unknown : {RecordCursor{1, 9}, RecordCursor{3, 6}}) {
    CHECK(value_of(db.read_records("a", unknown)).is_whole);
    CHECK((records_after(db, unknown) == Rows{first[0], second[0], first[2]}));
  }
}

}  // namespace engine_test
