#include "goakt/remote/client/client.h"

#include "goakt/actor/ports/remote.h"
#include "goakt/actor/system.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/names.h"
#include "goakt/base/problem/ask_outcome.h"
#include "goakt/net/loop.h"
#include "goakt/net/tls.h"
#include "goakt/remote/client/internal/node_list.h"
#include "goakt/remote/client_call.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/socket_dialer.h"

#include <algorithm>
#include <atomic>
#include <cstddef>

namespace goakt {

using internal::NodeList;
using remote::ClientAttempt;
using remote::ClientCall;

namespace {

constexpr Duration kPauseBeforeRepeat = std::chrono::milliseconds(100);

// Opens the client's connections, and reports every failure to connect as `unreachable`. An
// established connection never reports that error code, so it proves that a request was not sent.
class ClientDialer final : public remote::Dialer {
 public:
  ClientDialer(const net::LoopGroup& loops, remote::SocketDialerOptions options)
      : sockets_(loops, std::move(options)) {}

  using Dialed = Result<std::unique_ptr<remote::Transport>>;

  void dial(const std::string& host, std::uint16_t port,
            net::Function<void(Dialed)> done) override {
    sockets_.dial(host, port, [done = std::move(done)](Dialed dialed) mutable {
      if (!dialed) return done(fail(ErrorCode::unreachable, dialed.error().message()));
      done(std::move(dialed));
    });
  }

 private:
  remote::SocketDialer sockets_;
};

// A handle leaves the call without a receiver, which check_call() refuses.
ClientCall call_to(RefView to, ClientCall::Type type, Message message) {
  ClientCall call{.type = type, .message = std::move(message)};
  if (to.is_name()) call.actor = to.name();
  if (to.grain() != nullptr) call.grain = *to.grain();
  return call;
}

Status check_call(const ClientCall& call, Duration timeout) {
  if (call.type == ClientCall::Type::kinds) return {};
  if (!call.grain && call.actor.empty())
    return fail(ErrorCode::invalid_argument,
                "a client needs a name or a grain; it cannot use a handle");
  GOAKT_CHECK(call.grain ? call.grain->validate() : names::check_user_actor(call.actor));
  if (call.grain && call.grain->has_datacenter())
    return unexpected(
        Error(ErrorCode::invalid_argument, "a client calls only the grains of its own cluster")
            .with_hint("connect a client to the nodes of " + call.grain->datacenter() +
                       ", and call " + call.grain->without_datacenter().to_string()));
  const bool has_message =
      call.type == ClientCall::Type::tell || call.type == ClientCall::Type::ask;
  if (has_message && !call.message) return fail(ErrorCode::invalid_message);
  if (timeout <= Duration::zero()) return fail(ErrorCode::invalid_timeout);
  return {};
}

}  // namespace

// Holds the connections, the thread and the node list of a Client. `nodes` and all Call objects are
// used only on the event loop `calls_`.
class Client::Core {
 public:
  // The system has no actors; remoting needs its timers.
  Core(std::unique_ptr<ActorSystem> system, const std::vector<HostPort>& addresses,
       remote::SocketDialerOptions dialer, const ClientOptions& options)
      : nodes(addresses),
        timeout(options.timeout),
        token_(options.token),
        system_(std::move(system)) {
    remoting_.emplace(*system_, std::make_shared<ClientDialer>(loops_, std::move(dialer)));
  }

  NodeList nodes;
  const Duration timeout;

  static TimePoint now() { return SystemClock::instance().now(); }

  // The following four functions are thread-safe.
  void begin(ClientCall call, Duration limit, Callback<Message> done);

  template <class T, class Start>
  Result<T> await(const Start& start) {
    if (calls_.is_current())
      return fail(ErrorCode::method_call_not_allowed, "a callback of a client must not block");
    return block_on_call<T>(start);
  }

  // Makes a call without a message, and blocks.
  Result<Message> request(ClientCall::Type type, std::string_view actor = {}) {
    return await<Message>([&](auto done) {
      begin({.type = type, .actor = std::string(actor), .token = token_}, timeout, done);
    });
  }

  // After close(), the task is destroyed instead.
  void post(net::Function<void()> task) {
    if (is_closed_) return;
    calls_.post([this, task = std::move(task)]() mutable {
      if (!is_closed_) task();
    });
  }

  void post_after(Duration delay, std::function<void()> task) {
    remoting_->runtime().tasks().at(now() + delay, [this, task = std::move(task)] { post(task); });
  }

