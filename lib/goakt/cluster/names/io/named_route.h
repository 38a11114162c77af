#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/base/async/task.h"
#include "goakt/base/clock.h"
#include "goakt/base/result.h"
#include "goakt/cluster/names/io/name_resolver.h"
#include "goakt/cluster/names/ordered_route.h"

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::cluster {

// Delivers messages in order to whichever actor currently has a given name or path. The base class
// OrderedRoute keeps the order, and this class connects it to the actor system and to remoting. If
// an ask finds no actor at a cached address, the ask is sent once more, to the actor's current
// address.
class NamedRoute final : public RemoteRoute, public OrderedRoute<Message, Receiver> {
 public:
  // Error: invalid_argument if no actor can have that name.
  [[nodiscard]] static Result<std::shared_ptr<NamedRoute>> create(
      std::shared_ptr<NameResolver> resolver, std::string_view name);

  // Returns the route for the messages of the actor with that path, which has moved from this node,
  // or has failed to move here. The locator searches for its top-level actor.
  static std::shared_ptr<NamedRoute> of_forwarder(std::shared_ptr<NameResolver> resolver,
                                                  std::string_view path,
                                                  std::shared_ptr<ActorLocator> locator);

  NamedRoute(std::shared_ptr<NameResolver> resolver, ActorName name, std::string path,
             std::shared_ptr<ActorLocator> locator)
      : OrderedRoute(resolver->runtime().clock(), std::move(locator)),
        resolver_(std::move(resolver)),
        name_(std::move(name)),
        path_(std::move(path)) {}

  Status deliver(const Address& to, Envelope* message) override;
  Status pass_on(const Address& to, Envelope* message, GrainSource source) override;
  void reject_waiting(const Error& why) override;
  void watch(const Address& actor, const Pid& watcher, std::function<void(Status)> done) override;
  void unwatch(const Address& actor, const Pid& watcher) override;
  void command(const Address& actor, RemoteCommand command, Duration timeout,
               std::function<void(Status)> done) override;

 private:
  // The route of a forwarder searches other clusters only if its actor has moved to one.
  Receiver cached(const Receiver& likely) const override;
  NameResolver::Search find() const override;
  Result<Receiver> receiver_at(const Address& address) const override;
  bool is_starting_here() const override;
  bool has_stopped(const Receiver& actor) const override;
  Status forward(const Receiver& actor, Message message, IfRefused refusal) override;
  void reject(Message message, const Error& why) override;
  void send_flush(const Receiver& actor, Duration timeout, Callback<void> done) override;
  bool can_forward(const Receiver& former) const override;

  Executor timers() const override { return resolver_->timers(); }

  void post(std::function<void()> task) override {
    resolver_->runtime().tasks().post(std::move(task));
  }

  Hold hold_sender_of(const Message& message) override;

  void on_held(std::int64_t change) override { resolver_->held(is_of_forwarder()) += change; }

  NameResolver::Search search_for(NameResolver::Proof proof) const;
  void ask_again(Message ask);

  const std::shared_ptr<NameResolver> resolver_;
  const ActorName name_;
  // The receiver in dead letters.
  const std::string path_;
};

}  // namespace goakt::cluster
