#include "goakt/net/listener.h"

#include "goakt/base/backoff.h"
#include "goakt/base/errors.h"
#include "goakt/net/internal/connection_core.h"
#include "goakt/net/internal/inbound_slot.h"
#include "goakt/net/internal/loop_core.h"
#include "goakt/net/internal/readiness.h"
#include "goakt/net/internal/socket.h"
#include "goakt/net/own_ports.h"
#include "goakt/net/server_socket.h"

#include <algorithm>
#include <cerrno>
#include <cstdint>
#include <fcntl.h>
#include <limits>
#include <sys/resource.h>

namespace goakt::net {

namespace internal {

namespace {

constexpr int kMaxAcceptedAtOnce = 64;
constexpr Backoff kAcceptBackoff{std::chrono::milliseconds(5), std::chrono::seconds(1)};
constexpr std::size_t kUnbounded = std::numeric_limits<std::size_t>::max();

std::size_t open_file_limit() {
  rlimit files{};
  return ::getrlimit(RLIMIT_NOFILE, &files) == 0 ? files.rlim_cur : kUnbounded;
}

}  // namespace

enum class LoopsOfConnections : std::uint8_t { shared, separate };

// Implements a Listener: it accepts connections on a listening socket and assigns each to a loop.
// It runs on the listener's loop, except that open_connection() runs on the new connection's loop.
class ListenerCore final : public LoopResource, public std::enable_shared_from_this<ListenerCore> {
 public:
  ListenerCore(const Loop& own, LoopsOfConnections loops, const ListenOptions& options,
               Descriptor descriptor, Listener::Accept accept, Listener::Failure failure)
      : loop(own.core()),
        local(local_endpoint(descriptor.get())),
        loops_(loops),
        options_(options),
        accept_(std::move(accept)),
        failure_(std::move(failure)),
        descriptor_(std::move(descriptor)),
        socket_(*loop),
        timer_(*loop) {
    port->max_own = options.accept_before_handshake ? options.max_connections
                                                    : connection_limit(options.max_connections);
    // Unix sockets (port 0) are exempt, so that an operator can connect during an overload.
    port->max_total = local.port() == 0 ? kUnbounded : open_file_limit() / 4 * 3;
  }

  void begin() {
    if (loop->is_stopping || is_closed_) return;
    if (!socket_.assign(descriptor_))
      return report(
          Error(ErrorCode::internal, "listener: cannot register the socket with the loop"));
    loop->resources.insert(this);
    accept_all();
  }

  void close() {
    is_closed_ = true;
    descriptor_ = Descriptor();
    if (loop->resources.erase(this) == 0) return;
    socket_.close();
    timer_.cancel();
  }

  void accept_rest_and_close() {
    // The shutdown resets the backlog of TCP and keeps that of a unix socket.
    accept_backlog();
    ::shutdown(socket_.number(), SHUT_RD);
    accept_backlog();
    close();
  }

  void on_loop_stop() override { close(); }

  const std::shared_ptr<LoopCore> loop;
  const Endpoint local;
  const std::shared_ptr<InboundPort> port = std::make_shared<InboundPort>();

 private:
  void accept_all() {
    for (int i = 0; i < kMaxAcceptedAtOnce; ++i) {
      if (is_closed_) return;
      if (!InboundSlot::has_room(*port, [weak = weak_from_this()] { resume(weak); })) return;
      Descriptor accepted = accept_from(socket_.number());
      if (accepted.get() >= 0) {
        failed_accepts_ = 0;
        distribute(std::move(accepted));
      } else if (errno == EAGAIN || errno == EWOULDBLOCK) {
        return wait();
      } else if (errno != EINTR && errno != ECONNABORTED && errno != EPROTO) {
        return back_off(errno);
      }
    }
    loop->defer([self = shared_from_this()] { self->accept_all(); });
  }

  static void resume(const std::weak_ptr<ListenerCore>& weak) {
    if (const auto self = weak.lock()) self->loop->post([self] { self->accept_all(); });
  }

  void accept_backlog() {
    for (int i = 0; i <= options_.backlog; ++i) {
      Descriptor accepted = accept_from(socket_.number());
      if (accepted.get() < 0) return;
      distribute(std::move(accepted));
    }
  }

  void wait() {
    socket_.wait_readable([self = shared_from_this()] { self->accept_all(); });
  }

  // The process has too many open files or no memory. Retries, because that may change.
  void back_off(int error) {
    if (failed_accepts_ == 0)
      report(Error(ErrorCode::internal, system_error(error, "accept on", local).message())
                 .with_hint("raise the limit of open files (ulimit -n) or reduce the number of "
                            "connections"));
    timer_.set(SystemClock::instance().now() + kAcceptBackoff.after(++failed_accepts_),
               [self = shared_from_this()] { self->accept_all(); });
  }

