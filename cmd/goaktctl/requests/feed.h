#pragma once

#include "requests/node_responses.h"
#include "requests/query.h"
#include "session.h"

#include <cstdint>
#include <string>
#include <vector>

namespace goaktctl {

// Describes how a goaktctl command lists or follows the events or log lines of nodes: the query to
// send, and the options for printing the results.
struct Feed {
  const Schema& schema;
  Query query;             // without the parameters limit and after
  std::int64_t limit = 0;  // of the stored items that are shown; 0 for all
  bool shows_stored = true;
  bool follows = false;  // print new items until the command is interrupted
  const char* time_member = "time";
  const char* node_member = "node";  // is set to the name of the node that has the item
  About about = About::actors;
};

// Prints the feed of `nodes`, ordered by time, or of the session's node if `nodes` is empty.
// Returns the exit code.
int print_feed(Session& session, const Feed& feed, std::vector<std::string> nodes);

}  // namespace goaktctl
