#include "tests/simulation/names/cluster.h"

#include "goakt/cluster/store/keys.h"

#include <algorithm>
#include <string_view>

namespace sim::names {

using namespace std::chrono_literals;
using goakt::cluster::ActorRecord;

namespace {

constexpr MachineId kStore = 0;
constexpr std::uint64_t kNames = 4;
using goakt::cluster::kActorPrefix;
using goakt::cluster::kSessionPrefix;

// How long the nodes need after the last fault: the longest pauses end, late requests arrive, old
// sessions expire, and claims with an unknown outcome are withdrawn.
constexpr Duration kRecovery = 30s;
// How long they need to correct a store that has been edited or restored.
constexpr Duration kRepairTime = 15s;
// Maximum age of a cached name if the store cannot report changes, and if it can.
constexpr Duration kCacheAge = 5s;
constexpr Duration kReport = 500ms;

}  // namespace

Cluster::Cluster(std::uint64_t seed) : world(seed), disk_(world, kStore) {
  auto& random = world.random();
  can_watch_ = random.chance(0.7);
  world.cuts_refuse = seed % 3 == 0;
  const Duration ttl = random.chance(0.5) ? 10s : 4s;
  disk_.store.on_event = [this](const etcd::Event& change) { on_record(change); };
  world.on_step = [this](MachineId id, std::string_view) { stepped(id); };
  world.add([this](MachineId id) { return std::make_unique<StoreServer>(world, id, disk_); });
  const auto count = 2 + random.below(3);
  for (std::uint64_t i = 0; i < count; ++i) {
    const auto offset = Duration(std::chrono::seconds(random.below(86'400)));
    const auto rate = 0.999 + 0.002 * random.uniform();
    nodes_.push_back(world.add(
        [this, ttl](MachineId id) {
          return std::make_unique<Node>(world, id, disk_,
                                        Node::Options{.store = kStore,
                                                      .ttl = ttl,
                                                      .seeds = {1, 2},
                                                      .random_seed = world.random()(),
                                                      .can_watch = can_watch_,
                                                      .members = [this, id] {
                                                        auto others = running();
                                                        std::erase(others, id);
                                                        return others;
                                                      }});
        },
        offset, rate));
  }
  is_asleep_.resize(world.size());
}

Cluster::~Cluster() {
  // Their open calls end, which uses this object.
  for (const MachineId id : running()) world.crash(id);
}

void Cluster::run() {
  repair();
  run_for(20s, Mode::calm);
  for (int round = 0; round < 2; ++round) {
    run_for(60s, Mode::faults);
    repair();
    run_for(20s, Mode::calm);
  }
  if (can_watch_) damage_store();
  check_end();
}

void Cluster::run_for(Duration how_long, Mode mode) {
  const TimePoint end = world.now() + how_long;
  if (mode == Mode::faults) calm_since_ = TimePoint::max();
  while (world.now() < end) {
    use_names();
    check_records();
    if (mode == Mode::faults && world.random().chance(0.02)) cause_fault();
    world.run_for(world.up_to(200ms));
  }
}

void Cluster::use_names() {
  if (running().empty()) return;
  const MachineId id = any_node();
  const std::string name = any_name();
  if (is_asleep_[id]) return;
  const auto dice = world.random().below(10);
  world.call(id, [&](TimePoint) {
    if (dice < 3)
      node(id).spawn(name);
    else if (dice < 4)
      node(id).stop_actor(name);
    else
      look_up(id, name);
  });
}

// -- faults

void Cluster::cause_fault() {
  auto& random = world.random();
  const auto id = static_cast<MachineId>(random.below(world.size()));
  switch (random.below(9)) {
    case 0:  // The machine fails, and may start again.
      if (world.is_up(id)) world.crash(id);
      if (random.chance(0.7))
        world.after(world.up_to(20s), [this, id] {
          if (!world.is_up(id)) start(id);
        });
      break;
    case 1:
      pause(id, world.up_to(20s));
      break;
    case 2:
    case 3: {  // A partition in one or both directions.
      const bool both = random.chance(0.7);
      for (MachineId other = 0; other < world.size(); ++other) {
        if (other == id) continue;
        world.cut(id, other, Cut::all);
        if (both) world.cut(other, id, Cut::all);
      }
      break;
    }
    case 4:  // Only the store cannot be reached.
      world.cut(id, kStore, Cut::all);
      break;
    case 5:
      disk_.slow = random.chance(0.8) ? 0.4 : 0;
      break;
    case 6:
      world.conditions.max_delay = 1ms + world.up_to(300ms);
      world.conditions.loss = 0.2 * random.uniform();
      break;
    case 7:
      lose_data();
      break;
    default:
      world.heal();
      break;
  }
}

void Cluster::lose_data() {
  if (world.is_up(kStore)) world.crash(kStore);
  disk_.store.clear();
  forget_records();
  world.after(world.up_to(10s), [this] {
    if (!world.is_up(kStore)) start(kStore);
  });
}

void Cluster::forget_records() {
  for (const auto& [name, record] : records_)
    gone_.emplace(record.address.incarnation(), world.now());
  records_.clear();
  sessions_.clear();
}

void Cluster::damage_store() {
  auto& random = world.random();
  const auto backup = disk_.store.back_up();
  run_for(10s, Mode::calm);
  world.run_for(1s);
  const std::set<goakt::Uuid> before = incarnations();
  is_damaged_ = true;
  if (random.chance(0.5)) {
    restore(backup);
  } else {
    const auto entries = disk_.store.list(random.chance(0.5) ? kActorPrefix : kSessionPrefix);
    if (!entries.empty()) {
      const etcd::Write deletion{entries[random.below(entries.size())].key};
      static_cast<void>(disk_.store.commit({{}, {deletion}}));
    }
  }
  const bool is_used = random.chance(0.5);
  is_used ? run_for(kRepairTime, Mode::calm) : world.run_for(kRepairTime);
  is_damaged_ = false;
  calm_since_ = world.now();
  if (!is_used && incarnations() != before) throw Violation("repaired", "an actor was stopped");
  run_for(10s, Mode::calm);
}

void Cluster::restore(const std::function<void()>& backup) {
  world.crash(kStore);
  world.run_for(world.up_to(10s));
  backup();
  forget_records();
  for (const std::string_view prefix : {kSessionPrefix, kActorPrefix})
    for (const etcd::KeyValue& entry : disk_.store.list(prefix)) on_record({false, entry});
  start(kStore);
}

void Cluster::repair() {
  world.heal();
  world.conditions = {};
  disk_.slow = 0;
  for (MachineId id = 0; id < world.size(); ++id)
    if (!world.is_up(id)) start(id);
  // Nobody uses the names, so what is wrong remains.
  world.run_for(kRecovery);
  calm_since_ = world.now();
  check_records();
  world.run_for(kCacheAge + 2 * kReport);
}

void Cluster::start(MachineId id) {
  // etcd deletes old history, and watches begin anew.
  if (id == kStore && world.random().chance(0.5)) disk_.store.compact();
  world.start(id);
}

void Cluster::pause(MachineId id, Duration how_long) {
  if (!world.is_up(id)) return;
  is_asleep_[id] = true;
  world.pause(id, how_long);
}

// -- invariants

std::vector<MachineId> Cluster::running() const {
  std::vector<MachineId> ids;
  for (const MachineId id : nodes_)
    if (world.is_up(id)) ids.push_back(id);
  return ids;
}

MachineId Cluster::any_node() {
  const auto ids = running();
  return ids[world.random().below(ids.size())];
}

std::string Cluster::any_name() {
  return std::to_string(world.random().below(kNames));
}

void Cluster::report(const std::string& invariant, const std::string& what) {
  if (!violation_ && !is_damaged_) violation_.emplace(invariant, what);
}

void Cluster::stepped(MachineId id) {
  is_asleep_[id] = false;
  if (id != kStore) {
    Node& self = node(id);
    if (const auto name = self.take_forgotten())
      report("forgotten", "an actor has lost its name " + *name);
    for (const auto& [name, actor] : self.actors()) {
      if (!self.handles_messages(name)) continue;
      for (const MachineId other : running())
        if (other != id && node(other).handles_messages(name))
          report("owner", membership::name_of(id) + " and " + membership::name_of(other) +
                              " both run " + name);
    }
  }
  if (violation_) throw Violation(*violation_);
}

void Cluster::on_record(const etcd::Event& change) {
  const std::string_view key = change.entry.key;
  const TimePoint now = world.now();
  if (key.starts_with(kSessionPrefix)) {
    const std::string session(key.substr(kSessionPrefix.size()));
    if (!change.deleted) {
      sessions_.insert(session);
      return;
    }
    sessions_.erase(session);
    for (const auto& [name, record] : records_)
      if (record.owner == session) gone_.emplace(record.address.incarnation(), now);
  } else if (key.starts_with(kActorPrefix)) {
    const std::string name(key.substr(kActorPrefix.size()));
    const auto old = records_.extract(name);
    if (old) gone_.emplace(old.mapped().address.incarnation(), now);
    if (change.deleted) return;
    const auto record = ActorRecord::decode(change.entry.value);
    const auto owner = record->owner.to_string();
    if (is_damaged_ && old && old.mapped().address.text() == record->address.text() &&
        !old.mapped().address.same_incarnation(record->address))
      successors_[old.mapped().address.incarnation()] = record->address.incarnation();
    // A late request may write the record of a session that has ended.
    if (sessions_.contains(owner))
      gone_.erase(record->address.incarnation());
    else
      gone_.emplace(record->address.incarnation(), now);
    records_[name] = {.address = record->address, .owner = owner};
  }
}

goakt::Uuid Cluster::reached_by(const Address& address) const {
  const auto successor = successors_.find(address.incarnation());
  return successor == successors_.end() ? address.incarnation() : successor->second;
}

bool Cluster::is_too_old(TimePoint since) const {
  const Duration age = world.now() - std::max(since, calm_since_);
  return age > (can_watch_ ? kReport : kCacheAge + kReport);
}

std::set<goakt::Uuid> Cluster::incarnations() {
  std::set<goakt::Uuid> all;
  for (const MachineId id : running())
    for (const auto& [name, actor] : node(id).actors())
      if (node(id).handles_messages(name)) all.insert(actor.address.incarnation());
  return all;
}

const Node::Actor* Cluster::actor_of(const std::string& name) {
  for (const MachineId id : running())
    if (node(id).handles_messages(name)) return &node(id).actors().at(name);
  return nullptr;
}

void Cluster::look_up(MachineId id, const std::string& name) {
  node(id).resolve(name, [this, id, name, begun = world.now()](const Result<Address>& found) {
    check_lookup(id, name, begun, found);
  });
}

bool Cluster::has_run_since(const std::string& name, TimePoint begun) {
  return std::ranges::any_of(running(), [&](MachineId id) {
    const Node& owner = node(id);
    return !is_asleep_[id] && owner.handles_messages(name) && owner.resumed_at() < begun &&
           owner.actors().at(name).since < begun;
  });
}

void Cluster::check_lookup(MachineId id, const std::string& name, TimePoint begun,
                           const Result<Address>& found) {
  const std::string lookup = "the lookup of " + name + " by " + membership::name_of(id);
  if (found) {
    const auto gone = gone_.find(reached_by(*found));
    if (gone != gone_.end() && is_too_old(gone->second))
      report("lookup", lookup + " has found a former actor");
  } else if (found.error().is(ErrorCode::actor_not_found)) {
    if (has_run_since(name, begun)) report("lookup", lookup + " has not found the actor");
  } else if (is_too_old(calm_since_)) {
    report("lookup", lookup + " has failed: " + found.error().message());
  }
}

void Cluster::check_records() {
  if (is_damaged_) return;
  for (auto& [name, record] : records_) {
    const Node::Actor* const actor = actor_of(name);
    const bool is_used = actor != nullptr && actor->address.same_incarnation(record.address);
    if (is_used || !sessions_.contains(record.owner))
      record.unused_since.reset();
    else if (!record.unused_since)
      record.unused_since = world.now();
    else if (is_too_old(*record.unused_since))
      throw Violation("free", "the store has a record of " + name + ", which has no actor");
  }
}

void Cluster::check_end() {
  for (const MachineId id : running())
    if (!node(id).has_started()) throw Violation("start", membership::name_of(id) + " waits");
  std::map<std::string, std::string> actors;
  for (std::uint64_t number = 0; number < kNames; ++number) {
    const std::string name = std::to_string(number);
    if (actor_of(name) == nullptr) {
      const MachineId id = any_node();
      world.call(id, [&](TimePoint) { node(id).spawn(name); });
      world.run_for(1s);
    }
    const Node::Actor* const actor = actor_of(name);
    if (actor == nullptr) throw Violation("free", name + " has no actor and cannot be claimed");
    actors[name] = actor->address.incarnation().to_string();
  }
  world.run_for(kCacheAge + kReport);
  for (const MachineId id : running()) {
    for (const auto& [name, actor] : actors) {
      const auto found = std::make_shared<std::string>("no response");
      world.call(id, [&](TimePoint) {
        node(id).resolve(name, [this, found](const Result<Address>& address) {
          *found = address ? reached_by(*address).to_string() : address.error().message();
        });
      });
      world.run_for(1s);
      if (*found != actor)
        throw Violation("lookup", membership::name_of(id) + " resolves " + name + " to " + *found);
    }
  }
}

}  // namespace sim::names
