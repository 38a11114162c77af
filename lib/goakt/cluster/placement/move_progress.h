#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/result.h"
#include "goakt/cluster/members/member_id.h"
#include "goakt/cluster/placement/choose_node.h"
#include "goakt/cluster/placement/plan.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::cluster {

// A group of actors that move together from one member to another. A batch contains either only
// spawned actors or only grains. A grain is named by its GrainId::text().
struct MoveBatch {
  MemberId from;
  MemberId to;
  std::vector<std::string> names;
  bool overrides_cordon = false;  // as in PlannedMove
  // As in MoveOptions. It has an effect only if this node is the source.
  std::set<std::string> may_lose_children = {};
};

// The final result of trying to move one actor to another member, as in a drain or a rebalance.
struct MoveOutcome {
  enum class Kind : std::uint8_t {
    // Its node has failed, and no member runs it.
    lost,
    // Its node has failed before a move was confirmed, and it runs on `move.to`.
    restarted,
    failed,
    // The work ended before the actor had stopped for its move.
    unattempted,
    stayed,
    // It has stopped, or something else has moved it.
    gone,
    moved,
  };

  Kind kind = Kind::unattempted;
  // After a failure, `reason` and `problem` are those of the last attempt.
  PlannedMove move = {};
  // The losses of a failed attempt that may have taken effect. They count if the actor is gone.
  std::vector<LossReport::Item> losses_if_gone = {};
};

// Returns the name of the enumerator.
GOAKT_INTERNAL_API std::string_view to_string(MoveOutcome::Kind kind);
// Returns {"actors": [...], "actorsTruncated": N, "remaining": N} with the first `limit` outcomes,
// and the number of all actors that are still on their former nodes.
GOAKT_INTERNAL_API Json outcomes_json(const std::vector<MoveOutcome>& outcomes, std::size_t limit,
                                      const std::function<std::string(const MemberId&)>& name_of);

// Tracks the progress of execute(), which carries out planned actor moves, and decides when a
// failed move is retried. An execution proceeds in rounds, each with a new plan. This class divides
// each plan into batches, and counts the attempts for each actor. Both the attempts and the rounds
// are limited, so an execution always ends. It does no I/O, and is not thread-safe.
class GOAKT_INTERNAL_API MoveProgress {
 public:
  // For each actor. Attempt n + 1 follows attempt n after n times kMoveRetryDelay.
  static constexpr int kAttempts = 3;
  // The number of plans that may add actors, such as those that were spawned meanwhile.
  static constexpr int kRounds = 10;

  using NameOfMember = std::function<std::string(const MemberId&)>;

  explicit MoveProgress(std::size_t batch_size, NameOfMember name_of = &MemberId::text)
      : batch_size_(batch_size), name_of_(std::move(name_of)) {}

  // Prepares actors for the inventory of a Vacate: removes those that need no further attempt, and
  // sets `failed_targets` of the others.
  std::vector<PlacedActor> remaining(std::vector<PlacedActor> actors) const;
  // Returns the moves of the plan that are due. After them, make another plan.
  std::vector<MoveBatch> set_plan(const Plan& plan, TimePoint now);

  // Returns when to make another plan if the last one had no batch, or nothing if all is done.
  std::optional<TimePoint> retry_at() const { return retry_at_; }

  // `results` has one element for each name of the batch. request_canceled, which the caller may
  // report only if it stops, is no attempt. Returns false if all moves have failed: one of the two
  // members may have failed, so further batches of the plan would pause their actors in vain.
  bool finish(const MoveBatch& batch, const std::vector<Status>& results, TimePoint now);

  // Returns true if the attempt that is due for that actor is its last one, or repeats a target
  // that has failed, which a plan does only if there is no other.
  bool is_last_resort(const std::string& name) const;

  // After finish(): the failure of that actor is final.
  void give_up(const std::string& name) { entries_.at(name).attempts = kAttempts; }

  // The number of actors in outcomes().
  std::size_t total() const { return entries_.size(); }

  std::size_t moved() const { return moved_; }

  // Returns each actor once, ordered by the kind of outcome and by name.
  std::vector<MoveOutcome> outcomes() const;

 private:
  struct Entry {
    MoveOutcome outcome;
    // The next or current attempt.
    PlannedMove planned;
    int attempts = 0;
    TimePoint retry_at{};
    std::set<MemberId> failed_targets;
    // Unlike `outcome`, it outlasts later attempts.
    std::vector<LossReport::Item> losses_if_gone;

    bool is_final() const;
    // An actor that is gone from one member may have been moved to another by a second planner.
    bool is_final_on(const MemberId& member) const;
    void fail(std::string reason, Problem problem, TimePoint now);
  };

  // Returns the entry of the actor if an attempt is due, and otherwise null.
  Entry* admit(const PlannedMove& move, TimePoint now);
  void await_retry(const Entry& entry);
  // Records that the contended actors have left if the plan no longer has them.
  void settle_contended(const Plan& plan);

  const std::size_t batch_size_;
  const NameOfMember name_of_;
  std::map<std::string, Entry> entries_;
  // The actors that another planner was moving at their last attempt.
  std::set<std::string> contended_;
  std::optional<TimePoint> retry_at_;
  int rounds_ = 0;
  std::size_t moved_ = 0;
};

}  // namespace goakt::cluster
