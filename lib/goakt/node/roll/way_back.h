#pragma once

#include "goakt/node/roll/machine.h"

namespace goakt::roll {

// The part of advance() for a version that has been rejected: the updated nodes give their work
// back, and then get the old version again. Does nothing in any other state.
void go_back(Step& step, const Observation& seen, const Input& input);

}  // namespace goakt::roll
