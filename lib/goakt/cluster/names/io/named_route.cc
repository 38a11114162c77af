#include "goakt/cluster/names/io/named_route.h"

#include "goakt/actor/ports/move.h"
#include "goakt/cluster/names/actor_locator.h"

#include <utility>

namespace goakt::cluster {

namespace {

// As RemoteAccess::forward.
void forward_to(const RemoteAccess& runtime, const Receiver& actor, Message message,
                bool was_held) {
  if (actor.remote) return runtime.forward(*actor.remote, std::move(message), was_held);
  runtime.forward(actor.local, std::move(message), was_held);
}

// As RemoteHandles::command.
void send_command(const RemoteAccess& runtime, const Receiver& actor, RemoteCommand command,
                  Duration timeout, std::function<void(Status)> done) {
  if (!actor.remote)
    return runtime.handles().command(actor.local, command, timeout, std::move(done));
  actor.remote->route->command(actor.remote->address, command, timeout, std::move(done));
}

}  // namespace

Result<std::shared_ptr<NamedRoute>> NamedRoute::create(std::shared_ptr<NameResolver> resolver,
                                                       std::string_view name) {
  const RemoteAccess& runtime = resolver->runtime();
  GOAKT_TRY(const Address address, resolver->address_of(name));
  auto route =
      std::make_shared<NamedRoute>(std::move(resolver), ActorName(name), address.text(), nullptr);
  route->follow({.local = runtime.actors().find(name)});
  return route;
}

std::shared_ptr<NamedRoute> NamedRoute::of_forwarder(std::shared_ptr<NameResolver> resolver,
                                                     std::string_view path,
                                                     std::shared_ptr<ActorLocator> locator) {
  std::string address = resolver->runtime().prefix().append(path);
  return std::make_shared<NamedRoute>(std::move(resolver), ActorName(path), std::move(address),
                                      std::move(locator));
}

Status NamedRoute::deliver(const Address&, Envelope* envelope) {
  Message message(envelope);
  return send(message, IfRefused::returned);
}

Status NamedRoute::pass_on(const Address&, Envelope* envelope, GrainSource) {
  Message message(envelope);
  return send(message, IfRefused::was_held);
}

void NamedRoute::reject_waiting(const Error& why) {
  reject_all(take_waiting(), why);
}

void NamedRoute::reject(Message message, const Error& why) {
  resolver_->runtime().reject(path_, std::move(message), why);
}

Status NamedRoute::forward(const Receiver& actor, Message message, IfRefused refusal) {
  const RemoteAccess& runtime = resolver_->runtime();
  const bool is_ask = RemoteAccess::is_ask(*message.get());
  if (actor.local && actor.local.is_local() && is_moving(actor.local))
    note_moving_receiver(message, actor.local);
  if (refusal == IfRefused::returned && !is_ask) {
    if (actor.is_local()) return runtime.try_forward(actor.local, std::move(message));
    return actor.remote->route->deliver(actor.remote->address, message.release());
  }
  // The receiver of a forwarder has confirmed that it has the actor.
  if (!actor.remote || is_of_forwarder() || !is_ask) {
    forward_to(runtime, actor, std::move(message), refusal == IfRefused::was_held);
    return {};
  }
  const auto& [address, route] = *actor.remote;
  const auto self = std::static_pointer_cast<NamedRoute>(shared_from_this());
  const Status sent = route->deliver_or_return(
      address, message, [self](const Address&, Message ask) { self->ask_again(std::move(ask)); });
  if (!sent) runtime.reject(address.text(), std::move(message), sent.error());
  return {};
}

NamedRoute::Hold NamedRoute::hold_sender_of(const Message& message) {
  return hold_sender(resolver_->runtime().system(), message);
}

// Remoting has dropped the cached address. Asks have no order, so this one need not join the queue.
void NamedRoute::ask_again(Message ask) {
  resolver_->start(
      search_for(NameResolver::Proof::top_level),
      resolver_->runtime().tasks().posted<Receiver>(
          [resolver = resolver_, path = path_,
           held = std::make_shared<Message>(std::move(ask))](const Result<Receiver>& actor) {
            if (actor) return forward_to(resolver->runtime(), *actor, std::move(*held), true);
            resolver->runtime().reject(path, std::move(*held), actor.error());
          }));
}

// Messages for a descendant that does not exist become dead letters on the node of its tree.
NameResolver::Search NamedRoute::find() const {
  return search_for(NameResolver::Proof::top_level);
}

NameResolver::Search NamedRoute::search_for(NameResolver::Proof proof) const {
  const bool is_in_cluster = is_of_forwarder() && !forwards_to_other_cluster();
  return is_in_cluster ? resolver_->resolve(name_, proof) : resolver_->discover(name_, proof);
}

Receiver NamedRoute::cached(const Receiver& likely) const {
  if (!is_of_forwarder()) return resolver_->cached_anywhere(name_, likely);
  Receiver actor = resolver_->cached(name_, likely);
  // The registry does not know an actor of another cluster, so only its confirmation counts.
  return !actor && likely.remote && forwards_to_other_cluster() ? likely : actor;
}

Result<Receiver> NamedRoute::receiver_at(const Address& address) const {
  Result<Receiver> top = resolver_->receiver_at(address);
  if (top) return resolver_->descendant_of(*top, name_);
  if (top.error().is(ErrorCode::actor_not_found)) return fail(ErrorCode::relocation_in_progress);
  return top;
}

bool NamedRoute::is_starting_here() const {
  return bool(resolver_->runtime().actors().find_starting(name_.top));
}

bool NamedRoute::has_stopped(const Receiver& actor) const {
  return actor.is_local() && !actor.local.is_running();
}

bool NamedRoute::can_forward(const Receiver& former) const {
  if (former.is_local()) return true;
  const NodeAddress node = NodeAddress::of(former.remote->address);
  const auto& others = resolver_->others();
  return resolver_->registry().is_member(node) || (others && others->has_node(node.text()));
}

void NamedRoute::send_flush(const Receiver& actor, Duration timeout, Callback<void> done) {
  send_command(resolver_->runtime(), actor, RemoteCommand::flush, timeout, std::move(done));
}

void NamedRoute::watch(const Address&, const Pid& watcher, std::function<void(Status)> done) {
  resolver_->start(search_for(NameResolver::Proof::actor),
                   [resolver = resolver_, watcher, done = std::move(done)](Result<Receiver> actor) {
                     if (!actor) return done(unexpected(std::move(actor).error()));
                     if (const auto& remote = actor->remote)
                       return remote->route->watch(remote->address, watcher, done);
                     resolver->runtime().handles().watch(actor->local, watcher);
                     done({});
                   });
}

void NamedRoute::unwatch(const Address&, const Pid& watcher) {
  const Receiver actor = cached({});
  if (actor.remote) actor.remote->route->unwatch(actor.remote->address, watcher);
  if (actor.local) resolver_->runtime().handles().unwatch(actor.local, watcher);
}

void NamedRoute::command(const Address&, RemoteCommand command, Duration timeout,
                         std::function<void(Status)> done) {
  if (command == RemoteCommand::flush) return flush(timeout, std::move(done));
  resolver_->start(find(), [resolver = resolver_, command, timeout,
                            done = std::move(done)](Result<Receiver> actor) mutable {
    // The address may be outdated, so its node could deny an actor that has moved.
    if (actor && command == RemoteCommand::probe)
      done({});
    else if (actor)
      send_command(resolver->runtime(), *actor, command, timeout, std::move(done));
    else if (done)
      done(unexpected(std::move(actor).error()));
  });
}

}  // namespace goakt::cluster
