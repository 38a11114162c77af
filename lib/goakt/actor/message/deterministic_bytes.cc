#include "goakt/actor/message/deterministic_bytes.h"

#include "goakt/actor/message/as_protobuf.h"

#include <google/protobuf/any.pb.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <cstddef>
#include <memory>
#include <vector>

namespace goakt::internal {

namespace {

// Returns an empty message of the type that an Any has, or null if that type is not compiled in.
std::unique_ptr<google::protobuf::Message> new_content_of(const google::protobuf::Any& any) {
  constexpr std::size_t kMaxName = 255;  // Protobuf takes quadratic time to look up a name.
  const std::string name = any.type_url().substr(any.type_url().rfind('/') + 1);
  if (name.size() > kMaxName) return nullptr;
  const auto* const type =
      google::protobuf::DescriptorPool::generated_pool()->FindMessageTypeByName(name);
  if (type == nullptr) return nullptr;
  return std::unique_ptr<google::protobuf::Message>(
      google::protobuf::MessageFactory::generated_factory()->GetPrototype(type)->New());
}

bool has_any(const google::protobuf::Message& message) {
  if (message.GetDescriptor() == google::protobuf::Any::descriptor()) return true;
  const google::protobuf::Reflection& access = *message.GetReflection();
  std::vector<const google::protobuf::FieldDescriptor*> fields;
  access.ListFields(message, &fields);
  return std::ranges::any_of(fields, [&](const auto* field) {
    if (field->message_type() == nullptr) return false;
    if (!field->is_repeated()) return has_any(access.GetMessage(message, field));
    for (int i = 0; i < access.FieldSize(message, field); ++i)
      if (has_any(access.GetRepeatedMessage(message, field, i))) return true;
    return false;
  });
}

// Encodes the content of each Any deterministically. No parser has limited the depth of nested
// Anys, so this function stops after `levels`.
void repack_anys(google::protobuf::Message& message, int levels) {
  if (levels == 0) return;
  if (auto* const any = dynamic_cast<google::protobuf::Any*>(&message)) {
    const auto content = new_content_of(*any);
    if (!content || !content->ParsePartialFromString(any->value())) return;
    std::string().swap(*any->mutable_value());  // Otherwise each level would keep a copy.
    repack_anys(*content, levels - 1);
    return any->set_value(deterministic_bytes(*content));
  }
  const google::protobuf::Reflection& access = *message.GetReflection();
  std::vector<const google::protobuf::FieldDescriptor*> fields;
  access.ListFields(message, &fields);
  for (const auto* const field : fields) {
    if (field->message_type() == nullptr) continue;
    if (!field->is_repeated()) {
      repack_anys(*access.MutableMessage(&message, field), levels - 1);
      continue;
    }
    for (int i = 0; i < access.FieldSize(message, field); ++i)
      repack_anys(*access.MutableRepeatedMessage(&message, field, i), levels - 1);
  }
}

}  // namespace

std::optional<std::string> deterministic_bytes(const Envelope& message) {
  const auto* const value = as_protobuf(message);
  if (value == nullptr) return std::nullopt;
  return deterministic_bytes(*value);
}

std::string deterministic_bytes(const google::protobuf::Message& message) {
  std::string bytes;
  {
    google::protobuf::io::StringOutputStream stream(&bytes);
    google::protobuf::io::CodedOutputStream coded(&stream);
    coded.SetSerializationDeterministic(true);
    static_cast<void>(message.SerializePartialToCodedStream(&coded));
  }
  return bytes;
}

std::optional<std::string> canonical_bytes(const Envelope& message) {
  const auto* const value = as_protobuf(message);
  if (value == nullptr || !has_any(*value)) return std::nullopt;
  const std::unique_ptr<google::protobuf::Message> copy(value->New());
  copy->CopyFrom(*value);
  repack_anys(*copy, google::protobuf::io::CodedInputStream::GetDefaultRecursionLimit());
  return deterministic_bytes(*copy);
}

std::string comparable_bytes(const Message& message) {
  const std::optional<std::string> bytes = deterministic_bytes(*message.get());
  if (!bytes) return message.serialize().value_or("");
  // The URL of an Any has a slash, so most messages need not be searched for one.
  if (bytes->find('/') == std::string::npos) return *bytes;
  return canonical_bytes(*message.get()).value_or(*bytes);
}

}  // namespace goakt::internal
