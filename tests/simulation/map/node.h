#pragma once

#include "goakt/cluster/dmap/member.h"
#include "tests/simulation/machine_clock.h"
#include "tests/simulation/map/connections.h"
#include "tests/simulation/membership/member_machine.h"
#include "tests/simulation/world.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace sim::map {

// A node: a member of the gossip and of the map.
class Node final : public Machine {
 public:
  struct Options {
    dmap::Config map;
    // Other members, through which it joins the cluster.
    std::vector<MachineId> seeds;
    std::uint64_t random_seed = 0;
    // Called when gossip says that a member has left or failed.
    std::function<void(const dmap::MemberRecord&)> on_lost;
  };

  Node(World& world, MachineId id, Options options);

  // Sends a request to the own member. `done` is not called if the node ends before.
  void request(const dmap::Arguments& arguments, std::function<void(const dmap::Reply&)> done);
  // Leaves the cluster, after which has_left() returns true.
  void leave();

  bool has_left() const { return phase_ == Phase::left; }

  bool is_leaving() const { return phase_ >= Phase::leaving; }

  bool has_joined() const { return phase_ >= Phase::joined; }

  const dmap::MemberRecord& record() const { return record_; }

  // Returns true if it knows exactly these other members, in their current processes, and suspects
  // none of them.
  bool knows(const std::vector<dmap::MemberRecord>& others);

  const dmap::Member& member() const { return member_; }

  std::size_t open_calls() const { return connections_.open_calls(); }

  void start(TimePoint now) override;
  void packet_received(TimePoint now, MachineId from, std::string_view bytes) override;
  StreamId stream_accepted(TimePoint now, MachineId from, Port port) override;
  void stream_opened(TimePoint now, StreamId stream) override;
  void stream_received(TimePoint now, StreamId stream, std::string_view bytes) override;
  void stream_closed(TimePoint now, StreamId stream, const std::string& why) override;
  std::optional<TimePoint> wakeup() const override;
  void advance(TimePoint now) override;

 private:
  enum class Phase : std::uint8_t {
    joining,
    joined,
    // Other members get its partitions.
    leaving,
    released,
    // Other members learn that it leaves.
    announcing,
    handing_over,
    left
  };

  void run_timers(TimePoint now);
  // Passes changes of the members on to the map.
  void follow_members();
  std::vector<dmap::MemberRecord> others();

  const Options options_;
  MachineClock clock_;
  const dmap::MemberRecord record_;
  Connections connections_;
  membership::MemberMachine gossip_;
  dmap::Member member_;
  Phase phase_ = Phase::joining;
  // When it gives up to reach another member.
  TimePoint join_limit_;
  TimePoint next_tick_;
  TimePoint needed_tick_ = TimePoint::min();  // of the member, which gets no others
};

}  // namespace sim::map
