#include "goakt/cluster/dmap/io/internal/client_connection.h"

#include "goakt/base/limits.h"
#include "goakt/cluster/dmap/resp.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace goakt::dmap {

namespace {

// Each search for expired calls reads all of them, so it is not repeated more often than this.
constexpr std::chrono::milliseconds kCallExpiryInterval{50};
// Longer requests are sent without a copy.
constexpr std::size_t kMaxCopied = 4096;

}  // namespace

std::shared_ptr<ClientConnection> ClientConnection::start(const net::Loop& loop,
                                                          net::Connection connection) {
  auto started = std::make_shared<ClientConnection>(loop, std::move(connection));
  started->connection_.start(started);
  return started;
}

ClientConnection::ClientConnection(const net::Loop& loop, net::Connection connection)
    : loop_(loop),
      address_(connection.remote().to_string()),
      connection_(std::move(connection)),
      timer_(loop) {}

void ClientConnection::call(std::string request, TimePoint deadline, Peers::Done done) {
  if (!at_limit(Limit::map_calls, calls_.size() >= kMaxCalls) && send(std::move(request))) {
    calls_.push_back({deadline, std::move(done)});
    return wake_at(deadline);
  }
  report_answered();
  fail_calls({std::move(done)}, ErrorCode::unreachable,
             address_ + " does not accept further requests");
}

bool ClientConnection::send(std::string request) {
  if (request.size() <= kMaxCopied) return connection_.send(std::string_view(request)).has_value();
  return connection_.send(net::Bytes::own(std::move(request))).has_value();
}

void ClientConnection::wake_at(TimePoint time) {
  if (!alarm_.set(time)) return;
  timer_.start(time - SystemClock::instance().now(), [this, time] {
    if (alarm_.ring(time)) expire();
  });
}

void ClientConnection::expire() {
  const auto self = shared_from_this();
  const TimePoint now = SystemClock::instance().now();
  std::vector<Peers::Done> expired;
  bool has_others = false;
  for (Call& call : calls_) {
    if (!call.done) continue;
    if (call.deadline <= now) {
      expired.push_back(std::exchange(call.done, {}));
    } else {
      has_others = true;
      wake_at(std::max<TimePoint>(call.deadline, now + kCallExpiryInterval));
    }
  }
  if (expired.empty() && state_ == State::open) return;
  state_ = State::expiring;
  report_closed();
  fail_calls(std::move(expired), ErrorCode::request_timeout, address_ + " has not replied in time");
  if (!has_others) close();
}

void ClientConnection::close() {
  end("connection with " + address_ + " has been closed");
}

std::size_t ClientConnection::on_data(std::string_view bytes) {
  std::size_t consumed = 0;
  while (consumed < bytes.size() && state_ != State::closed) {
    Reply reply;
    const auto size = parse_reply(bytes.substr(consumed), reply);
    if (size && *size == 0) return consumed;
    if (!size || calls_.empty()) {
      end("invalid reply of " + address_);
      break;
    }
    consumed += *size;
    const auto done = std::move(calls_.front().done);
    calls_.pop_front();
    report_answered();
    if (done) done(std::move(reply));
    if (state_ == State::expiring && calls_.empty()) close();
  }
  return bytes.size();
}

void ClientConnection::on_close(Status why) {
  end(why ? "connection closed by " + address_ : why.error().message());
}

void ClientConnection::end(const std::string& why) {
  if (std::exchange(state_, State::closed) == State::closed) return;
  const auto self = shared_from_this();
  timer_.cancel();
  // A request must not arrive after it has failed: the entry may have changed in the meantime.
  calls_.empty() ? connection_.close() : connection_.reset();
  report_closed();
  std::vector<Peers::Done> open;
  for (Call& call : std::exchange(calls_, {}))
    if (call.done) open.push_back(std::move(call.done));
  fail_calls(std::move(open), ErrorCode::connection_lost, why);
}

// The member may be calling one of the functions above, so it gets the errors later.
void ClientConnection::fail_calls(std::vector<Peers::Done> calls, ErrorCode code,
                                  const std::string& why) const {
  if (calls.empty()) return;
  loop_.post([calls = std::move(calls), code, why] {
    for (const auto& done : calls) done(fail(code, why));
  });
}

}  // namespace goakt::dmap
