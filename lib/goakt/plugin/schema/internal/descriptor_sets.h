#pragma once

#include "goakt/base/result.h"

#include <string>
#include <string_view>
#include <vector>

namespace google::protobuf {
class DescriptorPool;
class FileDescriptor;
}  // namespace google::protobuf

namespace goakt::schema {

// The description of one .proto file that was loaded from a descriptor set, which is a file of
// compiled protobuf schemas that protoc writes.
struct DescriptorSetFile {
  const google::protobuf::FileDescriptor* descriptor;
  std::string from;  // the file name of the set: "orders.desc"
};

// Adds the .proto files of all descriptor sets in a folder (*.desc, *.binpb) to `pool`, whose
// underlay must be the pool of compiled-in types. Compiled-in files are skipped. A file that
// several sets contain must be identical in all of them. Error: invalid_argument with the name of
// the set and the reason.
[[nodiscard]] Result<std::vector<DescriptorSetFile>> read_descriptor_sets(
    const std::string& folder, bool must_exist, google::protobuf::DescriptorPool& pool);

// Adds the files of one descriptor set that a request contains; `below` is the underlay of `pool`.
// Error: invalid_message.
[[nodiscard]] Result<std::vector<DescriptorSetFile>> add_descriptor_set(
    std::string_view bytes, const google::protobuf::DescriptorPool& below,
    google::protobuf::DescriptorPool& pool);

}  // namespace goakt::schema
