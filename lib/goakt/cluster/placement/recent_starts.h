#pragma once

#include "goakt/base/mutex.h"
#include "goakt/cluster/members/member_id.h"

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

namespace goakt::cluster {

// Counts the actors that this node has just placed on each member, and that the members' load
// reports may not include yet. Without this correction, all spawns of a burst would see the same
// loads and choose the same member. Thread-safe.
class RecentStarts {
 public:
  // A scope guard that registers one spawn with RecentStarts. It must exist from before the
  // members' loads are queried until the actor has started.
  class Spawn {
   public:
    explicit Spawn(RecentStarts& starts) : starts_(starts) {
      MutexLock lock(starts_.mutex_);
      ++starts_.spawns_;
      ended_before_ = starts_.ended_;
    }

    ~Spawn() {
      MutexLock lock(starts_.mutex_);
      if (!member_.empty()) ++starts_.ended_[member_];
      if (--starts_.spawns_ != 0) return;
      starts_.begun_.clear();
      starts_.ended_.clear();
    }

    Spawn(const Spawn&) = delete;
    Spawn& operator=(const Spawn&) = delete;

    // Returns the index of the id with the lowest `rank(index, unreported)`, and counts a start
    // there. `unreported` is the number of starts that had not ended when this spawn began. Call it
    // once, with at least one id.
    template <class Ids, class Rank>
    std::size_t choose(const Ids& ids, const Rank& rank) {
      MutexLock lock(starts_.mutex_);
      std::size_t best = 0;
      decltype(rank(best, std::uint64_t{0})) lowest{};
      for (std::size_t i = 0; i < ids.size(); ++i) {
        const auto own = rank(i, starts_.begun_[ids[i]] - ended_before_[ids[i]]);
        if (i != 0 && !(own < lowest)) continue;
        best = i;
        lowest = own;
      }
      member_ = ids[best];
      ++starts_.begun_[member_];
      return best;
    }

   private:
    RecentStarts& starts_;
    std::map<MemberId, std::uint64_t> ended_before_;
    MemberId member_;
  };

 private:
  Mutex mutex_;
  std::size_t spawns_ GOAKT_GUARDED_BY(mutex_) = 0;
  // Since the last moment without a spawn.
  std::map<MemberId, std::uint64_t> begun_ GOAKT_GUARDED_BY(mutex_);
  std::map<MemberId, std::uint64_t> ended_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::cluster
