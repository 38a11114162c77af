#include "tests/simulation/whole/events.h"

#include "goakt/node/operations/maintenance.h"
#include "tests/simulation/whole/messages/faults.h"
#include "tests/whole/application/application.h"
#include "whole.pb.h"

#include <algorithm>
#include <array>
#include <chrono>

namespace sim::features {

using namespace std::chrono_literals;
using goakt::testkit::kDatabaseServer;
using goakt::testkit::kRegistryServer;
using goakt::testkit::kServers;
using messages::up_to;

namespace {

// The default of cluster.etcd.ttl.
constexpr Duration kLease = 10s;
// A 32-bit count of milliseconds wraps around after this time.
constexpr Duration kDay50 = 1ms * (std::int64_t{1} << 32);

// Resets and stalls the connections of one node until a given time.
class BrokenConnections final : public goakt::testkit::ConnectionFaults {
 public:
  static constexpr Duration kLongestStall = 7s;

  BrokenConnections(goakt::testkit::World& world, Machine node, TimePoint end)
      : world_(world), node_(node), end_(end) {}

  Write on_write(Machine from, Machine to, std::string_view bytes) override {
    goakt::Rng& random = world_.random();
    if ((from != node_ && to != node_) || world_.clock().now() >= end_ || !random.chance(0.15))
      return {};
    if (random.chance(0.2)) return {.stall = up_to(world_, kLongestStall)};
    return {.reset_after = random.chance(0.5) ? bytes.size() : random.below(bytes.size())};
  }

