#pragma once

#include "goakt/actor/pid.h"
#include "goakt/actor/remote/remote.h"

#include <memory>

// Handles to actors on other nodes are cells with the flag kRemote. Their actor object handles no
// messages but refers to a RemoteActor. Senders check the flag together with those of actors that
// accept no messages, so local sends pay nothing for it. All functions are thread-safe.
namespace goakt::internal {

// Returns null if the handle is empty, refers to a local actor, or has been evicted. Counts as a
// use. The handle is not evicted while the result exists.
std::shared_ptr<const RemoteActor> remote_actor(const Pid& pid);

// Sends a message through a handle with the flag kRemote. Takes ownership. Errors: those of the
// route; dead if the handle has been evicted.
Status deliver_to_remote(const Pid& pid, Envelope* message);

// These do nothing unless the handle refers to a remote actor.
void mark_used(const Pid& pid);
// A handle is not evicted while it is one end of a death watch. Call them when it enters and leaves
// CellExtension::watchers or CellExtension::watched.
void count_watch(const Pid& pid);
void uncount_watch(const Pid& pid);

// Ends a remote handle and returns true, unless it is pinned or has been used since the last call.
bool release_if_unused(const Pid& pid);

}  // namespace goakt::internal
