#include "goakt/durable/storage/postgres/internal/connection.h"

#include <algorithm>
#include <utility>

namespace goakt::storage::postgres {

namespace {

std::string_view name_of_output(IndexQuery::Output output) {
  if (output == IndexQuery::Output::count) return "count";
  return output == IndexQuery::Output::ids ? "ids" : "states";
}

}  // namespace

Result<IndexPage> ServerConnection::query(const IndexQuery& query) {
  Array fields(Type::text), values(Type::bytea);
  for (const IndexEntry& equality : query.equal) {
    fields.add(text(equality.field));
    values.add_bytes(equality.value);
  }
  const IndexRange& range = query.range;
  const IndexPosition lower = query.lower_bound(), upper = query.upper_bound();
  GOAKT_TRY(
      const Table rows,
      execute(
          "SELECT * FROM {schema}.query_index($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, "
          "$13, $14, $15, $16, $17, $18)",
          text(query.kind), std::move(fields).finish(), std::move(values).finish(),
          text(range.field), bytea(range.from), bytea(range.to), boolean(range.is_descending),
          boolean(range.is_repeated), bytea(lower.value), text(lower.id), bytea(upper.value),
          text(upper.id), row_limit(query.limit + 1), bigint(kFirstQuerySteps),
          text(name_of_output(query.output)), row_limit(kMaxFetchedBytes),
          // The server gives up first, so that the connection stays open.
          in_milliseconds(std::min(query.timeout, options_.timeout / 4 * 3))));
  return page_of(query, rows);
}

Result<std::vector<StaleRow>> ServerConnection::list_stale(const StaleQuery& query) {
  Array fields(Type::text);
  for (const std::string& field : query.fields) fields.add(text(field));
  GOAKT_TRY(const Table rows,
            execute("SELECT * FROM {schema}.list_stale($1, $2, $3, $4, $5, $6, $7)",
                    text(query.kind), std::move(fields).finish(), boolean(query.is_exact),
                    text(query.after), row_limit(query.limit), row_limit(kMaxFetchedBytes)));
  std::vector<StaleRow> stale;
  for (int i = 0; i < rows.rows(); ++i)
    stale.push_back({rows.text(i, 0), rows.number(i, 1), rows.number(i, 2), rows.text(i, 3),
                     std::string(rows.bytes(i, 4))});
  return stale;
}

Result<std::int64_t> ServerConnection::reindex(std::span<const Reindex> rows) {
  Array ids(Type::text), creations(Type::bigint), versions(Type::bigint);
  IndexColumns index;
  for (const Reindex& row : rows) {
    const Parameter id = text(row.id);
    ids.add(id);
    creations.add(bigint(row.created));
    versions.add(bigint(row.version));
    index.add(id, row.indexed);
  }
  GOAKT_TRY(const Table written,
            execute_with(deadline(), "SELECT {schema}.reindex($1, $2, $3, $4, $5, $6, $7, $8, $9)",
                         std::move(index), std::move(ids).finish(), std::move(creations).finish(),
                         std::move(versions).finish()));
  GOAKT_CHECK(check_rows(written, 1));
  return written.number(0, 0);
}

IndexPage ServerConnection::page_of(const IndexQuery& query, const Table& rows) {
  IndexPage page;
  if (rows.rows() == 1 && rows.is_null(0, 1)) {
    if (rows.is_null(0, 2)) page.incomplete_field = first_missing(rows.text(0, 3), query.fields());
    page.count = rows.number(0, 2);
    return page;
  }
  for (int i = 0; i < rows.rows(); ++i) {
    page.has_more = page.rows.size() == query.limit || rows.is_null(i, 2);
    if (page.has_more) break;
    page.rows.push_back({{std::string(rows.bytes(i, 0)), rows.text(i, 1)},
                         rows.number(i, 2),
                         rows.text(i, 3),
                         std::string(rows.bytes(i, 4))});
  }
  return page;
}

}  // namespace goakt::storage::postgres
