#pragma once

#include "goakt/durable/storage/event_cursor.h"
#include "goakt/durable/storage/feed.h"
#include "goakt/net/function.h"
#include "goakt/net/loop.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/server/common/gateway/state_store.h"
#include "goakt/server/common/message.h"
#include "goakt/server/common/problem_response.h"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace goakt::operations {
class LocalNode;
}

// The events of durable actors as the routes of both ports select and print them.
namespace goakt::server {

// Returns what a request asks for: the history of the route's {kind} and {name} or of the parameter
// `actor`, or else the feed, of the kinds that the caller may see. Never blocks. Problems:
// invalid_argument, forbidden.
OrProblem<storage::EventQuery> event_query_of(const operations::LocalNode& node,
                                              const Request& request);

struct PrintedEvent {
  storage::EventCursor cursor;
  std::string actor;  // the stored id, KIND/NAME
  std::string json;   // a StoredEvent, on one line
};

// A page of events of durable grains (storage::EventPage) that has been converted to JSON.
struct PrintedPage {
  std::vector<PrintedEvent> events = {};
  storage::EventCursor next = {};
  bool has_more = false;
  // It has waited for a newer member, so events may have been committed since it was read.
  bool is_late = false;

  // Returns the body of a response that does not follow the events.
  std::string json() const;
};

// Reads the committed events of durable grains from the database, and converts them to JSON. It has
// its own database connection, so its reads do not delay any actor. Call its methods on the event
// loop that was passed to the constructor.
class EventReader {
 public:
  using Done = net::Function<void(const OrProblem<PrintedPage>&)>;

  EventReader(const operations::LocalNode& node, const schema::CurrentTypes& types,
              const net::Loop& loop)
      : node_(node), types_(types), loop_(loop) {}

  // Returns the pages of the first queries, at least one, as storage::read_event_pages() does. If
  // the database fails, only the first query gets the problem. Blocks.
  std::vector<OrProblem<storage::EventPage>> read(std::span<const storage::EventQuery> queries);

  // Does not wait for a newer member that has to print an event: `done` is then called later, on
  // the loop. The page ends with the event whose JSON exceeds 1 MiB together with that of the
  // earlier ones.
  void print(const storage::EventQuery& query, storage::EventPage rows, Done done);

 private:
  const operations::LocalNode& node_;
  const schema::CurrentTypes& types_;
  const net::Loop loop_;
  std::optional<StateStore> store_;  // opened by the first read, and after an error
};

}  // namespace goakt::server
