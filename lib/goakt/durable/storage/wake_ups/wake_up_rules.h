#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/durable/storage/engine.h"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// When an actor is woken, and whose turn it is in a poll. The engines that have one writer at a
// time share this code. PostgreSQL has the same rules in wake_ups.sql.
namespace goakt::storage {

// Returns the kind under which the wake-up of an actor is stored. It is in lower case.
GOAKT_INTERNAL_API std::string wake_up_kind(std::string_view id);

// A row of the table of wake-ups. It says when a durable grain with stored messages or reminders
// must next be woken. Nodes periodically query this table (see Poll), and activate the grains whose
// time has come.
struct StoredWakeUp {
  WallTime at{};             // from when a poll returns the actor
  bool is_reminder = false;  // A reminder becomes due at that time.
  bool was_taken = false;    // see DueActor::is_repeated

  bool operator==(const StoredWakeUp&) const = default;
};

// Returns the wake-up that an Effect::Op::send adds.
GOAKT_INTERNAL_API StoredWakeUp wake_up_of_send(const Effect& effect, WallTime now);

// Returns the earlier one, which was taken if either was.
GOAKT_INTERNAL_API StoredWakeUp merge(const std::optional<StoredWakeUp>& stored,
                                      StoredWakeUp added);

// A summary of a grain's stored messages at one moment: whether any is due, and the times of the
// next reminder and the next retry.
struct Outlook {
  bool has_due = false;
  std::optional<WallTime> next_reminder = {};  // the first that is not due yet
  std::optional<WallTime> next_retry = {};     // likewise
};

// Returns the wake-up that an actor needs. `for_due` is the one that its due messages have, if any.
GOAKT_INTERNAL_API std::optional<StoredWakeUp> next_wake_up(const Outlook& outlook,
                                                            const StoredWakeUp& for_due);

// Selects the durable grains that a node must wake because they have due messages. This is the part
// of a Poll (the node's periodic query for such grains) that the SQLite and in-memory backends
// share. Each backend derives from this class to provide access to its table of wake-ups. An object
// is used within a single database transaction.
class GOAKT_INTERNAL_API DueWakeUps {
 public:
  enum class Order : std::uint8_t { newest_reminders, oldest };

  virtual ~DueWakeUps() = default;

  // Returns the actors of a poll.
  std::vector<DueActor> take(const Poll& poll);

 private:
  // Returns the first wake-ups of a kind.
  virtual std::vector<DueActor> find(const std::string& kind, Order order, std::size_t limit) = 0;
  // Replaces the actor's wake-up with the next one, at most kWakeInterval later. Returns false if
  // the actor has no due message, as after a postponement.
  virtual bool postpone(const std::string& id) = 0;
};

}  // namespace goakt::storage
