#include "goakt/durable/storage/sqlite/internal/indexes.h"

#include "goakt/base/checked_time.h"
#include "goakt/durable/storage/engine.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>

namespace goakt::storage::sqlite {

namespace {

// Returns the distinct stamps of a kind, with one probe for each.
std::vector<std::string> stamps_of(Database& db, const std::string& kind) {
  std::vector<std::string> stamps;
  for (std::string least;; least = stamps.back() + '\1') {
    auto row = db.query("indexes.next_stamp", kind, least);
    if (!row.next()) return stamps;
    stamps.push_back(row.bytes(0));
  }
}

// Executes one index query. It scans the index entries for one condition, and checks the other
// conditions for each grain that it finds. It chooses the condition to scan itself, because
// SQLite's statistics do not show how rare a particular value is.
class Search {
 public:
  Search(Database& db, const IndexQuery& query)
      : db_(db),
        query_(query),
        range_(query.range),
        deadline_(time_after(SystemClock::instance().now(), query.timeout)),
        lower_(query.lower_bound()),
        upper_(query.upper_bound()) {}

  Result<IndexPage> run() && {
    if (!range_.field.empty())
      walk_range();
    else if (query_.equal.empty())
      walk_kind();
    else
      walk_equality(query_.equal.size() == 1 ? query_.equal[0] : *sparsest(lower_.id, 100).entry);
    if (!is_late_) return std::move(page_);
    return fail(ErrorCode::request_timeout,
                "the query has examined too many index entries to end in time");
  }

 private:
  struct Sparsest {
    const IndexEntry* entry = nullptr;
    bool is_short = false;  // It has no more entries than were read.
  };

  // Returns the equality whose next `count` entries reach furthest.
  Sparsest sparsest(std::string_view after, std::int64_t count) {
    Sparsest best;
    std::string furthest;
    for (const IndexEntry& entry : query_.equal) {
      auto row = db_.query("queries.id_at_offset", query_.kind, entry.field, Blob{entry.value},
                           after, count);
      if (!row.next()) return {&entry, true};
      if (std::string id = row.bytes(0); id > furthest) {
        furthest = std::move(id);
        best.entry = &entry;
      }
    }
    return best;
  }

  void walk_kind() {
    auto row = db_.query("queries.actors_between", lower_.id, upper_.id);
    while (goes_on() && row.next()) consider({{}, row.bytes(0)}, nullptr);
  }

  void walk_equality(const IndexEntry& equality) {
    auto row = db_.query("queries.actors_with", query_.kind, equality.field, Blob{equality.value},
                         lower_.id);
    while (goes_on() && row.next()) consider({{}, row.bytes(0)}, &equality);
  }

  // Walks in the order of the query, until sorting the actors of an equality proves cheaper.
  void walk_range() {
    const IndexPosition lower = lower_, upper = upper_;
    auto row = db_.query(
        range_.is_descending ? "queries.range_descending" : "queries.range_ascending", query_.kind,
        range_.field, Blob{lower.value}, lower.id, Blob{upper.value}, upper.id);
    for (std::int64_t steps = kFirstQuerySteps; goes_on(); steps *= 4) {
      if (const Sparsest equality = sparsest({}, steps); equality.is_short)
        return sort_equality(*equality.entry);
      IndexPosition& passed = range_.is_descending ? upper_ : lower_;
      for (std::int64_t i = 0; i < steps; ++i) {
        if (!goes_on() || !row.next()) return;
        passed = {row.bytes(0), row.bytes(1)};
        consider(passed, nullptr);
      }
    }
  }

  void sort_equality(const IndexEntry& equality) {
    std::vector<IndexPosition> positions;
    auto row =
        db_.query("queries.positions_of_actors_with", query_.kind, equality.field,
                  Blob{equality.value}, range_.field, Blob{lower_.value}, Blob{upper_.value});
    while (goes_on() && row.next())
      if (IndexPosition at{row.bytes(0), row.bytes(1)}; lower_ < at && at < upper_)
        positions.push_back(std::move(at));
    std::ranges::sort(positions);
    if (range_.is_descending) std::ranges::reverse(positions);
    for (auto at = positions.begin(); at != positions.end() && goes_on(); ++at)
      consider(std::move(*at), &equality);
  }

