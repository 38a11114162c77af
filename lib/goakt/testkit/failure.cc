#include "goakt/testkit/failure.h"

#include "goakt/actor/message/as_protobuf.h"

#include <google/protobuf/message.h>
#include <google/protobuf/text_format.h>
#include <google/protobuf/util/message_differencer.h>

namespace goakt::internal {

std::string describe_message(const MessageType& type, const void* value) {
  if (type.codec == nullptr) return type.name;
  // The result of ShortDebugString() varies on purpose in current versions of protobuf.
  google::protobuf::TextFormat::Printer printer;
  printer.SetSingleLineMode(true);
  printer.SetExpandAny(true);
  std::string fields;
  if (!printer.PrintToString(protobuf_of(type, value), &fields)) return type.name;
  if (fields.ends_with(' ')) fields.pop_back();
  return type.name + " {" + fields + "}";
}

bool equal_protobuf(const MessageType& type, const void* a, const void* b) {
  return google::protobuf::util::MessageDifferencer::Equals(protobuf_of(type, a),
                                                            protobuf_of(type, b));
}

}  // namespace goakt::internal
