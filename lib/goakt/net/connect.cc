#include "goakt/net/connect.h"

#include "goakt/base/errors.h"
#include "goakt/net/internal/connection_core.h"
#include "goakt/net/internal/loop_core.h"
#include "goakt/net/internal/readiness.h"
#include "goakt/net/internal/socket.h"
#include "goakt/net/own_ports.h"
#include "goakt/net/port_check.h"

#include <cerrno>
#include <cstring>
#include <string>
#include <string_view>

namespace goakt::net {

namespace internal {

// Makes one attempt to open an outgoing connection, including the TLS handshake if there is one.
// Except for the constructor and forget(), its functions must be called on the loop's thread.
class Dial final : public LoopResource, public std::enable_shared_from_this<Dial> {
 public:
  Dial(std::shared_ptr<LoopCore> owner, const Endpoint& to, const Endpoint& dialled,
       const ConnectOptions& options, Function<void(Result<Connection>)> done)
      : loop(std::move(owner)),
        to_(to),
        dialled_(dialled),
        options_(options),
        done_(std::move(done)),
        socket_(*loop),
        timer_(*loop) {}

  void begin() {
    if (!done_) return;  // cancelled
    if (loop->is_stopping) return end(fail(ErrorCode::system_shutting_down));
    loop->resources.insert(this);
    deadline_ = SystemClock::instance().now() + options_.timeout;
    auto descriptor = connecting_socket(dialled_);
    if (!descriptor) return end(unexpected(std::move(descriptor).error()));
    if (!socket_.assign(*descriptor))
      return end(fail(ErrorCode::internal, "connect: cannot register the socket with the loop"));
    timer_.set(deadline_,
               [self = shared_from_this()] { self->end(unexpected(self->timed_out())); });
    socket_.wait_writable([self = shared_from_this()] { self->on_connected(); });
  }

  void cancel() {
    done_ = {};
    leave();
    connection_ = Connection();
  }

  void on_loop_stop() override { end(fail(ErrorCode::system_shutting_down)); }

  // Discards the callback. Only after the loop has stopped.
  void forget() { done_ = {}; }

  const std::shared_ptr<LoopCore> loop;

 private:
  Error timed_out() const {
    return Error(ErrorCode::request_timeout, "connect to " + to_.to_string() + ": timed out");
  }

  void on_connected() {
    if (!done_) return;
    if (const int error = pending_error(socket_.number()); error != 0)
      return end(unexpected(system_error(error, "connect to", to_)));
    // If nothing listens on a local port, the kernel may choose the same port for this side. The
    // socket is then connected to itself, and keeps a restarted server from binding its port.
    if (local_endpoint(socket_.number()) == remote_endpoint(socket_.number()))
      return end(unexpected(system_error(ECONNREFUSED, "connect to", to_)));
    const auto left = deadline_ + options_.handshake_grace - SystemClock::instance().now();
    // Without TLS, nothing remains to be done: a busy loop has only noticed the connection late.
    if (options_.tls && left <= Duration::zero()) return end(unexpected(timed_out()));
    ConnectionOptions options = options_.connection;
    options.handshake_timeout = left;
    Descriptor connected = socket_.release();
    leave();
    auto core = std::make_shared<ConnectionCore>(loop, std::move(connected), options);
    connection_ = Connection(core);
    core->open(options_.tls.get(), [self = shared_from_this()](Status&& opened) {
      if (!opened) return self->end(unexpected(std::move(opened).error()));
      self->end(std::move(self->connection_));
    });
  }

  void leave() {
    if (loop->resources.erase(this) == 0) return;
    socket_.close();
    timer_.cancel();
  }

  void end(Result<Connection> result) {
    leave();
    connection_ = Connection();
    if (auto done = std::move(done_)) done(std::move(result));
  }

  const Endpoint to_;
  const Endpoint dialled_;  // differs if NAT is bypassed
  const ConnectOptions options_;
  Function<void(Result<Connection>)> done_;
  PollableDescriptor socket_;
  DeadlineTimer timer_;
  TimePoint deadline_;
  Connection connection_;  // during the TLS handshake
};

// Checks that an advertised address leads to the expected listener, since NAT may forward it
// elsewhere. It reads the line in which the listener names its address and process, and compares
// them with the PortCheck. A listener that stays silent until the timeout passes the check.
class PortNameReader final : public ConnectionHandler {
 public:
  static constexpr std::size_t kMaxName = 128;

