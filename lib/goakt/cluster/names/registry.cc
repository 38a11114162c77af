#include "goakt/cluster/names/registry.h"

#include "goakt/base/strand.h"
#include "goakt/base/thread_role.h"
#include "goakt/cluster/names/claims.h"
#include "goakt/cluster/names/lookup.h"
#include "goakt/cluster/names/session.h"

#include <algorithm>
#include <atomic>
#include <utility>

namespace goakt::cluster {

// Everything that runs inside the strand, and the connections between its parts.
struct Registry::Parts {
  Parts(Store& store, Clock& clock, Executor control, const Executor& bulk, const RegistryOptions& options)
      : strand(std::make_shared<coro::Strand>(clock, bulk.inlined(ThreadRole::control))),
        session(*strand, store, clock, std::move(control), first_session(options), {options.ttl}, session_hooks(options), lease_events(options)),
        claims(*strand, store, session, claims_options(options)),
        lookup(*strand, store, session, claims, options.cache_size, options.trusts_gossip) {}

  static NodeSession first_session(const RegistryOptions& options) {
    return {options.node, options.birthdate.time_since_epoch() / std::chrono::nanoseconds(1)};
  }

  Session::Hooks session_hooks(const RegistryOptions& options) {
    Session::Hooks hooks;
    hooks.members = options.members;
    hooks.on_other_store = [this] {
      claims.forget_versions();
      lookup.forget_all();
    };
    hooks.on_registration_due = [this](bool is_disputed) { claims.register_all(is_disputed); };
    // The store may have been restored while it was away.
    hooks.on_resumed = [this] { claims.suspect_all(); };
    return hooks;
  }

  Lease::Events lease_events(const RegistryOptions& options) {
    return {.on_deadline = options.on_deadline,
            .on_suspended =
                [this, &options] {
                  if (!is_stopping) options.on_suspended();
                },
            .on_resumed = options.on_resumed};
  }

  Claims::Options claims_options(const RegistryOptions& options) {
    return {.admit = options.admit,
            .on_change = [this](const std::string& name) { lookup.forget_name(name); },
            .on_lost =
                [this, &options](const std::string& name) {
                  strand->output(std::bind_front(options.on_lost, name));
                },
            .on_singleton =
                [this, &options](StoreEntry record) {
                  strand->output(std::bind_front(options.on_singleton, std::move(record)));
                }};
  }

  void on_store_change(const StoreChange& change) {
    const std::string& key = change.entry.key;
    if (change.kind == StoreChange::Kind::reset) {
      session.suspect();
      lookup.forget_all();
      if (session.has_started()) claims.suspect_all();
    } else if (const auto name = name_in_key(key)) {
      lookup.forget_name(*name);
      claims.suspect(*name);
    } else if (key.starts_with(kSessionPrefix)) {
      lookup.forget_session(key.substr(kSessionPrefix.size()));
      if (key == session_key(session.id())) session.suspect();
    }
  }

  coro::Task<Status> stop() {
    is_stopping = true;
    co_await claims.release_all();
    co_return co_await session.end();
  }

  coro::Task<Result<std::optional<std::string>>> offer(std::string name) {
    auto offered = claims.prepare_offer(name);
    GOAKT_CO_CHECK(co_await claims.release(name, Claims::Reason::offered));
    co_return offered;
  }

  void acquire(ActorRecord record, Claims::Mode mode, const MovingName& former,
               Callback<void> done) {
    if (const std::size_t size = record.address.name().size(); size > kMaxName)
      return done(fail(ErrorCode::invalid_argument,
                       "the name has " + std::to_string(size) +
                           " bytes; in a cluster, names have at most " + std::to_string(kMaxName)));
    strand->serve<void>(std::move(done),
                        [&] { return claims.acquire(std::move(record), mode, former); });
  }

  void release(const std::string& name, Claims::Reason reason, Callback<void> done) {
    strand->serve<void>(std::move(done), [&] { return claims.release(name, reason); });
  }

