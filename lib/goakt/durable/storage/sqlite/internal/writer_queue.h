#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"

#include <list>

namespace goakt::storage::sqlite {

// A FIFO queue that lets the SQLite connections of one process write in the order of their arrival.
// SQLite itself is not fair: a writer that finds the file locked sleeps and tries again.
// Thread-safe.
class WriterQueue {
 public:
  // One connection's place in the WriterQueue. The constructor joins the queue, and the destructor
  // leaves it.
  class Place {
   public:
    explicit Place(WriterQueue& queue) : queue_(queue) {
      MutexLock lock(queue_.mutex_);
      queue_.places_.push_back(this);
    }

    Place(const Place&) = delete;
    Place& operator=(const Place&) = delete;

    ~Place() {
      MutexLock lock(queue_.mutex_);
      queue_.places_.remove(this);
      if (!queue_.places_.empty()) queue_.places_.front()->is_first_.notify_one();
    }

    // Returns false if another place is still in front at the deadline.
    bool wait_for_turn(TimePoint deadline) {
      MutexLock lock(queue_.mutex_);
      return is_first_.wait_until(lock, deadline, [this]() GOAKT_REQUIRES(queue_.mutex_) {
        return queue_.places_.front() == this;
      });
    }

   private:
    WriterQueue& queue_;
    CondVar is_first_;
  };

 private:
  Mutex mutex_;
  std::list<Place*> places_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::storage::sqlite
