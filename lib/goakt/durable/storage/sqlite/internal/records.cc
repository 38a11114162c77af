#include "goakt/durable/storage/sqlite/internal/records.h"

#include <optional>
#include <utility>

namespace goakt::storage::sqlite {

namespace {

RecordCursor last_record_batch(Database& db, std::string_view cluster) {
  auto row = db.query("records.last_batch", cluster);
  return row.next() ? RecordCursor{row.number(0), row.number(1)} : RecordCursor();
}

}  // namespace

RecordPage read_record_rows(Database& db, std::string_view cluster, RecordCursor known) {
  RecordPage page{last_record_batch(db, cluster),
                  db.number("records.has_batch", cluster, known.position, known.tag) == 0};
  const std::int64_t after = page.is_whole ? 0 : known.position;
  for (auto row = db.query("records.written_after", cluster, after); row.next();) {
    RecordRow record{row.bytes(0), row.bytes(1), std::nullopt, row.bytes(4)};
    if (row.number(2) == 0) record.value = row.bytes(3);
    page.rows.push_back(std::move(record));
  }
  return page;
}

bool append_record_rows(Database& db, std::string_view cluster, RecordCursor known,
                        std::int64_t tag, std::span<const RecordRow> rows) {
  if (last_record_batch(db, cluster) != known) return false;
  const std::int64_t position = known.position + 1;
  db.run("records.add_batch", cluster, position, tag);
  for (const RecordRow& row : rows)
    db.run("records.put", cluster, row.kind, row.key, position, std::int64_t{row.value ? 0 : 1},
           Blob{row.value ? std::string_view(*row.value) : std::string_view()}, Blob{row.lineage});
  db.run("records.forget_batch", cluster, position - kRememberedBatches);
  db.run("records.forget_removals", cluster, position - kRememberedBatches);
  return true;
}

}  // namespace goakt::storage::sqlite
