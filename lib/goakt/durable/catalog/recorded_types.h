#pragma once

#include "goakt/actor/message/type.h"
#include "goakt/base/export.h"

#include <vector>

// The types that the code of this process passes to Durable::record and Durable::produce. No class
// lists them, but a node must know them before it starts. Thread-safe.
namespace goakt::internal {

// Takes a function, because protobuf may not be initialized yet. Returns true.
GOAKT_API bool add_recorded_type(const MessageType& (*type)());
std::vector<const MessageType*> recorded_types();

// Code that names this variable adds M when its program or plugin is loaded.
template <class M>
inline const bool kIsRecorded = add_recorded_type(&message_type<M>);

}  // namespace goakt::internal
