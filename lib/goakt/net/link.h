#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/base/result.h"
#include "goakt/net/alarm.h"
#include "goakt/net/function.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <type_traits>
#include <utility>
#include <vector>

namespace goakt::net {

struct LinkOptions {
  // As max_connections: no call shares its connection with another one.
  static constexpr std::size_t kOnePerCall = std::numeric_limits<std::size_t>::max();

  // For the calls of each lane.
  std::size_t max_connections = 1;
  // Further connections are closed as soon as they have no call.
  std::size_t max_idle_connections = std::numeric_limits<std::size_t>::max();
  // The limits of each lane's work that waits for a connection, and their name in the metrics.
  Limit limit = Limit::requests_for_link;
  std::size_t max_queued = 65'536;
  std::size_t max_queued_bytes = 256 * 1024 * 1024;
  // Work waits for the next dial instead of failing during the pause. The pause is therefore short,
  // so that a caller does not notice it when the peer is back.
  Duration max_backoff = std::chrono::milliseconds(20);
};

// A kind of calls that never wait behind those of another kind, and are never refused because of
// them. A connection belongs to a lane only while it has unanswered calls, so a link needs no more
// of them than it has busy lanes.
struct LinkLane {
  int id = 0;
  // A call takes the first connection of its lane with fewer unanswered calls, so that calls share
  // their writes. If there is none, it takes an idle or a new one, or else that with the fewest.
  std::size_t preferred_calls = 1;
};

// The threads that use a link. With `one`, its connections and timers run on that thread, too.
enum class Threads : std::uint8_t { one, any };

// The base class of a link, which is a pool of connections to one peer for one kind of work, such
// as requests. A link connects when work is submitted, and queues the work until a connection is
// ready. It backs off while connecting fails, and closes idle connections.
//
// `Connection` must be a LinkConnection. `Work` must have a `deadline`, and a size() in bytes. A
// subclass implements the protocol, and must be owned by a std::shared_ptr.
template <class Connection, class Work, Threads kThreads>
class Link : public std::enable_shared_from_this<Link<Connection, Work, kThreads>> {
 public:
  Link(const Link&) = delete;
  Link& operator=(const Link&) = delete;
  virtual ~Link() = default;

  // Passes the work to either send() or reject(), possibly before it returns. Errors: that of a
  // dial that has begun after this call; request_timeout if the deadline passes first;
  // remote_send_backpressure if too much work of the lane waits; that of close().
  void submit(Work work, LinkLane lane = {}) {
    Lock lock(mutex_);
    is_used_ = true;
    Queued& queued = queued_[lane.id];
    const bool is_full =
        queued.calls >= options_.max_queued || queued.bytes >= options_.max_queued_bytes;
    if (closed_ || at_limit(options_.limit, is_full)) {
      const Error why(closed_.value_or(ErrorCode::remote_send_backpressure));
      lock.unlock();
      return reject(work, why);
    }
    Slot& slot = select(lane);
    slot.lane = lane.id;
    slot.is_used = true;
    if (kThreads == Threads::one && slot.state == State::ready) {
      if (counts_calls()) ++slot.in_flight;
      return send(slot.connection.get(), work);
    }
    if (!slot.connection) watch_deadline(work.deadline);
    ++queued.calls;
    queued.bytes += work.size();
    slot.queue.push_back({std::move(work)});
    if (slot.state == State::dialing || slot.state == State::flushing) return;
    const SlotPtr selected = *slot.position;
    lock.unlock();
    advance(selected);
  }

  // Closes the connection, so that further work gets a new one. Call it on its thread.
  void drop(Connection& connection) {
    connection.close();
    for (const SlotPtr& slot : all_slots())
      if (detach_if_current(*slot, &connection)) advance(slot);
  }

  // Dials at once if work waits for the end of the backoff.
  void end_backoff() {
    {
      Lock lock(mutex_);
      next_dial_ = TimePoint::min();
    }
    for (const SlotPtr& slot : all_slots()) advance(slot);
  }

  // Retires the connections that have not been used since the last call. Returns true if that
  // applies to the whole link.
  bool release_if_idle() {
    std::vector<ConnectionPtr> released;
    Lock lock(mutex_);
    for (const SlotPtr& slot : Slots(slots_))
      if (!std::exchange(slot->is_used, false) && slot->is_idle())
        released.push_back(detach(*slot));
    const bool is_idle = !std::exchange(is_used_, false) && slots_.empty();
    lock.unlock();
    for (const ConnectionPtr& connection : released) retire_later(connection);
    return is_idle;
  }

  // Returns true if the link has got work since the last call of release_if_idle().
  bool is_used() {
    Lock lock(mutex_);
    return is_used_;
  }

