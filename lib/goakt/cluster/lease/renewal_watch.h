#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/members/heartbeat.h"
#include "goakt/durable/storage/lease/lease_connection.h"

#include <cstdint>
#include <map>

namespace goakt::cluster {

// Measures how long each process that is listed in the store lease has gone without renewing its
// entry. Time counts only while this node can reach the database and read the row of that process,
// so an outage of the database is not mistaken for the failure of a process. Not thread-safe.
class RenewalWatch {
 public:
  // Takes the next view. The database has worked for `elapsed` since the previous one.
  void observe(const storage::LeaseView& view, Duration elapsed);
  // Begins all measurements again, after a time in which the processes can reconnect.
  void restart(Duration grace);

  // The process must be a member or the arbiter in the last view.
  Duration silence_of(ProcessKey process) const { return states_.at(process).silence; }

  // Returns the condition that it has still not renewed.
  storage::LeaseChange::Counter counter_of(ProcessKey process) const {
    return {process, states_.at(process).renewals};
  }

 private:
  struct RenewalState {
    std::int64_t renewals = 0;
    // Negative during a grace period.
    Duration silence{};
    bool is_stale = false;
  };

  std::map<ProcessKey, RenewalState> states_;
};

}  // namespace goakt::cluster
