#include "goakt/cluster/names/io/name_resolver.h"

#include "goakt/actor/system.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/errors.h"
#include "goakt/base/names.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/call.h"
#include "goakt/remote/wire/member_requests.h"

#include <algorithm>
#include <utility>

namespace goakt::cluster {

namespace {

bool is_not_found(const Result<Receiver>& actor) {
  return !actor && actor.error().is(ErrorCode::actor_not_found);
}

}  // namespace

Error explain_store_error(Error error) {
  if (!error.is(ErrorCode::request_timeout) && !error.is(ErrorCode::unreachable)) return error;
  return Error(ErrorCode::cluster_quorum, "the actor registry does not respond: " + error.message())
      .with_hint(
          "goaktctl cluster check shows members that do not respond; with etcd, check that it runs "
          "at etcd.endpoints");
}

NameResolver::NameResolver(ActorSystem& system, std::shared_ptr<remote::Client> client,
                           std::shared_ptr<Registry> registry,
                           std::shared_ptr<OtherClusters> others)
    : runtime_(system),
      timers_(std::bind_front(&TaskScheduler::after, runtime_.tasks())),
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
    return fail(ErrorCode::invalid_argument, "invalid actor name in the address " + text);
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

void NameResolver::start(Search search, Found done) const {
  std::make_shared<coro::Strand>(runtime_.clock(), timers_.inlined())
      ->serve<Receiver>(std::move(done), [&] { return std::move(search); });
}

NameResolver::Search NameResolver::resolve(std::string name) const {
  coro::Strand& strand = coro::Strand::current();
  // An actor may be stopping here because another node has it or will get it.
  if (const Pid local = runtime_.actors().find({}, name); local && !local.is_stopping())
    co_return Receiver{.local = local};
  const TimePoint began = strand.now();
  if (const Receiver known = cached_at(registry_->cached(name), {}); known.remote) {
    const Address& address = known.remote->address;
    auto question =
        client_->call(wire::node_of(address), wire::HasActor{name}, kCacheConfirmationTimeout)
            .on(strand);
    const Result<bool> has_actor = co_await question;
    if (has_actor.value_or(true)) co_return known;
    forget(address);
  }
  for (;;) {
    auto lookup = strand.call<Address>(std::bind_front(&Registry::resolve, registry_, name));
    Result<Address> address = co_await lookup;
    Result<Receiver> actor =
        address ? actor_at(*address) : unexpected(explain_store_error(std::move(address).error()));
    const Duration waited = strand.now() - began;
    if (actor || !actor.error().is(ErrorCode::relocation_in_progress) || waited >= kRelocationWait)
      co_return std::move(actor);
    co_await strand.sleep(std::clamp(waited, kMinLookupInterval, kMaxLookupInterval));
  }
}

void NameResolver::forget(const Address& address) const {
  coro::Strand::current().output(
      [registry = registry_, address] { registry->run(&Lookup::forget, address); });
}

Result<Receiver> NameResolver::actor_at(const Address& address) const {
  const std::string_view name = address.name();
  const Pid starting = runtime_.actors().find_starting(name);
  auto actor = receiver_at(address);
  if (!is_not_found(actor)) return actor;
  forget(address);
  if (starting || runtime_.actors().find_moved(name))
    return fail(ErrorCode::relocation_in_progress);
  // It has stopped, but its name has not been released yet.
  return unexpected(errors::actor_not_found(name));
}

NameResolver::Search NameResolver::discover(std::string name) const {
  if (!others_) co_return co_await resolve(name);
  const std::optional<std::string> local = others_->local_name(name);
  if (!local) co_return co_await find_elsewhere(name);
  Result<Receiver> here = co_await resolve(*local);
  // After any other error, this cluster may have the actor.
  if (!is_not_found(here)) co_return std::move(here);
  Result<Receiver> elsewhere = co_await find_elsewhere(name);
  if (!is_not_found(elsewhere)) co_return std::move(elsewhere);
  // The search may have taken seconds. Messages that were sent after a spawn in this cluster wait
  // for its result, too.
  here = co_await resolve(*local);
  if (is_not_found(here)) co_return std::move(elsewhere);
  co_return std::move(here);
}

NameResolver::Search NameResolver::find_elsewhere(std::string name) const {
  auto search =
      coro::Strand::current().call<Address>(std::bind_front(&OtherClusters::find, others_, name));
  GOAKT_CO_TRY(const Address address, co_await search);
  co_return receiver_at(address);
}

Receiver NameResolver::cached_anywhere(const std::string& name, const Receiver& likely) const {
  if (!others_) return cached(name, likely);
  if (const auto local = others_->local_name(name))
    if (Receiver actor = cached(*local, likely)) return actor;
  return cached_at(others_->cached(name), likely);
}

Receiver NameResolver::cached(const std::string& name, const Receiver& likely) const {
  if (const Pid local = runtime_.actors().find({}, name)) return {.local = local};
  CachedActor known = registry_->cache()->find(name);
  if (!known.is_confirmed) return {};
  if (known.actor->route) return {.remote = std::move(known.actor)};
  return cached_at(known.actor->address, likely);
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

}  // namespace goakt::cluster
