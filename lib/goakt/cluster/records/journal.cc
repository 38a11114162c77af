#include "goakt/cluster/records/journal.h"

#include <goakt/cluster/records/records.pb.h>

#include <utility>

namespace goakt::records {

namespace {

using StoredLineage = goaktd::records::v1::Lineage;

StoredLineage stored_lineage(const Row& row) {
  StoredLineage lineage;
  for (const std::string& rival : row.rivals) lineage.add_rivals(rival);
  for (const auto& [writer, revision] : row.writers) {
    lineage.add_writers(writer);
    lineage.add_revisions(revision);
  }
  lineage.set_written_ms(row.written_ms);
  lineage.set_changes_in_outage(row.in_outage == InOutage::accepted);
  return lineage;
}

bool read_lineage(const StoredLineage& lineage, Row& row) {
  if (lineage.writers_size() != lineage.revisions_size()) return false;
  row.rivals.assign(lineage.rivals().begin(), lineage.rivals().end());
  for (int i = 0; i < lineage.writers_size(); ++i)
    row.writers[lineage.writers(i)] = lineage.revisions(i);
  row.written_ms = lineage.written_ms();
  row.in_outage = lineage.changes_in_outage() ? InOutage::accepted : InOutage::refused;
  return true;
}

}  // namespace

std::string encode_rows(std::span<const Row> rows) {
  goaktd::records::v1::Batch batch;
  for (const Row& row : rows) {
    goaktd::records::v1::Row& stored = *batch.add_rows();
    stored.set_kind(row.kind);
    stored.set_key(row.key);
    stored.set_value(row.value.value_or(""));
    stored.set_is_removed(!row.value);
    *stored.mutable_lineage() = stored_lineage(row);
  }
  return batch.SerializeAsString();
}

bool decode_rows(std::string_view bytes, std::vector<Row>& rows) {
  goaktd::records::v1::Batch batch;
  if (!batch.ParseFromString(std::string(bytes))) return false;
  for (const goaktd::records::v1::Row& stored : batch.rows()) {
    Row row{stored.kind(), stored.key()};
    if (!stored.is_removed()) row.value = stored.value();
    if (!read_lineage(stored.lineage(), row)) return false;
    rows.push_back(std::move(row));
  }
  return true;
}

std::string encode_lineage(const Row& row) {
  return stored_lineage(row).SerializeAsString();
}

bool decode_lineage(const std::string& bytes, Row& row) {
  StoredLineage lineage;
  return lineage.ParseFromString(bytes) && read_lineage(lineage, row);
}

}  // namespace goakt::records
