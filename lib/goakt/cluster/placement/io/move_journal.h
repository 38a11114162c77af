#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/placement/journal_entry.h"
#include "goakt/cluster/placement/move_progress.h"
#include "goakt/cluster/store/store.h"

#include <deque>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace goakt::cluster {

class PlacementService;

// A log of the progress of an operation that moves actors, such as a drain. It records in the
// cluster's Store which actors are to move and which have moved, so that another member can report
// the result if this one fails. The entries are numbered from 0, and expire after a day.
//
// A failed write does not fail the operation, because the next call writes whatever is missing.
// Only one coroutine may use a journal.
class GOAKT_INTERNAL_API MoveJournal {
 public:
  struct Contents {
    JournalHeader header;
    // Each actor once, as `moved` or `unattempted`.
    std::vector<MoveOutcome> outcomes;
  };

  // `placement` must outlive this object.
  MoveJournal(const PlacementService& placement, std::string operation_id, JournalHeader header);

  coro::Task<> add_plan(const Plan& plan);
  // `results` has one element for each name of the batch.
  coro::Task<> add_moves(const MoveBatch& batch, const std::vector<Status>& results);
  // Removes the entries. Call it last.
  coro::Task<> remove();

  // Returns nothing if the operation has no journal. Errors: those of the store.
  static coro::Task<Result<std::optional<Contents>>> read(const PlacementService& placement,
                                                          const std::string& operation_id);

 private:
  coro::Task<> flush();

  const PlacementService& placement_;
  const std::string operation_id_;
  const JournalHeader header_;
  std::set<std::string> planned_;
  std::deque<PlannedMove> unwritten_;
  std::vector<Version> versions_;  // by the number of the entry
};

}  // namespace goakt::cluster