  // Calls `done` on the client's thread.
  void attempt(const NodeList::Node& node, const ClientCall& call, Duration limit,
               std::function<void(ClientAttempt)> done) {
    remote::attempt_call(
        *remoting_, node.address, call, limit,
        [this, done = std::move(done)](ClientAttempt result) {
          post([done, result = std::move(result)]() mutable { done(std::move(result)); });
        });
  }

  // A probe, not a call, finds out whether a node is back, because it can fail without harm.
  void probe_if_due(NodeList::Node& node) {
    if (!node.is_avoided || now() < node.next_probe) return;
    node.next_probe = TimePoint::max();
    attempt(node, {}, timeout, [&node](const ClientAttempt& probe) {
      node.is_avoided = !probe.result || probe.is_cordoned;
      node.next_probe = now() + NodeList::kProbeInterval;
    });
  }

  // Destroys all calls, while their callbacks can still use this object.
  void close() {
    is_closed_ = true;
    remoting_->close(Duration::zero());
    loops_.stop();
    static_cast<void>(system_->stop());
    remoting_.reset();
    system_.reset();
  }

 private:
  const std::string token_;
  std::unique_ptr<ActorSystem> system_;
  net::LoopGroup loops_{net::ReactorOptions{.name = "goakt-client"}};
  const net::Loop calls_ = loops_.make();
  std::optional<remote::Client> remoting_;
  std::atomic<bool> is_closed_ = false;
};

// Performs one call, trying the nodes in turn as long as no attempt can have taken effect. After an
// attempt that may have taken effect, it retries only a read or a grain message with an idempotency
// key. It then retries until the receiver answers or the deadline passes, even if a retry is
// refused, because a refusal does not show whether an earlier attempt took effect.
class Client::Call : public std::enable_shared_from_this<Call> {
 public:
  Call(Core& core, ClientCall request, Duration timeout, Callback<Message> done)
      : core_(core),
        request_(std::move(request)),
        timeout_(timeout),
        deadline_(time_after(Core::now(), timeout)),
        done_(std::move(done)) {}

  Call(const Call&) = delete;
  Call& operator=(const Call&) = delete;

  ~Call() { finish(fail(ErrorCode::request_canceled, "the client was destroyed")); }

  void start() {
    if (Status valid = check_call(request_, timeout_); !valid)
      return finish(unexpected(std::move(valid).error()));
    begin_round();
  }

 private:
  void begin_round() {
    order_ = core_.nodes.order_for(request_.grain ? request_.grain->escaped() : request_.actor);
    for (NodeList::Node* node : order_) core_.probe_if_due(*node);
    next_ = 0;
    try_next_node();
  }

  void try_next_node() {
    const Duration left = deadline_ - Core::now();
    if (left <= Duration::zero()) return give_up();
    if (next_ == order_.size() && !request_.is_repeated) return give_up();
    const auto self = shared_from_this();
    if (next_ == order_.size())
      return core_.post_after(std::min(left, kPauseBeforeRepeat), [self] { self->begin_round(); });
    NodeList::Node& node = *order_[next_++];
    core_.attempt(node, request_, left, [self, &node](ClientAttempt attempt) {
      self->on_attempt(node, std::move(attempt));
    });
  }

  void on_attempt(NodeList::Node& node, ClientAttempt attempt) {
    using enum ClientAttempt::Outcome;
    if (attempt.outcome == not_repeatable) return give_up();
    if (attempt.outcome != completed || attempt.is_cordoned) node.is_avoided = true;
    if (attempt.result) return finish(std::move(attempt.result));
    Error error = std::move(attempt.result).error();
    const bool has_begun = attempt.outcome != not_begun;
    const AskOutcome outcome = has_begun ? outcome_of(error) : AskOutcome::undelivered;
    if (has_begun && !repeats_after(outcome)) return finish(unexpected(std::move(error)));
    if (!may_be_applied_) error_ = std::move(error);
    may_be_applied_ |= outcome == AskOutcome::unknown;
    request_.is_repeated |= has_begun;
    try_next_node();
  }

  bool repeats_after(AskOutcome outcome) const {
    if (outcome == AskOutcome::answered) return false;
    if (outcome == AskOutcome::refused) return request_.is_repeated;
    if (request_.type == ClientCall::Type::lookup || request_.type == ClientCall::Type::kinds)
      return true;
    // The next node checks that the grain is durable.
    return request_.grain && !request_.message.idempotency_key().empty();
  }

  void give_up() { finish(unexpected(std::move(error_))); }

  void finish(Result<Message> result) {
    if (done_) std::exchange(done_, nullptr)(std::move(result));
  }

