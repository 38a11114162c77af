#include "goakt/durable/storage/postgres/internal/connection.h"

#include <algorithm>
#include <utility>

namespace goakt::storage::postgres {

namespace {

std::string_view name_of_output(IndexQuery::Output output) {
  if (output == IndexQuery::Output::count) return "count";
  return output == IndexQuery::Output::ids ? "ids" : "states";
}

Parameter index_scope_of(const IndexQuery& query) {
  const IndexRange& range = query.range;
  Record scope;
  scope.add(text(query.kind)).add(text(range.field)).add(bytea(range.from)).add(bytea(range.to));
  scope.add(boolean(range.is_descending)).add(boolean(range.is_repeated));
  for (const IndexPosition& bound : {query.lower_bound(), query.upper_bound()})
    scope.add(bytea(bound.value)).add(text(bound.id));
  return scope.finish();
}

Statement statement_of(const IndexQuery& query, Duration request_timeout) {
  Array equalities(Type::inferred);
  for (const IndexEntry& equality : query.equal)
    equalities.add(Record().add(text(equality.field)).add(bytea(equality.value)).finish());
  Record limits;
  limits.add(row_limit(query.limit + 1)).add(row_limit(kMaxFetchedBytes));
  limits.add(bigint(kFirstQuerySteps));
  // The server gives up first, so that the connection stays open.
  limits.add(in_milliseconds(std::min(query.timeout, request_timeout / 4 * 3)));
  return {Access::read,
          "SELECT * FROM {schema}.query_index($1, $2, $3, $4, $5)",
          {index_scope_of(query), std::move(equalities).finish(),
           text(name_of_output(query.output)), limits.finish()}};
}

IndexPage page_of(const IndexQuery& query, const Table& rows) {
  IndexPage page;
  if (rows.rows() == 1 && rows.is_null(0, 1)) {
    if (!rows.is_null(0, 6)) page.incomplete_field = first_missing(rows.text(0, 6), query.fields());
    page.count = rows.number(0, 5);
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

}  // namespace

Result<IndexPage> ServerConnection::query(const IndexQuery& query) {
  GOAKT_TRY(auto pages, query_some({&query, 1}));
  return std::move(pages.front());
}

// The queries share a transaction, from whose beginning their timeouts count.
Result<std::vector<IndexPage>> ServerConnection::query_some(std::span<const IndexQuery> queries) {
  std::vector<Statement> statements;
  for (const IndexQuery& one : queries) statements.push_back(statement_of(one, options_.timeout));
  auto results =
      sessions_->execute_all(caller_, std::move(statements), TimeLimit::until(deadline()));
  if (!results.front()) return unexpected(std::move(results.front()).error());
  std::vector<IndexPage> pages;
  for (std::size_t i = 0; i < results.size() && results[i]; ++i)
    pages.push_back(page_of(queries[i], *results[i]));
  return pages;
}

Result<std::vector<StaleRow>> ServerConnection::list_stale(const StaleQuery& query) {
  Array fields(Type::text);
  for (const std::string& field : query.fields) fields.add(text(field));
  Record wanted;
  wanted.add(text(query.kind)).add(boolean(query.is_exact)).add(text(query.after));
  wanted.add(row_limit(query.limit)).add(row_limit(kMaxFetchedBytes));
  GOAKT_TRY(const Table rows, execute_read("SELECT * FROM {schema}.list_stale($1, $2, $3)",
                                           wanted.finish(), std::move(fields).finish()));
  std::vector<StaleRow> stale;
  for (int i = 0; i < rows.rows(); ++i)
    stale.push_back({rows.text(i, 0), rows.number(i, 1), rows.number(i, 2), rows.text(i, 3),
                     std::string(rows.bytes(i, 4))});
  return stale;
}

void ServerConnection::add_entries(Array& entries, std::string_view id, const Indexed& indexed) {
  for (const IndexEntry& entry : indexed.entries)
    entries.add(Record().add(text(id)).add(text(entry.field)).add(bytea(entry.value)).finish());
}

Result<std::int64_t> ServerConnection::reindex(std::span<const Reindex> rows) {
  Array states(Type::inferred), entries(Type::inferred);
  for (const Reindex& row : rows) {
    const Parameter id = text(row.id);
    Record state;
    state.add(id).add(bigint(row.created)).add(bigint(row.version));
    states.add(state.add(text(row.indexed.stamp)).add(bigint(row.indexed.digest())).finish());
    add_entries(entries, row.id, row.indexed);
  }
  GOAKT_TRY(const Table written, execute("SELECT {schema}.reindex($1, $2, $3)",
                                         std::move(states).finish(), std::move(entries).finish()));
  GOAKT_CHECK(check_rows(written, 1));
  return written.number(0, 0);
}

}  // namespace goakt::storage::postgres
