#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/records/roll.h"
#include "goakt/node/operations/local_node.h"

#include <string>
#include <vector>

// Finds what a new version has stored in types that the old one lacks. The functions block, and
// return empty results on a node without a database. Their errors are those of the database.
namespace goakt::roll {

// Call it before any member is updated.
GOAKT_INTERNAL_API Result<records::OldStore> describe_store(const operations::LocalNode& node);

// Returns one line for each type of state, message or event, with an example.
GOAKT_INTERNAL_API Result<std::vector<std::string>> find_stored_rest(
    const operations::LocalNode& node, const records::OldStore& before);

}  // namespace goakt::roll
