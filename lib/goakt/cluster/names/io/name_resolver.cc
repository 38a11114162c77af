#include "goakt/cluster/names/io/name_resolver.h"

#include "goakt/actor/lookup.h"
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

ActorName::ActorName(std::string_view text) : top(top_level_path(text)) {
  if (top.size() == text.size()) return;
  const std::size_t at = text.find('@');
  path = text.substr(0, at);
  // The datacenter may follow the top-level actor or the whole path.
  if (at < top.size())
    path.append(text.substr(top.size()));
  else if (at != std::string_view::npos)
    top.append(text.substr(at));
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

Result<Receiver> NameResolver::descendant_of(const Receiver& top, const ActorName& name,
                                             const Receiver& likely) const {
  if (name.path.empty()) return top;
  if (top.is_local()) {
    GOAKT_TRY(const Pid local, runtime_.actors().find_descendant(name.path));
    return Receiver{.local = local};
  }
  if (likely.remote && likely.remote->route == top.remote->route) return likely;
  return Receiver{.remote = std::make_shared<const RemoteActor>(
                      RemoteActor{top.remote->address.with_path(name.path), top.remote->route})};
}

Result<Pid> NameResolver::pid_of(const Receiver& actor) const {
  if (!actor.remote) return actor.local;
  return client_->pid_of(actor.remote->address);
}

void NameResolver::start(Search search, Found done) const {
  std::make_shared<coro::Strand>(runtime_.clock(), timers_.inlined())
      ->serve<Receiver>(std::move(done), [&] { return std::move(search); });
}

NameResolver::Search NameResolver::resolve(ActorName name, Proof proof) const {
  if (name.path.empty()) return resolve_top_level(std::move(name.top));
  return find_in_tree(&NameResolver::resolve_top_level, std::move(name), proof);
}

NameResolver::Search NameResolver::discover(ActorName name, Proof proof) const {
  if (name.path.empty()) return discover_top_level(std::move(name.top));
  return find_in_tree(&NameResolver::discover_top_level, std::move(name), proof);
}

NameResolver::Search NameResolver::find_in_tree(TopLevelSearch find_top, ActorName name,
                                                Proof proof) const {
  coro::Strand& strand = coro::Strand::current();
  const TimePoint began = strand.now();
  // The top-level actor whose node has denied having the descendant. The tree may just have left
  // it.
  Receiver denied;
  for (;;) {
    Search search = (this->*find_top)(name.top);
    Result<Receiver> top = co_await search;
    if (is_not_found(top) && top_level_path(name.path) == name.top) {
      // GoAkt 4.6 registers children under their paths.
      Search of_record = resolve_top_level(name.path);
      Result<Receiver> registered = co_await of_record;
      if (!is_not_found(registered)) co_return std::move(registered);
      Result<Pid> local =
          find_actor(runtime_.system(), name.path, NameMatch::exact, ActorScope::user);
      if (!local) co_return unexpected(std::move(local).error());
      co_return Receiver{.local = *local};
    }
    if (!top) co_return std::move(top);
    if (*top == denied) co_return unexpected(errors::actor_not_found(name.path));
    Result<Receiver> actor = descendant_of(*top, name);
    if (actor && actor->remote && proof == Proof::actor) {
      auto question = may_have(actor->remote->address);
      if (co_await question) co_return std::move(actor);
      denied = *top;
      continue;
    }
    // The handle of an actor takes no messages until it has started.
    if (actor && proof == Proof::actor && runtime_.actors().find_starting(name.path))
      actor = fail(ErrorCode::relocation_in_progress);
    const Duration waited = strand.now() - began;
    if (actor || !actor.error().is(ErrorCode::relocation_in_progress) || waited >= kRelocationWait)
      co_return std::move(actor);
    co_await strand.sleep(std::clamp(waited, kMinLookupInterval, kMaxLookupInterval));
  }
}

coro::Task<bool> NameResolver::may_have(Address actor) const {
  coro::Strand& strand = coro::Strand::current();
  const wire::HasActor request{std::string(actor.qualified_name())};
  auto question =
      client_->call(wire::node_of(actor), request, kCacheConfirmationTimeout).on(strand);
  const Result<bool> has_actor = co_await question;
  co_return has_actor.value_or(true);
}

NameResolver::Search NameResolver::resolve_top_level(std::string name) const {
  coro::Strand& strand = coro::Strand::current();
  // An actor may be stopping here because another node has it or will get it.
  if (const Pid local = runtime_.actors().find({}, name); local && !local.is_stopping())
    co_return Receiver{.local = local};
  const TimePoint began = strand.now();
  if (const Receiver known = cached_at(registry_->cached(name), {}); known.remote) {
    const Address& address = known.remote->address;
    auto question = may_have(address);
    if (co_await question) co_return known;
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

NameResolver::Search NameResolver::discover_top_level(std::string name) const {
  if (!others_) co_return co_await resolve_top_level(name);
  const std::optional<std::string> local = others_->local_name(name);
  if (!local) co_return co_await find_elsewhere(name);
  Result<Receiver> here = co_await resolve_top_level(*local);
  // After any other error, this cluster may have the actor.
  if (!is_not_found(here)) co_return std::move(here);
  Result<Receiver> elsewhere = co_await find_elsewhere(name);
  if (!is_not_found(elsewhere)) co_return std::move(elsewhere);
  // The search may have taken seconds. Messages that were sent after a spawn in this cluster wait
  // for its result, too.
  here = co_await resolve_top_level(*local);
  if (is_not_found(here)) co_return std::move(elsewhere);
  co_return std::move(here);
}

NameResolver::Search NameResolver::find_elsewhere(std::string name) const {
  auto search =
      coro::Strand::current().call<Address>(std::bind_front(&OtherClusters::find, others_, name));
  GOAKT_CO_TRY(const Address address, co_await search);
  co_return receiver_at(address);
}

Receiver NameResolver::cached_anywhere(const ActorName& name, const Receiver& likely) const {
  if (!others_) return cached(name, likely);
  Receiver top;
  if (const auto local = others_->local_name(name.top)) top = cached_top_level(*local, likely);
  if (!top) top = cached_at(others_->cached(name.top), likely);
  return cached_in_tree(std::move(top), name, likely);
}

Receiver NameResolver::cached(const ActorName& name, const Receiver& likely) const {
  return cached_in_tree(cached_top_level(name.top, likely), name, likely);
}

Receiver NameResolver::cached_in_tree(Receiver top, const ActorName& name,
                                      const Receiver& likely) const {
  if (name.path.empty()) return top;
  if (top) return descendant_of(top, name, likely).value_or(Receiver());
  // The absence of a top-level actor is not cached, so a path that was found to be the end of a
  // longer one keeps that meaning while its route lasts.
  if (!likely.local || runtime_.actors().find(name.path)) return {};
  const std::string_view path = name.path;
  const std::size_t slash = path.rfind('/');
  const Pid local = runtime_.actors().find(path.substr(0, slash), path.substr(slash + 1));
  return local == likely.local ? likely : Receiver();
}

Receiver NameResolver::cached_top_level(const std::string& name, const Receiver& likely) const {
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

Pid NameResolver::cached_pid(const ActorName& name) const {
  const auto top = registry_->cached(name.top);
  if (!top) return {};
  return client_->pid_of(name.path.empty() ? *top : top->with_path(name.path)).value_or(Pid());
}

}  // namespace goakt::cluster
