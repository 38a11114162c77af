#pragma once

#include "command.h"
#include "goakt/base/formats/json.h"

#include <optional>
#include <string>
#include <vector>

namespace goaktctl {

using goakt::Json;

// The command-line flags with which the user specifies a message for an actor, such as its type and
// its content. All goaktctl commands that send a message share these flags.
struct MessageFlags {
  std::string type, json, text, string_value, hex, raw_file, bytes_file, int_value, proto_file;
  std::vector<std::string> meta;

  // The flags refer to this object, which must outlive them.
  std::vector<Flag> flags();
  // Returns the body of the request, or nothing and an error if the flags are incomplete or
  // invalid.
  std::optional<Json> document(std::string& error) const;

 private:
  std::optional<Json> message(std::string& error) const;
};

// Adds the values of a flag KEY=VALUE to an object in the body. Says what is wrong with them.
std::optional<std::string> add_pairs(Json& body, const char* member,
                                     const std::vector<std::string>& pairs);

}  // namespace goaktctl