  void distribute(Descriptor accepted) {
    const Loop target(loops_ == LoopsOfConnections::shared ? loop : loop->table->make());
    auto slot = InboundSlot::take(port, target.core());
    target.post([self = shared_from_this(), target, slot = std::move(slot),
                 accepted = std::move(accepted)]() mutable {
      self->open_connection(target, std::move(accepted), std::move(slot));
    });
  }

  // Runs on the loop of the new connection.
  void open_connection(const Loop& target, Descriptor accepted, std::shared_ptr<InboundSlot> slot) {
    auto core =
        std::make_shared<ConnectionCore>(target.core(), std::move(accepted), options_.connection);
    core->established_at = slot->accepted_at;
    core->accepted_by = local;
    slot->connection = core;
    core->on_socket_closed([held = slot]() mutable { held.reset(); });
    core->on_peer_heard([weak = std::weak_ptr(slot)] {
      if (const auto heard = weak.lock()) heard->end_silence();
    });
    if (options_.accept_before_handshake) {
      core->open(options_.tls.get(), {});
      return accept_(Connection(core), target);
    }
    core->open(options_.tls.get(),
               [self = shared_from_this(), core, slot, target](Status&& opened) {
                 Connection connection(core);
                 if (slot->is_displaced) return;
                 if (opened)
                   self->accept_(std::move(connection), target);
                 else if (!ErrorTags::has(opened.error(), ErrorTag::closed_in_handshake))
                   self->report(opened.error());
               });
  }

  void report(const Error& error) {
    if (failure_) failure_(error);
  }

  const LoopsOfConnections loops_;
  const ListenOptions options_;
  const Listener::Accept accept_;
  const Listener::Failure failure_;
  Descriptor descriptor_;  // until begin() moves it to socket_
  PollableDescriptor socket_;
  DeadlineTimer timer_;
  unsigned failed_accepts_ = 0;
  bool is_closed_ = false;
};

}  // namespace internal

std::size_t connection_limit(std::size_t wanted) {
  return std::min(wanted, internal::open_file_limit() / 5 * 3);
}

Listener::Listener(std::shared_ptr<internal::ListenerCore> core) : core_(std::move(core)) {}

Listener::Listener(Listener&&) noexcept = default;

Listener& Listener::operator=(Listener&& other) noexcept {
  std::swap(core_, other.core_);
  return *this;
}

Listener::~Listener() {
  if (core_) close();
}

Result<Listener> Listener::open(const LoopGroup& loops, const ListenOptions& options, Accept accept,
                                Failure failure) {
  GOAKT_TRY(internal::Descriptor descriptor,
            internal::listening_socket(options.endpoint, options.reuse_port, options.backlog));
  return begin(std::make_shared<internal::ListenerCore>(
      loops.make(), internal::LoopsOfConnections::separate, options, std::move(descriptor),
      std::move(accept), std::move(failure)));
}

Result<Listener> Listener::open(const LoopGroup& loops, const ServerSocket& socket,
                                const ListenOptions& options, Accept accept, Failure failure) {
  internal::Descriptor descriptor(::fcntl(socket.descriptor(), F_DUPFD_CLOEXEC, 0));
  if (descriptor.get() < 0)
    return unexpected(internal::system_error(errno, "listen on", socket.local()));
  return begin(std::make_shared<internal::ListenerCore>(
      loops.make(), internal::LoopsOfConnections::separate, options, std::move(descriptor),
      std::move(accept), std::move(failure)));
}

Result<Listener> Listener::open(const Loop& loop, const ListenOptions& options, Accept accept,
                                Failure failure) {
  GOAKT_TRY(internal::Descriptor descriptor,
            internal::listening_socket(options.endpoint, options.reuse_port, options.backlog));
  return begin(std::make_shared<internal::ListenerCore>(loop, internal::LoopsOfConnections::shared,
                                                        options, std::move(descriptor),
                                                        std::move(accept), std::move(failure)));
}

Result<Listener> Listener::begin(std::shared_ptr<internal::ListenerCore> core) {
  note_own_port(core->local);
  if (!core->loop->post([core] { core->begin(); })) return fail(ErrorCode::system_shutting_down);
  return Listener(std::move(core));
}

const Endpoint& Listener::local() const noexcept {
  return core_->local;
}

Loop Listener::loop() const {
  return Loop(core_->loop);
}

std::size_t Listener::connections() const noexcept {
  return core_->port->count;
}

void Listener::close() {
  // If the loop has stopped, it has closed the listener.
  core_->loop->post_cleanup([core = core_] { core->close(); });
}

void Listener::accept_rest_and_close() {
  core_->accept_rest_and_close();
}

}  // namespace goakt::net
