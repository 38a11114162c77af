#include "goakt/actor/actor.h"

#include "goakt/actor/internal/system.h"
#include "goakt/actor/lookup.h"

namespace goakt {

Logger Context::log() const {
  return internal::System::of(system()).options.logger.named("actor").with(
      {{"actor", text_form(self_.path())}});
}

const Clock& Context::clock() const {
  return internal::System::of(system()).clock;
}

}  // namespace goakt
