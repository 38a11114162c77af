#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/mutex.h"
#include "goakt/net/http/server/server.h"

#include <atomic>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <vector>

namespace goakt::http::server::internal {

class Session;

// The open connections (sessions) of an HTTP server. When the server has reached its connection
// limit, the table evicts sessions that are waiting for data from their clients, to make room for
// new connections. Thread-safe. In the common case, where a whole request arrives in one read, the
// session updates its entry without locking the table.
class SessionTable {
  // By a time that is no later than the start of the session's current wait. Requests leave the
  // keys outdated, and a search for the longest wait corrects those that it meets.
  using Sessions = std::multimap<TimePoint, std::shared_ptr<Session>>;

 public:
  // The SessionTable's record of one session: since when the session has been waiting for its
  // client, and how many bytes of an unfinished request it holds. The table uses this to choose a
  // session to evict.
  class Entry {
    friend class SessionTable;

    static constexpr TimePoint kEvicted = TimePoint::min();
    // It is busy, and a search has made this its key, so that later searches skip it. The session
    // has to correct the key when it waits again.
    static constexpr TimePoint kSetAside = TimePoint::max();
    static constexpr TimePoint kBusy = kSetAside - Duration(1);

    // The session and the table both change it by compare-and-swap, so a session either begins to
    // handle a request or is evicted, but never both.
    std::atomic<TimePoint> since_{};
    // These change only with the table's mutex held, and the last two only on the session's loop.
    std::optional<Sessions::iterator> position_;
    std::size_t held_ = 0;       // bytes of its unfinished request; 0 while it is busy
    bool is_anonymous_ = false;  // of these bytes
  };

  explicit SessionTable(const Limits& limits) : limits_(limits) {}

  // Adds a session that has waited since that time. Returns false if there is no room for it.
  [[nodiscard]] bool add(const std::shared_ptr<Session>& session, TimePoint since);
  // Both return false if the session has been evicted. Call them on its loop.
  [[nodiscard]] bool set_waiting(Entry& entry, TimePoint since);
  [[nodiscard]] bool set_busy(Entry& entry);
  // The session's unfinished request has this size now. Returns false if the session has been
  // evicted, which this call can cause for any session that holds bytes.
  [[nodiscard]] bool hold(Entry& entry, std::size_t bytes, bool is_anonymous = false);
  void remove(Entry& entry);

  std::size_t size() const;

  // Returns the sessions that wait for their clients, or those that do not.
  std::vector<std::shared_ptr<Session>> waiting() const { return select(false); }

  std::vector<std::shared_ptr<Session>> busy() const { return select(true); }

 private:
  std::vector<std::shared_ptr<Session>> select(bool is_busy) const;
  // Returns false if all sessions are busy.
  bool evict_longest_waiting() GOAKT_REQUIRES(mutex_);
  void set_key(Entry& entry, TimePoint key) GOAKT_REQUIRES(mutex_);
  void evict(Session& session) GOAKT_REQUIRES(mutex_);
  void erase(Entry& entry) GOAKT_REQUIRES(mutex_);

  const Limits limits_;
  mutable Mutex mutex_;
  Sessions sessions_ GOAKT_GUARDED_BY(mutex_);
  std::size_t held_ GOAKT_GUARDED_BY(mutex_) = 0;  // their sum
};

}  // namespace goakt::http::server::internal
