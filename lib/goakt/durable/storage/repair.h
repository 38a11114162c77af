#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::storage {

// A change that an operator makes to the stored data of one durable grain. It is executed as a load
// followed by a save, just as an activation would do it. The load fences any running activation of
// the grain, which therefore cannot overwrite the change with its in-memory state.
struct Repair {
  std::string id;
  // Returns true if the rows are as the change expects them. Reads only.
  std::function<Result<bool>(Connection&)> condition;
  std::optional<Value> state = {};
  std::vector<Effect> effects = {};
  // Returns further effects. It is called after the fence, when the actor can no longer write.
  std::function<Result<std::vector<Effect>>(Connection&)> find_effects = {};
};

// Returns no value if the actor has no message or reminder of that number.
GOAKT_INTERNAL_API Result<std::optional<MessageRow>> find_message(Connection& database,
                                                                  const std::string& id,
                                                                  std::int64_t number);

// These two functions decide what an operator may do with each type of row. They return the summary
// for a dry run, or invalid_argument with a hint if they refuse. `message_id` is only for the
// texts.
//
// A retry is refused if it would erase a state early, and unless it is forced, if the sender has
// been told of the failure.
GOAKT_INTERNAL_API Result<std::string> check_retry(const MessageRow& row,
                                                   const std::string& message_id, bool is_forced);
// A removal is refused for an expiry and for the position of a projection, which belong to a state.
GOAKT_INTERNAL_API Result<std::string> check_removal(const std::string& id, const RowKey& key,
                                                     const std::string& message_id = {});

// Replaces the state if it has that version. Version 0 stands for an actor without a state.
GOAKT_INTERNAL_API Repair put_state(const std::string& id, std::int64_t version, Value state);
// Removes the state and the reminders, if there are any.
GOAKT_INTERNAL_API Repair delete_state(const std::string& id);
// Removes a message or a reminder by its number, if it is waiting. The conditions of this repair
// and the next have the errors of check_removal().
GOAKT_INTERNAL_API Repair drop_message(const std::string& id, std::int64_t number);
// Removes a reminder or an activity, if it is waiting.
GOAKT_INTERNAL_API Repair cancel_row(const std::string& id, const RowKey& key);

// Returns the version that was saved, or no value if the condition is false. The actor is not
// fenced if the condition is false from the beginning. Errors: those of Connection, and
// state_conflict if the actor keeps loading its row before the save.
GOAKT_INTERNAL_API Result<std::optional<std::int64_t>> apply_repair(Connection& database,
                                                                    const Repair& repair);

// Removes the rows that have been neither loaded nor saved since they were listed, as their
// activations would have at their ends. Returns their number.
GOAKT_INTERNAL_API Result<std::int64_t> remove_empty_rows(Connection& database,
                                                          std::span<const EmptyRow> rows);

// Erases all data of one durable grain from the database, in transactions of bounded size. If an
// erasure is interrupted, running a new one completes it.
//
// The state and the stored messages are erased first, because the messages could activate the grain
// and make it write new data. Every transaction that removes messages also removes the state, since
// the grain may have saved a new state in the meantime. The events and the replies that are stored
// under idempotency keys are erased afterwards.
class GOAKT_INTERNAL_API Erasure {
 public:
  static constexpr std::size_t kRowsPerStep = 250;

  // The numbers of database rows that have been removed so far while the data of one durable grain
  // is erased.
  struct Counts {
    std::int64_t states = 0;    // with their index entries
    std::int64_t messages = 0;  // including reminders, activities and dead letters
    std::int64_t events = 0;
    std::int64_t replies = 0;

    std::int64_t total() const { return states + messages + events + replies; }
  };

  // `id` is KIND/NAME. The connection must outlive this object.
  Erasure(Connection& database, std::string id) : database_(database), id_(std::move(id)) {}

  // Blocks. Requires that it is not done. Errors: those of apply_repair().
  Status step();

  bool is_done() const { return phase_ == Phase::done; }

  const Counts& counts() const { return counts_; }

 private:
  enum class Phase : std::uint8_t { state_and_messages, events, replies, done };

  Status erase_state_and_messages();
  Status erase_events();
  Status erase_replies();

  Connection& database_;
  const std::string id_;
  Phase phase_ = Phase::state_and_messages;
  std::string last_key_;  // of the erased replies
  Counts counts_;
};

}  // namespace goakt::storage
