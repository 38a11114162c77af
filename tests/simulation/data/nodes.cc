#include "tests/simulation/data/nodes.h"

#include "goakt/cluster/crdt/core/messages.h"

#include <algorithm>
#include <memory>
#include <utility>

namespace sim::data {

using goakt::crdt::core::Output;
using goakt::crdt::core::write_key;
using goakt::crdt::core::write_value;

namespace {

MachineId machine_at(const std::string& address) {
  return static_cast<MachineId>(address.back() - '0');
}

void check(const goakt::Status& status) {
  if (!status) throw Violation("valid-messages-accepted", std::string(status.error().message()));
}

// GoAkt's delta has only the new dots, but a clock that also covers earlier ones.
void reduce_to_delta(internalpb::ORSetData& set, const Value& before, const std::string& writer) {
  internalpb::CRDTData old;
  before.encode(old);
  const std::uint64_t seen = (*old.mutable_or_set()->mutable_clock())[writer];
  internalpb::ORSetData delta;
  (*delta.mutable_clock())[writer] = (*set.mutable_clock())[writer];
  for (const auto& entry : set.entries()) {
    for (const auto& dot : entry.dots()) {
      if (dot.node_id() != writer || dot.counter() <= seen) continue;
      auto& added = *delta.add_entries();
      added.set_element(entry.element());
      *added.add_dots() = dot;
    }
  }
  set = delta;
}

}  // namespace

std::string address_of(MachineId id) {
  return "replicator-" + std::to_string(id);
}

Node::Node(World& world, MachineId id, std::vector<MachineId> peers, std::string writer)
    : world_(world),
      id_(id),
      peers_(std::move(peers)),
      writer_(std::move(writer)),
      clock_(world, id),
      wakeup_(clock_.now()) {}

void Node::send(MachineId to, const Message& message, const std::string& ask) {
  world_.send(id_, to,
              std::string(message.GetTypeName()) + ' ' + ask + ' ' + message.SerializeAsString());
}

void Node::publish(const Message& message) {
  for (const MachineId peer : peers_) send(peer, message);
}

void Node::packet_received(TimePoint, MachineId from, std::string_view bytes) {
  const auto next_word = [&] {
    const std::string word(bytes.substr(0, bytes.find(' ')));
    bytes.remove_prefix(word.size() + 1);
    return word;
  };
  namespace pb = google::protobuf;
  const auto* type = pb::DescriptorPool::generated_pool()->FindMessageTypeByName(next_word());
  const std::string ask = next_word();
  const std::unique_ptr<Message> message(
      pb::MessageFactory::generated_factory()->GetPrototype(type)->New());
  static_cast<void>(message->ParseFromString(std::string(bytes)));
  receive(from, *message, ask);
}

Goaktd::Goaktd(World& world, MachineId id, std::vector<MachineId> peers, std::string writer,
               std::string datacenter)
    : Node(world, id, std::move(peers), std::move(writer)),
      store(clock_, {.writer = writer_, .tombstone_ttl = kTombstoneTtl}),
      replicator(store, {.address = address_of(id),
                         .datacenter = {std::move(datacenter)},
                         .anti_entropy_interval = kInterval,
                         .datacenter_interval = kInterval / 2,
                         .part_size = 1'000}) {}

bool Goaktd::update(const std::string& key, Type type, const Change& change) {
  return store.open(key)->update(type, change).has_value();
}

void Goaktd::receive(MachineId from, const Message& message, const std::string& ask) {
  if (dynamic_cast<const internalpb::CRDTReadResponse*>(&message) == nullptr) {
    const Replicator::Received received = replicator.receive(address_of(from), message);
    check(received.status);
    if (received.reply) send(from, *received.reply, ask);
  } else if (ask.starts_with(writer_ + '/')) {
    const std::uint64_t number = std::stoull(ask.substr(writer_.size() + 1));
    if (asks_.erase(number) != 0) replicator.answered(number, &message);
  }
  advance(clock_.now());
}

void Goaktd::advance(TimePoint now) {
  while (!asks_.empty() && asks_.begin()->second <= now)
    replicator.answered(asks_.extract(asks_.begin()).key(), nullptr);
  wakeup_ = replicator.advance();
  for (const Output& output : replicator.take_outputs()) {
    if (output.kind == Output::Kind::publish) {
      publish(*output.message);
    } else if (output.kind == Output::Kind::tell) {
      send(machine_at(output.to), *output.message);
    } else {
      asks_[output.ask] = now + kInterval / 4;
      send(machine_at(output.to), *output.message, writer_ + '/' + std::to_string(output.ask));
    }
  }
  if (!asks_.empty()) wakeup_ = std::min(wakeup_, asks_.begin()->second);
  for (const SyncResult& result : replicator.take_results()) on_synced.at(result.id)(result);
}

GoNode::GoNode(World& world, MachineId id, std::vector<MachineId> peers, std::string writer,
               bool is_4_6)
    : Node(world, id, std::move(peers), std::move(writer)), is_4_6_(is_4_6) {}

Content GoNode::read(const std::string& key) {
  Content content;
  if (values_.contains(key)) content.value = values_.at(key).value;
  if (tombstones_.contains(key)) content.tombstone.emplace();
  return content;
}

bool GoNode::update(const std::string& key, Type type, const Change& change) {
  if (tombstones_.contains(key)) return false;
  Versioned& own = values_.try_emplace(key, Versioned{Value(type)}).first->second;
  const Value before = own.value;
  Writer writer{.id = writer_, .now = clock_.wall()};
  change(own.value, writer);
  ++own.version;
  internalpb::CRDTDelta delta;
  write_value(key, own.value, delta);
  delta.set_origin_node(address_of(id_));
  if (type == Type::set) reduce_to_delta(*delta.mutable_data()->mutable_or_set(), before, writer_);
  publish(delta);
  return true;
}

void GoNode::advance(TimePoint now) {
  wakeup_ = now + kInterval;
  const std::int64_t oldest = (clock_.wall() - kTombstoneTtl).time_since_epoch().count();
  std::erase_if(tombstones_, [&](const auto& tombstone) { return tombstone.second < oldest; });
  internalpb::CRDTDigest digest;
  for (const auto& [key, own] : values_) {
    auto& entry = *digest.add_entries();
    write_key(key, own.value.type(), *entry.mutable_key());
    entry.set_version(own.version);
    if (is_4_6_) entry.set_state_hash(~own.value.hash());
  }
  for (const auto& [key, deleted_at] : tombstones_) {
    if (!is_4_6_) break;
    auto& tombstone = *digest.add_tombstones();
    write_key(key, Type::flag, *tombstone.mutable_key());
    tombstone.set_deleted_at_nanos(deleted_at);
  }
  send(peers_[world_.random().below(peers_.size())], digest);
}

void GoNode::receive(MachineId from, const Message& message, const std::string& ask) {
  if (const auto* delta = dynamic_cast<const internalpb::CRDTDelta*>(&message)) {
    merge(delta->key().id(), delta->data());
  } else if (const auto* tombstone = dynamic_cast<const internalpb::CRDTTombstone*>(&message)) {
    values_.erase(tombstone->key().id());
    tombstones_[tombstone->key().id()] = tombstone->deleted_at_nanos();
  } else if (const auto* digest = dynamic_cast<const internalpb::CRDTDigest*>(&message)) {
    answer(from, *digest);
  } else if (const auto* state = dynamic_cast<const internalpb::CRDTFullState*>(&message)) {
    for (const auto& entry : state->entries()) merge(entry.key().id(), entry.data());
  } else if (const auto* batch = dynamic_cast<const internalpb::CRDTDeltaBatch*>(&message)) {
    for (const auto& part : batch->deltas()) receive(from, part, {});
    for (const auto& part : batch->tombstones()) receive(from, part, {});
  } else if (const auto* request = dynamic_cast<const internalpb::CRDTReadRequest*>(&message)) {
    internalpb::CRDTReadResponse response;
    *response.mutable_key() = request->key();
    if (const auto value = read(request->key().id()).value) value->encode(*response.mutable_data());
    send(from, response, ask);
  }
}

void GoNode::answer(MachineId from, const internalpb::CRDTDigest& digest) {
  if (is_4_6_)
    for (const auto& tombstone : digest.tombstones()) receive(from, tombstone, {});
  internalpb::CRDTFullState state;
  for (const auto& [key, own] : values_) {
    bool is_needed = true;
    for (const auto& entry : digest.entries()) {
      if (entry.key().id() != key) continue;
      is_needed = is_4_6_ && entry.has_state_hash() ? entry.state_hash() != ~own.value.hash()
                                                    : entry.version() < own.version;
    }
    if (is_needed) write_value(key, own.value, *state.add_entries());
  }
  if (state.entries_size() > 0) send(from, state);
}

void GoNode::merge(const std::string& key, const internalpb::CRDTData& data) {
  if (tombstones_.contains(key)) return;
  const auto value = Value::decode(data);
  if (!value) throw Violation("valid-messages-sent", key);
  Versioned& own = values_.try_emplace(key, Versioned{*value}).first->second;
  own.value.merge(*value);
  ++own.version;
}

}  // namespace sim::data
