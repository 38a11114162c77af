#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/cluster/records/roll.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/roll/new_fields.h"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

// Finds what a new version has stored in types or fields that the old one lacks. A new field of a
// state does not count, because the old version keeps it. The functions block, and return empty
// results on a node without a database. Their errors are those of the database.
namespace goakt::roll {

// Call it before any member is updated.
GOAKT_INTERNAL_API Result<records::OldStore> describe_store(const operations::LocalNode& node);

// How far a search has come. It belongs to one turn of one roll.
struct StoredSearch {
  enum class Table : std::uint8_t { events, messages, states, none };

  std::string roll_id = {};
  std::uint64_t turn = 0;
  NewFields added = {};
  // Those of them that have not been found yet.
  std::set<std::string> types = {};
  std::set<std::string> fields = {};
  std::vector<std::string> lines = {};
  // The next page begins after this row.
  Table table = Table::events;
  std::string after_id = {};
  std::int64_t after_number = 0;
  // The feed may grow faster than it is read.
  std::int64_t last_event = 0;
};

// Continues `search` for a few seconds, or begins it again if it is of another turn. Once it has
// ended, returns one line for each type or field, with an example.
GOAKT_INTERNAL_API Result<std::optional<std::vector<std::string>>> find_stored_rest(
    const operations::LocalNode& node, const records::Roll& roll, StoredSearch& search);

}  // namespace goakt::roll
