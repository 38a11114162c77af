#pragma once

#include "goakt/actor/quarantine/crash_log.h"
#include "goakt/actor/quarantine/quarantine.h"
#include "goakt/base/grain_id.h"
#include "goakt/base/result.h"
#include "goakt/cluster/store/actor_record.h"

#include <string>

namespace goakt::cluster {

inline NodeProcess process_of(const NodeSession& session) {
  return {session.node.text(), session.birthdate};
}

// Returns the RestartCheck of a node. `quarantine` must outlive it.
inline RestartCheck restart_check_of(Quarantine& quarantine) {
  return [&quarantine](const ActorRecord& record) -> Status {
    const NodeProcess owner = process_of(record.owner);
    // The store may know of the end before gossip does. A node that offers an actor still runs.
    if (record.owner.number != NodeSession::kNone) quarantine.note_end(owner);
    if (quarantine.is_empty()) return {};
    const std::string name = record.name();
    const auto grain = GrainId::from_path(name);
    GOAKT_CHECK(quarantine.admit(grain ? grain->text() : name));
    return quarantine.admit_taken_over(owner, record.takeovers.count, record.takeovers.last);
  };
}

}  // namespace goakt::cluster
