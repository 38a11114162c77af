#pragma once

#include "goakt/base/address.h"
#include "goakt/base/export.h"
#include "goakt/base/grain_id.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace internalpb {
class Grain;
}

// GoAkt describes a grain and its node with internalpb.Grain, both in records and in requests. Here
// that is an Address, whose path is GrainId::path().
namespace goakt::wire {

// `system` is empty for a node that is reached only through GoAkt's requests for grains.
GOAKT_INTERNAL_API Address grain_address(const GrainId& id, std::string_view system,
                                         std::string_view host, std::int32_t port);

inline bool is_go_grain(const Address& grain) {
  return grain.system().empty();
}

// Sets the id, the node, and GoAkt's default options.
GOAKT_INTERNAL_API void write_grain(const Address& grain, internalpb::Grain& to);
// Returns the encoded message with the options of `former`, a record of the same grain. If that is
// empty, they are the defaults.
GOAKT_INTERNAL_API std::string encode_grain_like(const Address& grain, const std::string& former);

}  // namespace goakt::wire
