#pragma once

#include "session.h"

#include <functional>
#include <string>
#include <vector>

namespace goaktctl {

// Describes a goaktctl command that changes several objects, such as actors, with one request for
// each object.
struct EachTarget {
  const char* objects;   // what the targets are, in messages: "actors"
  const Schema& schema;  // of the printed objects
  std::function<goakt::admin::Call(const std::string& target)> request;
  // Returns the object to print. If null, the response is printed.
  std::function<Json(const std::string& target, const Json& response)> result = {};
  // Returns what people read about an object: "stopped order-7". If null, a table is printed.
  std::function<std::string(const Json& object)> line = {};
  // Returns the object to print if an error is an expected result, otherwise nothing.
  std::function<std::optional<Json>(const std::string& target,
                                    const goakt::admin::CallFailure& failure)>
      accept = {};
  // For targets on different nodes: returns the members that identify a failed one in JSON. A node
  // that is unreachable or refuses the request then does not end the command, and its error names
  // the node: the member "node", or else the target.
  std::function<Json(const std::string& target)> on_node = {};
};

// Sends the requests in batches, which keep their order, and prints the results. Stops if the node
// cannot be reached or rejects the credentials, because all other requests would fail, too.
//
// JSON is one document: the object of a single target; for several, or if `is_list`, a list in
// which each failed target has the member "problem". Returns 10 if some requests succeeded and
// others failed, otherwise the most important exit code.
int change_each(Session& session, const std::vector<std::string>& targets,
                const EachTarget& command, bool is_list = false);

}  // namespace goaktctl
