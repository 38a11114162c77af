#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>
#include <span>

namespace goakt::storage {

// A change that an operator makes to the rows of one actor. It is a load and a save like those of
// an activation, so it fences the actor, which cannot overwrite the change with what it remembers.
struct Repair {
  std::string id;
  // Returns true if the rows are as the change expects them. Reads only.
  std::function<Result<bool>(Connection&)> condition;
  std::optional<Value> state = {};
  std::vector<Effect> effects = {};
  // Returns further effects. It is called after the fence, when the actor can no longer write.
  std::function<Result<std::vector<Effect>>(Connection&)> find_effects = {};
};

// Replaces the state if it has that version. Version 0 stands for an actor without a state.
GOAKT_INTERNAL_API Repair put_state(const std::string& id, std::int64_t version, Value state);
// Removes the state and the reminders, if there are any.
GOAKT_INTERNAL_API Repair delete_state(const std::string& id);
// Removes a message or a reminder by its number, if it is waiting.
GOAKT_INTERNAL_API Repair drop_message(const std::string& id, std::int64_t number);
// Removes a reminder by its name, if it is waiting.
GOAKT_INTERNAL_API Repair cancel_reminder(const std::string& id, const std::string& name);

// Returns the version that was saved, or no value if the condition is false. The actor is not
// fenced if the condition is false from the beginning. Errors: those of Connection, and
// state_conflict if the actor keeps loading its row before the save.
GOAKT_INTERNAL_API Result<std::optional<std::int64_t>> apply_repair(Connection& database,
                                                                    const Repair& repair);

// Removes the rows that have been neither loaded nor saved since they were listed, as their
// activations would have at their ends. Returns their number.
GOAKT_INTERNAL_API Result<std::int64_t> remove_empty_rows(Connection& database, std::span<const EmptyRow> rows);

}  // namespace goakt::storage
