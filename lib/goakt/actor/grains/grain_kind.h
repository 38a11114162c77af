#pragma once

#include "goakt/actor/grains/lookup_backlog.h"
#include "goakt/actor/pid.h"
#include "goakt/actor/spawn_options.h"
#include "goakt/actor/system.h"

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

namespace goakt::internal {

class IndexSet;
struct KindInfo;

// The runtime's record of one registered kind of grain, with its factory and its options. All
// grains of the kind share this record, so a grain needs no more memory than a spawned actor. The
// record exists as long as its actor system. Only its `mutable` fields ever change.
struct GrainKind {
  GrainFactory factory;  // with the kind in lower case, and with a supervisor
  // Those of the options that a cell must have itself.
  SpawnOptions spawn_options = {};
  // The system actor whose children the grains are.
  Pid parent = {};
  // The parent and further system actors, among which the ids are divided (Grains::activator_of).
  std::vector<Pid> activators = {};
  std::unique_ptr<GrainKind> next = {};
  const KindInfo* info = nullptr;        // what the core counts
  const Behaviour* behaviour = nullptr;  // that of each new activation
  // Both are set for a durable class.
  std::optional<DurableKind> durable = {};
  std::shared_ptr<const IndexSet> indexes = {};

  mutable std::atomic<std::uint64_t> active{0};
  mutable std::atomic<std::uint64_t> activations{0};
  mutable std::atomic<std::uint64_t> offer_cursor{0};    // see offer_grains()
  mutable std::atomic<bool> is_trimming{false};          // see keep_within_limit()
  mutable std::atomic<std::uint64_t> moves_to_newer{0};  // see newer_member.h
  mutable LookupBacklog backlog = {};
};

}  // namespace goakt::internal
