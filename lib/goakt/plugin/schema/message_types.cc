#include "goakt/plugin/schema/message_types.h"

#include "goakt/config/auto_values.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/plugin/schema/internal/descriptor_sets.h"
#include "goakt/plugin/schema/internal/example_message.h"
#include "goakt/plugin/schema/internal/json_mapping.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/descriptor_database.h>
#include <google/protobuf/dynamic_message.h>

#include <algorithm>
#include <map>

namespace goakt::schema {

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
  if (field.message_type() != nullptr) return std::string(field.message_type()->full_name());
  if (field.enum_type() != nullptr) return std::string(field.enum_type()->full_name());
  return std::string(field.type_name());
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
      if (type.full_name().starts_with(prefix))
        names.push_back({std::string(type.full_name()), ""});
    });
  }
  for (const auto& [name, from] : impl_->from)
    if (name.starts_with(prefix)) names.push_back({name, from});
  std::sort(names.begin(), names.end(),
            [](const auto& a, const auto& b) { return a.name < b.name; });
  return names;
}

std::optional<MessageShape> MessageTypes::describe(std::string_view name) const {
  const Descriptor* const found = find(name);
  if (found == nullptr) return std::nullopt;
  const Descriptor& type = *found;
  MessageShape shape;
  shape.name = type.full_name();
  if (const auto it = impl_->from.find(name); it != impl_->from.end()) shape.from = it->second;
  for (int i = 0; i < type.field_count(); ++i) {
    const FieldDescriptor& field = *type.field(i);
    shape.fields.push_back({std::string(field.json_name()), type_of(field), field.is_repeated()});
  }
  const auto example = make(type);
  fill_example(*example);
  shape.skeleton = wire_to_json(*this, type, example->SerializePartialAsString(), Defaults::printed)
                       .value_or("{}");
  return shape;
}

const Descriptor* MessageTypes::find(std::string_view name) const {
  // Protobuf looks up each prefix of an unknown name, which takes quadratic time.
  return name.size() <= kMaxName ? impl_->pool.FindMessageTypeByName(std::string(name)) : nullptr;
}

std::unique_ptr<google::protobuf::Message> MessageTypes::make(const Descriptor& type) const {
  return std::unique_ptr<google::protobuf::Message>(impl_->factory.GetPrototype(&type)->New());
}

Result<std::shared_ptr<const MessageTypes>> load_types(const config::Settings& settings) {
  return MessageTypes::load(settings.get(config::kPluginsProtoDir),
                            !config::is_auto(settings, config::kPluginsProtoDir));
}

}  // namespace goakt::schema
