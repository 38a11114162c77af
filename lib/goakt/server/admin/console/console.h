#pragma once

#include "goakt/server/admin/rest.h"

#include <string_view>

// Serves the files of the web console. They contain no data of the node, so they require no role.
namespace goakt::admin {

// Returns true for "/ui" and all paths below it.
bool is_console_path(std::string_view path);

// Use a router of its own: these routes must not be forwarded to other nodes, because forwarded
// responses lose the headers that protect the page.
void add_console_routes(Router& router);

}  // namespace goakt::admin
