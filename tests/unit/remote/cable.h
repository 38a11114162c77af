#pragma once

#include "goakt/remote/service.h"
#include "goakt/remote/transport.h"

#include <doctest/doctest.h>

#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace goakt::remote {

// Connects the nodes of a test without sockets: connections are queues of bytes, and all of them
// run on one thread.
class Cable final : public Dialer {
 public:
  Cable() : thread_([this] { run(); }) {}

  ~Cable() override { stop(); }

  // Connections to the port are served by the service.
  void attach(std::uint16_t port, Service& service) {
    std::lock_guard lock(mutex_);
    services_[port] = &service;
  }

  void detach(std::uint16_t port) {
    std::lock_guard lock(mutex_);
    services_.erase(port);
  }

  // Breaks all connections.
  void cut() {
    post([this] {
      for (const auto& end : std::exchange(ends_, {}))
        end->finish(fail(ErrorCode::connection_lost));
    });
  }

  // Returns when the thread has done what it was asked to do so far.
  void await_tasks() {
    run_there([] {});
  }

  // Discards all bytes that are sent, until it is called with false.
  void discard_sent(bool on) {
    run_there([this, on] { discards_sent_ = on; });
  }

  // The number of frames that have been discarded.
  std::size_t discarded() {
    std::size_t number = 0;
    run_there([&] { number = discarded_; });
    return number;
  }

  // The number of connections that nodes have opened.
  int dialled() {
    std::lock_guard lock(mutex_);
    return dialled_;
  }

  void dial(const std::string&, std::uint16_t port,
            net::Function<void(Result<std::unique_ptr<Transport>>)> done) override {
    post([this, port, done = std::move(done)]() mutable {
      Service* service = nullptr;
      {
        std::lock_guard lock(mutex_);
        ++dialled_;
        if (const auto found = services_.find(port); found != services_.end())
          service = found->second;
      }
      if (service == nullptr)
        return done(Result<std::unique_ptr<Transport>>(fail(ErrorCode::unreachable)));
      auto near = std::make_shared<End>(*this);
      auto far = std::make_shared<End>(*this);
      near->peer = far;
      far->peer = near;
      ends_.push_back(near);
      ends_.push_back(far);
      service->accept(std::make_unique<QueueTransport>(far));
      done(std::make_unique<QueueTransport>(near));
    });
  }

  void stop() {
    {
      std::lock_guard lock(mutex_);
      if (stops_) return;
      stops_ = true;
      changed_.notify_all();
    }
    thread_.join();
    for (const auto& end : ends_) end->finish(fail(ErrorCode::system_shutting_down));
    tasks_.clear();  // they own nodes, which own this object
  }

 private:
  // Runs the task on the thread and waits for its end.
  template <class Task>
  void run_there(Task task) {
    std::promise<void> done;
    auto future = done.get_future();
    REQUIRE(post([task, &done] {
      task();
      done.set_value();
    }));
    future.get();
  }

  // One end of a connection. Used on the thread only.
  struct End : std::enable_shared_from_this<End> {
    explicit End(Cable& of) : cable(of) {}

    void receive(std::string_view bytes) {
      unread += bytes;
      deliver();
    }

    void deliver() {
      const auto self = shared_from_this();
      while (handler && !is_paused && !unread.empty()) {
        const auto current = handler;
        const std::size_t used = current->on_data(unread);
        unread.erase(0, used);
        if (used == 0) return;
      }
    }

    void finish(Status why) {
      if (auto ended = std::exchange(handler, nullptr)) ended->on_close(std::move(why));
    }

    Cable& cable;
    std::weak_ptr<End> peer;
    std::shared_ptr<net::ConnectionHandler> handler;
    std::string unread;
    bool is_paused = false;
  };

  class QueueTransport final : public Transport {
   public:
    explicit QueueTransport(std::shared_ptr<End> end) : end_(std::move(end)) {}

    void start(std::shared_ptr<net::ConnectionHandler> handler) override {
      end_->handler = std::move(handler);
    }

    Status send(net::Bytes bytes) override {
      if (!end_->handler) return fail(ErrorCode::connection_lost);
      if (end_->cable.discards_sent_) {
        ++end_->cable.discarded_;
        return {};
      }
      end_->cable.post([peer = end_->peer, sent = std::string(bytes.view())] {
        if (const auto far = peer.lock()) far->receive(sent);
      });
      return {};
    }

    bool is_congested() const override { return false; }

    void pause() override { end_->is_paused = true; }

    void resume() override {
      end_->is_paused = false;
      end_->cable.post([end = end_] { end->deliver(); });
    }

    void close() override {
      end_->cable.post([end = end_] {
        end->finish({});
        if (const auto far = end->peer.lock()) far->finish({});
      });
    }

    bool post(net::Function<void()> task) override { return end_->cable.post(std::move(task)); }

   private:
    std::shared_ptr<End> end_;
  };

  bool post(net::Function<void()> task) {
    std::lock_guard lock(mutex_);
    if (stops_) return false;
    tasks_.push_back(std::move(task));
    changed_.notify_all();
    return true;
  }

  void run() {
    std::unique_lock lock(mutex_);
    for (;;) {
      changed_.wait(lock, [this] { return stops_ || !tasks_.empty(); });
      if (stops_) return;
      auto task = std::move(tasks_.front());
      tasks_.pop_front();
      lock.unlock();
      task();
      task = {};
      lock.lock();
    }
  }

  std::mutex mutex_;  // guards the members up to stops_
  std::condition_variable changed_;
  std::deque<net::Function<void()>> tasks_;
  std::map<std::uint16_t, Service*> services_;
  int dialled_ = 0;
  bool stops_ = false;
  // Used on the thread only.
  std::vector<std::shared_ptr<End>> ends_;
  bool discards_sent_ = false;
  std::size_t discarded_ = 0;
  std::thread thread_;
};

}  // namespace goakt::remote
