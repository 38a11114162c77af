#pragma once

#include "goakt/actor/grain.h"
#include "goakt/actor/handlers.h"
#include "goakt/actor/pid.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"
#include "goakt/message/envelope.h"

#include <chrono>
#include <concepts>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace goakt {

// The options of a Client.
struct ClientOptions {
  // The remoting ports of some goaktd nodes of one cluster, each as HOST:PORT.
  std::vector<std::string> nodes = {};
  // The authorities of the nodes, as in their setting tls.ca. If it is empty, TLS is not used. This
  // and the next two options are paths of PEM files, or PEM text.
  std::string tls_ca = {};
  // The client's certificate chain, from an authority in the nodes' setting tls.client-ca.
  std::string tls_cert = {};
  // The private key of that certificate.
  std::string tls_key = {};
  // The timeout of a tell or a spawn, for all of its attempts together.
  std::chrono::nanoseconds timeout = std::chrono::seconds(10);
  // If a node cannot be connected to within this time, the next one is tried.
  std::chrono::nanoseconds connect_timeout = std::chrono::seconds(2);
};

// Calls the actors and grains of a cluster from a program that is not a member (GoAkt's
// client.Client). Messages are protobuf messages. docs/applications/cpp-client.md has the
// guarantees.
//
// Thread-safe. The functions that end in _async return at once, and call `done` exactly once, on
// the client's thread. It must not block, throw or destroy the client.
//
// Errors: those of the same call on a node; unreachable if no node can be connected to;
// connection_lost and request_timeout, after which the call may have had an effect;
// permission_denied for control messages; method_call_not_allowed for a blocking call in a
// callback.
class GOAKT_API Client {
 public:
  // Gets the result of a call.
  template <class T>
  using Callback = std::function<void(Result<T>)>;

  // The name of a top-level actor, or the id of a grain.
  class Receiver {
   public:
    // The actor of that name.
    template <std::convertible_to<std::string_view> Name>
    Receiver(const Name& name) : actor_(name) {}

    // That grain.
    Receiver(const GrainId& grain) : grain_(grain) {}

   private:
    friend class Client;

    std::string actor_;
    std::optional<GrainId> grain_;
  };

  // Does not connect yet. Errors: invalid_argument, invalid_timeout, invalid_tls_configuration.
  [[nodiscard]] static Result<std::unique_ptr<Client>> create(const ClientOptions& options);
  // Open calls fail with system_shutting_down, possibly on this thread; they may have had an
  // effect.
  ~Client();
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;

  // Sends a message, and blocks until a node has accepted it. Delivery is at most once.
  template <class M>
  Status tell(const Receiver& to, M&& message) const {
    return tell_message(to, internal::to_message(std::forward<M>(message)));
  }

  // As above, but compiles only if A handles the message.
  template <class A, class M>
  Status tell(const GrainOf<A>& grain, M&& message) const {
    internal::check_listed<A, M>();
    return tell(Receiver(grain), std::forward<M>(message));
  }

  // As tell(), without blocking.
  template <class M>
  void tell_async(const Receiver& to, M&& message, Callback<void> done) const {
    begin_tell(to, internal::to_message(std::forward<M>(message)), std::move(done));
  }

  // As above, but compiles only if A handles the message.
  template <class A, class M>
  void tell_async(const GrainOf<A>& grain, M&& message, Callback<void> done) const {
    internal::check_listed<A, M>();
    tell_async(Receiver(grain), std::forward<M>(message), std::move(done));
  }

  // Sends a message and blocks until the reply.
  template <class R = Message, class M>
  Result<R> ask(const Receiver& to, M&& message, std::chrono::nanoseconds timeout) const {
    expect<R>();
    return internal::reply_as<R>(
        ask_message(to, internal::to_message(std::forward<M>(message)), timeout));
  }

  // As above, with the type of the reply that A lists.
  template <class A, class M>
  auto ask(const GrainOf<A>& grain, M&& message, std::chrono::nanoseconds timeout) const {
    internal::check_listed<A, M>();
    return ask<internal::TypedReply<A, M>>(Receiver(grain), std::forward<M>(message), timeout);
  }

  // As ask(), without blocking.
  template <class R = Message, class M>
  void ask_async(const Receiver& to, M&& message, std::chrono::nanoseconds timeout,
                 std::type_identity_t<Callback<R>> done) const {
    expect<R>();
    begin_ask(to, internal::to_message(std::forward<M>(message)), timeout,
              [done = std::move(done)](Result<Message> reply) {
                done(internal::reply_as<R>(std::move(reply)));
              });
  }

  // As above, with the type of the reply that A lists.
  template <class A, class M>
  void ask_async(const GrainOf<A>& grain, M&& message, std::chrono::nanoseconds timeout,
                 Callback<internal::TypedReply<A, M>> done) const {
    internal::check_listed<A, M>();
    ask_async<internal::TypedReply<A, M>>(Receiver(grain), std::forward<M>(message), timeout,
                                          std::move(done));
  }

  // Creates an actor as ActorSystem::spawn_on does, with the options of its kind, and returns its
  // address.
  Result<std::string> spawn(std::string_view name, std::string_view kind) const;
  // As spawn(), without blocking.
  void spawn_async(std::string_view name, std::string_view kind, Callback<std::string> done) const;

 private:
  class Core;
  class Call;

  explicit Client(std::unique_ptr<Core> core);

  // A reply is decoded only if its type has been registered.
  template <class R>
  static void expect() {
    if constexpr (!std::same_as<R, Message>) static_cast<void>(message_type<R>());
  }

  Status tell_message(const Receiver& to, Message message) const;
  Result<Message> ask_message(const Receiver& to, Message message,
                              std::chrono::nanoseconds timeout) const;
  void begin_tell(const Receiver& to, Message message, Callback<void> done) const;
  void begin_ask(const Receiver& to, Message message, std::chrono::nanoseconds timeout,
                 Callback<Message> done) const;

  std::unique_ptr<Core> core_;
};

}  // namespace goakt
