#include "tests/unit/net/support.h"

#include <future>
#include <random>

namespace goakt::net {

void on_loop(const Loop& loop, const std::function<void()>& call) {
  std::promise<void> done;
  REQUIRE(loop.post([&] {
    call();
    done.set_value();
  }));
  done.get_future().get();
}

TestConnection::TestConnection(Connection connection, OnData on_data)
    : connection_(std::move(connection)), on_data_(std::move(on_data)) {}

std::shared_ptr<TestConnection> TestConnection::start(Connection connection, OnData on_data) {
  auto started = std::make_shared<TestConnection>(std::move(connection), std::move(on_data));
  started->connection_.start(started);
  return started;
}

std::size_t TestConnection::on_data(std::string_view bytes) {
  const std::size_t consumed = on_data_ ? on_data_(*this, bytes) : bytes.size();
  std::lock_guard lock(mutex_);
  received_.append(bytes.substr(0, consumed));
  changed_.notify_all();
  return consumed;
}

void TestConnection::on_drained() {
  std::lock_guard lock(mutex_);
  ++drained_;
  changed_.notify_all();
}

void TestConnection::on_close(Status why) {
  std::lock_guard lock(mutex_);
  ++closes_;
  closed_.emplace();
  closed_->is_clean = why.has_value();
  if (!why) {
    closed_->code = why.error().code();
    closed_->message = why.error().message();
  }
  changed_.notify_all();
}

void TestConnection::run(const std::function<void(Connection&)>& call) {
  std::promise<void> done;
  REQUIRE(connection_.post([&] {
    call(connection_);
    done.set_value();
  }));
  done.get_future().get();
}

bool TestConnection::send(std::string bytes) {
  bool is_sent = false;
  run([&](Connection& connection) {
    is_sent = connection.send(Bytes::own(std::move(bytes))).has_value();
  });
  return is_sent;
}

void TestConnection::close() {
  run([](Connection& connection) { connection.close(); });
}

void TestConnection::resume() {
  run([](Connection& connection) { connection.resume(); });
}

bool TestConnection::is_congested() {
  bool result = false;
  run([&](const Connection& connection) { result = connection.is_congested(); });
  return result;
}

std::size_t TestConnection::unsent() {
  std::size_t result = 0;
  run([&](const Connection& connection) { result = connection.unsent(); });
  return result;
}

std::uint64_t TestConnection::bytes_read() {
  std::uint64_t result = 0;
  run([&](const Connection& connection) { result = connection.bytes_read(); });
  return result;
}

std::string TestConnection::peer_subject() {
  std::string result;
  run([&](const Connection& connection) { result = connection.peer_subject(); });
  return result;
}

std::string TestConnection::wait_for_bytes(std::size_t count) {
  std::unique_lock lock(mutex_);
  CHECK(changed_.wait_for(lock, kTimeout, [&] { return received_.size() >= count || closed_; }));
  return received_;
}

CloseReason TestConnection::wait_for_close() {
  std::unique_lock lock(mutex_);
  REQUIRE(changed_.wait_for(lock, kTimeout, [&] { return closed_.has_value(); }));
  CHECK(closes_ == 1);
  return *closed_;
}

void TestConnection::wait_for_drained() {
  std::unique_lock lock(mutex_);
  CHECK(changed_.wait_for(lock, kTimeout, [&] { return drained_ > 0; }));
}

std::string TestConnection::received() const {
  std::lock_guard lock(mutex_);
  return received_;
}

bool TestConnection::is_closed() const {
  std::lock_guard lock(mutex_);
  return closed_.has_value();
}

std::size_t echo(TestConnection& connection, std::string_view bytes) {
  CHECK(connection.connection().send(bytes));
  return bytes.size();
}

Server::Server(TestConnection::OnData on_data, const ListenOptions& options, Loops loops)
    : on_data_(std::move(on_data)), listener_(listen(options, loops)) {}

Listener Server::listen(const ListenOptions& options, Loops loops) {
  const auto accepted = [this](Connection connection, const Loop&) {
    accept(std::move(connection));
  };
  const auto failed = [this](const Error& error) { fail(error); };
  return must(loops == Loops::shared ? Listener::open(loops_.make(), options, accepted, failed)
                                     : Listener::open(loops_, options, accepted, failed));
}

Server::~Server() {
  loops_.stop();
}

std::shared_ptr<TestConnection> Server::wait_for_connection(std::size_t index) {
  std::unique_lock lock(mutex_);
  REQUIRE(changed_.wait_for(lock, kTimeout, [&] { return connections_.size() > index; }));
  return connections_[index];
}

std::string Server::wait_for_failure() {
  std::unique_lock lock(mutex_);
  REQUIRE(changed_.wait_for(lock, kTimeout, [&] { return !failures_.empty(); }));
  return failures_.front();
}

std::size_t Server::accepted() {
  std::lock_guard lock(mutex_);
  return connections_.size();
}

void Server::accept(Connection connection) {
  auto accepted = TestConnection::start(std::move(connection), on_data_);
  std::lock_guard lock(mutex_);
  connections_.push_back(std::move(accepted));
  changed_.notify_all();
}

void Server::fail(const Error& error) {
  std::lock_guard lock(mutex_);
  failures_.push_back(error.message());
  changed_.notify_all();
}

Result<std::shared_ptr<TestConnection>> dial(const Loop& loop, const Endpoint& to,
                                             const ConnectOptions& options,
                                             TestConnection::OnData on_data) {
  std::promise<Result<std::shared_ptr<TestConnection>>> promise;
  auto future = promise.get_future();
  connect(loop, to, options, [&](Result<Connection> connection) {
    if (connection) {
      promise.set_value(TestConnection::start(*std::move(connection), std::move(on_data)));
    } else {
      promise.set_value(unexpected(std::move(connection).error()));
    }
  }).detach();
  return future.get();
}

std::string noise(std::size_t size, unsigned seed) {
  std::mt19937_64 random(seed);
  std::string bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(random() >> 56);
  return bytes;
}

}  // namespace goakt::net
