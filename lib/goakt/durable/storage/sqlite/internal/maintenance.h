#pragma once

#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/sqlite/internal/database.h"

#include <cstddef>
#include <optional>
#include <string_view>
#include <vector>

namespace goakt::storage::sqlite {

// Implements the functions of Connection that inspect and clean up a store, within the caller's
// transaction. None of them reads a whole table.
class Maintenance {
 public:
  explicit Maintenance(Database& db) : db_(db) {}

  StoreStatus status(Uuid store);
  Vitals vitals();
  std::vector<ActorRow> list_actors(std::string_view prefix, std::string_view after,
                                    std::size_t limit);
  std::optional<ActorRow> get_actor(std::string_view id);
  std::vector<EmptyRow> list_empty_rows(std::string_view after, std::size_t limit);
  std::vector<std::string> list_last_replies(std::string_view id, std::size_t limit,
                                             std::int64_t now);
  ErasedReplies erase_replies(std::string_view id, std::string_view after, std::size_t limit);

 private:
  Database& db_;
};

}  // namespace goakt::storage::sqlite
