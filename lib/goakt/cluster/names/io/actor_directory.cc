#include "goakt/cluster/names/io/actor_directory.h"

#include "goakt/actor/ports/move.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/actor/ports/stored_hooks.h"
#include "goakt/actor/system.h"
#include "goakt/base/async/strand.h"
#include "goakt/base/errors.h"
#include "goakt/base/limits.h"
#include "goakt/base/uuid.h"
#include "goakt/cluster/names/io/name_resolver.h"
#include "goakt/cluster/names/io/named_route.h"
#include "goakt/cluster/names/io/routes.h"
#include "goakt/cluster/names/run_claim.h"
#include "goakt/cluster/names/run_claimer.h"
#include "goakt/cluster/store/actor_record.h"
#include "goakt/cluster/timing.h"
#include "goakt/remote/actor_calls.h"
#include "goakt/remote/peer_client.h"
#include "goakt/remote/wire/call.h"
#include "goakt/remote/wire/member_requests.h"

#include <chrono>
#include <cstddef>
#include <deque>
#include <utility>

namespace goakt::cluster {

namespace {

// The room in a frame for all parts of a relocation request other than the options of the actor.
constexpr std::size_t kRelocateRequestOverhead = 1024;

Error not_joined() {
  return Error(ErrorCode::cluster_quorum, "this node has not joined the cluster");
}

std::unique_ptr<RunClaimer> make_run_claimer(const RemoteAccess& runtime, Store* store) {
  if (store == nullptr) return nullptr;
  // The messages of runs are sent by the timer thread, like those of other schedules.
  const auto post = std::bind_front(&TaskScheduler::after, runtime.tasks());
  return std::make_unique<RunClaimer>(*store, runtime.clock(), post, runtime.options().logger);
}

ActorRecord record_of(const Pid& actor, Address address, bool is_relocatable) {
  const SpawnOnOptions options = LocalActors::options_of(actor);
  auto encoded = remote::encode_options(options.actor, options.singleton);
  ActorRecord record;
  record.address = std::move(address);
  record.kind = actor.kind();
  record.relocatable = is_relocatable && options.actor.relocatable && encoded;
  if (!options.actor.role.empty()) record.role = options.actor.role;
  if (encoded) record.options = *std::move(encoded);
  return record;
}

// The questions whether one node has an actor.
struct Questions {
  std::size_t open = 0;
  // The oldest gets the place of a question that ends, with an error if the node does not respond.
  std::deque<coro::Waiters<void>> waiting;
};

using QuestionsByNode = std::map<NodeAddress, Questions>;

coro::Task<Result<bool>> ask_in_turn(std::shared_ptr<remote::Client> client,
                                     std::shared_ptr<QuestionsByNode> nodes, Address actor) {
  coro::Strand& strand = coro::Strand::current();
  const TimePoint limit = strand.now() + kActorQueryTimeout;
  const auto node = nodes->try_emplace(NodeAddress::of(actor)).first;
  Questions& questions = node->second;
  Status responds;
  if (at_limit(Limit::actor_queries, questions.open == kMaxOpenActorQueries)) {
    auto turn = questions.waiting.emplace_back().add();
    responds = co_await turn;
  } else {
    ++questions.open;
  }
  Result<bool> answer = fail(ErrorCode::request_timeout);
  if (responds && strand.now() < limit) {
    auto response = client
                        ->call(wire::node_of(actor), wire::HasActor{std::string(actor.name())},
                               kActorQueryTimeout)
                        .on(strand);
    answer = co_await response;
    if (!answer && !answer.error().is(ErrorCode::relocation_in_progress))
      responds = fail(ErrorCode::request_timeout);
  }
  if (!questions.waiting.empty()) {
    questions.waiting.front().finish(strand, responds);
    questions.waiting.pop_front();
  } else if (--questions.open == 0) {
    nodes->erase(node);
  }
  co_return std::move(answer);
}

}  // namespace

// Holds the state that the ActorDirectory needs only while this node is a member of a cluster, such
// as the name resolver and the routes to named actors.
class ActorDirectory::Names {
 public:
  Names(ActorSystem& system, std::shared_ptr<remote::Client> client,
        std::shared_ptr<Registry> registry, std::shared_ptr<OtherClusters> others, Options chosen)
      : options(std::move(chosen)),
        max_record_size(client->max_frame_size() - kRelocateRequestOverhead),
        runs(make_run_claimer(RemoteAccess(system), options.store.get())),
        resolver_(
            std::make_shared<NameResolver>(system, client, std::move(registry), std::move(others))),
        locator_environment_(std::make_shared<ActorLocator::Environment>(
            make_locator_environment(std::move(client)))) {}

