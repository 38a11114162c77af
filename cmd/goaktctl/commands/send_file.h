#pragma once

#include "session.h"

#include <string>

namespace goaktctl {

// Implements `send -f`: sends the JSON objects {"to", "type", "message", "ask"?} of a file, one per
// line, and prints a result line for each in the same order. Returns 10 if some of them failed.
int send_file(Session& session, const std::string& file);

// Extends the timeout for a request with many lines, each of which may wait for a reply or a
// commit.
void allow_time_for_lines(Session& session);

}  // namespace goaktctl
