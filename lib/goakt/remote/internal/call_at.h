#pragma once

#include "goakt/actor/ports/remote.h"
#include "goakt/base/clock.h"

#include <functional>
#include <memory>

namespace goakt::remote {

// Calls `method` at that time on the thread of the owner's transport, if the owner still exists.
template <class Owner, class Method>
void call_at(const RemoteAccess& runtime, TimePoint time, Owner& owner, Method method) {
  runtime.tasks().at(
      time,
      [weak = std::weak_ptr(std::static_pointer_cast<Owner>(owner.shared_from_this())), method] {
        if (const auto self = weak.lock())
          self->post([self, method] { std::invoke(method, *self); });
      });
}

}  // namespace goakt::remote
