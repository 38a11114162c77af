#pragma once

#include "goakt/cluster/store/node_address.h"

#include <optional>
#include <string>

namespace goakt::cluster {

// The registry record of a grain that runs on a GoAkt (Go) node. It has only those fields of
// GoAkt's message internalpb.Grain that goaktd needs. Plain value.
struct GrainRecord {
  // KIND/NAME.
  std::string id;
  // The GoAkt (Go) node that has activated it.
  NodeAddress node;
  // It is activated again when its node has left, and not only by its next message.
  bool is_eager = false;
  // Its node has left. GoAkt ignores this field, and writes another record when it activates it.
  bool is_released = false;

  // Returns nothing if the bytes are invalid, name no node, or are the record of a goaktd.
  static std::optional<GrainRecord> decode(const std::string& bytes);
  // Returns the encoded record with `is_released`. All other fields remain, also unknown ones.
  static std::string released(const std::string& bytes);
};

}  // namespace goakt::cluster
