#pragma once

#include "goakt/durable/storage/record_rows.h"
#include "goakt/durable/storage/sqlite/internal/database.h"

#include <cstdint>
#include <span>
#include <string_view>

// Serve Connection::read_records and Connection::append_records within the open transaction.
namespace goakt::storage::sqlite {

RecordPage read_record_rows(Database& db, std::string_view cluster, RecordCursor known);
bool append_record_rows(Database& db, std::string_view cluster, RecordCursor known,
                        std::int64_t tag, std::span<const RecordRow> rows);

}  // namespace goakt::storage::sqlite
