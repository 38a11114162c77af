#include "goakt/cluster/names/io/named_route.h"

#include "goakt/actor/system.h"
#include "goakt/base/errors.h"
#include "goakt/base/names.h"
#include "goakt/cluster/names/actor_locator.h"
#include "goakt/cluster/timing.h"
#include "goakt/remoting/client.h"
#include "goakt/wire/member_requests.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

namespace {

bool is_not_found(const Result<Receiver>& actor) {
  return !actor && actor.error().is(ErrorCode::actor_not_found);
}

// As RemoteAccess::forward.
void forward_to(const RemoteAccess& runtime, const Receiver& actor, Message message,
                bool was_held) {
  if (actor.remote) return runtime.forward(*actor.remote, std::move(message), was_held);
  runtime.forward(actor.local, std::move(message), was_held);
}

// As RemoteAccess::command.
void send_command(const RemoteAccess& runtime, const Receiver& actor, RemoteCommand command,
                  Duration timeout, std::function<void(Status)> done) {
  if (!actor.remote) return runtime.command(actor.local, command, timeout, std::move(done));
  actor.remote->route->command(actor.remote->address, command, timeout, std::move(done));
}

}  // namespace

Error explain_store_error(Error error) {
  if (!error.is(ErrorCode::request_timeout) && !error.is(ErrorCode::unreachable)) return error;
  return Error(ErrorCode::cluster_quorum,
               "the store of the cluster's names does not respond: " + error.message())
      .with_hint(
          "goaktctl cluster check shows members that do not respond; with etcd, check that it runs "
          "at cluster.etcd.endpoints");
}

// -- NameResolver

NameResolver::NameResolver(ActorSystem& system, std::shared_ptr<remoting::Client> client,
                           std::shared_ptr<Registry> registry,
                           std::shared_ptr<OtherClusters> others)
    : runtime_(system),
      client_(std::move(client)),
      registry_(std::move(registry)),
      others_(std::move(others)) {}

Result<Address> NameResolver::address_of(std::string_view name) const {
  // An address cannot contain the datacenter of NAME@DATACENTER as it is.
  std::string text = runtime_.prefix().append(name);
  if (const auto at = name.find('@'); at != std::string_view::npos)
    text.replace(text.size() - name.size() + at, 1, "%40");
  GOAKT_TRY(Address address, Address::parse(text));
  if (address.name().empty() || address.name().size() > names::kMaxLength)
    return fail(ErrorCode::invalid_argument, "no actor can be called " + text);
  return address;
}

Result<Receiver> NameResolver::receiver_at(const Address& address) const {
  if (address.text().starts_with(runtime_.prefix())) {
    GOAKT_TRY(const Pid local, client_->pid_of(address));
    return Receiver{.local = local};
  }
  GOAKT_TRY(RemoteActor remote, client_->remote_actor(address));
  return Receiver{.remote = std::make_shared<const RemoteActor>(std::move(remote))};
}

Result<Pid> NameResolver::pid_of(const Receiver& actor) const {
  if (!actor.remote) return actor.local;
  return client_->pid_of(actor.remote->address);
}

void NameResolver::resolve(const std::string& name, Found done) const {
  // An actor may be stopping here because another node has it or will get it.
  if (const Pid local = runtime_.find({}, name); local && !local.is_stopping())
    return done(Receiver{.local = local});
  const TimePoint limit = runtime_.clock().now() + kRelocationWait;
  const Receiver known = cached_at(registry_->cached(name), {});
  if (!known.remote) return resolve_until(limit, name, std::move(done));
  client_
      ->call(wire::node_of(known.remote->address), wire::HasActor{name}, kCacheConfirmationTimeout)
      .then([self = shared_from_this(), limit, name, known,
             done = std::move(done)](const Result<bool>& has_actor) {
        if (has_actor.value_or(true)) return done(known);
        self->registry_->run(&Lookup::forget, known.remote->address);
        self->resolve_until(limit, name, done);
      });
}