 private:
  goakt::testkit::World& world_;
  const Machine node_;
  const TimePoint end_;
};

std::vector<std::pair<Machine, Machine>> links_to_nodes(Machine machine) {
  std::vector<std::pair<Machine, Machine>> links;
  for (Machine node = 0; node < Deployment::kMaxNodes; ++node) links.emplace_back(node, machine);
  return links;
}

}  // namespace

std::span<const Event> Events::all() {
  using enum Event::Nature;
  static constexpr auto kAll = std::to_array<Event>({
      {"kill", failure, &Events::kill},
      {"machine-lost", failure, &Events::lose_machine},
      {"freeze", failure, &Events::freeze},
      {"partition", disturbance, &Events::partition},
      {"lasting-split", failure, &Events::split},
      {"isolation", failure, &Events::isolate},
      {"connections", disturbance, &Events::break_connections},
      {"registry-one", failure, &Events::cut_one<kRegistryServer>},
      {"registry-all", disturbance, &Events::cut_all<kRegistryServer>},
      {"registry-wiped", failure, &Events::wipe_registry},
      {"database-one", disturbance, &Events::cut_one<kDatabaseServer>},
      {"database-all", disturbance, &Events::cut_all<kDatabaseServer>},
      {"drain", operation, &Events::drain},
      {"update", operation, &Events::update},
      {"rollback", operation, &Events::roll_back},
      {"scale-out", operation, &Events::scale_out},
      {"scale-in", operation, &Events::scale_in},
      {"full-restart", failure, &Events::restart_all},
      {"empty-registry", failure, &Events::restart_without_registry},
      {"long-outage", failure, &Events::suffer_outage},
      {"day-50", operation, &Events::reach_day_50},
  });
  return kAll;
}

bool Events::keep_memory() const {
  return first_.nature == second_.nature && first_.nature != Event::Nature::failure;
}

bool Events::are_operations() const {
  return keep_memory() && first_.nature == Event::Nature::operation;
}

void Events::prepare() {
  if (first_.begin != &Events::reach_day_50 && second_.begin != &Events::reach_day_50) return;
  // The nodes sleep through those days, and then need new leases.
  world_.clock().advance(kDay50 - 42s);
  deployment_.pass(30s);
}

void Events::run() {
  const Hold hold = std::make_shared<int>();
  // The second event meets the first steps of the first one, or the recovery from it.
  constexpr std::array<Duration, 3> kGaps{60ms, 3s, 20s};
  const Duration onset = up_to(world_, 2s);
  world_.after(onset, [=, this] { begin(first_, hold); });
  world_.after(onset + up_to(world_, kGaps[world_.random().below(kGaps.size())]),
               [=, this] { begin(second_, hold); });
  for (int steps = 0; hold.use_count() > 1; ++steps) {
    if (steps == 200 ||
        !world_.run_until([&] { return !agenda_.empty() || hold.use_count() == 1; }, 10min))
      cluster_.fail("the events do not end");
    if (agenda_.empty()) break;
    agenda_.front()();
    agenda_.pop_front();
    deployment_.operated.reset();
  }
  deployment_.verdict.note("event: all have ended");
}

void Events::begin(const Event& event, const Hold& hold) {
  Machine node = world_.random().below(cluster_.size());
  if (deployment_.retired.contains(node)) node = (node + 1) % cluster_.size();
  note(node, std::string(event.name));
  (this->*event.begin)(node, hold);
}

void Events::note(Machine node, const std::string& what) {
  deployment_.verdict.note("event: n" + std::to_string(node) + ": " + what);
}

// -- Faults

void Events::strike(Machine node, const Hold& hold, const Step& step) {
  if (deployment_.operated != node && !deployment_.process(node).is_blocked()) return step();
  world_.after(5ms, [=, this] { strike(node, hold, step); });
}

// Most races are near the end of a lease.
Duration Events::draw_duration() {
  return up_to(world_, world_.random().chance(0.8) ? kLease + 6s : 45s);
}

void Events::cut(const Links& links, const Hold& hold) {
  for (const auto& [a, b] : links) world_.disconnect(a, b);
  world_.after(draw_duration(), [this, links, hold] {
    deployment_.verdict.note("event: links are restored");
    for (const auto& [a, b] : links) world_.reconnect(a, b);
  });
}

// The others must recover while the fault lasts, but they may wait for the lease of the node.
void Events::retire(Machine node, const Hold& hold) {
  note(node, "will not recover");
  deployment_.retired.insert(node);
  world_.after(kLease, [hold] {});
}

void Events::kill(Machine node, const Hold& hold) {
  strike(node, hold, [=, this] {
    deployment_.process(node).crash();
    operate(draw_duration(), hold, [=, this] { start(node, hold); });
  });
}

// Unlike after a kill, nothing resets the connections.
void Events::lose_machine(Machine node, const Hold& hold) {
  strike(node, hold, [=, this] {
    split(node, hold);
    deployment_.process(node).crash();
  });
}

void Events::freeze(Machine node, const Hold& hold) {
  strike(node, hold, [=, this] {
    if (cluster_.is_up(node)) cluster_.freeze(node);
    const Duration time = draw_duration();
    world_.after(time, [this, node, hold, time, &process = deployment_.process(node)] {
      note(node, "resumes");
      // An actor may get its turn before any timer of the node does.
      if (time > kLease && process.is_up() && process.is_frozen() && !process.is_paused())
        deployment_.verdict.violate(kSafety, whole::ACTOR, "a node continues without its lease");
      cluster_.resume(node);
    });
  });
}

void Events::partition(Machine node, const Hold& hold) {
  cut(links_to_nodes(node), hold);
}

void Events::split(Machine node, const Hold& hold) {
  for (const auto& [a, b] : links_to_nodes(node)) world_.disconnect(a, b);
  retire(node, hold);
}

void Events::isolate(Machine node, const Hold& hold) {
  Links links = links_to_nodes(node);
  links.emplace_back(node, kServers);
  cut(links, hold);
}

void Events::break_connections(Machine node, const Hold& hold) {
  const Duration time = up_to(world_, 8s);
  world_.set_connection_faults(
      std::make_shared<BrokenConnections>(world_, node, deployment_.now() + time));
  world_.after(time + BrokenConnections::kLongestStall, [hold] {});
}

template <Machine kServer>
void Events::cut_one(Machine node, const Hold& hold) {
  if (world_.random().chance(0.6)) return cut({{node, kServer}}, hold);
  world_.disconnect(node, kServer);
  retire(node, hold);
}

template <Machine kServer>
void Events::cut_all(Machine, const Hold& hold) {
  cut(links_to_nodes(kServer), hold);
}

// The nodes register their actors again. The application replaces those of a node that cannot.
void Events::wipe_registry(Machine, const Hold& hold) {
  deployment_.site.servers.clear_registry();
  start_application(30, hold);
}

void Events::reach_day_50(Machine, const Hold& hold) {
  world_.after(std::max(born_ + kDay50 - deployment_.now(), Duration::zero()), [hold] {});
}

// -- Starts and stops

void Events::operate(Duration delay, const Hold& hold, Step step) {
  world_.after(delay, [=, this] { agenda_.emplace_back([step, hold] { step(); }); });
}

void Events::stop(Machine node) {
  if (!cluster_.is_up(node)) return;
  note(node, "stops");
  deployment_.operated = node;
  try {
    cluster_.stop(node);
  } catch (const goakt::TestFailure& unclean) {
    if (are_operations()) throw;
    note(node, unclean.what());
  }
}

void Events::start(Machine node, const Hold& hold, const Step& then) {
  const bool is_new = node == cluster_.size();
  if (!is_new && (cluster_.is_up(node) || deployment_.retired.contains(node))) return then();
  note(node, "starts");
  deployment_.operated = node;
  try {
    if (is_new)
      cluster_.add_node();
    else
      cluster_.restart(node);
  } catch (const goakt::TestFailure& failure) {
    if (are_operations()) throw;
    note(node, failure.what());
    return operate(1s, hold, [=, this] { start(node, hold, then); });
  }
  then();
}

void Events::scale_out(Machine, const Hold& hold) {
  // It includes the rebalance after cluster.grain-rebalance-delay.
  operate({}, hold,
          [=, this] { start(cluster_.size(), hold, [=, this] { world_.after(16s, [hold] {}); }); });
}

void Events::scale_in(Machine node, const Hold& hold) {
  deployment_.retired.insert(node);
  operate({}, hold, [=, this] { stop(node); });
}

void Events::take_all_down(Duration time, const Hold& hold, const Step& meanwhile) {
  operate({}, hold, [=, this] {
    const bool is_orderly = world_.random().chance(0.4);
    for (Machine node = 0; node < cluster_.size(); ++node) {
      if (is_orderly) stop(node);
      deployment_.process(node).crash();
      operate(time + up_to(world_, 2s), hold, [=, this] { start(node, hold); });
    }
    deployment_.verdict.note("event: all nodes are down");
    meanwhile();
  });
}

void Events::restart_all(Machine, const Hold& hold) {
  take_all_down(draw_duration(), hold, [] {});
}

// This is what a full restart means with the map. The registry was the only record of the spawned
// actors and eager grains, so the application starts them again. Nobody sets the rules again.
void Events::restart_without_registry(Machine, const Hold& hold) {
  take_all_down({}, hold, [=, this] {
    deployment_.site.servers.clear_registry();
    start_application(30, hold);
  });
}

void Events::start_application(int attempts, const Hold& hold) {
  operate(3s, hold, [=, this] {
    if (!deployment_.start_application() && attempts > 1) start_application(attempts - 1, hold);
  });
}

void Events::suffer_outage(Machine, const Hold& hold) {
  take_all_down({}, hold, [this] {
    world_.clock().advance(48h);
    deployment_.pass({});
  });
}

// -- Updates and drains

std::vector<goakt::GrainId> Events::eager_grains_of(Machine node) {
  std::vector<goakt::GrainId> grains;
  for (int i = 0; i < whole::kEagerGrains; ++i)
    if (const goakt::GrainId grain(whole::kEagerKind, std::to_string(i));
        cluster_.node_of(grain) == node)
      grains.push_back(grain);
  return grains;
}

void Events::update(Machine node, const Hold& hold) {
  replace({{node % 3, "2"}, {(node + 1) % 3, "2"}, {(node + 2) % 3, "2"}}, hold);
}

void Events::roll_back(Machine node, const Hold& hold) {
  replace({{node, "2"}, {node, "1"}}, hold);
}

void Events::replace(std::vector<std::pair<Machine, std::string>> versions, const Hold& hold) {
  if (versions.empty()) return;
  const Machine node = versions.front().first;
  const std::string version = versions.front().second;
  versions.erase(versions.begin());
  operate({}, hold, [=, this] {
    auto& deployed = deployment_.site.versions;
    const auto is_updated = [&](std::optional<Machine> other) {
      return other && other != node && deployed.contains(*other) && deployed[*other].version == "2";
    };
    const std::vector<goakt::GrainId> grains = eager_grains_of(node);
    stop(node);
    if (are_operations() && std::ranges::any_of(deployment_.serving(), is_updated))
      for (const goakt::GrainId& grain : grains)
        if (!is_updated(cluster_.node_of(grain)))
          deployment_.verdict.violate(kSafety, whole::EAGER_GRAIN,
                                      grain.text() + " has not moved to an updated node");
    deployed[node] = {version, deployment_.site.plugin};
    start(node, hold, [=, this] { world_.after(2s, [=, this] { replace(versions, hold); }); });
  });
}

void Events::drain(Machine node, const Hold& hold) {
  operate({}, hold, [=, this] {
    if (std::ranges::count(deployment_.serving(), node) == 0) return;
    deployment_.operated = node;
    const std::vector<goakt::GrainId> grains = eager_grains_of(node);
    // Without force, the placement rule keeps its last node from being drained.
    const auto operation = deployment_.process(node).maintenance().drainer().start(
        {.limits = {.deadline = 1min, .accepted = goakt::cluster::AcceptedLosses::all},
         .is_forced = node == deployment_.big_node});
    if (!operation) return note(node, "the drain is refused: " + operation.error().detail());
    deployment_.retired.insert(node);
    follow_drain(node, *operation, grains, hold);
  });
}

// `awaited` are the eager grains of the node that have not been seen on another one.
void Events::follow_drain(Machine node, const goakt::operations::OperationPtr& operation,
                          std::vector<goakt::GrainId> awaited, const Hold& hold) {
  if (!cluster_.is_up(node)) return retire(node, hold);
  for (Machine other = 0; other < cluster_.size(); ++other)
    if (other != node && cluster_.is_up(other))
      std::erase_if(awaited,
                    [&](const auto& grain) { return cluster_.node(other).is_active(grain); });
  if (!operation->has_finished())
    return world_.after(awaited.empty() ? 100ms : 2ms,
                        [=, this] { follow_drain(node, operation, awaited, hold); });
  const goakt::operations::OperationState state = operation->status().state;
  note(node, "the drain has ended: " + std::string(to_string(state)));
  if (state != goakt::operations::OperationState::succeeded) return;
  for (const goakt::GrainId& grain : awaited)
    deployment_.verdict.violate(kHonesty, whole::EAGER_GRAIN,
                                "a drain has succeeded, but " + grain.text() + " has not arrived");
  if (cluster_.node_of("parent") == node)
    deployment_.verdict.violate(kHonesty, whole::ACTOR,
                                "a drain has succeeded, but has left an actor");
}

}  // namespace sim::features
