#pragma once

#include "goakt/base/json.h"
#include "requests/node_responses.h"

#include <map>
#include <string>
#include <vector>

namespace goaktctl {

using goakt::Json;

// Follows the events of several nodes by repeated requests: remembers the last event of each.
class EventCursors {
 public:
  // Returns the events of all responses, ordered by time. Where events were lost, there is an
  // object of the type "gap" instead. The events of a node that responds for the first time after
  // others have are skipped, because they may be older than the command.
  std::vector<Json> take(const NodeResponses& responses);

  // The value of the parameter `after` for the next request.
  std::string text() const;

 private:
  // The id of the last event by node.
  std::map<std::string, std::string> last_ids_;
};

}  // namespace goaktctl
