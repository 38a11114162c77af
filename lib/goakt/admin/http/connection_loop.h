#pragma once

#include "goakt/admin/http/connection.h"
#include "goakt/admin/http/listener.h"
#include "goakt/base/mutex.h"

#include <array>
#include <atomic>
#include <chrono>
#include <functional>
#include <list>
#include <thread>

namespace goakt::net {
class TlsContext;
}

namespace goakt::admin {

// Accepts connections and receives their requests, with one thread for all of them. A connection is
// passed to `ready` when a whole request has arrived; the receiver returns it with
// await_request(), or ends it with close().
//
// If the limit of connections is reached, a new one replaces the one that has been waiting longest,
// for the next request or for the rest of one. So clients that never finish their requests cannot
// keep others out. The new one is rejected if all connections have a request that is being handled.
class ConnectionLoop {
 public:
  struct Limits {
    std::size_t connections;
    std::chrono::seconds idle;     // after this time, an idle connection is closed
    std::chrono::seconds request;  // for the client to send a whole request, after its first byte
    RequestParser::Limits size;    // of a request
  };

  using Ready = std::function<void(Connection*)>;

  // `tls` is null for plain HTTP. It and the listener must outlive the loop.
  ConnectionLoop(const Listener& listener, const net::TlsContext* tls, Limits limits, Ready ready);
  ~ConnectionLoop();

  // Starts the thread, which calls `ready`. Call it once.
  void start();
  // Refuses new connections, and briefly waits for the requests of the others. Waiting connections
  // stay open until the destructor.
  void stop();

  // Thread-safe. Calls `ready` if the next request has already arrived.
  void await_request(Connection* connection);
  void close(Connection* connection);

 private:
  // The connections that wait for one thing.
  struct Queue {
    std::chrono::seconds limit;
    std::list<Connection*> connections = {};  // waiting longest first
  };

  void watch(int descriptor, std::uint32_t events, void* what) const;
  void wake() const;
  void run();
  // Waits for events, for ever if the timeout is -1, and handles them.
  void poll(int timeout_ms);
  void accept_all();
  void enqueue(Connection* connection, Connection::State state);
  // Only the loop's thread calls these two, so a connection that this thread has seen waiting still
  // waits.
  void continue_receiving(Connection* connection);
  void dequeue(Connection* connection);
  Connection* longest_waiting() const;
  // The connection whose time limit ends first, and when; null if none waits.
  std::pair<Connection*, Connection::Clock::time_point> next_timeout() const;
  int milliseconds_to_next_timeout() const;
  void close_late();

  const Listener& listener_;
  const net::TlsContext* tls_;
  const Limits limits_;
  const Ready ready_;
  int epoll_;
  int wake_;  // an eventfd
  std::atomic<bool> stopping_{false};
  std::atomic<std::size_t> open_{0};
  mutable Mutex mutex_;
  // Indexed by Connection::State: idle, unfinished, closing.
  std::array<Queue, 3> waiting_ GOAKT_GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace goakt::admin
