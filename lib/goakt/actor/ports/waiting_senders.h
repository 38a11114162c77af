#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <atomic>
#include <cstdint>
#include <memory>

namespace goakt {

class RemoteAccess;

// A message refers to its sender without a reference count. So before a HandleTable evicts a
// handle, it has all actors with waiting messages mark their senders as used. One such round
// serves all handles that were idle before it began. Thread-safe.
class WaitingSenders {
 public:
  enum class Verdict : std::uint8_t {
    marked,   // the handle counts as used if it is the sender of a waiting message
    pending,  // ask again later
    unknown,  // a handler does not return, or a mailbox cannot be read
  };

  // Judges a handle whose mark was cleared at `idle_since`, and begins a round if it needs one.
  Verdict judge(const RemoteAccess& runtime, TimePoint idle_since, TimePoint now);

 private:
  Mutex mutex_;
  // Says whether the last round has left out a mailbox. Its tasks share it until they have run.
  std::shared_ptr<std::atomic<bool>> has_gaps_ GOAKT_GUARDED_BY(mutex_);
  TimePoint began_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
};

}  // namespace goakt
