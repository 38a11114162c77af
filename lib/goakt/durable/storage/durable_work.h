#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/durable/storage/engine.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <utility>

// Functions for the work that waits for a grain, in the rows of the table `messages`
// (docs/internals/storage.md#waiting-work).
namespace goakt::storage {

// A visitor for std::visit, with one function for each alternative.
template <class... Functions>
struct Overloaded : Functions... {
  using Functions::operator()...;
};

template <class... Functions>
Overloaded(Functions...) -> Overloaded<Functions...>;

// Return the effects that add and remove a row that is no sent message.
inline Effect add_row(RowKey key, Duration delay, std::string body = {}) {
  return {.op = Effect::Op::remind,
          .key = std::move(key.name),
          .number = std::chrono::ceil<std::chrono::milliseconds>(delay).count(),
          .body = std::move(body),
          .kind = key.kind};
}

inline Effect remove_row(RowKey key) {
  return {.op = Effect::Op::forget, .key = std::move(key.name), .kind = key.kind};
}

inline std::size_t count_rows(std::span<const OwnRow> rows, RowKind kind) {
  return static_cast<std::size_t>(
      std::ranges::count(rows, kind, [](const OwnRow& row) { return row.key.kind; }));
}

// Returns the word with which operators name a row, such as "activity:pay"; it is empty for a sent
// message. The ids of activities and of their outcomes are derived from it, so it must not change.
GOAKT_INTERNAL_API std::string label_of(const RowKey& key);
// The inverse. No reminder can have the label of another kind as its name.
GOAKT_INTERNAL_API RowKey key_of_label(std::string_view label);

// Returns the message of an activity without an outcome, for an encoded StoredActivity.
GOAKT_INTERNAL_API Value unfinished_activity(std::string stored);
// Returns false for an outcome.
GOAKT_INTERNAL_API bool is_unfinished_activity(const Value& message);

}  // namespace goakt::storage
