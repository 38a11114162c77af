#pragma once

#include "goakt/base/clock.h"
#include "goakt/cluster/dmap/peers.h"
#include "goakt/net/alarm.h"
#include "goakt/net/connection.h"
#include "goakt/net/function.h"
#include "goakt/net/link_connection.h"
#include "goakt/net/loop.h"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::dmap {

// A pipelined connection to another member of the distributed map. It sends requests without
// waiting for earlier replies, and the replies arrive in the order of the requests.
//
// Once a request has timed out, the connection accepts no new requests, because they would have to
// wait behind the late reply. It closes when the outstanding requests have ended. Use it only on
// the thread of its event loop.
class ClientConnection final : public net::LinkConnection,
                               public std::enable_shared_from_this<ClientConnection> {
 public:
  // More requests than this fail at once.
  static constexpr std::size_t kMaxCalls = 4096;

  // The loop must outlive the connection.
  static std::shared_ptr<ClientConnection> start(const net::Loop& loop, net::Connection connection);

  // Use start(); public for std::make_shared.
  ClientConnection(const net::Loop& loop, net::Connection connection);

  // See Peers::call.
  void call(std::string request, TimePoint deadline, Peers::Done done);
  // Ends all calls with the error connection_lost.
  void close() override;

  bool post(net::Function<void()> task) override { return loop_.post(std::move(task)); }

  std::size_t on_data(std::string_view bytes) override;
  void on_close(Status why) override;

 private:
  enum class State : std::uint8_t { open, expiring, closed };

  struct Call {
    TimePoint deadline;
    Peers::Done done;  // empty if the call has timed out
  };

  bool send(std::string request);
  void wake_at(TimePoint time);
  void expire();
  void end(const std::string& why);
  void fail_calls(std::vector<Peers::Done> calls, ErrorCode code, const std::string& why) const;

  const net::Loop& loop_;
  const std::string address_;
  net::Connection connection_;
  State state_ = State::open;
  std::deque<Call> calls_;
  net::Alarm alarm_;
  net::Timer timer_;
};

}  // namespace goakt::dmap
