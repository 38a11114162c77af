#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/projection_position.h"
#include "goakt/durable/storage/repair.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

// Projections as nodes and operators see them: through the database, so that it does not matter
// where a projection runs, or whether it can.
namespace goakt::storage {

// The status of one projection as read from the database: its position in the feed, and how far it
// lags behind.
struct GOAKT_INTERNAL_API ProjectionStatus {
  std::string id;                                   // of its grain
  std::optional<ProjectionPosition> position = {};  // no value: it has not stored one yet
  std::int64_t lag = 0;                             // the events of the feed that it has not passed
  Duration lag_time{};                              // the age of the first of them
  std::int64_t expired = 0;                         // the events that the feed no longer has
  std::int64_t end = 0;                             // the position of its last event
  // The position nearest to its own behind which the feed continues without a gap.
  std::int64_t resumption = 0;

  std::string_view kind() const { return std::string_view(id).substr(0, id.find('/')); }

  std::int64_t next() const { return position ? position->next() : 1; }

  // Returns the text by which operators refer to next().
  std::string next_cursor() const { return EventCursor{next()}.text(); }

  const ProjectionPosition::Failure* failure() const {
    return position && position->failure ? &*position->failure : nullptr;
  }

  // These require a failure. The first leaves out the text of the error, which may quote the event.
  // The second returns the position of the last event that a skip passes.
  std::string describe_failure() const;

  std::int64_t end_of_skip() const { return failure()->event_type.empty() ? resumption : next(); }
};

// Blocks. A position that cannot be read is reported as a failure. Errors: those of a Connection.
GOAKT_INTERNAL_API Result<ProjectionStatus> read_projection(Connection& database,
                                                            const std::string& id, WallTime now);

// Moves a projection that has stopped behind end_of_skip(), if it is still at that place.
GOAKT_INTERNAL_API Repair skip_failure(const ProjectionStatus& stopped);

// Makes sure that each projection that is registered on this node is active somewhere in the
// cluster, and tracks its progress through the feed. Thread-safe.
class GOAKT_INTERNAL_API ProjectionMonitor {
 public:
  using Statuses = std::vector<ProjectionStatus>;

  // The dependencies of a ProjectionMonitor: a clock, and functions that wake a projection and
  // query the database.
  struct Host {
    const Clock& clock;
    std::function<void(const std::string& id)> wake;
    // Sends the request to the database, and calls back on any thread.
    std::function<void(std::function<Result<Statuses>(Connection&)>, Callback<Statuses>)> send;
  };

  // The most recently read status of one projection, and for how long the projection has made no
  // progress.
  struct GOAKT_INTERNAL_API Observed {
    ProjectionStatus status;
    TimePoint moved_at;     // when it was last seen to have advanced, or to have no lag
    Duration standstill{};  // from then until that reading

    // Returns a sentence if it has stopped or does not advance, and otherwise an empty text.
    std::string problem() const;
  };

  explicit ProjectionMonitor(Host host) : host_(std::move(host)) {}

  void add(std::string id);
  std::vector<std::string> ids() const;

  // Wakes each projection, which activates it if necessary, and reads its status.
  void check();
  // In the order of the ids.
  std::vector<Observed> observed() const;

 private:
  void observe(Statuses statuses);

  const Host host_;
  mutable Mutex mutex_;
  std::vector<std::string> ids_ GOAKT_GUARDED_BY(mutex_);  // sorted
  std::vector<Observed> observed_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::storage
