#pragma once

#include "goakt/cluster/store/actor_record.h"

#include <string>
#include <string_view>

// The keys of the actor registry in the store.
namespace goakt::cluster {

// Followed by the name of an actor, as in GoAkt. The value is an ActorRecord.
inline constexpr std::string_view kActorPrefix = "actors::";
// Followed by KIND/NAME of a grain, as in GoAkt. Only GoAkt (Go) nodes have grains; the relocator
// reads these keys to find those of a node that has left.
inline constexpr std::string_view kGrainPrefix = "grains::";
// Followed by a NodeSession. The entry exists while that session lasts.
inline constexpr std::string_view kSessionPrefix = "goaktd.nodes::";
// Followed by a number. Each partition of the distributed map has one such entry.
inline constexpr std::string_view kMarkerPrefix = "goaktd.marker::";
// The value identifies the store. The entry is missing if the store is new or has lost its data.
inline constexpr std::string_view kStoreIdentityKey = "goaktd.store";
// Members create this entry to find out whether the store accepts writes. Its value has no meaning.
inline constexpr std::string_view kProbeKey = "goaktd.probe";

inline std::string actor_key(const std::string& name) {
  return std::string(kActorPrefix) + name;
}

inline std::string session_key(const NodeSession& session) {
  return std::string(kSessionPrefix) + session.to_string();
}

}  // namespace goakt::cluster