  // Returns true if a connection is open.
  bool is_connected() {
    Lock lock(mutex_);
    return std::ranges::any_of(slots_, [](const SlotPtr& one) { return bool(one->connection); });
  }

  // Rejects further work and that which has no connection, and retires the connections.
  void close(ErrorCode why) {
    {
      Lock lock(mutex_);
      closed_ = why;
    }
    for (const SlotPtr& slot : all_slots()) {
      Lock lock(mutex_);
      const ConnectionPtr connection = slot->connection;
      lock.unlock();
      // A dial never ends if the loops stop meanwhile.
      if (!connection || !post_flush(slot, connection)) reject_queued(*slot, Error(why), kAll);
    }
  }

 protected:
  using ConnectionPtr = std::shared_ptr<Connection>;
  using Dialed = Function<void(Result<ConnectionPtr>)>;

  explicit Link(const LinkOptions& options) : options_(options) {}

  // Calls `done` once, with a connection on its thread, or with null if the work should take
  // another way. `deadline` is the latest one of the work that waits.
  virtual void dial(TimePoint deadline, Dialed done) = 0;
  // Called on the connection's thread. `connection` is null if the dial has returned null.
  virtual void send(Connection* connection, Work& work) = 0;
  // Ends work that has not been sent.
  virtual void reject(Work& work, const Error& why) = 0;

  // A connection has ended although the link still wanted it.
  virtual void on_lost(const Connection&) {}

  // The link holds its mutex while it calls the following three.
  virtual TimePoint now() const = 0;
  // Runs the task at that time. It may replace the previous task.
  virtual void wake_at(TimePoint time, std::function<void()> task) = 0;

  // Returns false if such tasks no longer run.
  virtual bool has_timers() const { return true; }

 private:
  // A search for expired work visits all queues, so deadlines that are close share one.
  static constexpr std::chrono::milliseconds kDeadlineScanInterval{50};
  // The next batch of work probably has the size of the last, for which a queue keeps room.
  static constexpr std::size_t kMaxReserved = 256;

  // A dummy lock guard that locks nothing. It replaces MutexLock where no lock is needed, so that
  // the compiler's thread safety analysis still accepts the code.
  class GOAKT_SCOPED_CAPABILITY NoLock {
   public:
    explicit NoLock([[maybe_unused]] Mutex& mutex) GOAKT_ACQUIRE(mutex) {}

    ~NoLock() GOAKT_RELEASE() {}

    void unlock() GOAKT_RELEASE() {}
  };

  using Lock = std::conditional_t<kThreads == Threads::any, MutexLock, NoLock>;

  //   down ──> dialing ──> flushing <──> ready
  //
  // Each state leads back to `down` when the dial fails or the connection ends. A slot that is down
  // and has no work is removed.
  enum class State : std::uint8_t { down, dialing, flushing, ready, removed };

  struct Entry {
    Work work;
    bool has_dial = false;  // one has begun since the work was queued
  };

  struct Queued {
    std::size_t calls = 0;
    std::size_t bytes = 0;
  };

  struct Slot;
  using SlotPtr = std::shared_ptr<Slot>;
  using Slots = std::list<SlotPtr>;

  // One entry in a Link's pool of connections. It holds a connection, which may not be open yet,
  // and the work that waits for that connection. It is guarded by the Link's mutex.
  struct Slot {
    std::size_t calls() const { return queue.size() + in_flight; }

    bool is_idle() const { return state == State::ready && calls() == 0; }

    typename Slots::iterator position;
    State state = State::down;
    ConnectionPtr connection;  // if flushing or ready
    std::vector<Entry> queue;
    std::size_t in_flight = 0;  // see counts_calls()
    int lane = 0;               // that of its calls
    bool is_used = false;
  };

  static constexpr auto kAll = [](const Entry&) { return true; };

  // With a single connection there is no choice, so a response need not take the mutex.
  bool counts_calls() const { return options_.max_connections > 1; }

  Slots all_slots() {
    Lock lock(mutex_);
    return slots_;
  }

  // See LinkLane::preferred_calls.
  Slot& select(LinkLane lane) GOAKT_REQUIRES(mutex_) {
    if (slots_.empty()) return add_slot();
    if (options_.max_connections == LinkOptions::kOnePerCall) {
      if (!slots_.front()->is_idle()) return add_slot();
      slots_.splice(slots_.end(), slots_, slots_.begin());
      return *slots_.back();
    }
    Slot* vacant = nullptr;
    Slot* best = nullptr;
    std::size_t taken = 0;
    bool is_dialing = false;
    for (const SlotPtr& slot : slots_) {
      if (vacant == nullptr && slot->calls() == 0) vacant = slot.get();
      if (slot->calls() == 0 || slot->lane != lane.id) continue;
      if (slot->calls() < lane.preferred_calls) return *slot;
      if (best == nullptr || slot->calls() < best->calls()) best = slot.get();
      ++taken;
      is_dialing = is_dialing || !slot->connection;
    }
    // Further handshakes would only delay one that is in progress.
    const bool is_full = taken >= options_.max_connections || (is_dialing && vacant == nullptr);
    if (best != nullptr && is_full) return *best;
    return vacant != nullptr ? *vacant : add_slot();
  }

