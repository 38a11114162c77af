#include "tests/simulation/whole/messages/faults.h"

#include "goakt/remote/duplex/frame.h"
#include "tests/simulation/whole/messages/situations.h"

#include <algorithm>
#include <array>
#include <chrono>

namespace sim::messages {

using namespace std::chrono_literals;
using Kind = Fault::Kind;

namespace {

constexpr Duration kOnset = 8s;
// Longer than the silence after which a sender abandons a connection.
constexpr Duration kLongestStall = 7s;

bool is_of_node(const Fault& fault) {
  return fault.kind >= Kind::crash;
}

bool is_handshake(std::string_view bytes) {
  using goakt::duplex::FrameType;
  const auto frame = goakt::duplex::next_frame(bytes, bytes.size());
  return frame && *frame &&
         ((*frame)->type == FrameType::hello || (*frame)->type == FrameType::hello_ack);
}

}  // namespace

Duration up_to(World& world, Duration limit) {
  return 1us *
         static_cast<std::int64_t>(world.random().below(static_cast<std::uint64_t>(limit / 1us)));
}

bool Fault::affects(Machine a, Machine b) const {
  return is_of_node(*this) ? a == node || b == node : std::minmax(a, b) == std::minmax(node, peer);
}

TimePoint Fault::recovery() const {
  // A new process waits for the lease of the old one, and a dial into a partition for its timeout.
  return last_effect + (is_of_node(*this) ? 12s : kind == Kind::partition ? 6s : 1s);
}

void Faults::plan(std::size_t nodes, Duration load_time) {
  nodes_ = nodes;
  goakt::Rng& random = world_.random();
  const TimePoint now = world_.clock().now();
  for (auto left = random.below(6); left > 0; --left) {
    const auto kind = static_cast<Kind>(random.below(4));
    const Machine node = random.below(nodes);
    const Machine peer = (node + 1 + random.below(nodes - 1)) % nodes;
    const TimePoint begin = now + up_to(world_, kOnset);
    faults_.push_back(
        {kind, node, peer, begin, begin + up_to(world_, kind == Kind::partition ? 8s : 4s)});
  }
  if (random.chance(0.6)) {
    const auto kind = static_cast<Kind>(4 + random.below(3));
    const Machine node = random.below(nodes);
    const TimePoint begin = now + up_to(world_, kOnset);
    faults_.push_back({kind, node, node, begin,
                       random.chance(0.6) ? now + load_time : begin + up_to(world_, 15s)});
  }
  for (const Fault& fault : faults_)
    for (const TimePoint change : {fault.begin, fault.end})
      world_.after(change - now, [this] { update_partitions(); });
}

void Faults::update_partitions() {
  world_.heal();
  for (const Fault& fault : faults_) {
    if (!fault.is_active(world_.clock().now())) continue;
    if (fault.kind == Kind::partition) world_.disconnect(fault.node, fault.peer);
    if (fault.kind == Kind::store_loss || fault.kind == Kind::isolation)
      world_.disconnect(fault.node, goakt::testkit::kServers);
    if (fault.kind == Kind::isolation)
      for (Machine other = 0; other < nodes_; ++other) world_.disconnect(fault.node, other);
  }
}

// -- Connections

Fault* Faults::find_active(Kind kind, Machine a, Machine b) {
  for (Fault& fault : faults_)
    if (fault.kind == kind && fault.is_active(world_.clock().now()) && fault.affects(a, b))
      return &fault;
  return nullptr;
}

bool Faults::refuses_dial(Machine from, Machine to) {
  if (find_active(Kind::refusals, from, to) == nullptr) return false;
  count(Situation::refused_dial);
  return true;
}

Faults::Write Faults::on_write(Machine from, Machine to, std::string_view bytes) {
  goakt::Rng& random = world_.random();
  // Such a reset makes a peer that is not a member look like one with the legacy protocol.
  if (is_handshake(bytes) && have_separated(from, to)) return {};
  if (find_active(Kind::refusals, from, to) != nullptr) return {.reset_after = 0};
  if (Fault* fault = find_active(Kind::stalls, from, to); fault != nullptr && random.chance(0.1))
    return {.stall = draw_stall(*fault)};
  Fault* const fault = find_active(Kind::resets, from, to);
  if (fault == nullptr || !random.chance(0.15)) return {};
  if (random.chance(0.5)) return {.stall = draw_stall(*fault), .reset_after = bytes.size()};
  count(Situation::reset_within_write);
  return {.reset_after = random.below(bytes.size())};
}

Duration Faults::draw_stall(Fault& fault) {
  const Duration stall = up_to(world_, world_.random().chance(0.5) ? kLongestStall : 1s);
  fault.last_effect = std::max(fault.last_effect, world_.clock().now() + stall);
  return stall;
}

// -- For the invariants

std::optional<Fault> Faults::of_node() const {
  if (faults_.empty() || !is_of_node(faults_.back())) return std::nullopt;
  return faults_.back();
}

bool Faults::disturb(Machine a, Machine b, TimePoint from, TimePoint until) const {
  return std::ranges::any_of(faults_, [&](const Fault& fault) {
    return fault.affects(a, b) && fault.begin <= until && from <= fault.recovery();
  });
}

bool Faults::have_separated(Machine a, Machine b) const {
  return std::ranges::any_of(faults_, [&](const Fault& fault) {
    return (fault.kind == Kind::partition || is_of_node(fault)) && fault.affects(a, b) &&
           fault.begin <= world_.clock().now();
  });
}

TimePoint Faults::recovery_of_links(std::optional<Machine> except) const {
  TimePoint last = TimePoint::min();
  for (const Fault& fault : faults_)
    if (!is_of_node(fault) && fault.node != except && fault.peer != except)
      last = std::max(last, fault.recovery());
  return last;
}

void Faults::print(std::ostream& out, TimePoint start) const {
  constexpr std::array kNames{"resets", "stalls",     "refusals", "partition",
                              "crash",  "store loss", "isolation"};
  for (const Fault& fault : faults_)
    out << "fault: " << kNames[static_cast<std::size_t>(fault.kind)] << " of " << fault.node << "-"
        << fault.peer << " from " << (fault.begin - start) / 1ms << " to "
        << (fault.end - start) / 1ms << " ms, with effects until "
        << (fault.last_effect - start) / 1ms << " ms\n";
}

}  // namespace sim::messages
