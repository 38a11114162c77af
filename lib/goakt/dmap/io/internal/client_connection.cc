#include "goakt/dmap/io/internal/client_connection.h"

#include "goakt/base/limits.h"
#include "goakt/dmap/resp.h"

#include <algorithm>
#include <utility>

namespace goakt::dmap {

namespace {

// More requests than this on one connection fail at once.
constexpr std::size_t kMaxCalls = 4096;
// The maximum size of requests that wait for the connection, in bytes.
constexpr std::size_t kMaxUnsent = kMaxRequest;
// Longer requests are sent without a copy.
constexpr std::size_t kMaxCopied = 4096;

}  // namespace

std::shared_ptr<ClientConnection> ClientConnection::open(const net::Loop& loop,
                                                         const net::Endpoint& to,
                                                         const net::ConnectOptions& options) {
  std::shared_ptr<ClientConnection> opened(new ClientConnection(loop, to));
  // Destroying the connection cancels the attempt.
  opened->connecting_ =
      net::connect(loop, to, options, [self = opened.get()](Result<net::Connection> connection) {
        self->finish_connect(std::move(connection));
      });
  return opened;
}

void ClientConnection::finish_connect(Result<net::Connection> connection) {
  if (state_ != State::connecting) return;
  if (!connection) return end(ErrorCode::unreachable, connection.error().message());
  state_ = State::open;
  connection_ = *std::move(connection);
  connection_.start(shared_from_this());
  if (!send(std::exchange(unsent_, {}))) connection_.abort();
}

void ClientConnection::call(std::string request, TimePoint deadline, Peers::Done done) {
  if (!at_limit(Limit::map_calls, calls_.size() >= kMaxCalls) && send(std::move(request))) {
    calls_.push_back({deadline, std::move(done)});
  } else {
    fail_calls({std::move(done)}, ErrorCode::unreachable,
               to_.to_string() + " does not accept further requests");
  }
}

bool ClientConnection::send(std::string request) {
  if (state_ == State::connecting) {
    if (at_limit(Limit::map_calls, unsent_.size() + request.size() > kMaxUnsent)) return false;
    unsent_ += request;
    return true;
  }
  if (request.size() <= kMaxCopied) return connection_.send(std::string_view(request)).has_value();
  return connection_.send(net::Bytes::own(std::move(request))).has_value();
}

void ClientConnection::expire(TimePoint now) {
  const auto has_expired = [now](const Call& call) { return call.done && call.deadline <= now; };
  if (std::none_of(calls_.begin(), calls_.end(), has_expired)) return;
  if (state_ == State::connecting)  // no request has been sent
    return end(ErrorCode::unreachable, "cannot connect to " + to_.to_string() + " in time");
  state_ = State::expiring;
  std::vector<Peers::Done> expired;
  bool has_others = false;
  for (Call& call : calls_) {
    if (has_expired(call))
      expired.push_back(std::exchange(call.done, {}));
    else
      has_others |= call.done != nullptr;
  }
  fail_calls(std::move(expired), ErrorCode::request_timeout,
             to_.to_string() + " has not replied in time");
  if (!has_others) close();
}

void ClientConnection::close() {
  end(ErrorCode::connection_lost, "connection with " + to_.to_string() + " has been closed");
}

std::size_t ClientConnection::on_data(std::string_view bytes) {
  std::size_t consumed = 0;
  while (consumed < bytes.size() && state_ != State::closed) {
    Reply reply;
    const auto size = parse_reply(bytes.substr(consumed), reply);
    if (size && *size == 0) return consumed;
    if (!size || calls_.empty()) {
      end(ErrorCode::connection_lost, "invalid reply of " + to_.to_string());
      break;
    }
    consumed += *size;
    const auto done = std::move(calls_.front().done);
    calls_.pop_front();
    if (done) done(std::move(reply));
    if (state_ == State::expiring && calls_.empty()) close();
  }
  return bytes.size();
}

void ClientConnection::on_close(Status why) {
  end(ErrorCode::connection_lost,
      why ? "connection closed by " + to_.to_string() : why.error().message());
}

void ClientConnection::end(ErrorCode code, const std::string& why) {
  if (state_ == State::closed) return;
  const bool was_connecting = std::exchange(state_, State::closed) == State::connecting;
  if (was_connecting)
    connecting_.cancel();
  else
    // A request must not arrive after it has failed: the entry may have changed in the meantime.
    connection_.reset();
  unsent_ = {};
  std::vector<Peers::Done> open;
  for (Call& call : std::exchange(calls_, {}))
    if (call.done) open.push_back(std::move(call.done));
  fail_calls(std::move(open), code, why);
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
