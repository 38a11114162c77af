#include "goakt/durable/storage/sqlite/internal/marks.h"

#include "goakt/base/clock.h"
#include "goakt/durable/storage/marks/place.h"

#include <algorithm>
#include <chrono>

namespace goakt::storage::sqlite {

namespace {

// SQLite has no unsigned numbers.
std::int64_t stored_id(ServerId server) {
  return static_cast<std::int64_t>(server);
}

}  // namespace

FileMarks::FileMarks(Database& db, const std::string& path)
    : db_(db), place_(local_place(path)), file_(identity_of_file(path)) {}

ServerId FileMarks::server() const {
  return (file_ ^ static_cast<std::uint64_t>(db_.number("marks.generation"))) | 1;
}

StoreHistory FileMarks::history() const {
  StoreHistory history{.server = server(),
                       .generation = static_cast<std::uint64_t>(db_.number("marks.generation")),
                       .latest = static_cast<ServerId>(db_.number("marks.latest")),
                       .place = place_};
  for (auto row = db_.query("marks.all"); row.next();)
    history.marks.push_back(
        {static_cast<ServerId>(row.number(0)), 0, row.number(1), row.number(2)});
  for (auto row = db_.query("marks.forgiven"); row.next();)
    history.forgiven.push_back(static_cast<ServerId>(row.number(0)));
  const bool is_same_file = std::ranges::count(history.marks, history.server, &Mark::server) != 0;
  if (auto row = db_.query("marks.place"); row.next() && !is_same_file && row.bytes(0) != place_)
    history.served_at = row.bytes(0);
  return history;
}

Mark FileMarks::raise(std::int64_t step) const {
  const ServerId own = server();
  const std::int64_t now =
      SystemClock::instance().wall().time_since_epoch() / std::chrono::milliseconds(1);
  db_.run("marks.raise", stored_id(own), step, step > 0 ? now : 0);
  auto row = db_.query("marks.of_server", stored_id(own));
  return row.next() ? Mark{own, 0, row.number(0), row.number(1)} : Mark();
}

Mark FileMarks::record_visit() const {
  db_.run("marks.set_place", place_);
  return raise(0);
}

void FileMarks::begin_generation(const Acceptance& acceptance) const {
  if (server() != acceptance.server) db_.refuse("the file has changed since it was examined");
  db_.run("marks.begin_generation", acceptance.unacknowledged);
  for (const ServerId one : acceptance.forgiven) db_.run("marks.forgive", stored_id(one));
  raise(1);
}

}  // namespace goakt::storage::sqlite
