#include "tests/simulation/names/node.h"

#include <algorithm>
#include <utility>

namespace sim::names {

using goakt::Status;
using goakt::cluster::NodeAddress;
using goakt::cluster::Registry;
using goakt::cluster::RegistryOptions;

namespace {

NodeAddress host_port_of(const std::string& member) {
  return NodeAddress("10.0.0." + member.substr(1) + ":3320");  // m3
}

goakt::gossip::Config gossip_config() {
  auto config = goakt::gossip::Config::lan();
  config.wire.compress = false;
  return config;
}

}  // namespace

Node::Node(World& world, MachineId id, Disk& disk, Options options)
    : world_(world),
      id_(id),
      options_(std::move(options)),
      clock_(world, id),
      member_(world, id, gossip_config(), options_.random_seed),
      store_(world, id, options_.store, disk, options_.can_watch) {
  RegistryOptions names{.node = host_port_of(membership::name_of(id)),
                        .birthdate = clock_.wall(),
                        .ttl = options_.ttl};
  names.members = [this] {
    std::vector<NodeAddress> members;
    for (const MachineId member : options_.members())
      members.push_back(host_port_of(membership::name_of(member)));
    return members;
  };
  names.on_deadline = [this](TimePoint deadline) { set_deadline(deadline); };
  names.on_suspended = [this] { safe_until_ = store_.last_renewal() + options_.ttl * 95 / 100; };
  names.on_resumed = [this] { resumed_at_ = world_.now(); };
  names.on_lost = [this](const std::string& name) {
    if (actors_.erase(name) != 0 && clock_.now() < safe_until_) forgotten_ = name;
  };
  const goakt::Executor executor = std::bind_front(&World::post, &world, id);
  registry_ = Registry::create(store_, clock_, executor, executor, std::move(names));
}

Node::~Node() {
  registry_->close();
  store_.close();
}

void Node::spawn(const std::string& name) {
  const goakt::Uuid incarnation(1, world_.random()());
  const auto address = Address::parse(
      "goakt://sys@" + host_port_of(membership::name_of(id_)).text() + "/" + name, incarnation);
  registry_->serve(
      [this, name, address = *address](const Status& claimed) {
        if (claimed) actors_[name] = {address, world_.now()};
      },
      &goakt::cluster::Claims::claim, {.address = *address, .kind = "kind", .relocatable = false});
}

void Node::stop_actor(const std::string& name) {
  if (actors_.erase(name) != 0)
    registry_->serve(nullptr, &goakt::cluster::Claims::release, name,
                     goakt::cluster::Claims::Reason::stopped);
}

void Node::resolve(const std::string& name, std::function<void(Result<Address>)> done) {
  registry_->resolve(name, std::move(done));
}

void Node::start_registry() {
  registry_->start([this](const Status& started) {
    if (started)
      has_started_ = true;
    else if (!started.error().is(ErrorCode::system_shutting_down))
      start_registry();  // as a service manager does
  });
}

void Node::set_deadline(TimePoint deadline) {
  pause_.session_deadline = deadline;
  if (deadline == TimePoint::min() || deadline == TimePoint::max()) return;
  const auto check = [this, deadline] {
    if (pause_.session_deadline == deadline)
      throw Violation("suspended", membership::name_of(id_) + " has not noticed its deadline");
  };
  // The second delay begins when the process runs, so it also follows a freeze.
  world_.post(id_, deadline - clock_.now() + options_.ttl / 4,
              [this, check] { world_.post(id_, options_.ttl / 4, check); });
}

void Node::run_timers(TimePoint now) {
  if (now < next_tick_) return;
  next_tick_ = now + options_.ttl / 20;
  store_.tick();
}

void Node::follow_members() {
  for (const auto& event : member_.take().events)
    if (event.kind == goakt::gossip::MemberEvent::Kind::leave)
      registry_->forget_node(host_port_of(event.member.name));
}

void Node::start(TimePoint now) {
  member_.start(now);
  member_.search(now, options_.seeds, options_.random_seed);
  next_tick_ = now;
  run_timers(now);
  start_registry();
}

void Node::packet_received(TimePoint now, MachineId from, std::string_view bytes) {
  run_timers(now);
  member_.packet_received(now, from, bytes);
  follow_members();
}

StreamId Node::stream_accepted(TimePoint now, MachineId from, Port port) {
  run_timers(now);
  return member_.stream_accepted(now, from, port);
}

void Node::stream_opened(TimePoint now, StreamId stream) {
  run_timers(now);
  if (StoreClient::owns(stream)) return store_.opened(stream);
  member_.stream_opened(now, stream);
  follow_members();
}

void Node::stream_received(TimePoint now, StreamId stream, std::string_view bytes) {
  run_timers(now);
  if (StoreClient::owns(stream)) return store_.received(stream, bytes);
  member_.stream_received(now, stream, bytes);
  follow_members();
}

void Node::stream_closed(TimePoint now, StreamId stream, const std::string& why) {
  run_timers(now);
  if (StoreClient::owns(stream)) return store_.closed(stream);
  member_.stream_closed(now, stream, why);
  follow_members();
}

std::optional<TimePoint> Node::wakeup() const {
  return std::min(next_tick_, member_.wakeup().value_or(next_tick_));
}

void Node::advance(TimePoint now) {
  run_timers(now);
  if (const auto due = member_.wakeup(); due && *due <= now) member_.advance(now);
  follow_members();
}

}  // namespace sim::names
