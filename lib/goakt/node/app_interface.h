#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/members/app_build.h"
#include "goakt/plugin/kinds.h"

#include <cstdint>
#include <set>

namespace google::protobuf {
class Descriptor;
}

namespace goakt::node {

// What the application of a node can read and write. It is the same in all processes that register
// the same kinds with the same types, whatever has compiled them.
struct AppInterface {
  cluster::AppBuild build;           // without a generation
  std::set<std::uint32_t> features;  // hashes of those of all kinds; see cluster::KindInterface
};

// Describes the kinds of actors and activities.
GOAKT_INTERNAL_API AppInterface interface_of(const Kinds& kinds);

// Returns null unless `type` is that of a protobuf message.
const google::protobuf::Descriptor* protobuf_descriptor_of(const MessageType* type);

}  // namespace goakt::node
