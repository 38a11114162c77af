#pragma once

#include <string_view>

namespace goakt::remote {

// A member sends only these bytes on a connection that it keeps in order to test the link, or to
// notice a crash. A goaktd then leaves the connection open, although it has no session.
inline constexpr std::string_view kIdleGreeting = "goaktd.idle\n";

}  // namespace goakt::remote
