#pragma once

#include "goakt/actor/query.h"
#include "goakt/base/result.h"
#include "goakt/durable/query/index_set.h"
#include "goakt/durable/storage/index.h"

#include <string>
#include <string_view>

// Checks queries and translates them for the database. `kind` is spelled as in the stored ids. All
// errors are invalid_argument.
namespace goakt::internal {

Result<storage::IndexQuery> plan_page(std::string_view kind, const IndexSet& indexes,
                                      const Query& query);

// Uses the conditions alone.
Result<storage::IndexQuery> plan_count(std::string_view kind, const IndexSet& indexes,
                                       const Query& query);

// Returns the text with which a plan of the same conditions and order continues behind that row.
std::string cursor_behind(const storage::IndexQuery& plan, const storage::IndexPosition& row);

}  // namespace goakt::internal
