#pragma once

#include "tests/simulation/machine_clock.h"
#include "tests/simulation/moves/runtime.h"
#include "tests/simulation/moves/workload.h"
#include "tests/simulation/names/store.h"

#include <optional>
#include <string>
#include <string_view>

namespace sim::moves {

// The machine of the store. All others run nodes.
inline constexpr MachineId kStore = 0;

// A node with actors and a connection to the store, but without gossip.
class Node final : public Machine {
 public:
  Node(Workload& workload, MachineId id, names::Disk& disk, bool can_watch);
  ~Node() override;

  void start(TimePoint now) override;

  void packet_received(TimePoint, MachineId, std::string_view) override {}

  StreamId stream_accepted(TimePoint, MachineId, Port) override { return 0; }

  void stream_opened(TimePoint now, StreamId stream) override;
  void stream_received(TimePoint now, StreamId stream, std::string_view bytes) override;
  void stream_closed(TimePoint now, StreamId stream, const std::string& why) override;

  std::optional<TimePoint> wakeup() const override { return next_tick_; }

  void advance(TimePoint now) override;

 private:
  void start_registry();

  World& world_;
  const MachineId id_;
  MachineClock clock_;
  names::StoreClient store_;
  Runtime runtime_;
  TimePoint next_tick_{};
};

}  // namespace sim::moves
