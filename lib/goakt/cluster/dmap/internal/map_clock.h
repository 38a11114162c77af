#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/dmap/member_record.h"
#include "goakt/cluster/dmap/resp.h"

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

namespace goakt::dmap::internal {

// The wall clock that the distributed map uses for the expiry times and timestamps of entries.
//
// These times are absolute, so an entry would expire early if it moved to a member whose system
// clock is ahead. To prevent this, members whose clocks differ adopt the time of the member that
// has been running longest. That member is identified by its uptime, because start times would be
// read from the very clocks that disagree.
class MapClock {
 public:
  explicit MapClock(const Clock& clock) : clock_(clock), start_(clock.now()) {}

  WallTime wall() const { return clock_.wall() + offset_; }

  // Appends the reply for read() of another member: wall() and the uptime, in milliseconds.
  void append_reading(std::string& reply) const;
  // Takes the reply of one of `members` to a request that was sent at `asked`. Ignores invalid
  // ones.
  void read(std::uint64_t member, const Reply& reply, TimePoint asked,
            const std::vector<MemberRecord>& members);
  // Returns the other member that has run longest, or null if none has been read.
  const MemberRecord* reference(const std::vector<MemberRecord>& members) const;

  // Returns to the own clock.
  void reset() { offset_ = {}; }

 private:
  const Clock& clock_;
  const TimePoint start_;
  Duration offset_{};
  // When other members have started at the latest, by id. So no two members follow each other.
  std::unordered_map<std::uint64_t, TimePoint> starts_;
};

}  // namespace goakt::dmap::internal
