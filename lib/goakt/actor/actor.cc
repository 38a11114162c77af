#include "goakt/actor/actor.h"

#include "goakt/actor/internal/system.h"

namespace goakt {

Logger Context::log() const {
  return internal::System::of(system()).options.logger.named("actor").with(
      {{"actor", self_.path()}});
}

const Clock& Context::clock() const {
  return internal::System::of(system()).clock;
}

}  // namespace goakt