  Core& core_;
  ClientCall request_;
  const Duration timeout_;
  const TimePoint deadline_;
  Callback<Message> done_;
  std::vector<NodeList::Node*> order_;
  std::size_t next_ = 0;
  Error error_{ErrorCode::request_timeout};  // the result if no further attempt is made
  bool may_be_applied_ = false;              // then error_ says so, and remains
};

void Client::Core::begin(ClientCall call, Duration limit, Callback<Message> done) {
  post([begun = std::make_shared<Call>(*this, std::move(call), limit, std::move(done))] {
    begun->start();
  });
}

Result<std::unique_ptr<Client>> Client::create(const ClientOptions& options) {
  if (options.nodes.empty()) return fail(ErrorCode::invalid_argument, "a client needs a node");
  std::vector<HostPort> addresses;
  for (const std::string& node : options.nodes) {
    const auto address = parse_host_port(node);
    if (!address) return fail(ErrorCode::invalid_argument, '"' + node + "\" is not HOST:PORT");
    if (!options.token.empty() && options.tls_ca.empty() && !is_loopback(address->host))
      return fail(ErrorCode::invalid_tls_configuration,
                  "a token would be sent to " + node + " in clear text; set tls_ca");
    addresses.push_back(*address);
  }
  if (std::min(options.timeout, options.connect_timeout) <= Duration::zero())
    return fail(ErrorCode::invalid_timeout);
  if (options.tls_ca.empty() && !(options.tls_cert.empty() && options.tls_key.empty()))
    return fail(ErrorCode::invalid_tls_configuration, "tls_cert and tls_key require tls_ca");
  remote::SocketDialerOptions dialer{.timeout = options.connect_timeout};
  if (!options.tls_ca.empty()) {
    const net::TlsOptions tls{
        .certificate = options.tls_cert, .key = options.tls_key, .authorities = options.tls_ca};
    GOAKT_TRY(dialer.tls, net::TlsContext::client(tls));
  }
  GOAKT_TRY(auto system, ActorSystem::create("client", {.workers = 1}));
  GOAKT_CHECK(system->start());
  return std::unique_ptr<Client>(
      new Client(std::make_unique<Core>(std::move(system), addresses, std::move(dialer), options)));
}

Client::Client(std::unique_ptr<Core> core) : core_(std::move(core)) {}

Client::~Client() {
  core_->close();
}

void Client::begin_tell(RefView to, Message message, Callback<void> done) const {
  core_->begin(call_to(to, ClientCall::Type::tell, std::move(message)), core_->timeout,
               [done = std::move(done)](Result<Message> result) {
                 if (done) done(std::move(result).map([](const Message&) {}));
               });
}

void Client::begin_ask(RefView to, Message message, std::chrono::nanoseconds timeout,
                       Callback<Message> done) const {
  core_->begin(call_to(to, ClientCall::Type::ask, std::move(message)), timeout, std::move(done));
}

void Client::spawn_async(std::string_view name, std::string_view kind,
                         Callback<std::string> done) const {
  core_->begin({ClientCall::Type::spawn, std::string(name), {}, std::string(kind)}, core_->timeout,
               [done = std::move(done)](Result<Message> address) {
                 if (done) done(internal::reply_as<std::string>(std::move(address)));
               });
}

Status Client::tell_message(RefView to, Message message) const {
  return core_->await<void>([&](auto done) { begin_tell(to, std::move(message), done); });
}

Result<Message> Client::ask_message(RefView to, Message message,
                                    std::chrono::nanoseconds timeout) const {
  return core_->await<Message>(
      [&](auto done) { begin_ask(to, std::move(message), timeout, done); });
}

Result<std::string> Client::spawn(std::string_view name, std::string_view kind) const {
  return core_->await<std::string>([&](auto done) { spawn_async(name, kind, done); });
}

Result<bool> Client::exists(std::string_view name) const {
  GOAKT_TRY(const Message address, core_->request(ClientCall::Type::lookup, name));
  return static_cast<bool>(address);
}

Result<std::vector<std::string>> Client::kinds() const {
  GOAKT_TRY(Message kinds, core_->request(ClientCall::Type::kinds));
  if (!kinds) return std::vector<std::string>();
  return internal::reply_as<std::vector<std::string>>(std::move(kinds));
}

Status Client::stop(std::string_view name) const {
  return core_->request(ClientCall::Type::stop, name).map([](const Message&) {});
}

Status Client::restart(std::string_view name) const {
  return core_->request(ClientCall::Type::restart, name).map([](const Message&) {});
}

Status Client::reinstate(std::string_view name) const {
  return core_->request(ClientCall::Type::reinstate, name).map([](const Message&) {});
}

}  // namespace goakt
