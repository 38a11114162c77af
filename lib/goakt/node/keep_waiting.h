#pragma once

#include <functional>
#include <string>

namespace goakt::node {

// Polled by each step of a node's start that blocks, with what the step waits for. Operators read
// that text after "waits for". Returns false if the start has been cancelled.
using KeepWaiting = std::function<bool(std::string awaited)>;

}  // namespace goakt::node
