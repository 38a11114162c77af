#pragma once

#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/system.h"

#include <cstddef>
#include <cstdint>

namespace goakt::admin {

// Calls `visit` with each actor and each grain of this node. No lock is held meanwhile.
template <class Visit>
void for_each_actor_and_grain(ActorSystem& system, bool with_system_actors, Visit visit) {
  constexpr std::size_t kScanStep = 4'096;
  std::uint64_t cursor = 0;
  do {
    const auto page = system.scan_actors(cursor, kScanStep, with_system_actors);
    for (const Pid& actor : page.actors) visit(actor);
    cursor = page.next;
  } while (cursor != 0);
  do {
    const auto page = GrainAccess(system).scan(cursor, kScanStep);
    for (const Pid& grain : page.grains) visit(grain);
    cursor = page.next;
  } while (cursor != 0);
}

}  // namespace goakt::admin