  const std::shared_ptr<coro::Strand> strand;
  Session session;
  Claims claims;
  Lookup lookup;
  std::unique_ptr<StoreWatch> watch;
  std::atomic<bool> is_stopping{false};
};

std::shared_ptr<Registry> Registry::create(Store& store, Clock& clock, Executor control, const Executor& bulk, RegistryOptions options) {
  return std::shared_ptr<Registry>(new Registry(store, clock, std::move(control), bulk, std::move(options)));
}

Registry::Registry(Store& store, Clock& clock, Executor control, const Executor& bulk, RegistryOptions options)
    : options_(std::move(options)), parts_(std::make_unique<Parts>(store, clock, std::move(control), bulk, options_)) {
  Parts& parts = *parts_;
  // Removals suffice: a record is replaced only after its owner's session has been removed, or by a
  // move, after which the former owner forwards.
  auto watch = store.watch({}, WatchedChanges::removals, [&parts](const StoreChange& change) {
    parts.strand->access([&] { parts.on_store_change(change); });
  });
  parts.strand->run([&] {
    if (watch) parts.session.set_has_watch();
    parts.watch = std::move(watch);
    parts.strand->start(parts.claims.audit());
  });
}

Registry::~Registry() {
  close();
}

void Registry::close() {
  parts_->strand->close();
  parts_->session.close();
  // The watch ends outside the strand, because it waits for a change that is being reported.
  const auto watch = parts_->strand->access([&] {
    parts_->lookup.forget_all();
    return std::move(parts_->watch);
  });
}

// -- The session

void Registry::start(Callback<void> done) {
  parts_->strand->serve<void>(std::move(done), [&] { return parts_->session.start(); });
}

std::string Registry::startup_blocker() {
  return parts_->strand->access([&] { return parts_->session.startup_blocker(); });
}

std::string Registry::store_identity() {
  return parts_->strand->access([&] {
    return parts_->session.can_claim() ? parts_->session.store_identity() : std::string();
  });
}

bool Registry::is_member(const NodeAddress& node) const {
  const std::vector<NodeAddress> members = options_.members();
  return std::ranges::find(members, node) != members.end();
}

void Registry::stop(Callback<void> done) {
  parts_->strand->serve<void>(std::move(done), [&] { return parts_->stop(); });
}

// -- Claims

void Registry::claim(ActorRecord record, Callback<void> done) {
  parts_->acquire(std::move(record), Claims::Mode::spawn, {}, std::move(done));
}

void Registry::take_over(ActorRecord record, const MovingName& name, Callback<void> done) {
  parts_->acquire(std::move(record), Claims::Mode::take_over, name, std::move(done));
}

void Registry::take_back(const MovingName& name, Callback<void> done) {
  parts_->acquire(name.record, Claims::Mode::take_back, name, std::move(done));
}

void Registry::release(const std::string& name, Callback<void> done) {
  parts_->release(name, Claims::Reason::stopped, std::move(done));
}

void Registry::give_back(const std::string& name) {
  parts_->release(name, Claims::Reason::start_failed, [](const Status&) {});
}

void Registry::hand_over(const std::string& name) {
  parts_->release(name, Claims::Reason::node_stopping, [](const Status&) {});
}

void Registry::prepare_offer(const std::string& name) {
  parts_->strand->access([&] { parts_->claims.prepare_offer(name); });
}

void Registry::offer(const std::string& name, Callback<std::optional<std::string>> done) {
  parts_->strand->serve<std::optional<std::string>>(std::move(done),
                                                    [&] { return parts_->offer(name); });
}

void Registry::count_crash(const std::string& name, WallTime time, std::string cause,
                           Callback<void> done) {
  parts_->strand->serve<void>(
      std::move(done), [&] { return parts_->claims.count_crash(name, time, std::move(cause)); });
}

Status Registry::check_move(const std::string& name) {
  GOAKT_CHECK(parts_->strand->access([&] { return parts_->claims.find_movable(name); }));
  return {};
}

Result<MovingName> Registry::begin_move(const std::string& name) {
  Result<MovingName> moving = fail(ErrorCode::system_shutting_down);
  parts_->strand->run([&] { moving = parts_->claims.begin_move(name); });
  return moving;
}

void Registry::end_move(const std::string& name) {
  parts_->strand->run([&] { parts_->claims.end_move(name); });
}

NameUse Registry::use_of(const std::string& name, Version version) {
  return parts_->claims.use_of(name, version);
}

std::vector<std::string> Registry::singletons() {
  return parts_->strand->access([&] { return parts_->claims.singletons(); });
}

// -- Lookups

void Registry::resolve(const std::string& name, Callback<Address> done) {
  if (auto known = cached(name)) return done(*std::move(known));
  parts_->strand->serve<Address>(std::move(done), [&] { return parts_->lookup.resolve(name); });
}

std::optional<Address> Registry::cached(const std::string& name) {
  return parts_->lookup.cached(name);
}

void Registry::forget(const Address& address) {
  parts_->strand->access([&] { parts_->lookup.forget(address); });
}

void Registry::forget_name(const std::string& name) {
  parts_->strand->access([&] { parts_->lookup.forget_name(name); });
}

void Registry::forget_node(const NodeAddress& node) {
  parts_->strand->dispatch([this, node] {
    parts_->lookup.forget_node(node);
    parts_->claims.on_members_changed();
  });
}

}  // namespace goakt::cluster