  Slot& add_slot() GOAKT_REQUIRES(mutex_) {
    const auto position = slots_.insert(slots_.end(), std::make_shared<Slot>());
    (*position)->position = position;
    return **position;
  }

  // The caller must own a reference to the slot.
  void remove_if_unused(Slot& slot) GOAKT_REQUIRES(mutex_) {
    if (slot.state != State::down || !slot.queue.empty()) return;
    slot.state = State::removed;
    slots_.erase(slot.position);
  }

  // Dials, or has the connection's thread send the queued work, unless that is under way.
  void advance(const SlotPtr& slot) {
    Lock lock(mutex_);
    if (slot->queue.empty() || slot->state == State::dialing || slot->state == State::flushing)
      return;
    if (const ConnectionPtr connection = slot->connection) {
      slot->state = State::flushing;
      lock.unlock();
      if (post_flush(slot, connection)) return;
      reject_queued(*slot, Error(ErrorCode::system_shutting_down), kAll);
      detach_if_current(*slot, connection.get());
      return;
    }
    if (waits_for_backoff(slot->queue.back().work.deadline)) return;
    slot->state = State::dialing;
    TimePoint deadline = TimePoint::min();
    for (Entry& entry : slot->queue) {
      entry.has_dial = true;
      deadline = std::max(deadline, entry.work.deadline);
    }
    lock.unlock();
    dial(deadline, [self = this->shared_from_this(), slot](Result<ConnectionPtr> made) {
      if (!made) return self->dial_failed(slot, made.error());
      self->connected(slot, *made);
    });
  }

  bool waits_for_backoff(TimePoint deadline) GOAKT_REQUIRES(mutex_) {
    const TimePoint time = now();
    if (time >= next_dial_ || !has_timers()) return false;
    // The work keeps half of its time.
    next_dial_ = std::min(next_dial_, time + (std::max(deadline, time) - time) / 2);
    set_alarm(next_dial_);
    return true;
  }

  void dial_failed(const SlotPtr& slot, const Error& why) {
    {
      Lock lock(mutex_);
      if (!closed_) {  // the clock may have ended
        const TimePoint time = now();
        failing_since_ = failing_since_.value_or(time);
        const Duration pause = std::min((time - *failing_since_) / 64, options_.max_backoff);
        // The failures of concurrent dials must not prolong a pause.
        if (time >= next_dial_) next_dial_ = time + pause;
      }
    }
    // Work that was queued during the dial gets one of its own, for the peer may be back by now.
    reject_queued(*slot, why, [](const Entry& entry) { return entry.has_dial; });
    {
      Lock lock(mutex_);
      detach(*slot);
    }
    advance(slot);
  }

  void connected(const SlotPtr& slot, const ConnectionPtr& connection) {
    if (connection) observe(slot, connection.get());
    Lock lock(mutex_);
    failing_since_.reset();
    slot->connection = connection;
    slot->state = State::flushing;
    lock.unlock();
    flush(*slot, connection.get());
  }

  void observe(const SlotPtr& slot, Connection* connection) {
    const auto self = this->shared_from_this();
    connection->on_closed([self, slot, connection] {
      if (!self->detach_if_current(*slot, connection)) return;
      self->on_lost(*connection);
      self->advance(slot);
    });
    if (counts_calls())
      connection->on_answered([self, slot, connection] { self->answered(*slot, connection); });
  }

  bool post_flush(const SlotPtr& slot, const ConnectionPtr& connection) {
    // A plain capture of the parameters would be const, and be copied whenever the task moves.
    return connection->post([self = this->shared_from_this(), slot = slot, held = connection] {
      self->flush(*slot, held.get());
    });
  }

  void flush(Slot& slot, Connection* connection) {
    std::vector<Entry> due;
    ConnectionPtr released;
    {
      Lock lock(mutex_);
      if (connection != slot.connection.get()) return;
      due.swap(slot.queue);
      slot.queue.reserve(std::min(due.size(), kMaxReserved));
      subtract(slot, due);
      slot.state = State::ready;
      if (counts_calls()) slot.in_flight += due.size();
      // Under load, a connection that comes too late for its call must serve the next ones.
      if (closed_ || connection == nullptr || !keeps(slot)) released = detach(slot);
    }
    for (Entry& entry : due) send(connection, entry.work);
    if (released) return released->retire();
    if (connection != nullptr) connection->flush();
  }

