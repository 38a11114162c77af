#pragma once

#include "goakt/base/clock.h"
#include "goakt/httpd/server.h"
#include "goakt/net/connection.h"
#include "goakt/net/loop.h"

#include <atomic>
#include <cstddef>
#include <list>
#include <optional>

namespace goakt::httpd::internal {

class Session;

// What the loops of a server have in common.
struct Shared {
  const ServerOptions options;
  const Server::Admit admit;
  std::atomic<std::size_t> connections = 0;
};

// The sessions of one loop. Decides which of them must end: for their time limits, to make room for
// others, or because the server stops. Call on the loop's thread.
class SessionTable {
 public:
  // What the table knows about a session.
  struct Entry {
    std::list<Session*>::iterator at;
    bool is_waiting = true;
    TimePoint since;       // in its present state, if it is waiting
    std::size_t held = 0;  // bytes of its unfinished request
  };

  SessionTable(Shared& of_server, net::Loop& own_loop);

  void accept(net::Connection connection);
  // Calls `stopped` when no session is left.
  void stop(net::Function<void()> stopped);

  bool is_stopping() const { return stopping_since_.has_value(); }

  // The state of the session has changed.
  void update(Session& session);
  // The session's unfinished request has this size now. May drop any waiting session.
  void hold(Session& session, std::size_t bytes);
  void remove(Session& session);

  Shared& shared;
  net::Loop& loop;

 private:
  std::list<Session*>& list_of(const Entry& entry) { return entry.is_waiting ? waiting_ : busy_; }

  void sweep();
  void sweep_later();

  std::list<Session*> waiting_;  // without a request to answer; the longest waiting first
  std::list<Session*> busy_;
  std::size_t held_ = 0;
  net::Timer timer_;
  bool is_sweep_due_ = false;
  std::optional<TimePoint> stopping_since_;
  net::Function<void()> stopped_;
};

}  // namespace goakt::httpd::internal
