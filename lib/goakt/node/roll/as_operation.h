#pragma once

#include "goakt/base/export.h"
#include "goakt/base/formats/json.h"
#include "goakt/cluster/records/roll.h"
#include "goakt/cluster/records/snapshot.h"
#include "goakt/node/operations/operations.h"

#include <optional>
#include <string_view>

// A roll outlasts every process, so it is an Operation of a node only at its end. Until then, its
// record stands for one.
namespace goakt::roll {

inline constexpr const char* kOperationType = "cluster.roll";
// No member has this tag, so any member answers for a roll.
inline constexpr std::string_view kIdPrefix = "op-roll-";

// Returns the members `nodes`, `tested` and `untested`.
GOAKT_INTERNAL_API Json result_of(const records::Roll& roll);
GOAKT_INTERNAL_API std::optional<operations::OperationStatus> unfinished_operation(
    const records::Snapshot& stored);
// Adds a roll that has just ended to the operations of this node, and so to the history.
GOAKT_INTERNAL_API void add_ended(const records::Roll& roll, operations::Operations& operations);

}  // namespace goakt::roll
