#include "tests/simulation/failover/node.h"

#include "goakt/cluster/placement/spawn.h"
#include "tests/simulation/failover/moves/actor_names.h"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

namespace sim::failover {

using namespace std::chrono_literals;
using goakt::Status;

namespace {

bool is_to_etcd(StreamId stream) {
  return names::StoreClient::owns(stream) && !map::Connections::owns(stream);
}

goakt::WallTime wall_time(std::int64_t nanoseconds) {
  return goakt::WallTime(std::chrono::nanoseconds(nanoseconds));
}

}  // namespace

Node::Node(moves::Workload& workload, MachineId id, names::Disk& disk, Options options)
    : workload_(workload),
      id_(id),
      options_(std::move(options)),
      clock_(workload.world, id),
      member_(workload.world, id,
              {.map = options_.map,
               .seeds = options_.seeds,
               .random_seed = workload.world.random()(),
               .on_lost =
                   [this](const auto& record) {
                     registry().forget_node(cluster::NodeAddress(record.name));
                   },
               .on_event = [this](const auto& event) { on_event(event); },
               .on_data = [this](const auto& bytes) { resolver_.on_message(bytes); }}),
      etcd_(std::make_shared<names::StoreClient>(workload.world, id, kEtcd, disk, true)),
      resolver_(clock_, options_.split_brain, etcd_),
      map_(std::bind_front(&Node::call_map, this),
           {.partitions = options_.map.partitions, .check = [this] { return resolver_.check(); }}),
      store_(options_.uses_etcd ? static_cast<cluster::Store&>(*etcd_) : map_),
      runtime_(workload, id, store_, clock_, registry_options(),
               {.present = [this] { return present_nodes(); },
                .are_complete = [this] { return options_.uses_etcd || resolver_.is_settled(); }}),
      spawns_(std::make_shared<goakt::coro::Strand>(
          clock_, std::bind_front(&moves::Runtime::after, &runtime_))) {
  if (!options_.uses_etcd) open_resolver();
}

Node::~Node() {
  spawns_->close();
  relocator_.reset();
  runtime_.close();
  resolver_.close();
  etcd_->close();
  for (auto& [number, call] : std::exchange(map_calls_, {}))
    call.done(goakt::fail(goakt::ErrorCode::system_shutting_down));
}

cluster::RegistryOptions Node::registry_options() {
  cluster::RegistryOptions result{.node = cluster::NodeAddress(address_of(id_)),
                                  .birthdate = wall_time(birthdate()),
                                  .ttl = options_.uses_etcd ? kEtcdLease : 20s};
  result.members = [this] { return present_nodes(); };
  if (options_.uses_etcd) return result;
  result.trusts_gossip = true;
  result.admit = std::bind_front(&cluster::SplitBrainResolver::admit, &resolver_);
  result.admits_at_once = std::bind_front(&cluster::SplitBrainResolver::admits_at_once, &resolver_);
  return result;
}

void Node::open_resolver() {
  cluster::SplitBrainResolver::Transport transport;
  transport.send_packet = [this](const std::string& to, const std::string& bytes) {
    member_.gossip().send_packet(clock_.now(), machine_at(to), bytes);
  };
  transport.send_reliably = [this](const auto& to, std::string bytes, auto on_refused) {
    member_.gossip().send_reliably(clock_.now(), machine_at(to.address), std::move(bytes),
                                   on_refused);
  };
  transport.join = [this](const std::string& to) {
    member_.gossip().join(clock_.now(), {machine_at(to)});
  };
  transport.connect = [](const std::string& to, const auto&) {
    throw Violation("protocol", to + " is probed, although all members have a resolver");
  };
  resolver_.open({birthdate(), address_of(id_), address_of(id_)}, std::move(transport));
}

void Node::call_map(std::string request, Duration timeout, ReplyCallback done) {
  map_calls_[++last_map_call_] = {clock_.now() + timeout, std::move(done)};
  posted_.push_back([this, number = last_map_call_, request = std::move(request)] {
    goakt::dmap::Arguments arguments;
    if (!goakt::dmap::parse_request(request, arguments)) throw Violation("protocol", request);
    member_.request(arguments, [this, number](const goakt::dmap::Reply& reply) {
      if (const auto call = map_calls_.extract(number)) call.mapped().done(reply);
    });
  });
}

// -- actors

void Node::spawn(const std::string& name) {
  if (!has_started_) return;
  using Done = goakt::Callback<void>;
  goakt::Rng& random = workload_.world.random();
  constexpr cluster::Strategy kPlacements[] = {
      cluster::Strategy::round_robin, cluster::Strategy::random, cluster::Strategy::least_load};
  cluster::NewActor actor;
  actor.name = name;
  actor.kind = "kind";
  actor.role = moves::needs_role(name) ? "role" : "";
  actor.is_singleton = moves::is_singleton(name);
  actor.placement = kPlacements[random.below(std::size(kPlacements))];
  // The defaults of goakt::Singleton.
  actor.retry = {500ms, 30s};
  actor.max_retries = 5;
  const auto start = [this, name](const cluster::KnownMember& member, Done done) {
    runtime_.spawn_on(machine_at(member.address().text()), name, std::move(done));
  };
  const auto wait = [this](Duration delay, const Done& done) {
    runtime_.after(delay, [done] { done({}); });
  };
  const cluster::SpawnEnvironment environment{
      .store = &store_,
      .peers = runtime_,
      .random = random,
      .recent_starts = recent_starts_,
      .members = [this] { return view().members; },
      .rules = [] { return std::make_shared<const cluster::PlacementRules>(); },
      .count_here = [this](const std::string& counter) { return ++own_counters_[counter]; },
      .start = start,
      .use_existing = [](const goakt::Address&) { return Status(); },
      .wait = wait};
  const auto finish = [this, name](const Status& spawned) {
    --open_spawns_;
    if (!spawned && spawned.error().is(goakt::ErrorCode::actor_already_exists) &&
        moves::is_singleton(name))
      posted_.push_back(
          [name] { throw Violation("spawn", name + " is refused because it exists"); });
  };
  ++open_spawns_;
  spawns_->serve<void>(finish, [&] { return spawn_actor(environment, actor); });
}

void Node::spawn_here(const std::string& name) {
  if (has_started_) runtime_.spawn(name);
}

std::set<std::string> Node::actors() const {
  std::set<std::string> names;
  for (const auto& [name, actor] : runtime_.actors())
    if (runtime_.runs(name)) names.insert(name);
  return names;
}

void Node::leave() {
  relocator_.reset();
  runtime_.hand_over_actors();
  registry().stop([this](const Status&) {
    posted_.push_back([this] {
      resolver_.leave();
      member_.leave();
    });
  });
}

void Node::on_resolver_state(const cluster::SplitBrainStatus& status) {
  log("is " + std::string(to_string(status.state)));
  if (status.state == cluster::ResolverState::down) runtime_.give_up_actors();
}

// -- members

void Node::connection_lost(MachineId other) {
  member_.gossip().connection_lost(clock_.now(), membership::name_of(other));
}

void Node::on_event(const goakt::gossip::MemberEvent& event) {
  using cluster::Presence;
  const auto record = *goakt::dmap::MemberRecord::decode(event.member.meta.bytes);
  const MachineId other = machine_at(record.name);
  known_[other] = {cluster::NodeAddress(record.name), wall_time(record.birthdate),
                   event.member.is_gone()};
  stores_[other] = std::string_view(event.member.meta.bytes).substr(record.encode().size());
  if (other == id_) return;
  if (relocator_) relocator_->wake();
  log("sees " + std::to_string(other) + " " + std::string(state_name(event.member.state)));
  const Presence absence =
      event.member.state == goakt::gossip::State::left ? Presence::left : Presence::failed;
  resolver_.on_member({record.birthdate, record.name, record.name},
                      event.member.is_present() ? Presence::present : absence, true);
}

std::vector<MachineId> Node::members() const {
  std::vector<MachineId> ids;
  for (const auto& [id, node] : known_)
    if (!node.is_gone) ids.push_back(id);
  std::stable_sort(ids.begin(), ids.end(), [this](MachineId a, MachineId b) {
    return known_.at(a).birthdate < known_.at(b).birthdate;
  });
  return ids;
}

std::vector<cluster::NodeAddress> Node::present_nodes() const {
  std::vector<cluster::NodeAddress> nodes;
  for (const MachineId id : members()) nodes.emplace_back(address_of(id));
  return nodes;
}

// The store follows the record, where the map ignores it.
void Node::announce_store() {
  const std::string store = registry().run(&cluster::Session::usable_store);
  if (std::exchange(announced_store_, store) != store)
    member_.gossip().update(clock_.now(), member_.record().encode() + store);
}

bool Node::sees_all_working() {
  return std::ranges::all_of(view().members, [](const cluster::KnownMember& member) {
    return member.is_working() || !member.is_present();
  });
}

// -- the leader

void Node::start_relocator() {
  cluster::RelocatorOptions options;
  options.view = [this] { return view(); };
  options.rules = [] { return std::make_shared<const cluster::PlacementRules>(); };
  options.trusts_gossip = !options_.uses_etcd;
  if (!options_.uses_etcd) options.singletons = runtime_.singletons();
  options.on_partitions_lost = [this](std::size_t lost) {
    log("finds that " + std::to_string(lost) + " partitions are lost");
  };
  relocator_.emplace(clock_, std::bind_front(&moves::Runtime::after, &runtime_), store_, runtime_,
                     std::move(options));
}

cluster::ClusterView Node::view() {
  cluster::ClusterView result{.members = {},
                              .is_settled = options_.uses_etcd || resolver_.is_settled()};
  for (const auto& [id, node] : known_)
    result.members.push_back({.host = {{.id = node.address.text(), .remoting = node.address},
                                       {moves::has_role(id) ? "role" : "other"}},
                              .birthdate = node.birthdate,
                              .is_self = id == id_});
  std::ranges::stable_sort(result.members, {}, &cluster::KnownMember::birthdate);
  const std::vector<std::string> inactive =
      options_.uses_etcd ? std::vector<std::string>() : resolver_.status().inactive;
  std::vector<cluster::MemberEvidence> evidence;
  for (const cluster::KnownMember& member : result.members) {
    const MachineId id = machine_at(member.host.id());
    evidence.push_back({.is_self = member.is_self,
                        .is_present = !known_.at(id).is_gone,
                        .store = stores_.at(id),
                        .is_split_off = std::ranges::count(inactive, member.host.id()) != 0});
  }
  const std::vector<cluster::MemberHealth> health = cluster::assess_members(evidence);
  for (std::size_t i = 0; i < health.size(); ++i) result.members[i].health = health[i];
  return result;
}

// -- the machine

void Node::continue_start() {
  // Except for the first node, the quorum for the start is 2.
  if (!has_searched_ && (options_.seeds.empty() || known_.size() > 1)) {
    has_searched_ = true;
    resolver_.start(
        {.on_state = [this](const auto& status) { on_resolver_state(status); },
         .use_of = std::bind_front(&cluster::Registry::use_of, &registry()),
         .on_deadline = std::bind_front(&moves::Runtime::set_resolver_deadline, &runtime_)});
  }
  if (!has_searched_ || is_starting_ || (!options_.uses_etcd && !resolver_.check())) return;
  is_starting_ = true;
  registry().start([this](const Status& started) {
    log(started ? "has started" : "cannot start: " + started.error().message());
    has_started_ = started.has_value();
    is_starting_ = false;
    if (has_started_) start_relocator();
  });
}

void Node::run_timers(TimePoint now) {
  if (now < next_tick_) return;
  next_tick_ = now + 200ms;
  resolver_.tick();
  etcd_->tick();
  while (!map_calls_.empty() && map_calls_.begin()->second.deadline <= now)
    map_calls_.extract(map_calls_.begin())
        .mapped()
        .done(goakt::fail(goakt::ErrorCode::request_timeout));
  if (!has_started_) continue_start();
  if (options_.uses_etcd && relocator_) announce_store();
}

void Node::run_posted() {
  while (!posted_.empty())
    for (const auto& task : std::exchange(posted_, {})) task();
}

void Node::start(TimePoint now) {
  member_.start(now);
}

void Node::packet_received(TimePoint now, MachineId from, std::string_view bytes) {
  run_timers(now);
  member_.packet_received(now, from, bytes);
  run_posted();
}

StreamId Node::stream_accepted(TimePoint now, MachineId from, Port port) {
  run_timers(now);
  return member_.stream_accepted(now, from, port);
}

void Node::stream_opened(TimePoint now, StreamId stream) {
  run_timers(now);
  is_to_etcd(stream) ? etcd_->opened(stream) : member_.stream_opened(now, stream);
}

void Node::stream_received(TimePoint now, StreamId stream, std::string_view bytes) {
  run_timers(now);
  is_to_etcd(stream) ? etcd_->received(stream, bytes) : member_.stream_received(now, stream, bytes);
  run_posted();
}

void Node::stream_closed(TimePoint now, StreamId stream, const std::string& why) {
  run_timers(now);
  is_to_etcd(stream) ? etcd_->closed(stream) : member_.stream_closed(now, stream, why);
}

void Node::advance(TimePoint now) {
  run_timers(now);
  member_.advance(now);
  run_posted();
}

void Node::run(TimePoint now, const std::function<void()>& task) {
  run_timers(now);
  task();
  run_posted();
}

void Node::log(const std::string& text) {
  workload_.log(std::to_string(id_) + " " + text);
}

}  // namespace sim::failover
