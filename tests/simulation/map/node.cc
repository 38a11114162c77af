#include "tests/simulation/map/node.h"

#include <algorithm>
#include <utility>

namespace sim::map {

using namespace std::chrono_literals;

namespace {

constexpr Duration kTick = 50ms;
constexpr Duration kJoinTimeout = 10s;
constexpr Duration kHandOverTimeout = 30s;

goakt::gossip::Config gossip_config(const dmap::MemberRecord& record) {
  auto config = goakt::gossip::Config::lan();
  config.wire.compress = false;
  config.meta = record.encode();
  return config;
}

}  // namespace

Node::Node(World& world, MachineId id, Options options)
    : options_(std::move(options)),
      clock_(world, id),
      record_(
          dmap::MemberRecord::make(address_of(id), clock_.wall().time_since_epoch().count(), "{}")),
      connections_(world, id),
      gossip_(world, id, gossip_config(record_), options_.random_seed),
      member_(options_.map, record_, connections_, clock_) {
  member_.on_tick_needed([this](TimePoint time) { needed_tick_ = time; });
}

void Node::request(const dmap::Arguments& arguments, std::function<void(const dmap::Reply&)> done) {
  const auto finish = [done = std::move(done)](const std::string& bytes) {
    dmap::Reply reply;
    const auto size = dmap::parse_reply(bytes, reply);
    if (!size || *size != bytes.size()) throw Violation("protocol", "invalid reply: " + bytes);
    done(reply);
  };
  std::string reply;
  if (member_.execute(arguments, reply, finish)) finish(reply);
}

void Node::leave() {
  phase_ = Phase::leaving;
  member_.leave(kHandOverTimeout, [this] { phase_ = Phase::released; });
}

std::vector<dmap::MemberRecord> Node::others() {
  std::vector<dmap::MemberRecord> records;
  for (const auto& member : gossip_.memberlist().members()) {
    auto record = dmap::MemberRecord::decode(member.meta.bytes);
    if (record && record->name != record_.name) records.push_back(std::move(*record));
  }
  return records;
}

bool Node::knows(const std::vector<dmap::MemberRecord>& expected) {
  for (const auto& member : gossip_.memberlist().members())
    if (member.state == goakt::gossip::State::suspect) return false;
  const auto known = others();
  return std::is_permutation(known.begin(), known.end(), expected.begin(), expected.end());
}

void Node::follow_members() {
  const auto seen = gossip_.take();
  const auto& events = seen.events;
  for (const auto& event : events)
    if (event.kind == goakt::gossip::MemberEvent::Kind::leave)
      if (const auto record = dmap::MemberRecord::decode(event.member.meta.bytes))
        options_.on_lost(*record);
  if (!events.empty()) member_.set_members(others());
}

void Node::run_timers(TimePoint now) {
  if (now < next_tick_) return;
  next_tick_ = now + kTick;
  if (phase_ == Phase::joining &&
      (options_.seeds.empty() || now >= join_limit_ || !others().empty())) {
    phase_ = Phase::joined;
    member_.start();
  }
  if (phase_ == Phase::released) {
    phase_ = Phase::announcing;
    gossip_.leave(now);
  } else if (phase_ == Phase::announcing && gossip_.open_calls() == 0) {
    phase_ = Phase::handing_over;
    member_.hand_over(kHandOverTimeout, [this] { phase_ = Phase::left; });
  }
  connections_.tick();
  if (clock_.now() >= needed_tick_) member_.tick();
}

void Node::start(TimePoint now) {
  join_limit_ = now + kJoinTimeout;
  next_tick_ = now;
  gossip_.start(now);
  gossip_.search(now, options_.seeds, options_.random_seed);
  follow_members();
}

void Node::packet_received(TimePoint now, MachineId from, std::string_view bytes) {
  gossip_.packet_received(now, from, bytes);
  follow_members();
}

StreamId Node::stream_accepted(TimePoint now, MachineId from, Port port) {
  return port == kMapPort ? connections_.accepted() : gossip_.stream_accepted(now, from, port);
}

void Node::stream_opened(TimePoint now, StreamId stream) {
  if (Connections::owns(stream)) return connections_.opened(stream);
  gossip_.stream_opened(now, stream);
  follow_members();
}

void Node::stream_received(TimePoint now, StreamId stream, std::string_view bytes) {
  if (Connections::owns(stream)) return connections_.received(stream, bytes, member_);
  gossip_.stream_received(now, stream, bytes);
  follow_members();
}

void Node::stream_closed(TimePoint now, StreamId stream, const std::string& why) {
  if (Connections::owns(stream)) return connections_.closed(stream);
  gossip_.stream_closed(now, stream, why);
  follow_members();
}

std::optional<TimePoint> Node::wakeup() const {
  return std::min(next_tick_, gossip_.wakeup().value_or(next_tick_));
}

void Node::advance(TimePoint now) {
  run_timers(now);
  if (const auto due = gossip_.wakeup(); due && *due <= now) gossip_.advance(now);
  follow_members();
}

}  // namespace sim::map
