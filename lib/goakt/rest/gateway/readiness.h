#pragma once

#include "goakt/rest/problem_details.h"

#include <string>
#include <vector>

namespace goakt::node {
class Node;
}

namespace goakt::rest {

// The result of one check of a node's health.
struct Check {
  std::string name;
  bool ok;
  Problem problem;  // if not ok
  std::string detail;
  std::string cause = {};  // only for callers with a role, because an application has written it
};

// What a node needs to run actors: a running actor system, a quorum of members, the store of
// names, the database of its durable actors, and what its application checks.
std::vector<Check> check_readiness(node::Node& node);
// Returns true if all of these checks succeed, like GET /readyz.
bool is_ready(node::Node& node);

}  // namespace goakt::rest
