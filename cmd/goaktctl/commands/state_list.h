#pragma once

#include "command.h"

namespace goaktctl {

// `state list`: the stored states by the prefix of their ids, or by a query of a kind's indexes.
Command state_list_command();

}  // namespace goaktctl
