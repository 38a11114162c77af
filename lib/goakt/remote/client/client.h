#pragma once

#include "goakt/actor/grain.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/ref.h"
#include "goakt/base/clock.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"

#include <chrono>
#include <concepts>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt {

// The options of goakt::Client, with which a program outside a cluster calls the cluster's actors.
// They include the addresses of nodes and the TLS settings.
struct ClientOptions {
  // The remoting ports of some goaktd nodes of one cluster, each as HOST:PORT.
  std::vector<std::string> nodes = {};
  // The CA certificates that verify the nodes, as in their setting tls.ca. If it is empty, TLS is
  // not used. This and the next two options are paths of PEM files, or PEM text.
  std::string tls_ca = {};
  // The client's certificate chain, from an authority in the nodes' setting tls.client-ca.
  std::string tls_cert = {};
  // The private key of that certificate.
  std::string tls_key = {};
  // The secret of a token in the nodes' admin.token-file. With the role operator or admin, it
  // permits stop, restart and reinstate. It requires TLS unless all nodes are loopback addresses.
  std::string token = {};
  // The timeout of each call except an ask, for all of its attempts together.
  Timespan timeout = std::chrono::seconds(10);
  // If a node cannot be connected to within this time, the next one is tried.
  Timespan connect_timeout = std::chrono::seconds(2);
};

// Calls the grains and actors of a cluster from a program that is not a member:
//
//   GOAKT_TRY(const auto client, goakt::Client::create({.nodes = {"127.0.0.1:50052"}}));
//   const goakt::GrainId cart("cart", "4711");
//   GOAKT_TRY(const auto items, client->ask<shop::Items>(cart, shop::Get(), 5s));
//
// A receiver is a grain or the name of a top-level actor, but not a Pid. Messages and replies must
// be protobuf messages. See docs/develop/plugins.md#calling-a-cluster-from-c.
//
// Thread-safe: create one client and share it. The functions that end in _async return immediately,
// and call `done` exactly once, on the client's thread. `done` must not block, throw or destroy the
// client.
//
// A call can fail with the errors of the same call on a node, and with these:
//
//   unreachable              no node can be connected to
//   connection_lost          the call may have had an effect
//   request_timeout          the call may have had an effect
//   permission_denied        the message is a control message, such as PoisonPill
//   method_call_not_allowed  a callback has made a blocking call
class GOAKT_API Client {
 public:
  // Gets the result of a call.
  template <class T>
  using Callback = std::function<void(Result<T>)>;

  // Creates a client, which does not connect yet. Errors: invalid_argument, invalid_timeout,
  // invalid_tls_configuration.
  [[nodiscard]] static Result<std::unique_ptr<Client>> create(const ClientOptions& options);
  // Open calls fail with request_canceled, possibly on this thread; they may have had an effect.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Sends a message, and blocks until a node has accepted it. Delivery is at most once. With a
  // typed address, this and the following functions compile only if its class handles the message.
  template <class M, Addressable To>
  Status tell(const To& to, M&& message) const {
    internal::check_receiver<To, M>();
    return tell_message(to, internal::to_message(std::forward<M>(message)));
  }

  // As tell(), without blocking.
  template <class M, Addressable To>
  void tell_async(const To& to, M&& message, Callback<void> done) const {
    internal::check_receiver<To, M>();
    begin_tell(to, internal::to_message(std::forward<M>(message)), std::move(done));
  }

  // Sends a message and blocks until the reply. The reply has the type R. With a typed address, R
  // defaults to the return type of the handler.
  template <class R = internal::AsListed, class M, Addressable To>
  Result<internal::ReplyFrom<To, M, R>> ask(const To& to, M&& message, Timespan timeout) const {
    using Reply = internal::ReplyFrom<To, M, R>;
    internal::check_receiver<To, M>();
    expect<Reply>();
    return internal::reply_as<Reply>(
        ask_message(to, internal::to_message(std::forward<M>(message)), timeout));
  }

  // As ask(), without blocking.
  template <class R = internal::AsListed, class M, Addressable To>
  void ask_async(const To& to, M&& message, Timespan timeout,
                 Callback<internal::ReplyFrom<To, M, R>> done) const {
    using Reply = internal::ReplyFrom<To, M, R>;
    internal::check_receiver<To, M>();
    expect<Reply>();
    begin_ask(to, internal::to_message(std::forward<M>(message)), timeout,
              [done = std::move(done)](Result<Message> reply) {
                done(internal::reply_as<Reply>(std::move(reply)));
              });
  }

  // Creates an actor as ActorSystem::spawn_on does, with the options of its kind, and returns its
  // address.
  Result<std::string> spawn(std::string_view name, std::string_view kind) const;
  // As spawn(), without blocking.
  void spawn_async(std::string_view name, std::string_view kind, Callback<std::string> done) const;

  // Returns true if a top-level actor of that name is running or suspended in the cluster. Blocks.
  Result<bool> exists(std::string_view name) const;
  // Returns the kinds that one of the nodes has registered, ordered by name. Blocks.
  Result<std::vector<std::string>> kinds() const;

  // Stops a top-level actor, and blocks until it has ended. This and the next two functions require
  // ClientOptions::token, and are audited. Errors: permission_denied, actor_not_found.
  Status stop(std::string_view name) const;
  // Restarts a top-level actor, and blocks until it has started again.
  Status restart(std::string_view name) const;
  // Lets a suspended top-level actor handle messages again. Has no effect on a running one.
  Status reinstate(std::string_view name) const;

 private:
  class Core;
  class Call;

  explicit Client(std::unique_ptr<Core> core);

  // A reply is decoded only if its type has been registered.
  template <class R>
  static void expect() {
    if constexpr (!std::same_as<R, Message>) static_cast<void>(message_type<R>());
  }

  Status tell_message(RefView to, Message message) const;
  Result<Message> ask_message(RefView to, Message message, std::chrono::nanoseconds timeout) const;
  void begin_tell(RefView to, Message message, Callback<void> done) const;
  void begin_ask(RefView to, Message message, std::chrono::nanoseconds timeout,
                 Callback<Message> done) const;

  std::unique_ptr<Core> core_;
};

}  // namespace goakt
