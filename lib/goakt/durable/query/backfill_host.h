#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

// What the backfills of an actor system need from its node, and what the node can see of them.
namespace goakt {

class ActorSystem;

// Describes a backfill that is about to begin. A backfill brings the index entries of stored states
// in line with the indexes that their class declares.
struct BackfillPlan {
  std::string kind;     // in lower case
  std::string indexes;  // all that the kind has, separated by commas
  // It only removes the entries of indexes that the kind no longer has.
  bool is_cleanup = false;
};

// The interface through which a Backfill reports the progress of one run to operators. If the
// object is destroyed before finish() has been called, the run counts as abandoned. No function may
// block.
class BackfillOperation {
 public:
  virtual ~BackfillOperation() = default;

  // At most so many grains need the backfill.
  virtual void set_estimate(std::int64_t /*grains*/) {}

  virtual void on_written(std::int64_t /*grains*/) {}

  // The grain KIND/NAME cannot be indexed.
  virtual void on_failed(const std::string& /*id*/, const Error& /*why*/) {}

  virtual bool is_cancelled() const { return false; }

  // The error is that of the database.
  virtual void finish(const Status& /*outcome*/) {}
};

// The interface through which a Backfill asks whether this node is responsible for building the
// indexes of a kind, and announces that work to operators. The default implementations suit an
// actor system that is the only user of its database. The functions are called on worker threads,
// and must not block.
class BackfillHost {
 public:
  virtual ~BackfillHost() = default;

  // Returns true if the indexes of this node's class are the ones to be filled. Several nodes may
  // do so without harm to the results, but with different indexes they undo each other's work.
  virtual bool is_responsible(std::string_view /*kind*/) const { return true; }

  virtual std::unique_ptr<BackfillOperation> begin(const BackfillPlan& /*plan*/) {
    return std::make_unique<BackfillOperation>();
  }
};

// Call it before a durable kind is registered.
GOAKT_INTERNAL_API void set_backfill_host(ActorSystem& system, std::shared_ptr<BackfillHost> host);

// Says whether the indexes of one kind of durable grain are complete, and if not, why. It reflects
// this node's last check, which may be a few seconds old.
struct IndexStatus {
  std::string kind;
  bool is_complete = true;
  // Why this node's backfill does not complete them. Empty if it is at work, or not responsible.
  std::string obstacle = {};
  std::uint64_t backfilled = 0;  // the rows that this node has written
};

// Returns all durable kinds. Thread-safe.
GOAKT_INTERNAL_API std::vector<IndexStatus> index_status(const ActorSystem& system);

}  // namespace goakt
