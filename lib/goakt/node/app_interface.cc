#include "goakt/node/app_interface.h"

#include "goakt/actor/handlers.h"
#include "goakt/actor/message/as_protobuf.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/base/hash.h"
#include "goakt/durable/activities/activity_factory.h"
#include "goakt/durable/catalog/recorded_types.h"
#include "goakt/durable/projections/projection.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <limits>
#include <string>
#include <string_view>
#include <utility>

namespace goakt::node {

namespace {

std::uint32_t feature_hash(std::string_view text) {
  const std::uint64_t hash = stable_hash(text);
  return static_cast<std::uint32_t>(hash ^ (hash >> 32));
}

// Collects the features of one kind.
class KindFeatures {
 public:
  explicit KindFeatures(std::string kind) : kind_(std::move(kind)) {}

  void add(std::string_view use, std::string_view name) {
    features_.insert(
        feature_hash(std::string(kind_).append(" ").append(use).append(" ").append(name)));
  }

  // Other types than protobuf messages are never stored, and their names depend on the compiler.
  void add_type(std::string_view use, const MessageType* type) {
    const google::protobuf::Descriptor* const message = protobuf_descriptor_of(type);
    if (message == nullptr) return;
    add(use, type->name);
    add_fields(*message);
  }

  void add_to(AppInterface& all) const {
    std::string text;
    for (const std::uint32_t feature : features_) text.append(std::to_string(feature)).append(" ");
    all.build.kinds.push_back(
        {feature_hash(kind_), feature_hash(text), static_cast<std::uint32_t>(features_.size())});
    all.features.insert(features_.begin(), features_.end());
  }

 private:
  // A range can extend to the highest number.
  static constexpr int kMostNumbersOfRange = 64;

  static std::string numbered(std::string_view name, int number) {
    return std::string(name).append(" = ").append(std::to_string(number));
  }

  void add_fields(const google::protobuf::Descriptor& message) {
    if (!visited_.insert(&message).second) return;
    for (int i = 0; i < message.field_count(); ++i) {
      const google::protobuf::FieldDescriptor& field = *message.field(i);
      add(field.type_name(), numbered(field.full_name(), field.number()));
      if (field.message_type() != nullptr) add_fields(*field.message_type());
      if (field.enum_type() != nullptr) add_values(*field.enum_type());
    }
    add_reserved(message);
  }

  void add_values(const google::protobuf::EnumDescriptor& values) {
    for (int i = 0; i < values.value_count(); ++i)
      add("value", numbered(values.value(i)->full_name(), values.value(i)->number()));
    add_reserved(values);
  }

  // A reserved number takes the place of its field, so a build that removes one has no fewer
  // features than its predecessor.
  template <class Definition>
  void add_reserved(const Definition& definition) {
    for (int i = 0; i < definition.reserved_range_count(); ++i) {
      const int first = definition.reserved_range(i)->start;
      const int end = std::min(first, std::numeric_limits<int>::max() - kMostNumbersOfRange) +
                      kMostNumbersOfRange;
      for (int number = first; number < end && definition.IsReservedNumber(number); ++number)
        add("reserved", numbered(definition.full_name(), number));
    }
  }

  std::string kind_;
  std::set<std::uint32_t> features_;
  std::set<const google::protobuf::Descriptor*> visited_;
};

KindFeatures features_of_kind(const Kind& kind) {
  KindFeatures features(kind.name);
  for (const MessageType* const type : kind.accepts) features.add_type("handles", type);
  if (!kind.grain) return features;
  const Behaviour* const behaviour = kind.grain->make().behaviour;
  for (const Behaviour::Entry& handler : behaviour->entries) {
    features.add_type("handles", handler.type);
    features.add_type("replies", handler.reply);
  }
  if (!kind.durable) return features;
  features.add_type("stores", kind.durable->state);
  for (const MessageType* const event : goakt::internal::event_types(*kind.durable->state))
    features.add_type("records", event);
  for (const std::string_view index : kind.durable->indexes) features.add("indexes", index);
  if (const auto* const events = kind.durable->followed_types)
    for (const goakt::internal::FollowedType& event : *events)
      features.add_type("follows", event.type);
  return features;
}

}  // namespace

const google::protobuf::Descriptor* protobuf_descriptor_of(const MessageType* type) {
  if (type == nullptr || type->codec == nullptr || type->codec->as_protobuf == nullptr)
    return nullptr;
  const Result<Message> example = Message::of_type(*type);
  if (!example) return nullptr;
  return goakt::internal::as_protobuf(*example->get())->GetDescriptor();
}

AppInterface interface_of(const Kinds& kinds) {
  AppInterface all;
  for (const Kind* const kind : kinds.all()) features_of_kind(*kind).add_to(all);
  for (const auto& activity : kinds.activities()) {
    KindFeatures features("activity " + activity->kind);
    features.add_type("handles", activity->request);
    features.add_to(all);
  }
  std::ranges::sort(all.build.kinds, {}, &cluster::KindInterface::name);
  std::string text;
  for (const cluster::KindInterface& kind : all.build.kinds)
    text += std::to_string(kind.name) + ":" + std::to_string(kind.digest) + " ";
  all.build.digest = feature_hash(text);
  return all;
}

}  // namespace goakt::node
