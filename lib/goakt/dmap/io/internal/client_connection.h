#pragma once

#include "goakt/base/clock.h"
#include "goakt/dmap/peers.h"
#include "goakt/net/connect.h"
#include "goakt/net/connection.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/loop.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::dmap {

// A connection to another member. Sends requests without waiting for the replies to earlier ones,
// which arrive in the order of the requests. Call on the loop's thread only.
class ClientConnection final : public net::ConnectionHandler,
                               public std::enable_shared_from_this<ClientConnection> {
 public:
  // Starts to connect. Requests can be sent at once. The loop must outlive the connection.
  static std::shared_ptr<ClientConnection> open(const net::Loop& loop, const net::Endpoint& to,
                                                const net::ConnectOptions& options);

  // See Peers::call.
  void call(std::string request, TimePoint deadline, Peers::Done done);
  // Ends the calls whose deadline has passed. After that, the connection takes no further calls,
  // because they would wait behind the late replies, and closes when the remaining calls have
  // ended.
  void expire(TimePoint now);
  // Ends all calls with the error connection_lost.
  void close();

  // Returns false if further calls need another connection.
  bool accepts_calls() const noexcept {
    return state_ == State::connecting || state_ == State::open;
  }

  bool is_connecting() const noexcept { return state_ == State::connecting; }

  bool is_closed() const noexcept { return state_ == State::closed; }

  // The number of requests without a reply.
  std::size_t unanswered() const noexcept { return calls_.size(); }

  std::size_t on_data(std::string_view bytes) override;
  void on_close(Status why) override;

 private:
  enum class State : std::uint8_t { connecting, open, expiring, closed };

  struct Call {
    TimePoint deadline;
    Peers::Done done;  // empty if the call has timed out
  };

  ClientConnection(const net::Loop& loop, const net::Endpoint& to) : loop_(loop), to_(to) {}

  void finish_connect(Result<net::Connection> connection);
  bool send(std::string request);
  void end(ErrorCode code, const std::string& why);
  void fail_calls(std::vector<Peers::Done> calls, ErrorCode code, const std::string& why) const;

  const net::Loop& loop_;
  const net::Endpoint to_;
  State state_ = State::connecting;
  net::Connecting connecting_;
  net::Connection connection_;
  // Requests that are sent when the connection is open.
  std::string unsent_;
  std::deque<Call> calls_;
};

}  // namespace goakt::dmap
