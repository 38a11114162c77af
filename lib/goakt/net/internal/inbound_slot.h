#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/net/function.h"
#include "goakt/net/internal/connection_core.h"
#include "goakt/net/internal/loop_core.h"

#include <atomic>
#include <cstddef>
#include <list>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace goakt::net::internal {

class InboundSlot;

// The connection limits of one listener, and the number of connections that it currently has.
struct InboundPort {
  std::size_t max_own = 0;
  std::size_t max_total = 0;  // of all listeners in the process
  std::atomic<std::size_t> count = 0;
  std::list<InboundSlot*> silent;  // oldest first; guarded by the mutex of InboundSlot
};

// Counts one accepted connection against the connection limits of its listener and of the process,
// for as long as this object exists. A connection is called silent until it has finished its TLS
// handshake or, without TLS, has sent a byte. When a limit is reached, a new connection displaces
// the oldest silent one. Thread-safe.
class InboundSlot : public std::enable_shared_from_this<InboundSlot> {
 public:
  // Returns true if the port may accept a connection. Otherwise calls `retry` once, on any thread,
  // when a connection has been closed.
  static bool has_room(InboundPort& port, Function<void()> retry) {
    Table& all = table();
    MutexLock lock(all.mutex);
    if (port.count < port.max_own && all.count < port.max_total) return true;
    // A displaced connection is closed by its own loop, and counts until then.
    if (port.count <= port.max_own && all.count <= port.max_total && crowded(all, port))
      return true;
    count_limit(Limit::inbound_connections);
    all.retries.push_back(std::move(retry));
    return false;
  }

  static std::shared_ptr<InboundSlot> take(std::shared_ptr<InboundPort> port,
                                           std::shared_ptr<LoopCore> loop) {
    const auto slot = std::make_shared<InboundSlot>(port, std::move(loop));
    Table& all = table();
    MutexLock lock(all.mutex);
    if (at_limit(Limit::inbound_connections,
                 port->count >= port->max_own || all.count >= port->max_total)) {
      if (InboundPort* from = crowded(all, *port)) from->silent.front()->displace(all);
    }
    ++port->count;
    ++all.count;
    slot->position_ = port->silent.insert(port->silent.end(), slot.get());
    all.with_silent.insert(port.get());
    return slot;
  }

  // Use take().
  InboundSlot(std::shared_ptr<InboundPort> port, std::shared_ptr<LoopCore> loop)
      : port_(std::move(port)), loop_(std::move(loop)) {}

  InboundSlot(const InboundSlot&) = delete;
  InboundSlot& operator=(const InboundSlot&) = delete;

  ~InboundSlot() {
    std::vector<Function<void()>> retries;
    {
      Table& all = table();
      MutexLock lock(all.mutex);
      unlist(all);
      --port_->count;
      --all.count;
      retries.swap(all.retries);
    }
    for (auto& retry : retries) retry();
  }

  void end_silence() {
    Table& all = table();
    MutexLock lock(all.mutex);
    unlist(all);
  }

  const TimePoint accepted_at = SystemClock::instance().now();
  // Only for the thread of the connection's loop.
  std::weak_ptr<ConnectionCore> connection;
  bool is_displaced = false;

 private:
  // So few silent connections are ordinary clients that are about to speak.
  static constexpr std::size_t kExempt = 16;

  struct Table {
    Mutex mutex;  // guards the rest, and position_ of all slots
    std::size_t count = 0;
    std::set<InboundPort*> with_silent;
    std::vector<Function<void()>> retries;  // at most one for each listener
  };

  // Never destroyed, because loops may outlive static objects.
  static Table& table() {
    static Table* const all = new Table;
    return *all;
  }

  // Returns the port that must make room for a newcomer at `port`, or null if none can.
  static InboundPort* crowded(Table& all, InboundPort& port) {
    InboundPort* most = &port;
    if (port.count < port.max_own) {
      for (InboundPort* other : all.with_silent)
        if (other->silent.size() > most->silent.size()) most = other;
    }
    return most->silent.size() > kExempt ? most : nullptr;
  }

  void displace(Table& all) {
    unlist(all);
    loop_->post([weak = weak_from_this()] {
      const auto slot = weak.lock();
      if (!slot) return;
      slot->is_displaced = true;
      if (const auto core = slot->connection.lock()) core->abort();
    });
  }

  void unlist(Table& all) {
    if (!position_) return;
    port_->silent.erase(*position_);
    position_.reset();
    if (port_->silent.empty()) all.with_silent.erase(port_.get());
  }

  const std::shared_ptr<InboundPort> port_;
  const std::shared_ptr<LoopCore> loop_;
  std::optional<std::list<InboundSlot*>::iterator> position_;  // set while it is silent
};

}  // namespace goakt::net::internal
