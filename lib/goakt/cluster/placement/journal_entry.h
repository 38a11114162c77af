#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/placement/plan.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::cluster {

// The operation to which a MoveJournal belongs.
struct JournalHeader {
  MemberId owner = {};  // the member that runs it
  std::string type = {};
  std::string target = {};
  std::string by = {};
  std::string request_id = {};
};

// A part of a MoveJournal, as it is stored. Plain value.
struct GOAKT_INTERNAL_API JournalEntry {
  JournalHeader header = {};
  // `to` is set if the actor has moved. `reason` and `problem` are not stored.
  std::vector<PlannedMove> actors = {};

  std::string encode() const;
  // Returns nothing if the text is invalid.
  static std::optional<JournalEntry> decode(std::string_view text);
};

}  // namespace goakt::cluster
