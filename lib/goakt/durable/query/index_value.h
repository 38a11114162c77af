#pragma once

#include "goakt/actor/query.h"
#include "goakt/base/result.h"

#include <cstddef>
#include <string>
#include <string_view>

namespace google::protobuf {
class FieldDescriptor;
class Message;
}  // namespace google::protobuf

// The values of index entries. Their bytewise order is the order of the values that they encode.
//
// The encoding is stored. A change of it needs a new kIndexEncoding, which rebuilds all indexes.
namespace goakt::internal {

inline constexpr int kIndexEncoding = 1;

// The value of a field that is not set. It has an entry, so that an order leaves out no grain.
inline constexpr std::string_view kAbsentValue;
// All other values begin with this.
inline constexpr std::string_view kPresentValue = "\x01";

// A query accepts texts up to this size. An entry has one byte more of a longer text, so its
// comparison with each of those has the result that the whole text would have.
inline constexpr std::size_t kMaxComparedText = 500;

// Returns false for messages other than Timestamp and Duration.
bool is_indexable(const google::protobuf::FieldDescriptor& field);

// Encodes an indexable field of the message. `element` matters only if the field is repeated.
std::string encode_field(const google::protobuf::Message& message,
                         const google::protobuf::FieldDescriptor& field, int element);

// Encodes a value as encode_field() would. Error: invalid_argument, which says what is expected.
Result<std::string> encode_operand(const QueryValue& value,
                                   const google::protobuf::FieldDescriptor& field);

}  // namespace goakt::internal
