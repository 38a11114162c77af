#pragma once

#include "output/printer.h"

#include <string>

namespace goaktctl {

// Describes a node in several lines, for `members NODE` in the default format. Takes the result of
// get_node_details(). `out` only formats the tables.
std::string describe_node(const Json& node, Printer& out);

}  // namespace goaktctl
