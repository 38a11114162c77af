#pragma once

#include "goakt/base/error.h"
#include "goakt/base/export.h"

#include <string_view>

// A handler can end with any error, for example the mailbox_full of an ask of its own. A caller who
// took that for the error of its message would send it again, and it would be applied twice. So the
// runtime marks such errors. The mark is ErrorTag::of_handler, which other nodes and stored replies
// preserve.
namespace goakt {

// Ends the hint of a marked error.
inline constexpr std::string_view kHandlerHint = "the receiver's handler has ended with this error";

// Errors that only handlers cause (user, panic, unhandled) stay as they are. A temporary one whose
// code says that the message was not handled becomes handler_interrupted, so that C++ callers need
// not know the mark.
GOAKT_INTERNAL_API Error mark_handler_error(Error error);
// Returns true if the error has the mark.
GOAKT_INTERNAL_API bool is_handler_error(const Error& error);

}  // namespace goakt
