#pragma once

#include "goakt/cluster/core/registry.h"

#include <optional>
#include <string>

// What the source files of the registry share.
namespace goakt::cluster {

inline std::string actor_key(const std::string& name) {
  return std::string(kActorPrefix) + name;
}

// Returns true if `record` is that of the actor with the record `own`, possibly for another session
// of the same process.
inline bool is_same_actor(const std::optional<ActorRecord>& record, const std::string& own) {
  const auto actor = ActorRecord::decode(own);
  return record && record->address.same_incarnation(actor->address) &&
         record->owner.birthdate == actor->owner.birthdate;
}

}  // namespace goakt::cluster