  void answered(Slot& slot, const Connection* connection) {
    Lock lock(mutex_);
    if (connection != slot.connection.get()) return;
    --slot.in_flight;
    slot.is_used = true;
    if (keeps(slot)) return;
    const ConnectionPtr released = detach(slot);
    lock.unlock();
    retire_later(released);
  }

  // Moves a slot that has become idle to the front. Returns false if too many are idle.
  bool keeps(Slot& slot) GOAKT_REQUIRES(mutex_) {
    if (!slot.is_idle()) return true;
    slots_.splice(slots_.begin(), slots_, slot.position);
    if (slots_.size() <= options_.max_idle_connections) return true;
    return !(*std::next(slots_.begin(), std::ptrdiff_t(options_.max_idle_connections)))->is_idle();
  }

  // Returns the connection of the slot, which must not be destroyed with the mutex held.
  ConnectionPtr detach(Slot& slot) GOAKT_REQUIRES(mutex_) {
    ConnectionPtr connection = std::move(slot.connection);
    slot.state = State::down;
    slot.in_flight = 0;
    if (connection && !closed_)
      for (const Entry& entry : slot.queue) watch_deadline(entry.work.deadline);
    remove_if_unused(slot);
    return connection;
  }

  bool detach_if_current(Slot& slot, const Connection* connection) {
    ConnectionPtr detached;
    Lock lock(mutex_);
    if (connection != slot.connection.get()) return false;
    detached = detach(slot);
    return true;
  }

  static void retire_later(const ConnectionPtr& connection) {
    connection->post([connection] { connection->retire(); });
  }

  template <class Predicate>
  void reject_queued(Slot& slot, const Error& why, Predicate has_failed) {
    std::vector<Entry> failed;
    {
      Lock lock(mutex_);
      for (Entry& entry : std::exchange(slot.queue, {}))
        (has_failed(entry) ? failed : slot.queue).push_back(std::move(entry));
      subtract(slot, failed);
      remove_if_unused(slot);
    }
    for (Entry& entry : failed) reject(entry.work, why);
  }

  void subtract(const Slot& slot, const std::vector<Entry>& dequeued) GOAKT_REQUIRES(mutex_) {
    Queued& queued = queued_[slot.lane];
    queued.calls -= dequeued.size();
    for (const Entry& entry : dequeued) queued.bytes -= entry.work.size();
  }

  void watch_deadline(TimePoint deadline) GOAKT_REQUIRES(mutex_) {
    set_alarm(std::max(deadline, next_scan_));
  }

  void set_alarm(TimePoint time) GOAKT_REQUIRES(mutex_) {
    if (!alarm_.set(time)) return;
    wake_at(time, [weak = this->weak_from_this(), time] {
      if (const auto self = weak.lock()) self->wake(time);
    });
  }

  // Rejects the work that has expired, and dials if the backoff has ended.
  void wake(TimePoint time) {
    {
      Lock lock(mutex_);
      if (!alarm_.ring(time)) return;
      time = std::max(time, now());
      next_scan_ = time + kDeadlineScanInterval;
      if (time >= next_dial_) next_dial_ = TimePoint::min();
    }
    for (const SlotPtr& slot : all_slots()) {
      reject_queued(*slot, Error(ErrorCode::request_timeout),
                    [time](const Entry& entry) { return entry.work.deadline <= time; });
      advance(slot);
      Lock lock(mutex_);
      for (const Entry& entry : slot->queue) watch_deadline(entry.work.deadline);
    }
  }

  const LinkOptions options_;

  Mutex mutex_;
  // With one connection for each call, the idle ones are first, beginning with the last one used.
  Slots slots_ GOAKT_GUARDED_BY(mutex_);
  // The sums of their queues, by lane. A slot changes its lane only while its queue is empty.
  std::map<int, Queued> queued_ GOAKT_GUARDED_BY(mutex_);
  // The first of the dials that have failed since the last connection, and the end of the backoff.
  std::optional<TimePoint> failing_since_ GOAKT_GUARDED_BY(mutex_);
  TimePoint next_dial_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
  // No deadline sets the alarm before this time.
  TimePoint next_scan_ GOAKT_GUARDED_BY(mutex_) = TimePoint::min();
  Alarm alarm_ GOAKT_GUARDED_BY(mutex_);
  bool is_used_ GOAKT_GUARDED_BY(mutex_) = false;
  std::optional<ErrorCode> closed_ GOAKT_GUARDED_BY(mutex_);
};

}  // namespace goakt::net