  PortNameReader(const PortCheck& check, Connection accepted, Function<void(Status)> done)
      : connection(std::move(accepted)), check_(check), done_(std::move(done)) {}

  std::size_t on_data(std::string_view bytes) override {
    const std::size_t end = bytes.find('\n');
    if (end == std::string_view::npos) return 0;
    name_ = bytes.substr(0, end);
    connection.close();
    return bytes.size();
  }

  void on_close(Status why) override {
    const bool is_silent = name_.empty() && !why && why.error().is(ErrorCode::request_timeout);
    done_(is_silent ? Status() : compare());
  }

  Connection connection;

 private:
  Status compare() const {
    const std::size_t space = name_.find(' ');
    const auto port = Endpoint::parse(std::string_view(name_).substr(0, space));
    if (!port || space == std::string::npos)
      return fail(ErrorCode::invalid_response, "it leads to something other than that node");
    if (*port != check_.advertised)
      return fail(ErrorCode::address_in_use,
                  "it leads to the port that is advertised as " + port->to_string());
    if (check_.process && name_.substr(space + 1) != std::to_string(*check_.process))
      return fail(ErrorCode::address_in_use, "another running node has this address");
    return {};
  }

  const PortCheck check_;
  Function<void(Status)> done_;
  std::string name_;
};

static std::shared_ptr<Dial> begin_dial(const Loop& loop, const Endpoint& to,
                                        const Endpoint& dialled, const ConnectOptions& options,
                                        Function<void(Result<Connection>)> done) {
  auto dial = std::make_shared<Dial>(loop.core(), to, dialled, options, std::move(done));
  if (!loop.post([dial] { dial->begin(); })) dial->forget();
  return dial;
}

}  // namespace internal

Connecting::Connecting(std::shared_ptr<internal::Dial> dial) : dial_(std::move(dial)) {}

Connecting::Connecting(Connecting&&) noexcept = default;

Connecting& Connecting::operator=(Connecting&& other) noexcept {
  std::swap(dial_, other.dial_);
  return *this;
}

Connecting::~Connecting() {
  cancel();
}

void Connecting::cancel() {
  const auto dial = std::move(dial_);
  if (!dial) return;
  if (dial->loop->is_current()) return dial->cancel();
  dial->loop->post_cleanup([dial] { dial->cancel(); });
}

Connecting connect(const Loop& loop, const Endpoint& to, const ConnectOptions& options,
                   Function<void(Result<Connection>)> done) {
  return Connecting(internal::begin_dial(loop, to, bypass_nat(to), options, std::move(done)));
}

void try_connect(const Loop& loop, const Endpoint& to, Duration timeout,
                 Function<void(Status)> done) {
  connect(loop, to, {.timeout = timeout},
          [done = std::move(done)](Result<Connection> made) mutable {
            if (!made) return done(unexpected(std::move(made).error()));
            made->close();
            done(Status());
          })
      .detach();
}

void check_port(const Loop& loop, const PortCheck& check, Function<void(Status)> done) {
  ConnectOptions options{.timeout = check.timeout, .tls = check.tls};
  options.connection.idle_timeout = check.timeout;
  options.connection.read_limit = internal::PortNameReader::kMaxName;
  internal::begin_dial(loop, check.advertised, check.advertised, options,
                       [check, done = std::move(done)](Result<Connection> made) mutable {
                         if (!made) {
                           if (ErrorTags::has(made.error(), ErrorTag::handshake_timed_out))
                             return done(Status());
                           return done(unexpected(std::move(made).error()));
                         }
                         const auto reader = std::make_shared<internal::PortNameReader>(
                             check, *std::move(made), std::move(done));
                         reader->connection.start(reader);
                         // If this fails, the connection reports its end.
                         static_cast<void>(reader->connection.send(kPortQuestion));
                       });
}

bool is_refused(const Error& error) {
  return ErrorTags::has(error, ErrorTag::connection_refused);
}

}  // namespace goakt::net
