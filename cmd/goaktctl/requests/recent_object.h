#pragma once

#include "session.h"

#include <cstdint>
#include <string_view>

namespace goaktctl {

// What the nodes remember of an object that does not exist now.
enum class Recollection : std::uint8_t {
  recent,      // It has started or ended recently.
  none,        // No node knows of it.
  unknowable,  // It may have run on a node that keeps no such record, as those of GoAkt (Go).
};

// Asks the nodes about "actor/NAME", "grain/KIND/NAME", "node/NODE" or "dc/ID". Fails if none knows
// of it, and one has not responded.
tl::expected<Recollection, goakt::admin::CallFailure> recall_object(Session& session,
                                                                    std::string_view object);

}  // namespace goaktctl
