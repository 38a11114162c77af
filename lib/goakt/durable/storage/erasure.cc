#include "goakt/durable/storage/erasure.h"

#include "goakt/durable/storage/repair.h"

#include <vector>

namespace goakt::storage {

Status Erasure::step() {
  if (phase_ == Phase::state_and_messages) return erase_state_and_messages();
  return phase_ == Phase::events ? erase_events() : erase_replies();
}

// Each step removes the state, because the remaining messages may have made a new one.
Status Erasure::erase_state_and_messages() {
  std::vector<Effect> removals;
  Repair repair{id_, [](Connection&) -> Result<bool> { return true; }, Value()};
  repair.find_effects = [&](Connection& database) -> Result<std::vector<Effect>> {
    GOAKT_TRY(const auto state, database.get_actor(id_));
    if (state) counts_.states = 1;
    const MessageQuery query{.id = id_, .after_id = id_, .limit = kRowsPerStep};
    GOAKT_TRY(const std::vector<MessageRow> rows, database.list_messages(query));
    removals.clear();
    for (const MessageRow& row : rows) removals.push_back({Effect::Op::done, {}, row.message.number});
    return removals;
  };
  GOAKT_CHECK(apply_repair(database_, repair));
  counts_.messages += std::ssize(removals);
  if (removals.size() < kRowsPerStep) phase_ = Phase::events;
  return {};
}

Status Erasure::erase_events() {
  GOAKT_TRY(const std::int64_t count, database_.delete_events(id_));
  counts_.events += count;
  if (count < kMaxDeletedEvents) phase_ = Phase::replies;
  return {};
}

Status Erasure::erase_replies() {
  GOAKT_TRY(ErasedReplies erased, database_.erase_replies(id_, last_key_, kRowsPerStep));
  counts_.replies += erased.count;
  last_key_ = std::move(erased.last_key);
  if (last_key_.empty()) phase_ = Phase::done;
  return {};
}

}  // namespace goakt::storage
