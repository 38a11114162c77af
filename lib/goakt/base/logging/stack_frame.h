#pragma once

#include "goakt/base/export.h"

#include <span>
#include <string>
#include <vector>

// The text of call stacks. These functions read files and take the lock of the dynamic loader. The
// first use of a frame can take seconds, so they are not for a thread on which actors depend.
// Thread-safe.
namespace goakt {

// Returns "shop.so+0x1a2b Cart::add(Add const&) at cart.cc:17" for each frame. The function is
// missing if the file is stripped and does not export it, and the line if the file itself has no
// debug information.
GOAKT_INTERNAL_API std::vector<std::string> frame_texts(std::span<void* const> stack);

// Returns the text of the innermost frame of the application, as opposed to the standard library
// and this one. Returns an empty text if there is none.
GOAKT_INTERNAL_API std::string place_in(std::span<void* const> stack);

}  // namespace goakt
