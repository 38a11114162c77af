#pragma once

#include "goakt/base/formats/json.h"
#include "requests/node_responses.h"

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace goaktctl {

using goakt::Json;

// Remembers the last event or log line that has been received from each node, so that goaktctl can
// follow several nodes by polling them.
class EventCursors {
 public:
  // `time` is the member of an event that has its time. `node` is the member that is set to the id
  // of the node that has the event.
  explicit EventCursors(std::string time = "time", std::string node = "node")
      : time_member_(std::move(time)), node_member_(std::move(node)) {}

  // Returns the events of all responses, ordered by time. Where events were lost, there is an
  // object of the type "gap" instead. The events of a node that responds for the first time after
  // others have are skipped, because they may be older than the command.
  std::vector<Json> take(const NodeResponses& responses);

  // The value of the parameter `after` for the next request.
  std::string text() const;

 private:
  std::string time_member_;
  std::string node_member_;
  // The id of the last event by node.
  std::map<std::string, std::string> last_ids_;
};

}  // namespace goaktctl
