#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

namespace goakt::storage {

// Erases all that the database has of one actor, in steps of bounded size. An erasure that was
// interrupted is completed by another one.
//
// Messages go first, because their handlers would write again. The last of them are removed in one
// transaction with the state, which leaves nothing that could activate the actor.
class GOAKT_INTERNAL_API Erasure {
 public:
  static constexpr std::size_t kRowsPerStep = 250;

  // What has been erased so far.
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