  const Options options;
  const std::size_t max_record_size;
  const std::unique_ptr<RunClaimer> runs;  // null without a store

  NameResolver& resolver() const { return *resolver_; }

  Routes& routes() const { return *routes_; }

  const std::shared_ptr<const ActorLocator::Environment>& locator_environment() const {
    return locator_environment_;
  }

  void add_offer(std::string name, Offered done) {
    MutexLock lock(mutex_);
    offers_.insert_or_assign(std::move(name), std::move(done));
  }

  Offered take_offer(std::string_view name) {
    MutexLock lock(mutex_);
    const auto found = offers_.find(name);
    return found == offers_.end() ? nullptr : std::move(offers_.extract(found).mapped());
  }

  void cancel_offer(std::string_view name) {
    if (const auto offered = take_offer(name)) offered(std::nullopt);
  }

  void find_handle(NameResolver::Search search, std::function<void(Result<Pid>)> done) const {
    resolver_->start(std::move(search),
                     [resolver = resolver_, done = std::move(done)](Result<Receiver> actor) {
                       if (!actor) return done(unexpected(std::move(actor).error()));
                       done(resolver->pid_of(*actor));
                     });
  }

  std::shared_ptr<NamedRoute> route_after_move(const Pid& actor, const Address& address) {
    const std::string path(address.qualified_name());
    if (const auto route = routes_->route_of(path)) (*route)->follow({.local = actor});
    return forwarder_route(address);
  }

  std::shared_ptr<NamedRoute> forwarder_route(const Address& expected) const {
    const std::string_view path = expected.qualified_name();
    return NamedRoute::of_forwarder(
        resolver_, path,
        std::make_shared<ActorLocator>(locator_environment_,
                                       expected.with_path(top_level_path(path))));
  }

 private:
  ActorLocator::Environment make_locator_environment(std::shared_ptr<remote::Client> client) const {
    const RemoteAccess& runtime = resolver_->runtime();
    const auto has_actor =
        [runtime, client, nodes = std::make_shared<QuestionsByNode>(),
         strand = std::make_shared<coro::Strand>(runtime.clock(), resolver_->timers().inlined())](
            const Address& actor, Callback<bool> done) {
          if (actor.text().starts_with(runtime.prefix()))
            return done(runtime.actors().has_actor(actor.name()));
          strand->serve<bool>(std::move(done), [&] { return ask_in_turn(client, nodes, actor); });
        };
    const auto lost_connections = [client](const Address& actor) {
      const HostPort node = wire::node_of(actor);
      return client->lost_connections(node.host, node.port);
    };
    return {.registry = resolver_->shared_registry(),
            .clock = runtime.clock(),
            .members = options.members,
            .has_actor = has_actor,
            .lost_connections = lost_connections,
            .others = resolver_->others()};
  }

