#include "goakt/httpd/internal/session_table.h"

#include "goakt/base/limits.h"
#include "goakt/httpd/internal/session.h"

#include <algorithm>
#include <utility>
#include <vector>

namespace goakt::httpd::internal {

namespace {

using namespace std::chrono_literals;

// For a client that is connected when the server stops to send its request.
constexpr Duration kLastRequestTimeout = 200ms;

// A copy, because ending a session changes the lists.
std::vector<Session*> copy_of(const std::list<Session*>& sessions) {
  return {sessions.begin(), sessions.end()};
}

}  // namespace

SessionTable::SessionTable(Shared& of_server, net::Loop& own_loop)
    : shared(of_server), loop(own_loop), timer_(own_loop) {}

void SessionTable::accept(net::Connection connection) {
  if (at_limit(Limit::http_connections,
               shared.connections.fetch_add(1) >= shared.options.limits.connections)) {
    if (waiting_.empty()) {
      --shared.connections;
      return;
    }
    waiting_.front()->drop();
  }
  const auto session = std::make_shared<Session>(*this, std::move(connection));
  session->entry.at = waiting_.insert(waiting_.end(), session.get());
  update(*session);
  session->start();
  if (!is_sweep_due_) sweep_later();
}

void SessionTable::update(Session& session) {
  Entry& entry = session.entry;
  std::list<Session*>& from = list_of(entry);
  entry.is_waiting = session.is_receiving() || session.state() == Session::State::closing;
  std::list<Session*>& to = list_of(entry);
  to.splice(to.end(), from, entry.at);
  if (entry.is_waiting)
    entry.since = SystemClock::instance().now();
  else
    held_ -= std::exchange(entry.held, 0);
}

void SessionTable::hold(Session& session, std::size_t bytes) {
  held_ = held_ - std::exchange(session.entry.held, bytes) + bytes;
  const auto holds_less = [](Session* a, Session* b) { return a->entry.held < b->entry.held; };
  while (at_limit(Limit::http_incomplete_requests,
                  held_ > shared.options.limits.unfinished / shared.options.loops))
    (*std::max_element(waiting_.begin(), waiting_.end(), holds_less))->drop();
}

void SessionTable::remove(Session& session) {
  list_of(session.entry).erase(session.entry.at);
  held_ -= session.entry.held;
  --shared.connections;
}

void SessionTable::stop(net::Function<void()> stopped) {
  stopping_since_ = SystemClock::instance().now();
  stopped_ = std::move(stopped);
  for (Session* session : copy_of(busy_))
    if (session->state() == Session::State::streaming) session->cancel_stream();
  sweep();
}

// One timer for all sessions costs a request nothing.
void SessionTable::sweep() {
  const Limits& limits = shared.options.limits;
  const TimePoint now = SystemClock::instance().now();
  const bool is_late = is_stopping() && now - *stopping_since_ >= kLastRequestTimeout;
  const bool is_over = is_late && now - *stopping_since_ >= limits.stop;
  for (Session* session : copy_of(waiting_)) {
    const Duration limit = session->state() == Session::State::idle ? limits.idle : limits.request;
    if (is_over || (is_late && !session->has_unsent()))
      session->drop();
    else if (session->is_receiving() && now - session->entry.since >= limit)
      session->close();
  }
  while (is_over && !busy_.empty()) busy_.front()->drop();
  is_sweep_due_ = false;
  if (!waiting_.empty() || !busy_.empty()) return sweep_later();
  if (auto stopped = std::move(stopped_)) stopped();
}

void SessionTable::sweep_later() {
  const Limits& limits = shared.options.limits;
  const Duration pause = std::clamp<Duration>(std::min(limits.idle, limits.request) / 8, 10ms, 1s);
  is_sweep_due_ = true;
  timer_.start(is_stopping() ? Duration(5ms) : pause, [this] { sweep(); });
}

}  // namespace goakt::httpd::internal
