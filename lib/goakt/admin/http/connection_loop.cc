#include "goakt/admin/http/connection_loop.h"

#include "goakt/net/tls_session.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <unistd.h>

namespace goakt::admin {

using Clock = Connection::Clock;

namespace {

// For a client to read the last response before its connection is closed.
constexpr std::chrono::seconds kClosingTimeout{2};
// For a client that is connected when the loop stops to send its request.
constexpr std::chrono::milliseconds kLastRequestTimeout{200};

}  // namespace

ConnectionLoop::ConnectionLoop(const Listener& listener, const net::TlsContext* tls, Limits limits,
                               Ready ready)
    : listener_(listener),
      tls_(tls),
      limits_(limits),
      ready_(std::move(ready)),
      epoll_(::epoll_create1(EPOLL_CLOEXEC)),
      wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      waiting_{Queue{limits.idle}, Queue{limits.request}, Queue{kClosingTimeout}} {
  watch(listener_.descriptor(), EPOLLIN, this);
  watch(wake_, EPOLLIN, nullptr);
}

void ConnectionLoop::start() {
  thread_ = std::thread([this] { run(); });
}

ConnectionLoop::~ConnectionLoop() {
  stop();
  for (const Queue& queue : waiting_)
    for (Connection* connection : queue.connections) delete connection;
  ::close(epoll_);
  ::close(wake_);
}

void ConnectionLoop::stop() {
  if (stopping_.exchange(true)) return;
  wake();
  if (thread_.joinable()) thread_.join();
}

void ConnectionLoop::watch(int descriptor, std::uint32_t events, void* what) const {
  epoll_event event{};
  event.events = events;
  event.data.ptr = what;
  ::epoll_ctl(epoll_, EPOLL_CTL_ADD, descriptor, &event);
}

void ConnectionLoop::wake() const {
  const std::uint64_t one = 1;
  [[maybe_unused]] const auto written = ::write(wake_, &one, sizeof one);
}

void ConnectionLoop::run() {
  while (!stopping_) poll(milliseconds_to_next_timeout());
  // A client cannot tell whether a request on a reset connection was executed, but it can take a
  // refused one to another node. The shutdown resets the backlog of TCP and keeps that of a unix
  // socket.
  accept_all();
  ::shutdown(listener_.descriptor(), SHUT_RD);
  accept_all();
  ::epoll_ctl(epoll_, EPOLL_CTL_DEL, listener_.descriptor(), nullptr);
  const auto deadline = Clock::now() + kLastRequestTimeout;
  while (longest_waiting() != nullptr && Clock::now() < deadline) poll(10);
}

void ConnectionLoop::poll(int timeout_ms) {
  std::array<epoll_event, 64> events{};
  const int count =
      ::epoll_wait(epoll_, events.data(), static_cast<int>(events.size()), timeout_ms);
  bool arrivals = false;
  for (int i = 0; i < count; ++i) {
    void* what = events[static_cast<std::size_t>(i)].data.ptr;
    if (what == this) {
      arrivals = true;
    } else if (what == nullptr) {
      std::uint64_t ignored;
      [[maybe_unused]] const auto got = ::read(wake_, &ignored, sizeof ignored);
    } else {
      continue_receiving(static_cast<Connection*>(what));
    }
  }
  // Done last, because it may close waiting connections that `events` still refers to.
  if (arrivals) accept_all();
  close_late();
}

void ConnectionLoop::accept_all() {
  for (;;) {
    const int descriptor = ::accept4(listener_.descriptor(), nullptr, nullptr, SOCK_CLOEXEC);
    if (descriptor < 0) {
      // Without free descriptors the listener stays readable. The pause avoids a busy loop.
      if (errno == EMFILE || errno == ENFILE)
        std::this_thread::sleep_for(std::chrono::milliseconds(10));
      return;
    }
    if (open_.fetch_add(1) >= limits_.connections) {
      if (Connection* replaced = longest_waiting()) {
        dequeue(replaced);
        close(replaced);
      } else {
        open_.fetch_sub(1);
        ::close(descriptor);
        continue;
      }
    }
    auto session = tls_ ? net::TlsSession::accept(*tls_, descriptor) : nullptr;
    const bool usable = session != nullptr || tls_ == nullptr;
    auto* connection =
        new Connection(descriptor, listener_.is_unix(), std::move(session), limits_.size);
    if (usable)
      await_request(connection);
    else
      close(connection);
  }
}

void ConnectionLoop::await_request(Connection* connection) {
  const Connection::State state = connection->receive();
  if (state == Connection::State::complete) return ready_(connection);
  if (state == Connection::State::closed) return close(connection);
  enqueue(connection, state);
}

void ConnectionLoop::continue_receiving(Connection* connection) {
  const Connection::State state = connection->receive();
  if (state == connection->waiting_for) return;
  dequeue(connection);
  if (state == Connection::State::complete) return ready_(connection);
  if (state == Connection::State::closed) return close(connection);
  enqueue(connection, state);
}

void ConnectionLoop::enqueue(Connection* connection, Connection::State state) {
  MutexLock lock(mutex_);
  auto& queue = waiting_[static_cast<std::size_t>(state)].connections;
  connection->waiting_for = state;
  connection->waiting_since = Clock::now();
  connection->waiting_at = queue.insert(queue.end(), connection);
  watch(connection->descriptor(), EPOLLIN | EPOLLRDHUP, connection);
  if (queue.size() == 1) wake();  // the loop may be waiting for a later timeout
}

void ConnectionLoop::dequeue(Connection* connection) {
  MutexLock lock(mutex_);
  waiting_[static_cast<std::size_t>(connection->waiting_for)].connections.erase(
      connection->waiting_at);
  ::epoll_ctl(epoll_, EPOLL_CTL_DEL, connection->descriptor(), nullptr);
}

void ConnectionLoop::close(Connection* connection) {
  delete connection;
  open_.fetch_sub(1);
}

Connection* ConnectionLoop::longest_waiting() const {
  MutexLock lock(mutex_);
  Connection* longest = nullptr;
  for (const Queue& queue : waiting_) {
    if (queue.connections.empty()) continue;
    Connection* const first = queue.connections.front();
    if (longest == nullptr || first->waiting_since < longest->waiting_since) longest = first;
  }
  return longest;
}

std::pair<Connection*, Clock::time_point> ConnectionLoop::next_timeout() const {
  MutexLock lock(mutex_);
  std::pair<Connection*, Clock::time_point> next{nullptr, Clock::time_point::max()};
  for (const Queue& queue : waiting_) {
    if (queue.connections.empty()) continue;
    Connection* const first = queue.connections.front();
    next = std::min(next, {first, first->waiting_since + queue.limit},
                    [](const auto& a, const auto& b) { return a.second < b.second; });
  }
  return next;
}

int ConnectionLoop::milliseconds_to_next_timeout() const {
  const auto [connection, timeout] = next_timeout();
  if (connection == nullptr) return -1;
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(timeout - Clock::now()).count();
  return static_cast<int>(std::max<std::int64_t>(left, 0));
}

void ConnectionLoop::close_late() {
  const auto now = Clock::now();
  for (;;) {
    const auto [connection, timeout] = next_timeout();
    if (connection == nullptr || timeout > now) return;
    dequeue(connection);
    close(connection);
  }
}

}  // namespace goakt::admin