void NameResolver::resolve_until(TimePoint limit, const std::string& name, Found done) const {
  registry_->resolve(name, [self = shared_from_this(), limit, name,
                            done = std::move(done)](Result<Address> address) mutable {
    auto actor = address ? self->actor_at(*address)
                         : unexpected(explain_store_error(std::move(address).error()));
    const TimePoint now = self->runtime_.clock().now();
    if (actor || !actor.error().is(ErrorCode::relocation_in_progress) || now >= limit)
      return done(std::move(actor));
    const Duration waited = kRelocationWait - (limit - now);
    self->runtime_.at(
        now + std::clamp<Duration>(waited, kMinLookupInterval, kMaxLookupInterval),
        [self, limit, name, done = std::move(done)] { self->resolve_until(limit, name, done); });
  });
}

Result<Receiver> NameResolver::actor_at(const Address& address) const {
  const std::string_view name = address.name();
  const Pid starting = runtime_.find_starting(name);
  auto actor = receiver_at(address);
  if (!is_not_found(actor)) return actor;
  registry_->run(&Lookup::forget, address);
  if (starting || runtime_.find_moved(name)) return fail(ErrorCode::relocation_in_progress);
  // It has stopped, but its name has not been released yet.
  return unexpected(errors::actor_not_found(name));
}

void NameResolver::discover(const std::string& name, Found done) const {
  if (!others_) return resolve(name, std::move(done));
  const auto local = others_->local_name(name);
  if (!local) return find_elsewhere(name, std::move(done));
  resolve(*local, [self = shared_from_this(), name, local = *local,
                   done = std::move(done)](Result<Receiver> actor) {
    // After any other error, this cluster may have the actor.
    if (!is_not_found(actor)) return done(std::move(actor));
    self->find_elsewhere(name, [self, local, done](Result<Receiver> elsewhere) {
      if (!is_not_found(elsewhere)) return done(std::move(elsewhere));
      // The search may have taken seconds. Messages that were sent after a spawn in this cluster
      // wait for its result, too.
      self->resolve(local, [done, error = std::make_shared<Error>(std::move(elsewhere).error())](
                               Result<Receiver> here) {
        done(is_not_found(here) ? unexpected(error->clone()) : std::move(here));
      });
    });
  });
}

void NameResolver::find_elsewhere(const std::string& name, Found done) const {
  others_->find(name, [self = shared_from_this(), done = std::move(done)](Result<Address> address) {
    if (!address) return done(unexpected(std::move(address).error()));
    done(self->receiver_at(*address));
  });
}

Receiver NameResolver::cached_anywhere(const std::string& name, const Receiver& likely) const {
  if (!others_) return cached(name, likely);
  if (const auto local = others_->local_name(name))
    if (Receiver actor = cached(*local, likely)) return actor;
  return cached_at(others_->cached(name), likely);
}

Receiver NameResolver::cached(const std::string& name, const Receiver& likely) const {
  if (const Pid local = runtime_.find({}, name)) return {.local = local};
  return cached_at(registry_->cached(name), likely);
}

Receiver NameResolver::cached_at(const std::optional<Address>& address,
                                 const Receiver& likely) const {
  if (!address) return {};
  if (likely.remote && likely.remote->address.text() == address->text()) return likely;
  return receiver_at(*address).value_or(Receiver());
}

Pid NameResolver::cached_pid(const std::string& name) const {
  const auto address = registry_->cached(name);
  return address ? client_->pid_of(*address).value_or(Pid()) : Pid();
}

// -- NamedRoute

Result<std::shared_ptr<NamedRoute>> NamedRoute::create(std::shared_ptr<NameResolver> resolver,
                                                       std::string_view name) {
  const RemoteAccess& runtime = resolver->runtime();
  GOAKT_TRY(const Address address, resolver->address_of(name));
  auto route =
      std::make_shared<NamedRoute>(std::move(resolver), std::string(name), address.text(), nullptr);
  route->follow({.local = runtime.find({}, name)});
  return route;
}

std::shared_ptr<NamedRoute> NamedRoute::of_forwarder(std::shared_ptr<NameResolver> resolver,
                                                     const Pid& actor,
                                                     std::shared_ptr<ActorLocator> locator) {
  return std::make_shared<NamedRoute>(std::move(resolver), std::string(actor.name()), actor.path(),
                                      std::move(locator));
}

Status NamedRoute::deliver(const Address&, Envelope* envelope) {
  Message message(envelope);
  return send(message, false);
}

