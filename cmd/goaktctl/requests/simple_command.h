#pragma once

#include "command.h"
#include "goakt/base/formats/json.h"

#include <functional>
#include <string>
#include <vector>

namespace goaktctl {

// Where the value of a flag or argument goes in the request.
enum class As : std::uint8_t {
  path,   // replaces "{key}" in the path
  query,  // a query parameter
  text,   // a string in the body, as all below are members of the body
  list,   // strings; the flag is repeatable
  number,
  time,      // in milliseconds
  on,        // true if the switch is given
  unless,    // false if the switch, which is on by default, is given in its --no- form
  if_match,  // not in the body: the header If-Match
};

struct RequestPart {
  const char* flag;  // "--reason", or "ID" for an argument
  const char* key;   // "reason"
  As as = As::text;
  const char* help = "";
  const char* completes = "";  // as Flag::completes
};

// Describes a goaktctl command that only sends a single request and prints the response.
struct SimpleCommand {
  const char* noun;
  const char* verb = "";  // as Command::verb
  const char* summary;
  const char* method;
  const char* path;  // "/v1/nodes/{node}/drain"
  const char* example;
  std::vector<RequestPart> parts = {};
  bool confirms = false;  // asks for confirmation
  bool moves = false;     // that is Session::confirm_moves()
  // The schema of the response or of its items. Plans and operations need none.
  const char* prints = nullptr;
  // If set, the paths of the only columns that a table has without `-o wide`.
  std::vector<std::string_view> columns = {};
  std::vector<int> exits = {};  // as Command::exits
};

// Adds exit code 13 to each command, because simple commands need features that a node may not
// have. They refuse --node: their arguments name the node, or they apply to the whole cluster.
std::vector<Command> make_commands(std::vector<SimpleCommand> simple);

// For a command that sends the same body among other requests: adds the parts to `flags`, and
// returns a function that makes the body from their parsed values. The flags point into it.
std::function<goakt::Json()> add_body_flags(const std::vector<RequestPart>& parts,
                                            std::vector<Flag>& flags);

}  // namespace goaktctl
