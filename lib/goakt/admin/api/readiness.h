#pragma once

#include "goakt/admin/problem_details.h"

#include <string>
#include <vector>

namespace goakt::node {
class Node;
}

namespace goakt::admin {

// The result of one check of a node's health.
struct Check {
  const char* name;
  bool ok;
  Problem problem;  // if not ok
  std::string detail;
};

// What a node needs to run actors: a running actor system, a quorum of members, the store of
// names, and the database of its durable actors.
std::vector<Check> check_readiness(node::Node& node);
// Returns true if all of these checks succeed, like GET /readyz.
bool is_ready(node::Node& node);

}  // namespace goakt::admin
