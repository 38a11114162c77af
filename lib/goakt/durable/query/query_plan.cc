#include "goakt/durable/query/query_plan.h"

#include "goakt/base/grain_id.h"
#include "goakt/base/hash.h"
#include "goakt/base/text.h"
#include "goakt/durable/query/index_value.h"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

namespace goakt::internal {

namespace {

tl::unexpected<Error> invalid_query(std::string why) {
  return fail(ErrorCode::invalid_argument, std::move(why));
}

// -- Conditions

// Makes the index that of the range and of the order.
Status range_over(const FieldIndex& index, storage::IndexRange& range) {
  if (!range.field.empty() && range.field != index.stored_name)
    return invalid_query("a query can have a range and an order on one field only, and \"" +
                         index.path + "\" is a second one");
  range.field = index.stored_name;
  range.is_repeated = index.is_repeated;
  return {};
}

void narrow_range(storage::IndexRange& range, Comparison comparison, std::string bound) {
  if (comparison == Comparison::gt || comparison == Comparison::lte) bound += '\0';
  // A field that is not set is neither less nor greater than a value.
  range.from = std::max(range.from, std::string(kPresentValue));
  if (comparison == Comparison::gt || comparison == Comparison::gte)
    range.from = std::max(range.from, bound);
  else
    range.to = std::min(range.to, bound);
}

Status add_condition(const IndexSet& indexes, const Query::Condition& condition,
                     storage::IndexQuery& plan) {
  GOAKT_TRY(const FieldIndex* const index, indexes.find(condition.field));
  Result<std::string> value = encode_operand(condition.value, *index->fields.back());
  if (!value)
    return invalid_query("invalid value for the field \"" + index->path +
                         "\": " + value.error().message());
  if (condition.comparison == Comparison::eq) {
    plan.equal.push_back({index->stored_name, std::move(*value)});
    return {};
  }
  if (*value == kAbsentValue)
    return invalid_query("the range of the field \"" + index->path + "\" needs a value");
  GOAKT_CHECK(range_over(*index, plan.range));
  narrow_range(plan.range, condition.comparison, std::move(*value));
  return {};
}

// -- Cursors: CHECKSUM.VALUE.NAME, in hexadecimal digits.
//
// The checksum detects mistakes, and is no secret: whoever computes it can only choose where a
// query begins that they may run anyway.

std::string cursor_checksum(const storage::IndexQuery& plan, const storage::IndexPosition& row) {
  constexpr std::size_t kDigits = 12;
  std::string text = plan.range.is_descending ? "-" : "+";
  const auto add = [&](const std::string& part) { text += std::to_string(part.size()) + part; };
  // The order of the conditions does not matter.
  std::vector<storage::IndexEntry> equal = plan.equal;
  std::ranges::sort(equal);
  for (const storage::IndexEntry& entry : equal) {
    add(entry.field);
    add(entry.value);
  }
  for (const auto* part :
       {&plan.range.field, &plan.range.from, &plan.range.to, &row.value, &row.id})
    add(*part);
  return stable_hash_text(text, kDigits);
}

std::optional<storage::IndexPosition> position_in_cursor(const storage::IndexQuery& plan,
                                                         std::string_view cursor) {
  const std::size_t first = cursor.find('.'), last = cursor.rfind('.');
  if (first == last) return {};
  const auto value = hex_decode(cursor.substr(first + 1, last - first - 1));
  const auto name = hex_decode(cursor.substr(last + 1));
  if (!value || value->size() > storage::kMaxIndexValueSize) return {};
  if (!name || !GrainId(plan.kind, *name).validate()) return {};
  storage::IndexPosition row{*value, plan.kind + "/" + *name};
  if (cursor.substr(0, first) != cursor_checksum(plan, row)) return {};
  return row;
}

}  // namespace

Result<storage::IndexQuery> plan_count(std::string_view kind, const IndexSet& indexes,
                                       const Query& query) {
  const std::vector<Query::Condition>& conditions = query.clauses().conditions;
  if (conditions.size() > Query::kMaxConditions)
    return invalid_query("the query has " + std::to_string(conditions.size()) +
                         " conditions, and the limit is " + std::to_string(Query::kMaxConditions));
  storage::IndexQuery plan{.kind = std::string(kind), .output = storage::IndexQuery::Output::count};
  for (const Query::Condition& condition : conditions)
    GOAKT_CHECK(add_condition(indexes, condition, plan));
  return plan;
}

Result<storage::IndexQuery> plan_page(std::string_view kind, const IndexSet& indexes,
                                      const Query& query) {
  using Output = storage::IndexQuery::Output;
  const Query::Clauses& clauses = query.clauses();
  GOAKT_TRY(storage::IndexQuery plan, plan_count(kind, indexes, query));
  plan.output = clauses.with_states ? Output::states : Output::ids;
  if (clauses.limit == 0 || clauses.limit > Query::kMaxLimit)
    return invalid_query("the limit " + std::to_string(clauses.limit) + " is not from 1 to " +
                         std::to_string(Query::kMaxLimit));
  plan.limit = clauses.limit;
  if (!clauses.order_by.empty()) {
    GOAKT_TRY(const FieldIndex* const index, indexes.find(clauses.order_by));
    GOAKT_CHECK(range_over(*index, plan.range));
    plan.range.is_descending = clauses.direction == SortOrder::descending;
  }
  if (clauses.after.empty()) return plan;
  std::optional<storage::IndexPosition> after = position_in_cursor(plan, clauses.after);
  if (!after)
    return invalid_query(
        "the cursor is invalid, or belongs to a query with other conditions or another order");
  plan.after = std::move(*after);
  return plan;
}

std::string cursor_behind(const storage::IndexQuery& plan, const storage::IndexPosition& row) {
  return cursor_checksum(plan, row) + "." + hex_encode(row.value) + "." +
         hex_encode(std::string_view(row.id).substr(plan.kind.size() + 1));
}

}  // namespace goakt::internal
