#pragma once

#include "goakt/base/export.h"

#include <cstdint>
#include <string_view>

namespace goakt::wire {

// The owner of an actor or a grain, as parsed from its record in the actor registry. The owner is a
// node and its session. The string views point into the bytes of the record.
struct RecordOwner {
  // Takes HOST:PORT.
  GOAKT_INTERNAL_API void set_node(std::string_view host_port);

  std::string_view host = {};
  std::uint64_t port = 0;
  std::uint64_t birthdate = 0;
  std::uint64_t session = 0;
};

// These read an encoded internalpb.Actor and internalpb.Grain without allocating. They accept any
// bytes, and ignore what follows an invalid field.
GOAKT_INTERNAL_API RecordOwner owner_of_actor(std::string_view record);
GOAKT_INTERNAL_API RecordOwner owner_of_grain(std::string_view record);

}  // namespace goakt::wire
