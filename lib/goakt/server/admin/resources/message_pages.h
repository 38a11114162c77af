#pragma once

#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"

#include <compare>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The list of the durable messages, reminders and activities that wait in the database.
namespace goakt::admin {

// The id of a durable message or a reminder, written as ACTOR/NUMBER. ACTOR is the id of the
// receiving grain (KIND/NAME), and NUMBER is the sequence number of the message.
struct MessageId {
  std::string actor;
  std::int64_t number = 0;

  static std::optional<MessageId> parse(std::string_view text);
};

// A position in the paginated list of durable messages, after which the next page begins. The list
// is ordered by the receiving grain. For each grain, the messages that were sent to it come before
// its reminders.
//
// Messages are ordered by sequence number, but reminders by name. A reminder gets a new sequence
// number whenever it recurs, so ordering by that number could put it on two pages.
struct MessagePlace {
  std::string actor = {};  // empty before the first row
  storage::RowKey key = {};
  std::int64_t number = 0;  // of a sent message, and otherwise 0

  // The inverse of text(). An empty text is the place before the first row.
  static std::optional<MessagePlace> parse(std::string_view text);
  std::string text() const;

  friend auto operator<=>(const MessagePlace&, const MessagePlace&) = default;
};

// The filter for listing stored durable messages through the admin API (GET /v1/state/messages),
// for example by their receiver.
struct MessageFilter {
  std::string to = {};  // empty: all receivers
  bool only_failed = false;
  bool only_dead_letters = false;
  bool only_reminders = false;  // and expiries
  bool only_activities = false;
};

struct MessagePage {
  std::vector<storage::MessageRow> rows = {};
  std::optional<MessagePlace> last = {};  // Further rows may follow this place.
};

// Reads a bounded number of rows, so a page can be short and still have a successor. Blocks.
// Errors: those of the connection.
Result<MessagePage> read_message_page(storage::Connection& database, const MessageFilter& filter,
                                      const MessagePlace& after, std::size_t limit);

}  // namespace goakt::admin
