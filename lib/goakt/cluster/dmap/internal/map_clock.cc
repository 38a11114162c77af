#include "goakt/cluster/dmap/internal/map_clock.h"

#include "goakt/cluster/dmap/internal/former_members.h"

#include <algorithm>
#include <chrono>

namespace goakt::dmap::internal {

namespace {

// Smaller differences do no harm, and are left alone.
constexpr Duration kClockTolerance = std::chrono::seconds(2);
// Keeps sums of times within 64 bits.
constexpr std::chrono::milliseconds kMaxReading = std::chrono::years(200);

}  // namespace

void MapClock::append_reading(std::string& reply) const {
  append_array(reply, 2);
  append_integer(reply, wall().time_since_epoch() / std::chrono::milliseconds(1));
  append_integer(reply, (clock_.now() - start_) / std::chrono::milliseconds(1));
}

void MapClock::read(std::uint64_t member, const Reply& reply, TimePoint asked,
                    const std::vector<MemberRecord>& members) {
  const auto is_valid = [](const Reply& item) {
    return item.kind == Reply::Kind::integer && item.integer >= 0 &&
           item.integer <= kMaxReading.count();
  };
  if (reply.items.size() != 2 || !std::all_of(reply.items.begin(), reply.items.end(), is_valid))
    return;
  const TimePoint now = clock_.now();
  limit_former_members(starts_, members);
  TimePoint& start = starts_.try_emplace(member, now).first->second;
  start = std::min<TimePoint>(start, now - std::chrono::milliseconds(reply.items[1].integer));
  const MemberRecord* const longest = reference(members);
  if (longest == nullptr || longest->id != member || start >= start_) return;
  const WallTime theirs{std::chrono::milliseconds(reply.items[0].integer)};
  if (std::chrono::abs(theirs - wall()) > kClockTolerance + (now - asked))
    offset_ = theirs - clock_.wall();
}

const MemberRecord* MapClock::reference(const std::vector<MemberRecord>& members) const {
  const MemberRecord* longest = nullptr;
  for (const MemberRecord& member : members)
    if (starts_.contains(member.id) &&
        (longest == nullptr || starts_.at(member.id) < starts_.at(longest->id)))
      longest = &member;
  return longest;
}

}  // namespace goakt::dmap::internal
