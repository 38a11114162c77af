#include "tests/simulation/membership/scenarios.h"

#include <algorithm>
#include <ctime>
#include <iostream>

namespace sim::membership {

using namespace gossip;
using namespace std::chrono_literals;

namespace {

std::size_t between(World& world, std::size_t low, std::size_t high) {
  return low + world.random().below(high - low + 1);
}

// Returns a random number of members for the scenario.
std::size_t members(Cluster& cluster, std::size_t low, std::size_t high) {
  auto& world = cluster.world;
  if (!cluster.large) return between(world, low, high);
  // The cost grows with the square, so small numbers are more likely.
  return std::min(between(world, 30, 100), between(world, 30, 100));
}

MachineId any_of(World& world, const std::vector<MachineId>& ids) {
  return ids[world.random().below(ids.size())];
}

double seconds(Duration duration) {
  return std::chrono::duration<double>(duration).count();
}

// Some members crash at the same time. The others must declare them dead, neither too early nor too
// late.
void crash(Cluster& cluster) {
  auto& world = cluster.world;
  const auto loss = world.random().chance(0.5) ? 0.05 : 0.0;
  cluster.form(members(cluster, 5, 14));
  world.conditions.loss = loss;
  world.run_for(world.up_to(5s));
  const auto n = cluster.running().size();
  const auto start = world.now();
  const auto victims = world.random().chance(0.4) ? 1 : between(world, 2, std::min(n / 2, n - 3));
  for (MachineId id = 1; id <= victims; ++id) cluster.crash(id);
  const auto observers = cluster.running();
  const auto& config = cluster.config;
  const auto confirmations = config.suspicion_multiplier - 2;

  const bool enough = observers.size() >= 2 * (confirmations + 1);
  auto suspicion = enough ? cluster.shortest_suspicion(n) : cluster.longest_suspicion(n);
  // If many members are lost, the health score of the others increases, and they probe slowly. The
  // limit assumes two confirmations. The WAN profile requires four, and each additional one may
  // take one of the slowest probes.
  if (victims > 1 && confirmations > 2)
    suspicion += (confirmations - 2) * config.awareness_max_multiplier * config.probe_interval;
  std::vector<MachineId> gone;
  for (MachineId id = 1; id <= victims; ++id) gone.push_back(id);
  cluster.wait_for_events(
      observers, Cluster::EventKind::leave, gone, start,
      cluster.detection() + cluster.full_exchange() + cluster.longest_suspicion(n));
  cluster.check_events_within(observers, Cluster::EventKind::leave, gone, start,
                              // The last probe before the crash may have been lost, and its
                              // indirect pings reached the member after the crash.
                              {.earliest = cluster.shortest_suspicion(n) + config.probe_interval -
                                           config.probe_timeout - world.conditions.max_delay,
                               .first = cluster.detection() + cluster.longest_suspicion(n),
                               .bulk = cluster.detection() + suspicion + cluster.spread()});
}

// The process of a member ends. The others lose their connections to it, and declare it dead at
// once.
void process_ends(Cluster& cluster) {
  auto& world = cluster.world;
  cluster.form(members(cluster, 2, 14));
  world.conditions.loss = world.random().chance(0.5) ? 0.05 : 0.0;
  const auto subject = any_of(world, cluster.running());
  const auto start = world.now();
  cluster.crash(subject);
  cluster.lose_connections(subject);
  const auto observers = cluster.running();
  cluster.wait_for_events(observers, Cluster::EventKind::leave, {subject}, start,
                          cluster.spread() + 2 * cluster.full_exchange());
  const auto first = world.conditions.loss > 0 ? 2s : 100ms;
  cluster.check_events_within(observers, Cluster::EventKind::leave, {subject}, start,
                              {.first = first, .bulk = first + cluster.spread()});
  if (world.random().chance(0.5)) cluster.start(subject, {any_of(world, observers)});
  cluster.settle();
}

// The others lose their connections to a member whose process has not ended, or has been restarted
// at the same address. It must not be declared dead because of that.
void connections_lost(Cluster& cluster) {
  auto& world = cluster.world;
  cluster.form(members(cluster, 2, 14));
  const auto subject = any_of(world, cluster.running());
  auto others = cluster.running();
  std::erase(others, subject);
  switch (world.random().below(4)) {
    case 0:
      cluster.cut({subject}, others, Cut::all);
      break;
    case 1:
      cluster.pause(subject, 3s);
      break;
    case 2:
      cluster.crash(subject);
      cluster.start(subject, {any_of(world, others)});
      world.run_for(world.up_to(1s));
      break;
    default:
      break;
  }
  const auto start = world.now();
  cluster.lose_connections(subject);
  world.run_for(3s);
  for (const auto other : others)
    if (cluster.first_event(other, Cluster::EventKind::leave, subject, start))
      throw Violation("crash", name_of(other) + " has declared " + name_of(subject) + " dead");
  world.heal();
  cluster.settle();
}

// A member joins, one changes its metadata, and one leaves. Gossip must reach most members, and
// push/pulls the others.
void changes(Cluster& cluster) {
  auto& world = cluster.world;
  cluster.form(members(cluster, 5, 16));
  world.conditions.loss = world.random().chance(0.5) ? 0.05 : 0.0;
  using EventKind = Cluster::EventKind;
  const auto check_event = [&](EventKind what, MachineId subject) {
    const auto since = world.now();
    auto observers = cluster.running();
    std::erase(observers, subject);
    if (what == EventKind::join)
      cluster.start(subject, {any_of(world, observers)});
    else if (what == EventKind::update)
      cluster.update(subject, "changed");
    else
      cluster.leave(subject);
    cluster.wait_for_events(observers, what, {subject}, since, 2 * cluster.full_exchange());
    cluster.check_events_within(observers, what, {subject}, since, {.bulk = cluster.spread()});
  };
  const auto newcomer = cluster.add();
  check_event(EventKind::join, newcomer);
  check_event(EventKind::update, any_of(world, cluster.running()));
  check_event(EventKind::leave, newcomer);
}

// A false message says that a healthy member is suspect or dead. The member must refute it when it
// receives the message, usually by gossip, otherwise in a push/pull.
void falsely_suspected(Cluster& cluster) {
  auto& world = cluster.world;
  cluster.form(members(cluster, 3, 16));
  if (cluster.config.tcp_pings && world.random().chance(0.5)) world.conditions.loss = 0.05;
  const auto ids = cluster.running();
  const auto subject = any_of(world, ids);
  const auto incarnation = cluster.member(subject).memberlist().membership().own_incarnation();
  const bool dead = world.random().chance(0.5);
  cluster.inject(any_of(world, ids),
                 dead ? encode(Dead{incarnation, name_of(subject), "unknown"})
                      : encode(Suspect{incarnation, name_of(subject), "unknown"}));
  world.run_for(cluster.full_exchange() + 2 * cluster.spread());
  std::size_t convinced = 0;
  for (const auto id : ids) {
    const auto* known = cluster.member(id).memberlist().membership().table().find(name_of(subject));
    convinced += known->state == State::alive && known->incarnation > incarnation;
  }
  if (cluster.gossips_well() && convinced < Cluster::most(ids.size()))
    throw Violation("refutation", std::to_string(convinced) + " of " + std::to_string(ids.size()) +
                                      " members know that " + name_of(subject) + " is alive");
  cluster.settle();
}

// A partition that ends before suspicions time out. The members must agree again on their own.
void short_partition(Cluster& cluster) {
  auto& world = cluster.world;
  cluster.form(members(cluster, 4, 14));
  const auto ids = cluster.running();
  const auto half = static_cast<std::ptrdiff_t>(between(world, 1, ids.size() - 1));
  const std::vector<MachineId> some(ids.begin(), ids.begin() + half);
  const std::vector<MachineId> others(ids.begin() + half, ids.end());
  cluster.cut(some, others, Cut::all);
  if (world.random().chance(0.7)) cluster.cut(others, some, Cut::all);
  world.run_for(world.up_to(cluster.shortest_suspicion(ids.size())));
  world.heal();
  cluster.settle(cluster.longest_suspicion(ids.size()) + 2 * cluster.full_exchange());
}

// Divides the members into two halves that cannot reach each other.
void divide(Cluster& cluster) {
  const auto ids = cluster.running();
  const auto half = static_cast<std::ptrdiff_t>(between(cluster.world, 1, ids.size() - 1));
  const std::vector<MachineId> some(ids.begin(), ids.begin() + half);
  const std::vector<MachineId> others(ids.begin() + half, ids.end());
  cluster.cut(some, others, Cut::all);
  cluster.cut(others, some, Cut::all);
}

// The longest time until members that have lost each other are in contact again, and agree.
Duration reunion(const Cluster& cluster) {
  return 60s + 2 * cluster.full_exchange();
}

// A partition that lasts until both halves have removed each other from their tables. They must
// merge on their own afterwards, even if all seeds were in one half or have crashed.
void long_partition(Cluster& cluster) {
  auto& world = cluster.world;
  const auto count = members(cluster, 4, 12);
  for (auto seeds = between(world, 1, 2); seeds > 0; --seeds)
    cluster.seeds.push_back(static_cast<MachineId>(world.random().below(count)));
  cluster.form(count);
  divide(cluster);
  // The duration of a round of probes with the worst health score, after which tables are purged.
  const auto round = static_cast<std::int64_t>(count) * cluster.config.awareness_max_multiplier *
                     cluster.config.probe_interval;
  world.run_for(cluster.quiet() + cluster.config.gossip_to_the_dead + 2 * round);
  for (const auto id : cluster.running())
    if (cluster.member(id).memberlist().membership().table().size() == count)
      throw Violation("partition", "the other half is still known");
  if (world.random().chance(0.3))
    for (const auto seed : cluster.seeds)
      if (cluster.is_up(seed)) cluster.crash(seed);
  world.run_for(world.up_to(60s));
  world.heal();
  cluster.settle(reunion(cluster) + cluster.quiet());
}

// A seed starts long after the others, which already form a cluster, and knows none of them.
void late_seed(Cluster& cluster) {
  auto& world = cluster.world;
  const auto count = members(cluster, 3, 10);
  cluster.seeds = {static_cast<MachineId>(count)};
  cluster.form(count);
  world.run_for(world.up_to(120s));
  cluster.start(cluster.add(), {});
  cluster.settle(reunion(cluster));
}

// All members leave at the same time, and each process ends when its member has left. No member may
// wait for others that have left.
void leave_together(Cluster& cluster) {
  auto& world = cluster.world;
  cluster.form(members(cluster, 2, 14));
  for (const auto id : cluster.running()) cluster.leave(id);
  const auto due = world.now() + 10 * cluster.config.gossip_interval;
  while (world.now() < due) {
    world.run_for(10ms);
    for (const auto id : cluster.running())
      if (cluster.member(id).open_calls() == 0) cluster.crash(id);
  }
  if (const auto waiting = cluster.running(); !waiting.empty())
    throw Violation("leave", std::to_string(waiting.size()) + " members still wait");
}

// Returns all state of a member that a packet could change.
std::string fingerprint(const Memberlist& memberlist) {
  std::string text;
  const auto& membership = memberlist.membership();
  for (const auto& member : membership.table())
    text += member->name + " " + std::to_string(member->incarnation) + " " +
            std::string(state_name(member->state)) + " " + member->meta.bytes + "\n";
  for (const auto& item : membership.queue()) text += item.name + std::to_string(item.sent) + "\n";
  const auto* target = memberlist.prober().target();
  return text + (target == nullptr ? "" : target->name) + std::to_string(memberlist.health()) +
         " " + std::to_string(memberlist.prober().relayed_pings()) + " " +
         std::to_string(memberlist.streams().size()) + " " +
         std::to_string(memberlist.wakeup()->time_since_epoch().count());
}

// Returns an invalid packet that contains `message`, which would change the state.
std::string invalid_packet(World& world, const WireOptions& wire, std::string message) {
  const auto encoded = [&wire](std::string bytes) {
    return encode_packet(wire, std::move(bytes), true);
  };
  switch (world.random().below(5)) {
    case 0: {
      auto stranger = wire;
      stranger.label = "another cluster";
      return encode_packet(stranger, std::move(message), true);
    }
    case 1: {
      auto bytes = encoded(std::move(message));
      bytes.back() = static_cast<char>(bytes.back() ^ 1);
      return bytes;
    }
    case 2:
      message.front() = static_cast<char>(14 + world.random().below(200));
      return encoded(std::move(message));
    case 3:
      message.resize(1 + world.random().below(message.size() - 1));
      return encoded(std::move(message));
    default:
      return std::string(1 + world.random().below(40), static_cast<char>(0xf0));
  }
}

// Invalid packets, and packets of other clusters, must be counted and must not change anything.
// Streams without data must be closed at their deadline.
void invalid_data(Cluster& cluster) {
  auto& world = cluster.world;
  cluster.form(members(cluster, 3, 6));
  const auto silent = world.random().below(cluster.config.max_inbound_streams);
  for (std::size_t i = 0; i < silent; ++i) {
    auto& member = cluster.member(0);
    world.call(0, [&](TimePoint now) {
      const auto stream = member.stream_accepted(now, 1, 0);
      if (i % 2 == 0) member.stream_received(now, stream, label_header(cluster.config.wire.label));
    });
  }
  const auto drops = [](const Memberlist& memberlist) {
    std::uint64_t sum = 0;
    for (const auto count : memberlist.counters().drops) sum += count;
    return sum;
  };
  for (int i = 0; i < 200; ++i) {
    const auto ids = cluster.running();
    const auto id = any_of(world, ids);
    const auto& memberlist = cluster.member(id).memberlist();
    const auto bytes = invalid_packet(world, cluster.config.wire,
                                      encode(Dead{100, name_of(any_of(world, ids)), "unknown"}));
    const auto before = fingerprint(memberlist);
    const auto dropped = drops(memberlist);
    const auto packets = world.packets();
    world.call(id, [&](TimePoint now) { cluster.member(id).inject(now, bytes); });
    if (fingerprint(memberlist) != before || world.packets() != packets)
      throw Violation("invalid_data", "an invalid packet has changed the state");
    if (drops(memberlist) == dropped)
      throw Violation("invalid_data", "an invalid packet was not counted");
    world.run_for(world.up_to(100ms));
  }
  world.run_for(3 * cluster.config.tcp_timeout);
  cluster.check_agreement();
}

// Two members cannot reach each other, but others reach both. Indirect pings must keep both alive.
void partitioned_pair(Cluster& cluster) {
  auto& world = cluster.world;
  cluster.form(members(cluster, 3, 8));
  const auto ids = cluster.running();
  const auto a = any_of(world, ids);
  auto b = any_of(world, ids);
  if (a == b) b = (a + 1) % static_cast<MachineId>(ids.size());
  const auto before = cluster.leave_events;
  const bool one_way = world.random().chance(0.3);
  cluster.cut({a}, {b}, Cut::all);
  if (!one_way) cluster.cut({b}, {a}, Cut::all);
  world.run_for(90s);
  if (cluster.leave_events != before)
    throw Violation("indirect", "a reachable member was declared dead");
  // In larger clusters, all members that relay pings may be chosen in vain, and the member must
  // refute.
  const bool always_asks = ids.size() < 3 * cluster.config.indirect_checks;
  for (const auto id : ids)
    if (always_asks && cluster.member(id).memberlist().membership().own_incarnation() != 1)
      throw Violation("indirect", "a reachable member was suspected");
  world.heal();
  cluster.settle();
}

// A member loses all packets, but no streams. Pings over TCP must keep it alive.
void packets_lost(Cluster& cluster) {
  // GoAkt's TLS transport has no datagrams.
  if (!cluster.config.tcp_pings) return;
  auto& world = cluster.world;
  cluster.form(members(cluster, 3, 8));
  const auto ids = cluster.running();
  const auto deaf = any_of(world, ids);
  const auto before = cluster.leave_events;
  cluster.cut(ids, {deaf}, Cut::packets);
  cluster.cut({deaf}, ids, Cut::packets);
  world.run_for(60s);
  if (cluster.leave_events != before)
    throw Violation("tcp ping", "a member that responds over TCP was declared dead");
}

// Leaves, updates and restarts, as in normal operation.
void operations(Cluster& cluster) {
  auto& world = cluster.world;
  if (cluster.config.tcp_pings && world.random().chance(0.5)) world.conditions.loss = 0.05;
  world.conditions.duplication = 0.02;
  cluster.form(members(cluster, 4, 12), true);
  for (int i = 0; i < 6; ++i) {
    const auto id = static_cast<MachineId>(world.random().below(world.size()));
    if (!cluster.takes_part(id)) {
      if (cluster.is_up(id)) cluster.crash(id);
      cluster.start(id, {any_of(world, cluster.running())});
    } else if (world.random().chance(0.5)) {
      cluster.update(id, "meta " + std::to_string(i));
    } else if (cluster.running().size() > 3) {
      cluster.leave(id);
      world.run_for(2s);
      if (world.random().chance(0.7)) cluster.crash(id);
    }
    world.run_for(world.up_to(10s));
  }
  cluster.settle();
}

// Random faults of all kinds. After they end, all members must agree.
void chaos(Cluster& cluster) {
  auto& world = cluster.world;
  cluster.seeds = {0, 1};
  cluster.form(members(cluster, 4, 12), true);
  world.conditions.loss = 0.2 * world.random().uniform();
  world.conditions.duplication = 0.1;
  world.conditions.max_delay = 1ms + world.up_to(60ms);
  for (int i = 0; i < 12; ++i) {
    const auto id = static_cast<MachineId>(world.random().below(world.size()));
    switch (world.random().below(6)) {
      case 0:
        if (cluster.running().size() > 3 && cluster.is_up(id)) cluster.crash(id);
        break;
      case 1:
        if (!cluster.is_up(id)) cluster.start(id, {any_of(world, cluster.running())});
        break;
      case 2:
        if (cluster.is_up(id)) cluster.pause(id, world.up_to(20s));
        break;
      case 3:
      case 4: {
        // A partition in one or both directions, of packets or of all data.
        std::vector<MachineId> some, others;
        for (const auto member : cluster.running())
          (world.random().chance(0.4) ? some : others).push_back(member);
        const auto how = world.random().chance(0.5) ? Cut::all : Cut::packets;
        cluster.cut(some, others, how);
        if (world.random().chance(0.6)) cluster.cut(others, some, how);
        break;
      }
      default:
        world.heal();
        break;
    }
    world.run_for(world.up_to(15s));
  }

  world.heal();
  world.conditions = {};
  // Without pings over TCP, packet loss may cause false positives.
  if (cluster.config.tcp_pings) world.conditions.loss = 0.05;
  // Waits for the end of all pauses.
  world.run_for(25s);
  // A member that was restarted during a partition knows no others than the seeds.
  for (const auto seed : cluster.seeds)
    if (!cluster.is_up(seed)) cluster.start(seed, {});
  cluster.settle(reunion(cluster) + cluster.quiet());
}

}  // namespace

const std::vector<Scenario>& scenarios() {
  static const std::vector<Scenario> all{{"crash", crash},
                                         {"chaos", chaos},
                                         {"partitioned-pair", partitioned_pair},
                                         {"operations", operations},
                                         {"packets-lost", packets_lost},
                                         {"changes", changes},
                                         {"falsely_suspected", falsely_suspected},
                                         {"short-partition", short_partition},
                                         {"long-partition", long_partition},
                                         {"late-seed", late_seed},
                                         {"leave-together", leave_together},
                                         {"invalid_data", invalid_data},
                                         {"process-ends", process_ends},
                                         {"connections-lost", connections_lost}};
  return all;
}

void storm(std::uint64_t seed, std::size_t members) {
  auto config = Config::lan();
  // Saves time. The results concern the protocol only.
  config.wire.compress = false;
  Cluster cluster(seed, config);
  cluster.strict = false;
  auto& world = cluster.world;
  world.conditions.loss = 0.05;
  for (std::size_t i = 0; i < members; ++i) cluster.add();
  cluster.start(0, {});
  for (MachineId id = 1; id < members; ++id)
    world.after(world.up_to(1s), [&cluster, id] { cluster.start(id, {0}); });

  const auto known = [&](std::size_t of) {
    std::size_t full = 0;
    for (const auto id : cluster.running()) {
      std::size_t present = 0;
      for (const auto& member : cluster.member(id).memberlist().membership().table())
        present += member->is_present();
      full += present == of;
    }
    return full;
  };
  const auto until = [&](std::size_t of, double share, TimePoint since) {
    while (static_cast<double>(known(of)) < share * static_cast<double>(cluster.running().size()) &&
           world.now() - since < 600s)
      world.run_for(500ms);
    return seconds(world.now() - since);
  };

  std::cout << "storm: " << members << " members, seed " << seed << ", 5 % loss\n";
  const auto begin = world.now();
  std::cout << "  95 % know all members after " << until(members, 0.95, begin) << " s\n"
            << std::flush;
  std::cout << "  all know all members after  " << until(members, 1.0, begin) << " s\n"
            << std::flush;
  const auto crash = world.now();
  const auto victims = members * 3 / 10;
  for (MachineId id = 1; id <= victims; ++id) cluster.crash(id);
  const auto before = cluster.leave_events;
  while (cluster.leave_events == before && world.now() - crash < 600s) world.run_for(100ms);
  std::cout << "  30 % crash: first leave event after " << seconds(world.now() - crash) << " s\n";
  const auto left = members - victims;
  std::cout << "  95 % know who is left after " << until(left, 0.95, crash) << " s\n" << std::flush;
  std::cout << "  all know who is left after  " << until(left, 1.0, crash) << " s\n";
  std::cout << "  " << world.steps() << " steps, " << world.packets() << " packets, "
            << world.packet_bytes() / (1 << 20) << " MiB\n";
  const auto cpu = static_cast<double>(std::clock()) / CLOCKS_PER_SEC;
  std::cout << "  simulated " << seconds(world.now() - begin) << " s in " << cpu << " s of CPU, "
            << seconds(world.now() - begin) / cpu << " times as fast as time\n";
  if (known(left) != left) throw Violation("storm", "no agreement after ten minutes");

  // Measures the idle traffic, which consists of probes and push/pulls.
  world.conditions.loss = 0;
  world.run_for(30s);
  const auto calm = world.now();
  const auto packets = world.packets();
  const auto packet_bytes = world.packet_bytes();
  const auto stream_bytes = world.stream_bytes();
  world.run_for(180s);
  const auto each = seconds(world.now() - calm) * static_cast<double>(left);
  std::cout << "  idle: each member sends " << static_cast<double>(world.packets() - packets) / each
            << " packets, " << static_cast<double>(world.packet_bytes() - packet_bytes) / each
            << " bytes in packets and "
            << static_cast<double>(world.stream_bytes() - stream_bytes) / each
            << " bytes in streams per second\n";
}

}  // namespace sim::membership