  // Adds the actor if it meets the conditions other than `known`.
  void consider(IndexPosition at, const IndexEntry* known) {
    for (const IndexEntry& equality : query_.equal)
      if (&equality != known && !has_entry(at.id, equality)) return;
    if (!range_.field.empty() && range_.is_repeated && has_earlier_value(at)) return;
    if (query_.output == IndexQuery::Output::count) {
      ++page_.count;
      return;
    }
    page_.has_more = page_.rows.size() == query_.limit || bytes_ >= kMaxFetchedBytes;
    if (page_.has_more) return;
    page_.rows.push_back({std::move(at)});
    if (query_.output == IndexQuery::Output::states) read_state(page_.rows.back());
  }

  bool has_entry(const std::string& id, const IndexEntry& entry) {
    return db_.number("queries.has_entry", id, entry.field, Blob{entry.value}) != 0;
  }

  bool has_earlier_value(const IndexPosition& at) {
    const std::string from = range_.is_descending ? at.value + '\0' : range_.from;
    return db_.number("queries.has_value_between", at.id, range_.field, Blob{from},
                      Blob{range_.is_descending ? range_.to : at.value}) != 0;
  }

  void read_state(IndexRow& found) {
    auto row = db_.query("queries.state", found.position.id);
    if (!row.next()) return;
    found.version = row.number(0);
    found.type = row.bytes(1);
    found.state = row.bytes(2);
    bytes_ += found.state.size();
  }

  bool goes_on() {
    if (steps_++ % 256 == 0) is_late_ = SystemClock::instance().now() >= deadline_;
    return !is_late_ && !page_.has_more;
  }

  Database& db_;
  const IndexQuery& query_;
  const IndexRange& range_;
  const TimePoint deadline_;
  IndexPosition lower_, upper_;  // of what has not been considered
  IndexPage page_;
  std::size_t bytes_ = 0;  // of its states
  std::size_t steps_ = 0;
  bool is_late_ = false;
};

}  // namespace

void write_entries(Database& db, std::string_view id, const std::vector<IndexEntry>& entries) {
  std::vector<IndexEntry> stored;
  for (auto row = db.query("indexes.entries_of", id); row.next();)
    stored.push_back({row.bytes(0), row.bytes(1)});
  for (const IndexEntry& entry : stored)
    if (!std::ranges::binary_search(entries, entry))
      db.run("indexes.delete_entry", id, entry.field, Blob{entry.value});
  for (const IndexEntry& entry : entries)
    if (!std::ranges::binary_search(stored, entry))
      db.run("indexes.insert_entry", id, entry.field, Blob{entry.value},
             id.substr(0, id.find('/')));
}

bool reindex_row(Database& db, const Reindex& row) {
  if (db.run("indexes.restamp", row.indexed.stamp, row.indexed.digest(), row.id, row.created,
             row.version) == 0)
    return false;
  write_entries(db, row.id, row.indexed.entries);
  return true;
}

std::vector<StaleRow> stale_rows(Database& db, const StaleQuery& query) {
  std::vector<std::string> ids;
  for (const std::string& stamp : stamps_of(db, query.kind)) {
    if (!query.selects(stamp)) continue;
    auto row =
        db.query("indexes.ids_with_stamp", query.kind, stamp, query.after, row_limit(query.limit));
    while (row.next()) ids.push_back(row.bytes(0));
  }
  std::ranges::sort(ids);
  std::vector<StaleRow> rows;
  std::size_t bytes = 0;
  for (const std::string& id : ids) {
    if (rows.size() == query.limit || bytes >= kMaxFetchedBytes) break;
    auto row = db.query("indexes.stale_state", id);
    if (!row.next()) break;
    rows.push_back({id, row.number(0), row.number(1), row.bytes(2), row.bytes(3)});
    bytes += rows.back().state.size();
  }
  return rows;
}

Result<IndexPage> run_query(Database& db, const IndexQuery& query) {
  const std::vector<std::string> fields = query.fields();
  for (const std::string& stamp : stamps_of(db, query.kind))
    if (const std::string field = first_missing(stamp, fields); !field.empty())
      return IndexPage{.incomplete_field = std::string(field)};
  return Search(db, query).run();
}

}  // namespace goakt::storage::sqlite
