#pragma once

#include "goakt/base/thread_role.h"

namespace goakt::internal {

// While it exists, sends of this thread that would wait for room in a mailbox fail instead.
class NonBlockingScope : RoleScope {
 public:
  NonBlockingScope() : RoleScope(ThreadRole::shared) {}
};

}  // namespace goakt::internal
