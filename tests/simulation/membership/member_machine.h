#pragma once

#include "goakt/cluster/gossip/memberlist.h"
#include "goakt/cluster/members/join_policy.h"
#include "tests/simulation/world.h"

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace sim::membership {

namespace gossip = goakt::gossip;

std::string name_of(MachineId id);
gossip::Endpoint endpoint_of(MachineId id);
MachineId machine_at(const gossip::Endpoint& endpoint);

// The outputs of a member since the last check.
struct Observed {
  std::vector<gossip::MemberEvent> events;
  // Sizes of the packets that it sent.
  std::vector<std::size_t> packets;
  // Number of results for unknown calls, or for calls that had ended.
  std::size_t unasked_results = 0;
  // When the oldest open inbound stream was accepted.
  std::optional<TimePoint> oldest_stream;
};

// Runs a Memberlist, and optionally a JoinPolicy, on a machine of the simulation.
class MemberMachine final : public Machine {
 public:
  MemberMachine(World& world, MachineId id, gossip::Config config, std::uint64_t seed);

  gossip::Memberlist& memberlist() { return memberlist_; }

  // Requires search().
  const goakt::cluster::JoinPolicy& join_policy() const { return *join_policy_; }

  // Returns the outputs since the last call.
  Observed take();

  // Returns the number of calls that have not ended.
  std::size_t open_calls() const { return calls_.size(); }

  // Called by scenarios through World::call.
  void join(TimePoint now, const std::vector<MachineId>& others);
  // From now on, contacts other members when JoinPolicy says so, as a node does.
  void search(TimePoint now, const std::vector<MachineId>& seeds, std::uint64_t random_seed);
  void set_seeds(TimePoint now, const std::vector<MachineId>& seeds);
  void leave(TimePoint now);
  void update(TimePoint now, std::string meta);
  void connection_lost(TimePoint now, const std::string& member);
  // Receives a packet from an unknown address.
  void inject(TimePoint now, std::string_view bytes);

  void start(TimePoint now) override;
  void packet_received(TimePoint now, MachineId from, std::string_view bytes) override;
  StreamId stream_accepted(TimePoint now, MachineId from, Port port) override;
  void stream_opened(TimePoint now, StreamId stream) override;
  void stream_received(TimePoint now, StreamId stream, std::string_view bytes) override;
  void stream_closed(TimePoint now, StreamId stream, const std::string& why) override;

  std::optional<TimePoint> wakeup() const override;

  void advance(TimePoint now) override;

 private:
  void execute_outputs();
  void add_call(gossip::CallId call);
  void contact_others(TimePoint now);
  void on_event(const gossip::MemberEvent& event);

  World& world_;
  MachineId id_;
  gossip::Delegate delegate_;
  gossip::Memberlist memberlist_;
  Observed seen_;
  std::set<gossip::CallId> calls_;
  std::optional<goakt::cluster::JoinPolicy> join_policy_;
  // The addresses of the contacts that have not ended.
  std::map<gossip::CallId, std::string> contacts_;
  std::map<StreamId, TimePoint> accepted_;
};

}  // namespace sim::membership
