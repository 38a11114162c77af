#include "goakt/node/message_types.h"

#include "goakt/node/internal/descriptor_sets.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/descriptor_database.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver_util.h>

#include <algorithm>
#include <map>

namespace goakt::node {

namespace {

using google::protobuf::Descriptor;
using google::protobuf::DescriptorPool;
using google::protobuf::FieldDescriptor;
using google::protobuf::FileDescriptor;

template <class Take>
void for_each_message(const Descriptor& type, const Take& take) {
  if (type.options().map_entry()) return;
  take(type);
  for (int i = 0; i < type.nested_type_count(); ++i) for_each_message(*type.nested_type(i), take);
}

template <class Take>
void for_each_message(const FileDescriptor& file, const Take& take) {
  for (int i = 0; i < file.message_type_count(); ++i) for_each_message(*file.message_type(i), take);
}

std::string type_of(const FieldDescriptor& field) {
  if (field.message_type() != nullptr) return field.message_type()->full_name();
  if (field.enum_type() != nullptr) return field.enum_type()->full_name();
  return field.type_name();
}

// Sets the first member of each oneof to its default, because protobuf prints no member of an unset
// oneof. A field with the label `optional` is a oneof, too. `levels` ends the recursion of types
// that contain themselves.
void choose_oneof_members(google::protobuf::Message& message, int levels) {
  if (levels == 0) return;
  const Descriptor& type = *message.GetDescriptor();
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  for (int i = 0; i < type.oneof_decl_count(); ++i) {
    const FieldDescriptor* field = type.oneof_decl(i)->field(0);
    switch (field->cpp_type()) {
      case FieldDescriptor::CPPTYPE_INT32:
        reflection.SetInt32(&message, field, field->default_value_int32());
        break;
      case FieldDescriptor::CPPTYPE_INT64:
        reflection.SetInt64(&message, field, field->default_value_int64());
        break;
      case FieldDescriptor::CPPTYPE_UINT32:
        reflection.SetUInt32(&message, field, field->default_value_uint32());
        break;
      case FieldDescriptor::CPPTYPE_UINT64:
        reflection.SetUInt64(&message, field, field->default_value_uint64());
        break;
      case FieldDescriptor::CPPTYPE_DOUBLE:
        reflection.SetDouble(&message, field, field->default_value_double());
        break;
      case FieldDescriptor::CPPTYPE_FLOAT:
        reflection.SetFloat(&message, field, field->default_value_float());
        break;
      case FieldDescriptor::CPPTYPE_BOOL:
        reflection.SetBool(&message, field, field->default_value_bool());
        break;
      case FieldDescriptor::CPPTYPE_ENUM:
        reflection.SetEnum(&message, field, field->default_value_enum());
        break;
      case FieldDescriptor::CPPTYPE_STRING:
        reflection.SetString(&message, field, field->default_value_string());
        break;
      case FieldDescriptor::CPPTYPE_MESSAGE:
        choose_oneof_members(*reflection.MutableMessage(&message, field), levels - 1);
        break;
    }
  }
}

}  // namespace

struct MessageTypes::Impl {
  explicit Impl(std::shared_ptr<const MessageTypes> below)
      : known(std::move(below)),
        pool(known ? &known->impl_->pool : DescriptorPool::generated_pool()) {
    factory.SetDelegateToGeneratedFactory(true);
  }

  void add_origins(const std::vector<DescriptorSetFile>& files) {
    for (const DescriptorSetFile& file : files) {
      for_each_message(*file.descriptor,
                       [&](const Descriptor& type) { from.emplace(type.full_name(), file.from); });
    }
  }

  const std::shared_ptr<const MessageTypes> known;  // underlay of the pool; null: compiled-in types
  DescriptorPool pool;
  google::protobuf::DynamicMessageFactory factory{&pool};
  std::unique_ptr<google::protobuf::util::TypeResolver> resolver{
      google::protobuf::util::NewTypeResolverForDescriptorPool("type.googleapis.com", &pool)};
  std::map<std::string, std::string, std::less<>> from;  // type -> its descriptor set
};

MessageTypes::MessageTypes() : MessageTypes(std::make_unique<Impl>(nullptr)) {}

MessageTypes::MessageTypes(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}

MessageTypes::~MessageTypes() = default;

Result<std::shared_ptr<const MessageTypes>> MessageTypes::load(const std::string& folder,
                                                               bool must_exist) {
  auto types = std::make_shared<MessageTypes>();
  if (folder.empty()) return types;
  GOAKT_TRY(const auto files, read_descriptor_sets(folder, must_exist, types->impl_->pool));
  types->impl_->add_origins(files);
  return types;
}

Result<std::shared_ptr<const MessageTypes>> MessageTypes::with(
    std::shared_ptr<const MessageTypes> known, std::string_view descriptor_set) {
  const DescriptorPool& below = known->impl_->pool;
  auto impl = std::make_unique<Impl>(std::move(known));
  GOAKT_TRY(const auto files, add_descriptor_set(descriptor_set, below, impl->pool));
  impl->add_origins(files);
  return std::shared_ptr<const MessageTypes>(new MessageTypes(std::move(impl)));
}

std::vector<MessageTypeName> MessageTypes::names(std::string_view prefix) const {
  std::vector<MessageTypeName> names;
  std::vector<std::string> files;
  // A pool cannot list its types, its database can list the files.
  DescriptorPool::internal_generated_database()->FindAllFileNames(&files);
  for (const std::string& name : files) {
    const auto* file = DescriptorPool::generated_pool()->FindFileByName(name);
    if (file == nullptr) continue;
    for_each_message(*file, [&](const Descriptor& type) {
      if (type.full_name().starts_with(prefix)) names.push_back({type.full_name(), ""});
    });
  }
  for (const auto& [name, from] : impl_->from)
    if (name.starts_with(prefix)) names.push_back({name, from});
  std::sort(names.begin(), names.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  return names;
}

std::optional<MessageShape> MessageTypes::describe(std::string_view name) const {
  const auto prototype = make(name);
  if (!prototype) return std::nullopt;
  const Descriptor& type = *prototype->GetDescriptor();
  MessageShape shape;
  shape.name = type.full_name();
  if (const auto it = impl_->from.find(name); it != impl_->from.end()) shape.from = it->second;
  for (int i = 0; i < type.field_count(); ++i) {
    const FieldDescriptor& field = *type.field(i);
    shape.fields.push_back({field.json_name(), type_of(field), field.is_repeated()});
  }
  constexpr int kOneofLevels = 3;
  choose_oneof_members(*prototype, kOneofLevels);
  google::protobuf::util::JsonPrintOptions options;
  options.always_print_primitive_fields = true;
  if (!google::protobuf::util::MessageToJsonString(*prototype, &shape.skeleton, options).ok())
    shape.skeleton = "{}";
  return shape;
}

std::unique_ptr<google::protobuf::Message> MessageTypes::make(std::string_view name) const {
  const Descriptor* type = impl_->pool.FindMessageTypeByName(std::string(name));
  if (type == nullptr) return nullptr;
  const auto* prototype = impl_->factory.GetPrototype(type);
  return std::unique_ptr<google::protobuf::Message>(prototype == nullptr ? nullptr
                                                                         : prototype->New());
}

google::protobuf::util::TypeResolver& MessageTypes::resolver() const {
  return *impl_->resolver;
}

}  // namespace goakt::node
