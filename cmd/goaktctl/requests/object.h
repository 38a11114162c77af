#pragma once

#include "session.h"

#include <string_view>

namespace goaktctl {

// Send a request, print the object that it returns, and return the exit code.
int get_object(Session& session, const Schema& schema, std::string_view target);
int post_object(Session& session, const Schema& schema, std::string_view target,
                const Json& body = Json::object());

}  // namespace goaktctl