Status NamedRoute::deliver_held(const Address&, Envelope* envelope) {
  Message message(envelope);
  return send(message, true);
}

void NamedRoute::reject_waiting(const Error& why) {
  for (Message& message : take_waiting()) reject(std::move(message), why);
}

void NamedRoute::reject(Message message, const Error& why) {
  resolver_->runtime().reject(path_, std::move(message), why);
}

void NamedRoute::forward(const Receiver& actor, Message message, bool was_held) {
  const RemoteAccess& runtime = resolver_->runtime();
  // The receiver of a forwarder has confirmed that it has the actor.
  if (!actor.remote || is_of_forwarder() || !RemoteAccess::is_ask(*message.get()))
    return forward_to(runtime, actor, std::move(message), was_held);
  const auto& [address, route] = *actor.remote;
  const auto self = std::static_pointer_cast<NamedRoute>(shared_from_this());
  const Status sent =
      route->deliver_or_return(address, message, std::bind_front(&NamedRoute::ask_again, self));
  if (!sent) runtime.reject(address.text(), std::move(message), sent.error());
}

// Remoting has dropped the cached address. Asks have no order, so this one need not join the queue.
void NamedRoute::ask_again(Message ask) {
  find(resolver_->runtime().posted<Receiver>(
      [resolver = resolver_, path = path_,
       held = std::make_shared<Message>(std::move(ask))](const Result<Receiver>& actor) {
        if (actor) return forward_to(resolver->runtime(), *actor, std::move(*held), true);
        resolver->runtime().reject(path, std::move(*held), actor.error());
      }));
}

void NamedRoute::find(Callback<Receiver> done) const {
  if (is_of_forwarder()) return resolver_->resolve(name_, std::move(done));
  resolver_->discover(name_, std::move(done));
}

Receiver NamedRoute::cached(const Receiver& likely) const {
  return is_of_forwarder() ? resolver_->cached(name_, likely)
                           : resolver_->cached_anywhere(name_, likely);
}

Result<Receiver> NamedRoute::receiver_at(const Address& address) const {
  return resolver_->receiver_at(address);
}

bool NamedRoute::is_starting_here() const {
  return bool(resolver_->runtime().find_starting(name_));
}

bool NamedRoute::has_stopped(const Receiver& actor) const {
  return actor.is_local() && !actor.local.is_running();
}

bool NamedRoute::can_forward(const Receiver& former) const {
  return former.is_local() ||
         resolver_->registry().is_member(NodeAddress::of(former.remote->address));
}

void NamedRoute::send_flush(const Receiver& actor, Duration timeout, Callback<void> done) {
  send_command(resolver_->runtime(), actor, RemoteCommand::flush, timeout, std::move(done));
}

void NamedRoute::after(Duration delay, std::function<void()> task) {
  const RemoteAccess& runtime = resolver_->runtime();
  runtime.at(runtime.clock().now() + delay, std::move(task));
}

void NamedRoute::watch(const Address&, const Pid& watcher, std::function<void(Status)> done) {
  find([resolver = resolver_, watcher, done = std::move(done)](Result<Receiver> actor) {
    if (!actor) return done(unexpected(std::move(actor).error()));
    if (const auto& remote = actor->remote)
      return remote->route->watch(remote->address, watcher, done);
    resolver->runtime().watch(actor->local, watcher);
    done({});
  });
}

void NamedRoute::unwatch(const Address&, const Pid& watcher) {
  const Receiver actor = cached({});
  if (actor.remote) actor.remote->route->unwatch(actor.remote->address, watcher);
  if (actor.local) resolver_->runtime().unwatch(actor.local, watcher);
}

void NamedRoute::command(const Address&, RemoteCommand command, Duration timeout,
                         std::function<void(Status)> done) {
  if (command == RemoteCommand::flush) return flush(timeout, std::move(done));
  find([resolver = resolver_, command, timeout,
        done = std::move(done)](Result<Receiver> actor) mutable {
    if (actor)
      send_command(resolver->runtime(), *actor, command, timeout, std::move(done));
    else if (done)
      done(unexpected(std::move(actor).error()));
  });
}

}  // namespace goakt::cluster
