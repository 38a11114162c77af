#include "goakt/actor/ports/ask_group.h"

#include "goakt/actor/internal/reply_slot.h"

namespace goakt {

// RemoteAccess::ask marks its slot before it reads the flag, so at least one side sees the other.
void AskGroup::close() {
  is_closed_ = true;
  internal::fail_ask_group(this, why_closed_);
}

}  // namespace goakt