  const std::shared_ptr<NameResolver> resolver_;
  const std::shared_ptr<const ActorLocator::Environment> locator_environment_;
  const std::shared_ptr<Routes> routes_ = std::make_shared<Routes>(resolver_);
  Mutex mutex_;
  std::map<std::string, Offered, std::less<>> offers_ GOAKT_GUARDED_BY(mutex_);
};

ActorDirectory::ActorDirectory() = default;
ActorDirectory::~ActorDirectory() = default;

void ActorDirectory::set_other_clusters(std::shared_ptr<OtherClusters> others) {
  others_ = std::move(others);
}

void ActorDirectory::open(ActorSystem& system, std::shared_ptr<remote::Client> client,
                          std::shared_ptr<Registry> registry, Options options) {
  set_names(std::make_shared<Names>(system, std::move(client), std::move(registry), others_,
                                    std::move(options)));
}

void ActorDirectory::close() {
  if (const auto names = this->names(); names && names->runs) names->runs->close();
  set_names(nullptr);
}

void ActorDirectory::set_names(const std::shared_ptr<Names>& names) {
  for (Shard& shard : shards_) {
    MutexLock lock(shard.mutex);
    shard.names = names;
  }
}

const ActorDirectory::Shard& ActorDirectory::shard_of(std::string_view name) const {
  return shards_[std::hash<std::string_view>()(name) % shards_.size()];
}

std::shared_ptr<ActorDirectory::Names> ActorDirectory::names(std::string_view name) const {
  const Shard& shard = shard_of(name);
  MutexLock lock(shard.mutex);
  return shard.names;
}

bool ActorDirectory::is_relocatable(const std::string& kind) const {
  const std::shared_ptr<Names> opened = names();
  return opened && opened->options.is_relocatable(kind);
}

std::shared_ptr<Store> ActorDirectory::store() const {
  const auto names = this->names();
  return names ? names->options.store : nullptr;
}

void ActorDirectory::claim(const Pid& actor, std::function<void(Status)> done) {
  const auto names = this->names();
  if (!names) return done(unexpected(not_joined()));
  if (Status allowed = check_cluster_name(actor.name()); !allowed) return done(std::move(allowed));
  names->cancel_offer(actor.name());  // of an earlier actor that has failed to start
  if (!names->options.has_quorum())
    return done(fail(ErrorCode::cluster_quorum,
                     "fewer members are present than cluster.minimum-peers-quorum"));
  auto address = Address::parse(actor.path(), Uuid::parse(actor.incarnation_id()).value_or(Uuid()));
  if (!address) return done(unexpected(std::move(address).error()));
  ActorRecord record =
      record_of(actor, *std::move(address), names->options.is_relocatable(actor.kind()));
  if (record.relocatable && record.options.size() > names->max_record_size)
    return done(unexpected(
        Error(ErrorCode::invalid_argument,
              "the actor could never be relocated, because its dependencies have " +
                  std::to_string(record.options.size()) + " bytes, and a frame has room for " +
                  std::to_string(names->max_record_size))
            .with_hint(
                "raise remoting.max-frame-size on all nodes, or make the actor not relocatable")));
  auto on_claimed = [done = std::move(done)](Status claimed) {
    if (claimed) return done({});
    done(unexpected(explain_store_error(std::move(claimed).error())));
  };
  Registry& registry = names->resolver().registry();
  const Arrival* const arrival = arrival_of(actor);
  if (arrival == nullptr || arrival->is_foreign)
    registry.serve(std::move(on_claimed), &Claims::claim, std::move(record));
  else if (arrival->is_orphan)
    registry.serve(std::move(on_claimed), &Claims::adopt, std::move(record));
  else
    registry.serve(std::move(on_claimed), &Claims::take_over, std::move(record),
                   {ActorRecord::decode(arrival->record).value_or(ActorRecord()), arrival->store,
                    arrival->version, arrival->record});
}

void ActorDirectory::claim_record(Record record, std::function<void(Status)> done) {
  const auto names = this->names();
  if (!names) return done(unexpected(not_joined()));
  names->resolver().registry().serve(std::move(done), &Claims::claim,
                                     ActorRecord{.address = std::move(record.address),
                                                 .kind = std::move(record.kind),
                                                 .options = std::move(record.options)});
}

void ActorDirectory::read_record(std::string_view name, std::function<void(Result<Record>)> done) {
  const auto names = this->names();
  if (!names) return done(unexpected(not_joined()));
  auto on_read = [done = std::move(done)](Result<ActorRecord> read) {
    if (!read) return done(unexpected(std::move(read).error()));
    done(Record{std::move(read->address), std::move(read->kind), std::move(read->options)});
  };
  names->resolver().registry().serve(std::move(on_read), &Lookup::read_record, std::string(name));
}

void ActorDirectory::release(std::string_view name) {
  const auto names = this->names();
  if (!names) return;
  const NameResolver& resolver = names->resolver();
  if (resolver.runtime().actors().find_starting(name) ||
      is_on_trial(resolver.runtime().system(), name))
    resolver.registry().serve(nullptr, &Claims::release, std::string(name),
                              Claims::Reason::start_failed);
  else if (auto offered = names->take_offer(name))
    resolver.registry().serve(std::move(offered), &Claims::offer, std::string(name));
  else if (resolver.runtime().system().is_running())
    resolver.registry().serve(nullptr, &Claims::release, std::string(name),
                              Claims::Reason::stopped);
  else
    resolver.registry().serve(nullptr, &Claims::release, std::string(name),
                              Claims::Reason::node_stopping);
}

void ActorDirectory::resolve(std::string_view name, std::function<void(Result<Pid>)> done) {
  const auto names = this->names(name);
  if (!names) return done(unexpected(not_joined()));
  names->find_handle(names->resolver().resolve(ActorName(name)), std::move(done));
}

void ActorDirectory::discover(std::string_view name, std::function<void(Result<Pid>)> done) {
  const auto names = this->names(name);
  if (!names) return done(unexpected(not_joined()));
  names->find_handle(names->resolver().discover(ActorName(name)), std::move(done));
}

Pid ActorDirectory::cached(std::string_view name) {
  const auto names = this->names(name);
  return names ? names->resolver().cached_pid(ActorName(name)) : Pid();
}

Result<Pid> ActorDirectory::handle_of(std::string_view name) {
  const auto names = this->names(name);
  if (!names) return unexpected(not_joined());
  return names->routes().handle_of(std::string(name));
}

Status ActorDirectory::tell(std::string_view name, Message& message) {
  const Shard& shard = shard_of(name);
  MutexLock lock(shard.mutex);
  if (!shard.names) return unexpected(not_joined());
  GOAKT_TRY(const auto route, shard.names->routes().route_of(std::string(name)));
  lock.unlock();  // a full mailbox may block
  return route->send(message, IfRefused::dead_letter);
}

std::optional<Status> ActorDirectory::tell_as_before(std::string_view name, Message& message) {
  const Shard& shard = shard_of(name);
  MutexLock lock(shard.mutex);
  if (!shard.names) return std::nullopt;
  const auto route = shard.names->routes().route_of(std::string(name));
  lock.unlock();  // a full mailbox may block
  if (!route) return std::nullopt;
  return (*route)->send_as_before(message);
}

bool ActorDirectory::is_routing(std::string_view name) {
  const auto names = this->names(name);
  return names && names->routes().is_in_use(std::string(name));
}

bool ActorDirectory::is_member(std::string_view node) {
  const auto names = this->names();
  return names && names->resolver().registry().is_member(NodeAddress(node));
}

void ActorDirectory::forget_node(std::string_view node) {
  if (const auto names = this->names()) names->resolver().registry().forget_node(NodeAddress(node));
}

void ActorDirectory::forget_name(std::string_view name) {
  if (const auto names = this->names(name))
    names->resolver().registry().run(&Lookup::forget_name, std::string(top_level_path(name)));
}

void ActorDirectory::free_forgotten_addresses() {
  if (const auto names = this->names()) names->resolver().registry().cache()->erase_forgotten();
}

std::vector<Pid> ActorDirectory::singletons() const {
  const auto names = this->names();
  if (!names) return {};
  std::vector<Pid> actors;
  for (const std::string& name : names->resolver().registry().run(&Claims::singletons))
    if (const Pid actor = names->resolver().runtime().actors().find({}, name); actor.is_singleton())
      actors.push_back(actor);
  return actors;
}

std::uint64_t ActorDirectory::held_messages() const {
  const auto names = this->names();
  return names ? static_cast<std::uint64_t>(names->resolver().held(true).load()) : 0;
}

bool ActorDirectory::is_resolving() const {
  const auto names = this->names();
  return names && names->resolver().held(false) != 0;
}

std::shared_ptr<const ActorLocator::Environment> ActorDirectory::locator_environment() const {
  const auto names = this->names();
  return names ? names->locator_environment() : nullptr;
}

std::shared_ptr<RemoteRoute> ActorDirectory::route_after_move(const Pid& actor,
                                                              const Address& address) {
  const auto names = this->names();
  if (!names) return nullptr;
  names->cancel_offer(address.qualified_name());
  return names->route_after_move(actor, address);
}

std::shared_ptr<RemoteRoute> ActorDirectory::route_to_source(const Pid& /*actor*/,
                                                             const Address& source) {
  const auto names = this->names();
  return names ? names->forwarder_route(source) : nullptr;
}

void ActorDirectory::follow_tells(const Address& source, const std::string& path) {
  const auto names = this->names();
  if (!names) return;
  // The path comes from another node, and only a valid one has a route.
  const auto route = names->routes().route_of(path);
  if (!route) return;
  if (const auto former = names->resolver().receiver_at(source.with_path(path)))
    (*route)->follow_former(*former);
}

void ActorDirectory::offer_when_stopped(std::string name, Offered done) {
  const auto names = this->names();
  if (!names) return done(unexpected(not_joined()));
  if (const auto& stored = names->resolver().runtime().ports().stored)
    stored->on_ended(name, /*is_final=*/false);
  names->resolver().registry().run(&Claims::prepare_offer, name);
  names->add_offer(std::move(name), std::move(done));
}

void ActorDirectory::claim_run(Run run, std::function<void(bool)> done) {
  const auto names = this->names();
  if (names && !names->runs) return done(true);
  if (!names || !names->options.has_quorum()) return done(false);
  names->runs->claim(RunClaim(run.reference, run.time, run.interval), std::move(done));
}

Directory::RunStats ActorDirectory::run_stats() const {
  const auto names = this->names();
  if (!names || !names->runs) return {};
  return {names->runs->waiting(), names->runs->skipped()};
}

}  // namespace goakt::cluster
