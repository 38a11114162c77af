#pragma once

#include "output/printer.h"

#include <string>

namespace goaktctl {

// Describes a node in several lines, for `members NODE` in the default format. Takes the result of
// get_node_details(). `out` only formats the tables.
std::string describe_node(const Json& node, Printer& out);

// Returns "load 2.50 · utilization 97% · workers 4" for a document Node or Top, or says that the
// figures are missing.
std::string describe_work(const Json& node);

}  // namespace goaktctl
