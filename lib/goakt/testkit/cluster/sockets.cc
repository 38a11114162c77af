#include "goakt/testkit/cluster/sockets.h"

#include "goakt/base/host_port.h"

#include <string_view>
#include <utility>

namespace goakt::testkit {

// Simulates one end of a TCP connection in a test cluster, including injected stalls and resets.
class Sockets::End : public std::enable_shared_from_this<End> {
 public:
  End(std::shared_ptr<Sockets> owner, Machine to)
      : sockets(std::move(owner)), to_(to), channel_(open_channel()) {}

  const std::shared_ptr<Sockets> sockets;
  std::weak_ptr<End> peer;
  std::shared_ptr<net::ConnectionHandler> handler;
  bool is_paused = false;

  Status send(std::string bytes) {
    if (!is_open_) return fail(ErrorCode::connection_lost);
    if (is_broken_) return {};
    World& world = sockets->world_;
    const auto fate = world.connection_faults().on_write(sockets->machine_, to_, bytes);
    channel_->stall(fate.stall);
    if (fate.reset_after) bytes.resize(*fate.reset_after);
    channel_->send([to = peer, bytes = std::move(bytes)] {
      const auto end = to.lock();
      if (!end) return;
      end->unread_ += bytes;
      end->read();
    });
    if (!fate.reset_after) return {};
    is_broken_ = true;
    send_end(true);
    sockets->post(world.latency(),
                  [self = shared_from_this()] { self->finish(fail(ErrorCode::connection_lost)); });
    return {};
  }

  void read() {
    while (is_open_ && handler && !is_paused && !unread_.empty()) {
      // A copy, because the handler may replace itself.
      const std::size_t used = std::shared_ptr(handler)->on_data(unread_);
      if (used == 0) return;
      unread_.erase(0, used);
    }
  }

  // The peer gets the bytes that were sent before. This also serves for Transport::reset(), which
  // cannot recall the bytes that a proxy has.
  void close() {
    if (!std::exchange(is_open_, false)) return;
    send_end(false);
    sockets->post({}, [self = shared_from_this()] { self->finish({}); });
  }

  void reset() {
    std::exchange(channel_, open_channel())->close();
    send_end(true);
    finish(fail(ErrorCode::connection_lost));
  }

 private:
  std::shared_ptr<Channel> open_channel() const {
    return std::make_shared<Channel>(sockets->world_, sockets->machine_, to_);
  }

  void send_end(bool is_reset) {
    channel_->send([to = peer, is_reset] {
      if (const auto end = to.lock())
        end->finish(is_reset || !end->unread_.empty() ? Status(fail(ErrorCode::connection_lost))
                                                      : Status());
    });
  }

  void finish(Status why) {
    is_open_ = false;
    std::erase(sockets->ends_, shared_from_this());
    if (const auto last = std::exchange(handler, nullptr)) last->on_close(std::move(why));
  }

  const Machine to_;
  std::shared_ptr<Channel> channel_;
  std::string unread_;
  bool is_open_ = true;
  bool is_broken_ = false;  // the reset has not reached this end yet
};

class Sockets::Stream final : public remote::Transport {
 public:
  explicit Stream(std::shared_ptr<End> end) : end_(std::move(end)) {}

  ~Stream() override {
    end_->close();
    end_->handler = nullptr;
  }

  void start(std::shared_ptr<net::ConnectionHandler> handler) override {
    end_->handler = std::move(handler);
    resume();
  }

  Status send(net::Bytes bytes) override { return end_->send(std::string(bytes.view())); }

  bool is_congested() const override { return false; }

  void pause() override { end_->is_paused = true; }

  void resume() override {
    end_->is_paused = false;
    post([end = end_] { end->read(); });
  }

  void close() override { end_->close(); }

  bool post(World::Task task) override { return end_->sockets->post({}, std::move(task)); }

 private:
  const std::shared_ptr<End> end_;
};

void Sockets::listen(const std::string& address, Accept accept) {
  accept_ = std::move(accept);
  listeners_[address] = this;
}

void Sockets::close() {
  is_closed_ = true;
  std::erase_if(listeners_, [this](const auto& listener) { return listener.second == this; });
  for (const auto& end : std::exchange(ends_, {})) end->reset();
}

bool Sockets::post(Duration delay, World::Task task) {
  // Also after close(), because the caller may hold a mutex that the task's destructor needs.
  world_.after(delay, [self = shared_from_this(), task = std::move(task)]() mutable {
    if (!self->is_closed_) task();
  });
  return !is_closed_;
}

void Sockets::dial(const std::string& host, std::uint16_t port,
                   net::Function<void(Result<std::unique_ptr<remote::Transport>>)> done) {
  auto connect = [this, address = join_host_port(host, port), done = std::move(done)]() mutable {
    const auto found = listeners_.find(address);
    if (found == listeners_.end() ||
        world_.connection_faults().refuses_dial(machine_, found->second->machine_))
      return done(fail(ErrorCode::unreachable, address + ": connection refused"));
    Sockets& other = *found->second;
    if (!world_.are_connected(machine_, other.machine_)) {
      post(dial_timeout_, [address, done = std::move(done)]() mutable {
        done(fail(ErrorCode::unreachable, address + ": connection timed out"));
      });
      return;
    }
    const auto near = std::make_shared<End>(shared_from_this(), other.machine_);
    const auto far = std::make_shared<End>(other.shared_from_this(), machine_);
    near->peer = far;
    far->peer = near;
    ends_.push_back(near);
    other.ends_.push_back(far);
    other.accept_(std::make_unique<Stream>(far));
    done(std::make_unique<Stream>(near));
  };
  post(world_.latency(), std::move(connect));
}

}  // namespace goakt::testkit
