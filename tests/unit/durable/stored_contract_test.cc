#include "contract.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace engine_test {

using StoredRows = std::vector<StoredRow>;
using StoredTokens = std::vector<std::int64_t>;

StoredRows stored_row(Connection& db, const std::string& cluster, const std::string& name) {
  const std::vector<std::string> names{name, "missing"};
  return value_of(db.read_stored(cluster, names));
}

std::string stored_names(Connection& db, const std::string& cluster, const StoredListing& listing) {
  std::string names;
  for (const StoredRow& row : value_of(db.list_stored(cluster, listing))) names += row.name;
  return names;
}

ON_EACH_ENGINE("a stored actor is written only over the expected token") {
  const std::string binary("\0\xff", 2);
  const StoredBatch first{"n1", {{"x", 0, -5, binary, "kids", binary}, {"y", 0, 6, "r"}}, true};
  CHECK((value_of(db.write_stored("a", first)) == StoredTokens{-5, 6}));
  CHECK((stored_row(db, "a", "x") == StoredRows{{"x", -5, "n1", binary, "kids", binary}}));
  CHECK(stored_row(db, "another", "x").empty());

  CHECK(value_of(db.status()).stored_actors == 2);
  const StoredBatch late{"n0", {{"x", 0, 7, "old", "", ""}, {"y", 5, 0}, {"z", 5, 8, "old"}}};
  CHECK((value_of(db.write_stored("a", late)) == StoredTokens{-5, 6, 0}));

  const StoredBatch next{"n2", {{"x", -5, 9, "new", "", std::nullopt}, {"y", 6, 0}, {"z", 0, 0}}};
  CHECK((value_of(db.write_stored("a", next)) == StoredTokens{9, 0, 0}));
  CHECK((stored_row(db, "a", "x") == StoredRows{{"x", 9, "n2", "new", "", binary}}));
  CHECK(stored_row(db, "a", "y").empty());

  const StoredBatch used{"n2", {{"x", 9, 10, "new", "", ""}}};
  CHECK((value_of(db.write_stored("a", used)) == StoredTokens{10}));
  CHECK(stored_row(db, "a", "x").at(0).state.empty());
}

ON_EACH_ENGINE("stored actors are listed in pages, and adopted unless their names are taken") {
  value_of(db.write_stored("a", {"n1", {{"B", 0, 1, "r"}, {"a", 0, 1, "r"}, {"c", 0, 1, "r"}}}));
  value_of(db.write_stored("a", {"n2", {{"b", 0, 1, "r", "kids", "state"}}}));
  CHECK(stored_names(db, "a", {"", 3}) == "Bab");
  CHECK(stored_names(db, "a", {"b", 3}) == "c");
  CHECK((value_of(db.list_stored("a", {"", 1, {"n0", "n1"}})) == StoredRows{{"b", 1, "n2", "r"}}));

  value_of(db.write_stored("nyc", {"n3", {{"a", 0, 2, "own"}}}));
  CHECK(value_of(db.adopt_stored("nyc", "a", 2)) == 2);
  CHECK(value_of(db.adopt_stored("nyc", "a", 2)) == 1);
  CHECK(stored_names(db, "a", {"", 9}) == "a");
  CHECK(stored_row(db, "nyc", "a").at(0).record == "own");
  CHECK(stored_row(db, "nyc", "b").at(0).state == "state");
}

}  // namespace engine_test
