#pragma once

#include "tests/simulation/goaktd/node.h"

#include <string>

namespace sim::goaktd {

// An operation of the admin API, such as a drain. Its node must keep running.
class Operation {
 public:
  // Starts it. It is a violation if the node refuses.
  Operation(const Node& node, std::string path, const goakt::Json& body = goakt::Json::object());

  // Waits for the end, and returns true if it has succeeded. It is a violation if it does not end.
  bool await_end();
  void expect_success();

 private:
  const Node& node_;
  const std::string path_;
  Reply status_;
};

// Drains the node. It is a violation if that fails, or if an actor or the tree remains there.
void drain_completely(Node& node);
// Returns the node to service, as soon as it runs and its drain has ended.
void uncordon(const Node& node);

}  // namespace sim::goaktd
