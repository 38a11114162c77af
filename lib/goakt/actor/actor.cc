#include "goakt/actor/actor.h"

#include "goakt/actor/internal/system.h"

namespace goakt {

Logger Context::log() const {
  return system().internals().options.logger.named("actor").with({{"actor", self_.path()}});
}

const Clock& Context::clock() const {
  return system().internals().clock;
}

}  // namespace goakt
