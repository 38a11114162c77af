#pragma once

#include "goakt/cluster/crdt/core/replicator.h"
#include "tests/simulation/machine_clock.h"
#include "tests/simulation/world.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The nodes of the simulation of replicated data. Each message is a packet, so any of them may be
// lost, duplicated or overtaken.
namespace sim::data {

using goakt::crdt::Element;
using goakt::crdt::Type;
using goakt::crdt::Value;
using goakt::crdt::Writer;
using goakt::crdt::core::Content;
using goakt::crdt::core::Replicator;
using goakt::crdt::core::SyncResult;
using Message = google::protobuf::Message;
using Change = std::function<void(Value&, Writer&)>;

inline constexpr Duration kInterval = std::chrono::seconds(2);
inline constexpr Duration kTombstoneTtl = std::chrono::seconds(120);

std::string address_of(MachineId id);

class Node : public Machine {
 public:
  // `peers` are the other members of its datacenter, and `writer` is new at each start.
  Node(World& world, MachineId id, std::vector<MachineId> peers, std::string writer);

  virtual Content read(const std::string& key) = 0;
  // Returns false if the key is deleted.
  virtual bool update(const std::string& key, Type type, const Change& change) = 0;

  void start(TimePoint) override {}

  void packet_received(TimePoint now, MachineId from, std::string_view bytes) final;

  StreamId stream_accepted(TimePoint, MachineId, Port) final { return 0; }

  void stream_opened(TimePoint, StreamId) final {}

  void stream_received(TimePoint, StreamId, std::string_view) final {}

  void stream_closed(TimePoint, StreamId, const std::string&) final {}

  std::optional<TimePoint> wakeup() const final { return wakeup_; }

 protected:
  // A request and its reply carry the same `ask`, and a tell has none.
  virtual void receive(MachineId from, const Message& message, const std::string& ask) = 0;
  void send(MachineId to, const Message& message, const std::string& ask = {});
  void publish(const Message& message);

  World& world_;
  const MachineId id_;
  const std::vector<MachineId> peers_;
  const std::string writer_;
  MachineClock clock_;
  TimePoint wakeup_;
};

// The real store and replicator.
class Goaktd final : public Node {
 public:
  Goaktd(World& world, MachineId id, std::vector<MachineId> peers, std::string writer,
         std::string datacenter);

  Content read(const std::string& key) override { return store.open(key)->read(); }

  bool update(const std::string& key, Type type, const Change& change) override;
  void advance(TimePoint now) override;

  goakt::crdt::core::Store store;
  Replicator replicator;
  std::map<std::uint64_t, std::function<void(const SyncResult&)>> on_synced;

 private:
  void receive(MachineId from, const Message& message, const std::string& ask) override;

  // The asks in flight, with their deadlines.
  std::map<std::uint64_t, TimePoint> asks_;
};

// A model of GoAkt's replicator: it publishes partial sets, compares versions that are local counts
// and acknowledges nothing. From 4.6, its digests have tombstones and a hash that is not ours.
class GoNode final : public Node {
 public:
  GoNode(World& world, MachineId id, std::vector<MachineId> peers, std::string writer, bool is_4_6);

  Content read(const std::string& key) override;
  bool update(const std::string& key, Type type, const Change& change) override;
  void advance(TimePoint now) override;

 private:
  struct Versioned {
    Value value;
    std::uint64_t version = 0;
  };

  void receive(MachineId from, const Message& message, const std::string& ask) override;
  void answer(MachineId from, const internalpb::CRDTDigest& digest);
  void merge(const std::string& key, const internalpb::CRDTData& data);

  const bool is_4_6_;
  std::map<std::string, Versioned> values_;
  // The times of the deletions, in Unix nanoseconds.
  std::map<std::string, std::int64_t> tombstones_;
};

}  // namespace sim::data
