#pragma once

#include "goakt/durable/storage/marks/marks.h"
#include "goakt/durable/storage/postgres/internal/values.h"

namespace goakt::storage::postgres {

// Reads the four columns of the type `mark`, which begin at that one; see sql/functions/marks.sql.
Mark mark_in(const Table& rows, int row, int column = 0);

}  // namespace goakt::storage::postgres
