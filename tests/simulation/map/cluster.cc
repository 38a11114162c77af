#include "tests/simulation/map/cluster.h"

#include "goakt/cluster/dmap/entry.h"
#include "goakt/cluster/dmap/hash.h"

#include <algorithm>
#include <ostream>
#include <utility>

namespace sim::map {

using namespace std::chrono_literals;

namespace {

constexpr Duration kReplyTime = 30s;
// The longest time until all members know each other after the last change, by gossip.
constexpr Duration kGossipTime = 200s;
// The longest time after that until everything is in its place.
constexpr Duration kPlacementTime = 15s;

bool is_ok(const dmap::Reply& reply) {
  return !reply.is_error();
}

}  // namespace

Cluster::Cluster(std::uint64_t seed) : world(seed) {
  auto& random = world.random();
  config_.partitions = 3 + random.below(12);
  config_.replicas = 1 + random.below(3);
  if (random.chance(0.5)) config_.push_interval = std::chrono::seconds(5 + random.below(60));
  for (int i = 0; i < 12; ++i)
    keys_.push_back({i % 3 == 0 ? "goaktd.other" : "goakt.dmap", "key" + std::to_string(i)});
  world.on_step = [this](MachineId id, std::string_view) {
    paused_.erase(id);
    if (violation_) throw Violation(*violation_);
  };
}

Cluster::~Cluster() {
  requests_.clear();
}

void Cluster::run() {
  auto& random = world.random();
  const auto count = random.chance(0.05) ? 8 + random.below(20) : 2 + random.below(4);
  for (std::uint64_t i = 0; i < count; ++i) {
    start_new();
    run_for(world.up_to(random.chance(0.5) ? 100ms : 3s));
  }
  settle();
  for (int i = 0; i < 3; ++i) {
    const auto dice = random.below(3);
    run_round(dice == 0 && config_.replicas > 1 ? Round::crash
              : dice == 1                       ? Round::split
                                                : Round::graceful);
  }
}

// -- members

std::vector<MachineId> Cluster::running() {
  std::vector<MachineId> ids;
  for (MachineId id = 0; id < world.size(); ++id)
    if (world.is_up(id)) ids.push_back(id);
  return ids;
}

std::vector<MachineId> Cluster::usable() {
  auto ids = running();
  std::erase_if(ids, [this](MachineId id) {
    return paused_.contains(id) || retiring_.contains(id) || node(id).is_leaving() ||
           !node(id).member().is_ready();
  });
  return ids;
}

MachineId Cluster::any(const std::vector<MachineId>& ids) {
  return ids[world.random().below(ids.size())];
}

void Cluster::start_new() {
  auto& random = world.random();
  std::vector<MachineId> stopped;
  for (MachineId id = 0; id < world.size(); ++id)
    if (!world.is_up(id)) stopped.push_back(id);
  if (!stopped.empty() && random.chance(0.5)) return world.start(any(stopped));
  const auto factory = [this](MachineId id) {
    Node::Options options{.map = config_,
                          .seeds = {},
                          .random_seed = world.random()(),
                          .on_lost = [this](const auto& record) { on_lost(record); }};
    auto others = running();
    // Two members that only know each other would begin a cluster of their own.
    std::erase_if(others, [&](MachineId other) {
      return other == id || retiring_.contains(other) || !node(other).has_joined();
    });
    for (int i = 0; i < 2 && !others.empty(); ++i) options.seeds.push_back(any(others));
    return std::make_unique<Node>(world, id, std::move(options));
  };
  const auto offset = random.chance(0.5) ? world.up_to(20s) : Duration();
  world.start(world.add(factory, offset, 0.9999 + 0.0002 * random.uniform()));
}

void Cluster::on_lost(const dmap::MemberRecord& record) {
  for (const MachineId id : running()) {
    if (node(id).record().id != record.id || node(id).is_leaving()) continue;
    log("gossip has lost machine " + std::to_string(id));
    round_ = Round::split;
    is_calm_ = false;
  }
}

void Cluster::crash(MachineId id) {
  log("machine " + std::to_string(id) + " ends");
  world.crash(id);
  retiring_.erase(id);
  paused_.erase(id);
  std::vector<std::uint64_t> lost;
  for (const auto& [number, request] : requests_)
    if (request.machine == id) lost.push_back(number);
  for (const auto number : lost)
    finish(number, {.kind = dmap::Reply::Kind::error, .text = "the member has ended"});
}

void Cluster::leave(MachineId id) {
  log("machine " + std::to_string(id) + " leaves");
  retiring_.insert(id);
}

void Cluster::end_left() {
  for (const MachineId id : running()) {
    const bool has_requests = std::any_of(requests_.begin(), requests_.end(),
                                          [&](auto& item) { return item.second.machine == id; });
    if (retiring_.contains(id) && !node(id).is_leaving() && !has_requests)
      world.call(id, [&](TimePoint) { node(id).leave(); });
    if (node(id).has_left()) crash(id);
  }
}

// -- rounds

void Cluster::run_for(Duration how_long) {
  const TimePoint end = world.now() + how_long;
  while (world.now() < end) {
    end_left();
    use_map();
    check_requests();
    world.run_for(world.up_to(100ms));
  }
}

void Cluster::run_round(Round round) {
  round_ = round;
  is_calm_ = false;
  log("round " + std::to_string(static_cast<int>(round)));
  if (round == Round::graceful)
    change_members();
  else if (round == Round::crash)
    crash_members();
  else
    split();
  settle();
}

void Cluster::change_members() {
  auto& random = world.random();
  if (random.chance(0.3)) world.conditions.max_delay = world.up_to(100ms) + 1ms;
  if (random.chance(0.3)) world.conditions.loss = 0.05;
  for (auto changes = 1 + random.below(3); changes > 0; --changes) {
    const auto members = usable();
    if (members.size() > 1 && random.chance(0.5))
      leave(any(members));
    else
      start_new();
    run_for(world.up_to(random.chance(0.5) ? 1s : 10s));
  }
}

void Cluster::crash_members() {
  auto& random = world.random();
  std::vector<MachineId> crashed;
  for (auto count = 1 + random.below(config_.replicas - 1); count > 0; --count) {
    const auto members = running();
    if (members.size() < 2) break;
    crashed.push_back(any(members));
    crash(crashed.back());
  }
  run_for(world.up_to(random.chance(0.5) ? 500ms : 20s));
  for (const MachineId id : crashed)
    if (random.chance(0.6)) world.start(id);
  run_for(world.up_to(10s));
}

void Cluster::split() {
  auto& random = world.random();
  const auto members = running();
  const MachineId id = any(members);
  if (random.chance(0.5)) {
    const Duration time = world.up_to(30s);
    log("machine " + std::to_string(id) + " is paused");
    paused_.insert(id);
    world.pause(id, time);
    run_for(time);
  } else {
    const auto cuts = random.below(members.size()) + 1;
    for (std::uint64_t i = 0; i < cuts; ++i) {
      const MachineId one = random.chance(0.5) ? id : any(members);
      const MachineId other = any(members);
      if (one == other) continue;
      log("machine " + std::to_string(one) + " cannot reach " + std::to_string(other));
      world.cut(one, other, Cut::all);
      if (random.chance(0.7)) world.cut(other, one, Cut::all);
    }
    run_for(world.up_to(30s));
    world.heal();
  }
}

void Cluster::settle() {
  world.heal();
  world.conditions = {};
  const auto wait_until = [this](Duration most, const auto& condition) {
    const TimePoint end = world.now() + most;
    while (!condition() && world.now() < end) {
      end_left();
      check_requests();
      world.run_for(200ms);
    }
    return condition();
  };
  log("no more requests");
  wait_until(kGossipTime, [this] { return requests_.empty() && retiring_.empty(); });
  const bool is_whole = wait_until(kGossipTime, [this] {
    const auto members = running();
    return std::all_of(members.begin(), members.end(), [&](MachineId id) {
      std::vector<dmap::MemberRecord> others;
      for (const MachineId other : members)
        if (other != id) others.push_back(node(other).record());
      return node(id).knows(others);
    });
  });
  if (!is_whole) throw Violation("gossip", "the members do not know each other");
  log("all members know each other");
  if (!wait_until(kPlacementTime, [this] { return !misplaced(); }))
    throw Violation("place", *misplaced());
  log("everything is in its place");
  for (Key& key : keys_) key.possible.merge(std::exchange(key.late, {}));
  round_ = Round::graceful;
  is_calm_ = true;
  check_entries();
}

std::optional<std::string> Cluster::misplaced() {
  const auto members = running();
  const auto first = node(members.front()).member().status();
  const auto backups = std::min(config_.replicas, members.size()) - 1;
  std::vector<std::size_t> primary(config_.partitions), backup(config_.partitions);
  for (const MachineId id : members) {
    const std::string name = "machine " + std::to_string(id);
    const auto status = node(id).member().status();
    if (!status.is_ready) return name + " has no routing table";
    if (status.coordinator != first.coordinator) return name + " has another coordinator";
    if (status.epoch != first.epoch) return name + " has another routing table";
    if (node(id).open_calls() > 0) return name + " waits for others";
    for (std::size_t i = 0; i < config_.partitions; ++i) {
      const auto& partition = status.partitions[i];
      const std::string what = name + ", partition " + std::to_string(i);
      if (partition.owners.size() != 1) return what + ": more than one owner";
      if (partition.backups.size() != backups) return what + ": wrong number of backups";
      const bool owns = partition.owners.front() == address_of(id);
      const bool is_backup =
          std::count(partition.backups.begin(), partition.backups.end(), address_of(id)) > 0;
      if (!owns && partition.primary_entries > 0) return what + ": has entries of the owner";
      if (!is_backup && partition.backup_entries > 0) return what + ": has entries of a backup";
      primary[i] += partition.primary_entries;
      backup[i] += partition.backup_entries;
    }
    // A small table has a minimum size.
    if (status.memory > 64 * 1024) return name + " needs " + std::to_string(status.memory) + " B";
  }
  for (std::size_t i = 0; i < config_.partitions; ++i)
    if (backup[i] != primary[i] * backups)
      return "partition " + std::to_string(i) + " has " + std::to_string(primary[i]) +
             " entries and " + std::to_string(backup[i]) + " in " + std::to_string(backups) +
             " backups";
  return std::nullopt;
}

void Cluster::check_entries() {
  for (Key& key : keys_) {
    for (const MachineId id : running()) {
      read(key, id);
      world.run_for(5ms);
    }
    list(key, any(running()));
    world.run_for(5ms);
  }
  world.run_for(2s);
  if (!requests_.empty()) throw Violation("reply", "a request has no reply without faults");
}

// -- requests

void Cluster::use_map() {
  Key& key = keys_[world.random().below(keys_.size())];
  const auto ids = usable();
  if (key.is_busy || ids.empty()) return;
  switch (world.random().below(6)) {
    case 0:
      return write(key);
    case 1:
      return remove(key);
    case 2:
      return list(key, any(ids));
    case 3:
      return read(key, any(ids));
    default:
      return race(key);
  }
}

void Cluster::request(MachineId id, const dmap::Arguments& arguments, Done done) {
  const auto number = ++last_request_;
  std::string text = std::to_string(id) + ":";
  for (const auto argument : arguments) text.append(" ").append(argument);
  log(text);
  requests_[number] = {id, world.now() + kReplyTime, std::move(text), std::move(done)};
  world.call(id, [&](TimePoint) {
    node(id).request(arguments,
                     [this, number](const dmap::Reply& reply) { finish(number, reply); });
  });
}

void Cluster::finish(std::uint64_t number, const dmap::Reply& reply) {
  const auto request = requests_.extract(number);
  if (!request) return report("reply", "a request has two replies");
  std::string text = reply.text;
  if (reply.kind == dmap::Reply::Kind::integer) text = std::to_string(reply.integer);
  if (reply.items.size() == 2) text = std::to_string(reply.items[0].integer);
  log(request.mapped().text + " -> " + text.substr(0, 80));
  const bool is_answer =
      is_ok(reply) || reply.is_error("KEYFOUND") || reply.is_error("KEYNOTFOUND");
  if (is_calm_ && !is_answer) report("available", request.mapped().text + " -> " + reply.text);
  request.mapped().done(reply);
}

void Cluster::check_requests() {
  for (const auto& [number, request] : requests_)
    if (world.now() > request.limit && !paused_.contains(request.machine))
      throw Violation("reply", request.text + " has no reply");
}

std::string Cluster::new_value(Key& key) {
  auto value = std::to_string(++values_);
  key.possible.insert(value);
  return value;
}

void Cluster::wrote(Key& key, const std::string& value) {
  if (round_ != Round::split) key.possible.clear();
  key.possible.insert(value);
}

void Cluster::failed(Key& key, const std::string& value) {
  key.possible.insert(value);
  key.late.insert(value);
}

void Cluster::found(const Key& key, const std::string& value) {
  if (round_ == Round::split || key.possible.contains(value) || key.late.contains(value)) return;
  std::string expected;
  for (const auto& one : key.possible) expected += one.empty() ? " nothing" : " " + one;
  report("entry",
         key.name + " is " + (value.empty() ? "missing" : value) + ", expected:" + expected);
}

void Cluster::write(Key& key) {
  key.is_busy = true;
  const std::string value = new_value(key);
  request(any(usable()), {"dm.put", key.map, key.name, value},
          [this, &key, value](const dmap::Reply& reply) {
            key.is_busy = false;
            is_ok(reply) ? wrote(key, value) : failed(key, value);
          });
}

void Cluster::remove(Key& key) {
  key.is_busy = true;
  key.possible.insert("");
  request(any(usable()), {"dm.del", key.map, key.name}, [this, &key](const dmap::Reply& reply) {
    key.is_busy = false;
    is_ok(reply) ? wrote(key, "") : failed(key, "");
  });
}

void Cluster::read(Key& key, MachineId id) {
  key.is_busy = true;
  request(id, {"dm.get", key.map, key.name}, [this, &key](const dmap::Reply& reply) {
    key.is_busy = false;
    if (is_ok(reply) || reply.is_error("KEYNOTFOUND")) found(key, is_ok(reply) ? reply.text : "");
  });
}

void Cluster::list(Key& key, MachineId id) {
  key.is_busy = true;
  const auto partition = std::to_string(dmap::hash_key(key.map, key.name) % config_.partitions);
  request(id, {"goaktd.list", key.map, partition, key.name},
          [this, &key](const dmap::Reply& reply) {
            key.is_busy = false;
            if (!is_ok(reply)) return;
            std::string value;
            for (const auto& item : reply.items)
              if (const auto entry = dmap::Entry::decode(item.text); entry->key == key.name)
                value = entry->value;
            found(key, value);
          });
}

void Cluster::race(Key& key) {
  key.is_busy = true;
  request(any(usable()), {"dm.get", key.map, key.name, "RW"},
          [this, &key](const dmap::Reply& reply) {
            key.is_busy = false;
            const auto entry = dmap::Entry::decode(reply.text);
            if (!is_ok(reply) && !reply.is_error("KEYNOTFOUND")) return;
            found(key, entry ? std::string(entry->value) : "");
            key.is_busy = true;
            world.after(1ms, [this, &key, version = entry ? entry->timestamp : 0] {
              start_race(key, version);
            });
          });
}

void Cluster::start_race(Key& key, std::int64_t version) {
  const auto ids = usable();
  key.is_busy = false;
  if (ids.empty()) return;
  key.is_busy = true;
  auto& random = world.random();
  const auto race = std::make_shared<Race>();
  race->open = 1 + random.below(4);
  for (auto left = race->open; left > 0; --left) {
    const std::string value = new_value(key);
    const std::string number = std::to_string(version);
    const auto done = [this, &key, race, value](const dmap::Reply& reply) {
      const bool is_array = reply.items.size() == 2;
      if (is_array ? reply.items[0].integer == 1 : is_ok(reply))
        race->winners.push_back(value);
      else if (!is_array && !reply.is_error("KEYFOUND"))
        race->unknown.insert(value);
      else
        key.possible.erase(value);
      if (--race->open == 0) end_race(key, *race);
    };
    if (version == 0 && random.chance(0.5))
      request(any(ids), {"dm.put", key.map, key.name, value, "NX"}, done);
    else
      request(any(ids), {"goaktd.write", key.map, key.name, number, value}, done);
  }
}

void Cluster::end_race(Key& key, const Race& race) {
  key.is_busy = false;
  if (race.winners.size() > 1 && round_ != Round::split)
    report("winner", "two conditional writes of " + key.name + " have succeeded");
  const bool is_sure = key.possible.size() == 1 && key.late.empty() && race.unknown.empty();
  if (race.winners.empty() && is_sure && round_ != Round::split)
    report("winner", "no conditional write of " + key.name + " has succeeded");
  for (const auto& value : race.winners) wrote(key, value);
  for (const auto& value : race.unknown) failed(key, value);
}

void Cluster::report(const std::string& invariant, const std::string& what) {
  if (!violation_) violation_.emplace(invariant, what);
}

void Cluster::log(std::string text) {
  const auto ms =
      std::chrono::duration_cast<std::chrono::milliseconds>(world.now().time_since_epoch());
  log_.push_back(std::to_string(ms.count() - 3'600'000) + " ms  " + std::move(text));
}

void Cluster::print_history(const std::string& violation, std::ostream& out) const {
  const auto key = std::find_if(keys_.begin(), keys_.end(), [&](const Key& one) {
    return violation.find(one.name + " ") != std::string::npos;
  });
  std::vector<std::string_view> lines;
  for (const std::string& line : log_) {
    const bool is_request = line.find(" key") != std::string::npos;
    if (!is_request || key == keys_.end() ||
        (line + " ").find(" " + key->name + " ") != std::string::npos)
      lines.push_back(line);
  }
  const std::size_t shown = std::min<std::size_t>(lines.size(), 200);
  for (auto line = lines.end() - static_cast<std::ptrdiff_t>(shown); line != lines.end(); ++line)
    out << "  " << *line << "\n";
}

}  // namespace sim::map
