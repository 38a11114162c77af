#pragma once

#include "goakt/actor/system.h"
#include "goakt/base/sanitizers.h"
#include "goakt/remote/legacy_session.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/service.h"
#include "goakt/remote/wire/frame.h"
#include "goakt/remote/wire/remote_error.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <condition_variable>
#include <deque>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

namespace goakt::remote {

using google::protobuf::StringValue;

inline constexpr auto kTimeout = std::chrono::seconds(GOAKT_TSAN ? 120 : 30);

inline bool eventually(const std::function<bool()>& condition) {
  const auto deadline = std::chrono::steady_clock::now() + kTimeout;
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    std::this_thread::sleep_for(std::chrono::microseconds(200));
  }
  return true;
}

inline StringValue words(std::string text) {
  StringValue message;
  message.set_value(std::move(text));
  return message;
}

// Sends any message as a request to a node of this machine. The result is the frame of the
// response.
inline std::future<Result<std::string>> send_message(Client& client, std::uint16_t port,
                                                     const google::protobuf::MessageLite& request,
                                                     Duration timeout = kTimeout) {
  const auto to_frame = [](const duplex::Message& response) {
    wire::Buffer bytes;
    wire::OpenFrame frame(bytes, response.type);
    bytes.append(response.payload);
    static_cast<void>(frame.close());
    return std::string(bytes.view());
  };
  const auto result = std::make_shared<std::promise<Result<std::string>>>();
  auto future = result->get_future();
  client.send("127.0.0.1", port, request, timeout,
              [to_frame, result](Result<duplex::Message> response) {
                result->set_value(std::move(response).map(to_frame));
              });
  return future;
}

// The connection of a session without a socket. The test runs the session on its own thread,
// including the tasks that other threads post.
class SessionConnection {
 public:
  SessionConnection() = default;
  SessionConnection(const SessionConnection&) = delete;
  SessionConnection& operator=(const SessionConnection&) = delete;

  // Tasks that have not run own the session, and so the transport and this state.
  ~SessionConnection() {
    std::deque<net::Function<void()>> tasks;
    std::lock_guard lock(state_->mutex);
    tasks.swap(state_->tasks);
  }

  std::unique_ptr<Transport> transport() { return std::make_unique<SessionTransport>(state_); }

  // Returns the bytes that the session has sent since the last call.
  std::string sent() {
    std::lock_guard lock(state_->mutex);
    return std::exchange(state_->sent, {});
  }

  bool is_closed() const { return state_->is_closed; }

  bool is_paused() const { return state_->is_paused; }

  void congest(bool on) { state_->is_congested = on; }

  // Passes more bytes to the session, after those that it has not consumed.
  void receive(Session& session, std::string_view bytes) {
    unread_ += bytes;
    deliver(session);
  }

  // Waits for a task from another thread, runs it and passes unconsumed bytes to the session again.
  void run_posted(Session& session) {
    net::Function<void()> task;
    {
      std::unique_lock lock(state_->mutex);
      REQUIRE(state_->changed.wait_for(lock, kTimeout, [&] { return !state_->tasks.empty(); }));
      task = std::move(state_->tasks.front());
      state_->tasks.pop_front();
    }
    task();
    deliver(session);
  }

  // The number of posted tasks.
  std::size_t posted() {
    std::lock_guard lock(state_->mutex);
    return state_->tasks.size();
  }

 private:
  struct State {
    std::mutex mutex;  // guards sent and tasks
    std::condition_variable changed;
    std::string sent;
    std::deque<net::Function<void()>> tasks;
    bool is_closed = false;
    bool is_paused = false;
    bool is_congested = false;
  };

  class SessionTransport final : public Transport {
   public:
    explicit SessionTransport(std::shared_ptr<State> state) : state_(std::move(state)) {}

    void start(std::shared_ptr<net::ConnectionHandler>) override {}

    Status send(net::Bytes bytes) override {
      std::lock_guard lock(state_->mutex);
      state_->sent += bytes.view();
      return {};
    }

    bool is_congested() const override { return state_->is_congested; }

    void pause() override { state_->is_paused = true; }

    void resume() override { state_->is_paused = false; }

    void close() override { state_->is_closed = true; }

    bool post(net::Function<void()> task) override {
      std::lock_guard lock(state_->mutex);
      state_->tasks.push_back(std::move(task));
      state_->changed.notify_all();
      return true;
    }

   private:
    std::shared_ptr<State> state_;
  };

  void deliver(Session& session) {
    while (!state_->is_paused && !state_->is_closed && !unread_.empty()) {
      const std::size_t used = session.on_data(unread_);
      unread_.erase(0, used);
      if (used == 0) return;
    }
  }

  std::shared_ptr<State> state_ = std::make_shared<State>();
  std::string unread_;
};

inline std::string frame_of(const google::protobuf::MessageLite& message,
                            const wire::Metadata* metadata = nullptr) {
  wire::Buffer out;
  REQUIRE(wire::append_frame(out, message, metadata));
  return std::string(out.view());
}

// Parses response frames, all of which must have the type M.
template <class M>
std::vector<M> responses(std::string_view bytes) {
  std::vector<M> found;
  for (;;) {
    const auto next = wire::next_frame(bytes);
    REQUIRE(next);
    if (next->empty()) break;
    bytes.remove_prefix(next->size());
    const auto frame = wire::parse_frame(*next, wire::FrameKind::response);
    REQUIRE(frame);
    CHECK(frame->type_name == M::descriptor()->full_name());
    REQUIRE(found.emplace_back().ParseFromArray(frame->body.data(),
                                                static_cast<int>(frame->body.size())));
  }
  return found;
}

}  // namespace goakt::remote
