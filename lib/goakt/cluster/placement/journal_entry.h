#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/placement/plan.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// Describes the operation, such as a drain, whose progress a MoveJournal records.
struct JournalHeader {
  MemberId owner = {};  // the member that runs it
  std::string type = {};
  std::string target = {};
  std::string by = {};
  std::string request_id = {};
};

// One entry in the stored progress log (MoveJournal) of an operation such as a drain. It lists
// actors that are to move or have moved to other nodes. Plain value.
struct GOAKT_INTERNAL_API JournalEntry {
  JournalHeader header = {};
  // `to` is set if the actor has moved. `reason` and `problem` are not stored.
  std::vector<PlannedMove> actors = {};

  std::string encode() const;
  // Returns nothing if the text is invalid.
  static std::optional<JournalEntry> decode(std::string_view text);
};

}  // namespace goakt::cluster
