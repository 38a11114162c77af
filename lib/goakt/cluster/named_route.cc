#include "goakt/cluster/named_route.h"

#include "goakt/actor/system.h"
#include "goakt/base/errors.h"
#include "goakt/cluster/names/actor_locator.h"
#include "goakt/remoting/client.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

namespace {

// The longest interval at which an actor that is being relocated is looked up.
constexpr std::chrono::milliseconds kRetryInterval(100);
// Messages that were sent longer ago are assumed to have arrived.
constexpr std::chrono::milliseconds kMaxTravelTime(20'000);

bool is_not_found(const Result<Pid>& actor) {
  return !actor && actor.error().is(ErrorCode::actor_not_found);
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

void NameResolver::resolve(const std::string& name, std::function<void(Result<Pid>)> done) const {
  // An actor may be stopping here because another node has it or will get it.
  if (const Pid local = runtime_.find({}, name); local && !local.is_stopping()) return done(local);
  resolve_until(runtime_.clock().now() + kRelocationTimeout, name, std::move(done));
}

void NameResolver::resolve_until(TimePoint limit, const std::string& name,
                                 std::function<void(Result<Pid>)> done) const {
  registry_->resolve(name, [self = shared_from_this(), limit, name,
                            done = std::move(done)](Result<Address> address) mutable {
    auto actor = address ? self->actor_at(*address)
                         : unexpected(explain_store_error(std::move(address).error()));
    const TimePoint now = self->runtime_.clock().now();
    if (actor || !actor.error().is(ErrorCode::relocation_in_progress) || now >= limit)
      return done(std::move(actor));
    const Duration waited = kRelocationTimeout - (limit - now);
    self->runtime_.at(
        now + std::clamp<Duration>(waited, kRetryInterval / 50, kRetryInterval),
        [self, limit, name, done = std::move(done)] { self->resolve_until(limit, name, done); });
  });
}

Result<Pid> NameResolver::actor_at(const Address& address) const {
  const std::string_view name = address.name();
  const Pid starting = runtime_.find_starting(name);
  auto pid = client_->pid_of(address);
  if (pid || !pid.error().is(ErrorCode::address_not_found)) return pid;
  registry_->forget(address);
  if (starting || runtime_.find_moved(name)) return fail(ErrorCode::relocation_in_progress);
  // It has stopped, but its name has not been released yet.
  return unexpected(errors::actor_not_found(name));
}

void NameResolver::discover(const std::string& name, std::function<void(Result<Pid>)> done) const {
  if (!others_) return resolve(name, std::move(done));
  const auto local = others_->local_name(name);
  if (!local) return find_elsewhere(name, std::move(done));
  resolve(*local, [self = shared_from_this(), name, local = *local,
                   done = std::move(done)](Result<Pid> pid) {
    // After any other error, this cluster may have the actor.
    if (!is_not_found(pid)) return done(std::move(pid));
    self->find_elsewhere(name, [self, local, done](Result<Pid> elsewhere) {
      if (!is_not_found(elsewhere)) return done(std::move(elsewhere));
      // The search may have taken seconds. Messages that were sent after a spawn in this cluster
      // wait for its result, too.
      self->resolve(local, [done, error = std::make_shared<Error>(std::move(elsewhere).error())](
                               Result<Pid> here) {
        done(is_not_found(here) ? unexpected(error->clone()) : std::move(here));
      });
    });
  });
}

void NameResolver::find_elsewhere(const std::string& name,
                                  std::function<void(Result<Pid>)> done) const {
  others_->find(name, [self = shared_from_this(), done = std::move(done)](Result<Address> address) {
    if (!address) return done(unexpected(std::move(address).error()));
    done(self->client_->pid_of(*address));
  });
}

Pid NameResolver::cached_anywhere(const std::string& name) const {
  if (!others_) return cached(name);
  if (const auto local = others_->local_name(name))
    if (const Pid pid = cached(*local)) return pid;
  const auto address = others_->cached(name);
  return address ? client_->pid_of(*address).value_or(Pid()) : Pid();
}

Pid NameResolver::cached(const std::string& name) const {
  if (const Pid local = runtime_.find({}, name)) return local;
  const auto address = registry_->cached(name);
  return address ? client_->pid_of(*address).value_or(Pid()) : Pid();
}

bool NameResolver::can_forward(const Pid& former) const {
  if (former.is_local()) return true;
  const auto address = Address::parse(former.path());
  return address && registry_->is_member(address->host_port());
}

// -- NamedRoute

Result<std::shared_ptr<NamedRoute>> NamedRoute::create(std::shared_ptr<NameResolver> resolver,
                                                       std::string_view name) {
  const RemoteAccess& runtime = resolver->runtime();
  // An address cannot contain the datacenter of NAME@DATACENTER as it is.
  std::string text = runtime.prefix().append(name);
  if (const auto at = name.find('@'); at != std::string_view::npos)
    text.replace(text.size() - name.size() + at, 1, "%40");
  GOAKT_TRY(Address address, Address::parse(text));
  auto route = std::make_shared<NamedRoute>(std::move(resolver), std::string(name));
  GOAKT_TRY(route->handle_, runtime.make_pid(std::move(address), route));
  const Pid local = runtime.find({}, name);
  route->follow(local ? local : runtime.find_moved(name));
  return route;
}

std::shared_ptr<NamedRoute> NamedRoute::of_forwarder(std::shared_ptr<NameResolver> resolver,
                                                     const Pid& actor,
                                                     std::shared_ptr<ActorLocator> locator) {
  auto route = std::make_shared<NamedRoute>(std::move(resolver), std::string(actor.name()));
  route->handle_ = actor;
  route->locator_ = std::move(locator);
  return route;
}

void NamedRoute::follow(const Pid& actor) {
  MutexLock lock(mutex_);
  // Otherwise the flush through the earlier node reaches this actor, too.
  if (!could_overtake(actor)) note_receiver(actor);
}

bool NamedRoute::could_overtake(const Pid& actor) const {
  if (actor == last_receiver_ || !last_receiver_.is_running()) return false;
  // The former node may hold the messages of a forwarder for much longer.
  return locator_ ||
         resolver_->runtime().clock().coarse_ms() - last_sent_ms_ < kMaxTravelTime.count();
}

void NamedRoute::note_receiver(const Pid& actor) {
  last_receiver_ = actor;
  last_sent_ms_ = resolver_->runtime().clock().coarse_ms();
}

Status NamedRoute::deliver(const Address&, Envelope* envelope) {
  return send(Message(envelope), false);
}

Status NamedRoute::deliver_held(const Address&, Envelope* envelope) {
  return send(Message(envelope), true);
}

void NamedRoute::reject_waiting(const Error& why) {
  MutexLock lock(mutex_);
  std::vector<Message> messages = std::exchange(waiting_, {});
  lock.unlock();
  for (Message& message : messages) resolver_->runtime().reject(handle_, std::move(message), why);
}

void NamedRoute::set_resolving(bool is_resolving) {
  is_resolving_ = is_resolving;
  if (locator_) resolver_->on_holding(is_resolving);
}

Status NamedRoute::send(Message message, bool was_held) {
  {
    MutexLock lock(mutex_);
    if (const Pid actor = ready_receiver()) {
      note_receiver(actor);
      ++sending_;
      lock.unlock();  // a full mailbox may block
      if (was_held)
        resolver_->runtime().forward_held(actor, std::move(message));
      else
        resolver_->runtime().forward(actor, std::move(message));
      --sending_;
      return {};
    }
    if (!was_held && waiting_.size() >= kMaxWaiting) return fail(ErrorCode::mailbox_full);
    waiting_.push_back(std::move(message));
    if (is_resolving_) return {};
    set_resolving(true);
  }
  resolve();
  return {};
}

void NamedRoute::find(std::function<void(Result<Pid>)> done) const {
  if (locator_) return resolver_->resolve(name_, std::move(done));
  resolver_->discover(name_, std::move(done));
}

Pid NamedRoute::cached() const {
  return locator_ ? resolver_->cached(name_) : resolver_->cached_anywhere(name_);
}

Pid NamedRoute::ready_receiver() const {
  const Pid actor = is_resolving_ ? Pid() : cached();
  if (!actor || could_overtake(actor)) return {};
  if (!locator_ || actor.is_local()) return actor;
  return actor == last_receiver_ && locator_->is_confirmed() ? actor : Pid();
}

void NamedRoute::resolve() {
  if (locator_) return locate();
  const auto is_starting = [this] { return bool(resolver_->runtime().find_starting(name_)); };
  // The start may fail just before the lookup gives up.
  find([self = shared_from_this(), is_starting,
        was_starting = is_starting()](const Result<Pid>& actor) {
    if (!actor && (was_starting || is_starting())) return self->resolve_later(kRetryInterval / 10);
    self->on_resolved(actor);
  });
}

void NamedRoute::locate() {
  locator_->locate([self = shared_from_this()](Result<Address> address) {
    if (!address) return self->on_resolved(unexpected(std::move(address).error()));
    const Result<Pid> actor = self->resolver_->client().pid_of(*address);
    if (actor || !actor.error().is(ErrorCode::address_not_found)) return self->on_resolved(actor);
    // The actor was on this node, and has just left it.
    self->locator_->forget_confirmation();
    self->locate();
  });
}

void NamedRoute::resolve_later(Duration delay) {
  const RemoteAccess& runtime = resolver_->runtime();
  runtime.at(runtime.clock().now() + delay, [self = shared_from_this()] { self->resolve(); });
}

void NamedRoute::on_resolved(const Result<Pid>& actor) {
  // A flush must follow the messages that other threads are sending.
  if (sending_ != 0) return resolve_later(kRetryInterval / 50);
  Pid former;
  if (actor) {
    MutexLock lock(mutex_);
    if (could_overtake(*actor)) former = std::exchange(last_receiver_, Pid());
  }
  if (!former || !resolver_->can_forward(former)) return send_waiting(actor);
  // The name is resolved again afterwards, because the move may have failed.
  resolver_->runtime().command(former, RemoteCommand::flush, NameResolver::kRelocationTimeout,
                               [self = shared_from_this()](const Status&) { self->resolve(); });
}

void NamedRoute::send_waiting(const Result<Pid>& actor) {
  const RemoteAccess& runtime = resolver_->runtime();
  std::vector<std::function<void()>> flushes;
  for (;;) {
    std::vector<Message> messages;
    {
      MutexLock lock(mutex_);
      // Only now, because later messages must not overtake those that have just been sent.
      if (waiting_.empty()) {
        if (actor) note_receiver(*actor);
        set_resolving(false);
        flushes.swap(flushes_);
        break;
      }
      messages.swap(waiting_);
    }
    for (Message& message : messages) {
      if (actor)
        runtime.forward_held(*actor, std::move(message));
      else
        runtime.reject(handle_, std::move(message), actor.error());
    }
  }
  for (const auto& next : flushes) next();
}

void NamedRoute::flush(Duration timeout, std::function<void(Status)> done) {
  MutexLock lock(mutex_);
  if (is_resolving_) return flushes_.push_back([this, timeout, done] { flush(timeout, done); });
  const Pid receiver = last_receiver_;
  lock.unlock();
  if (!receiver) return done({});
  resolver_->runtime().command(receiver, RemoteCommand::flush, timeout,
                               [locator = locator_, done = std::move(done)](Status flushed) {
                                 if (locator && !flushed) locator->forget_confirmation();
                                 done(std::move(flushed));
                               });
}

void NamedRoute::watch(const Address&, const Pid& watcher) {
  find([self = shared_from_this(), watcher](const Result<Pid>& actor) {
    if (actor) self->resolver_->runtime().watch(*actor, watcher);
  });
}

void NamedRoute::unwatch(const Address&, const Pid& watcher) {
  if (const Pid actor = cached()) resolver_->runtime().unwatch(actor, watcher);
}

void NamedRoute::command(const Address&, RemoteCommand command, Duration timeout,
                         std::function<void(Status)> done) {
  if (command == RemoteCommand::flush) return flush(timeout, std::move(done));
  find([self = shared_from_this(), command, timeout,
        done = std::move(done)](Result<Pid> actor) mutable {
    if (actor)
      self->resolver_->runtime().command(*actor, command, timeout, std::move(done));
    else if (done)
      done(unexpected(std::move(actor).error()));
  });
}

}  // namespace goakt::cluster
