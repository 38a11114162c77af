#include "goakt/actor/internal/cell/spin.h"
#include "goakt/actor/internal/dispatch/turn.h"
#include "goakt/actor/internal/dispatch/worker_pool.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <sched.h>

// The part of the worker pool that deals with lanes: how threads outside the pool get one, and how
// its messages reach their actors.

namespace goakt::internal {

namespace {

// Delivers the messages of one actor that came through a lane. Returns the actor if the caller must
// schedule it, else null.
Cell* deliver_chain(Cell* cell, std::uint64_t generation16, Envelope* oldest, Envelope* newest,
                    std::uint32_t count) {
  const std::uint32_t generation = cell->generation.load(std::memory_order_acquire);
  if ((generation & 0xffff) == generation16) {
    // The messages of an idle actor bypass its inbox.
    if (cell->inbox.seems_idle() && cell->inbox.try_activate(generation)) {
      enqueue_received(*cell, oldest, newest, count);
      return cell;
    }
    Envelope* last = oldest;
    Envelope* first = nullptr;
    for (std::uint32_t i = 0; i < count; ++i) {
      Envelope* next = oldest->next;
      oldest->next = first;
      first = oldest;
      oldest = next;
    }
    switch (cell->inbox.push(first, last, count, generation)) {
      case Inbox::Push::activated:
        return cell;
      case Inbox::Push::queued:
        return nullptr;
      case Inbox::Push::closed:
        break;
    }
    // The actor has stopped. Restore the order of sending for the dead letters.
    oldest = nullptr;
    for (std::uint32_t i = 0; i < count; ++i) {
      Envelope* next = first->next;
      first->next = oldest;
      oldest = first;
      first = next;
    }
  }
  for (std::uint32_t i = 0; i < count; ++i) {
    Envelope* next = oldest->next;
    undeliverable(*cell, oldest);
    oldest = next;
  }
  return nullptr;
}

}  // namespace

bool WorkerPool::drain_some_lane(Worker& worker, std::uint32_t limit) {
  const std::uint32_t lanes = lane_count_.load(std::memory_order_acquire);
  for (std::uint32_t i = 0; i < lanes; ++i) {
    SubmissionLane* lane = lanes_[(worker.next_lane + i) % lanes].load(std::memory_order_relaxed);
    if (const Worker* other = busy_drainer_of(*lane); other != nullptr && other != &worker)
      continue;
    const std::uint32_t taken =
        lane->drain(limit, [&](Cell* cell, std::uint64_t generation, Envelope* oldest,
                               Envelope* newest, std::uint32_t n) {
          if (Cell* activated = deliver_chain(cell, generation, oldest, newest, n)) {
            __builtin_prefetch(activated->actor, 1);
            requeue(worker, *activated);
          }
        });
    if (taken != 0) {
      if (lane->last_drainer.load(std::memory_order_relaxed) != &worker)
        lane->last_drainer.store(&worker, std::memory_order_relaxed);
      worker.next_lane = (worker.next_lane + i + 1) % lanes;
      return true;
    }
  }
  return false;
}

namespace {

// The lanes of one thread, one in each pool. They are free for other threads when this one ends.
struct LaneOwner {
  struct Lease {
    std::uint64_t pool;
    std::shared_ptr<SubmissionLane> lane;
    std::shared_ptr<std::atomic<bool>> in_use;
  };

  std::vector<Lease> leases;

  ~LaneOwner() {
    for (auto& lease : leases) lease.in_use->store(false, std::memory_order_release);
    this_thread.lane = nullptr;
    this_thread.lane_owner = 0;
  }
};

thread_local LaneOwner lane_owner;

}  // namespace

SubmissionLane* WorkerPool::find_lane() {
  if (!with_lanes_ || this_thread.avoids_lanes) return nullptr;
  SubmissionLane* found = nullptr;
  for (const auto& lease : lane_owner.leases)
    if (lease.pool == id_) found = lease.lane.get();
  if (found == nullptr) {
    MutexLock lock(lane_mutex_);
    std::size_t index = 0;
    while (index < lane_users_.size() && lane_users_[index]->load(std::memory_order_acquire))
      ++index;
    if (index == lane_users_.size() && index < kMaxLanes) {
      lane_storage_.push_back(std::make_shared<SubmissionLane>());
      lane_users_.push_back(std::make_shared<std::atomic<bool>>(false));
      lanes_[index].store(lane_storage_.back().get(), std::memory_order_release);
      lane_count_.store(static_cast<std::uint32_t>(index + 1), std::memory_order_release);
    }
    if (index < lane_users_.size()) {
      lane_users_[index]->store(true, std::memory_order_release);
      lane_owner.leases.push_back({id_, lane_storage_[index], lane_users_[index]});
      found = lane_storage_[index].get();
    }
  }
  this_thread.lane = found;
  this_thread.lane_owner = id_;
  return found;
}

void WorkerPool::empty_lane(SubmissionLane& lane) {
  std::array<Cell*, 256> activated;
  while (!lane.empty()) {
    std::size_t count = 0;
    const std::uint32_t taken =
        lane.drain(static_cast<std::uint32_t>(activated.size()),
                   [&](Cell* cell, std::uint64_t generation, Envelope* oldest, Envelope* newest,
                       std::uint32_t n) {
                     if (Cell* added = deliver_chain(cell, generation, oldest, newest, n))
                       activated[count++] = added;
                   });
    if (count != 0) push_global(std::span(activated).first(count));
    if (taken == 0) sched_yield();  // another thread is draining it
  }
}

void WorkerPool::wait_for_lane_space(SubmissionLane& lane) {
  // Waiting keeps the messages in flight within the caches, and a worker drains the lane better
  // than this thread does because it also runs the actors. Workers with a backlog take little from
  // lanes, so their turns count as progress too: delivering meanwhile would add to the backlog, and
  // the system would stay slow until the producers pause. A handler that takes long must not hold
  // up senders, so without any progress the wait ends early, and the next one is shorter.
  const auto progress = [&] {
    std::uint64_t sum = lane.drained_count();
    for (const auto& worker : workers_) sum += worker->turns.load(std::memory_order_relaxed);
    return sum;
  };
  std::uint64_t last_progress = progress();
  const auto start = std::chrono::steady_clock::now();
  auto progressed = start;
  for (;;) {
    for (int i = 0; i < 32; ++i) {
      if (lane.size() <= SubmissionLane::kCapacity - SubmissionLane::kCapacity / 4) {
        lane.max_wait = SubmissionLane::kMaxWait;
        return;
      }
      spin_pause();
    }
    // The room and the progress are checked after each yield and before the clock: a worker may
    // have used this CPU for longer than the whole wait may take.
    const auto now = std::chrono::steady_clock::now();
    if (const std::uint64_t current = progress(); current != last_progress) {
      last_progress = current;
      progressed = now;
    }
    if (now - progressed >= lane.max_wait) {
      lane.max_wait = std::max(lane.max_wait / 2, SubmissionLane::kMaxWait / 64);
      break;
    }
    if (now - start >= SubmissionLane::kMaxWait * 8) break;
    sched_yield();
  }
  empty_lane(lane);
}

void WorkerPool::flush_lane() {
  if (this_thread.lane_owner == id_ && this_thread.lane != nullptr) empty_lane(*this_thread.lane);
}

void WorkerPool::drain_lanes() {
  const std::uint32_t lanes = lane_count_.load(std::memory_order_acquire);
  for (std::uint32_t i = 0; i < lanes; ++i) empty_lane(*lanes_[i].load(std::memory_order_relaxed));
}

}  // namespace goakt::internal
