#pragma once

#include "goakt/net/connect.h"
#include "goakt/net/connection.h"
#include "goakt/net/listener.h"
#include "goakt/net/loop.h"
#include "tests/unit/net/raw_socket.h"

#include <doctest/doctest.h>

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

// The bodies of these classes are in support.cc, and callables are passed as std::function, because
// the tests are compiled with sanitizers and templates would take most of that time.
namespace goakt::net {

inline constexpr auto kTimeout = std::chrono::seconds(60);

// Returns the value, or ends the test program with the error.
template <class T>
T must(Result<T> result) {
  if (!result) must_failed(result.error(), __FILE__, __LINE__);
  return *std::move(result);
}

// Runs the function on the loop's thread and waits for its end.
void on_loop(const Loop& loop, const std::function<void()>& call);

// The arguments of ConnectionHandler::on_close.
struct CloseReason {
  bool is_clean = false;
  ErrorCode code = ErrorCode::internal;
  std::string message;
};

// One end of a connection, controlled by a test. Stores the received bytes. Thread-safe.
class TestConnection final : public ConnectionHandler {
 public:
  // Called on the loop's thread in place of the default, which consumes everything.
  using OnData = std::function<std::size_t(TestConnection&, std::string_view)>;

  TestConnection(Connection connection, OnData on_data);

  static std::shared_ptr<TestConnection> start(Connection connection, OnData on_data = {});

  std::size_t on_data(std::string_view bytes) override;
  void on_drained() override;
  void on_close(Status why) override;

  // Only on the loop's thread.
  Connection& connection() { return connection_; }

  // Runs the function on the loop's thread and waits for its end.
  void run(const std::function<void(Connection&)>& call);

  // The methods of Connection, called on the loop's thread.
  bool send(std::string bytes);
  void close();
  void resume();
  bool is_congested();
  std::size_t unsent();
  std::uint64_t bytes_read();
  std::string peer_subject();

  // Return when the condition holds or the connection has ended.
  std::string wait_for_bytes(std::size_t count);
  CloseReason wait_for_close();
  void wait_for_drained();

  std::string received() const;
  bool is_closed() const;

 private:
  Connection connection_;
  OnData on_data_;
  mutable std::mutex mutex_;  // guards all members below
  std::condition_variable changed_;
  std::string received_;
  int drained_ = 0;
  int closes_ = 0;
  std::optional<CloseReason> closed_;
};

// Sends all received bytes back.
std::size_t echo(TestConnection& connection, std::string_view bytes);

// A listener on 127.0.0.1 whose connections the test can access.
class Server {
 public:
  // Whether its connections run on loop(), or each on a loop of its own.
  enum class Loops { shared, separate };

  explicit Server(TestConnection::OnData on_data = echo, const ListenOptions& options = {},
                  Loops loops = Loops::shared);
  ~Server();

  const Endpoint& endpoint() const { return listener_.local(); }

  Listener& listener() { return listener_; }

  Loop loop() const { return listener_.loop(); }

  // Waits until the connection of that index has been accepted.
  std::shared_ptr<TestConnection> wait_for_connection(std::size_t index = 0);
  // Returns the first error of the listener.
  std::string wait_for_failure();
  std::size_t accepted();

 private:
  Listener listen(const ListenOptions& options, Loops loops);
  void accept(Connection connection);
  void fail(const Error& error);

  const TestConnection::OnData on_data_;
  std::mutex mutex_;  // guards connections_, failures_
  std::condition_variable changed_;
  std::vector<std::shared_ptr<TestConnection>> connections_;
  std::vector<std::string> failures_;
  LoopGroup loops_;
  Listener listener_;
};

// Connects and waits for the result.
Result<std::shared_ptr<TestConnection>> dial(const Loop& loop, const Endpoint& to,
                                             const ConnectOptions& options = {},
                                             TestConnection::OnData on_data = {});

// Returns random bytes, which compress badly. The same seed returns the same bytes.
std::string noise(std::size_t size, unsigned seed = 1);

}  // namespace goakt::net
