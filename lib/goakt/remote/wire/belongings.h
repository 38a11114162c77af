#pragma once

#include "goakt/actor/message/moving_tree.h"

#include <internal/peers.pb.h>

// Converts Belongings to and from the message of the protocol.
namespace goakt::wire {

void write_belongings(const Belongings& belongings, internalpb::MovingBelongings& to);

// Limits times to a range in which they cannot overflow.
Belongings read_belongings(const internalpb::MovingBelongings& from);

}  // namespace goakt::wire
