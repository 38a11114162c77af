#include "goakt/durable/storage/sqlite/internal/maintenance.h"

#include "goakt/durable/storage/sqlite/internal/messages.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <string>
#include <utility>

namespace goakt::storage::sqlite {

namespace {

// The size of the B-tree of a table or an index.
struct TreeSize {
  std::int64_t entries = 0;
  std::int64_t bytes = 0;
  bool is_estimate = false;
};

// SQLite keeps no counts. This reads the first pages of a tree, and assumes that the children of
// each page are equally large.
TreeSize measure_tree(Database& db, std::string_view name) {
  constexpr int kMaxPages = 200;
  TreeSize seen;
  std::vector<double> shares = {1};  // of the tree, that a page at each depth stands for
  double covered = 0;                // by the leaves that were read
  auto page = db.query("maintenance.walk_tree", name);
  for (int pages = 0; page.next(); ++pages) {
    const std::string type = page.bytes(0);
    if (type != "overflow") {
      if (pages >= kMaxPages && covered > 0)
        return {std::llround(static_cast<double>(seen.entries) / covered),
                std::llround(static_cast<double>(seen.bytes) / covered), true};
      shares.resize(static_cast<std::size_t>(page.number(1)));
      if (type == "leaf")
        covered += shares.back();
      else
        shares.push_back(shares.back() / static_cast<double>(page.number(2) + 1));
    }
    seen.entries += page.number(3);
    seen.bytes += page.number(4);
  }
  return seen;
}

// Divides the rows that were not sent among their kinds, in the proportions of the first ones.
void count_by_type(Database& db, std::int64_t named, StoreStatus& status) {
  constexpr std::int64_t kMaxCounted = 250'000;
  auto row = db.query("maintenance.count_kinds", stored_kind(RowKind::reminder),
                      stored_kind(RowKind::activity), stored_kind(RowKind::expiry), kMaxCounted);
  if (!row.next()) return;
  const std::int64_t counted = row.number(0);
  const std::int64_t all = counted < kMaxCounted ? counted : std::max(named, counted);
  const auto scaled = [&](std::int64_t rows) { return rows == 0 ? 0 : rows * all / counted; };
  status.reminders = scaled(row.number(1));
  status.activities = scaled(row.number(2));
  status.expiries = scaled(row.number(3));
}

}  // namespace

// Each number is that of the entries of an index, which has fewer pages than its table.
StoreStatus Maintenance::status(Uuid store) {
  StoreStatus status{.store = store, .version = "SQLite "};
  if (auto row = db_.query("maintenance.library_version"); row.next())
    status.version += row.bytes(0);
  const auto count = [&](std::string_view index) {
    const TreeSize size = measure_tree(db_, index);
    status.is_estimate |= size.is_estimate;
    return size.entries;
  };
  const std::int64_t named = count("reminders");
  count_by_type(db_, named, status);
  status.messages = count("messages_by_id") - named;
  // The difference of two estimates is worse than leaving out the failed messages.
  if (status.is_estimate) status.messages = count("sent_queue");
  status.actors = count("stamps");
  status.empty_rows = count("empty_rows");
  status.keys = count("replies_by_expiry");
  status.stored_actors = count("sqlite_autoindex_stored_actors_1");
  status.last_event = db_.number("maintenance.last_assigned_position");
  return status;
}

Vitals Maintenance::vitals() {
  Vitals vitals;
  for (auto tree = db_.query("maintenance.list_trees"); tree.next();) {
    const std::string name = tree.bytes(0);
    const TreeSize size = measure_tree(db_, name);
    if (tree.number(1) != 0) vitals.tables.push_back({name, size.entries});
    vitals.tables.back().bytes += size.bytes;
  }
  return vitals;
}

std::vector<ActorRow> Maintenance::list_actors(std::string_view prefix, std::string_view after,
                                               std::size_t limit) {
  std::vector<ActorRow> rows;
  auto row = db_.query("maintenance.list_actors", std::max(prefix, after), after, row_limit(limit));
  while (row.next() && row.bytes(0).starts_with(prefix))
    rows.push_back(
        {row.bytes(0), row.number(1), static_cast<std::size_t>(row.number(2)), {row.bytes(3), {}}});
  return rows;
}

std::optional<ActorRow> Maintenance::get_actor(std::string_view id) {
  auto row = db_.query("maintenance.get_actor", id);
  if (!row.next()) return {};
  Value state{row.bytes(1), row.bytes(2)};
  return ActorRow{std::string(id), row.number(0), state.bytes.size(), std::move(state)};
}

std::vector<EmptyRow> Maintenance::list_empty_rows(std::string_view after, std::size_t limit) {
  const WallTime now = SystemClock::instance().wall();
  std::vector<EmptyRow> rows;
  for (auto row = db_.query("maintenance.list_empty_rows", after, row_limit(limit)); row.next();)
    rows.push_back({row.bytes(0), Uuid::parse(row.bytes(1)).value_or(Uuid()), row.number(2),
                    row.number(3), now - WallTime(Duration(row.number(3)))});
  return rows;
}

std::vector<std::string> Maintenance::list_last_replies(std::string_view id, std::size_t limit,
                                                        std::int64_t now) {
  std::vector<std::string> bodies;
  auto row = db_.query("maintenance.list_last_replies", id, now, row_limit(limit),
                       std::int64_t{kMaxListedReplyBytes});
  while (row.next()) bodies.push_back(row.bytes(0));
  return bodies;
}

ErasedReplies Maintenance::erase_replies(std::string_view id, std::string_view after,
                                         std::size_t limit) {
  ErasedReplies erased{db_.run("maintenance.erase_replies", id, after, row_limit(limit))};
  if (auto row = db_.query("maintenance.last_key_of_page", id, after, row_limit(limit)); row.next())
    erased.last_key = row.bytes(0);
  return erased;
}

}  // namespace goakt::storage::sqlite
