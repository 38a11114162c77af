#include "goakt/durable/catalog/type_catalog.h"

#include "goakt/base/formats/json_struct.h"

#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

namespace goakt::storage {

void json_fields(json_struct::Is<StoredField> auto& stored, auto field) {
  field("number", stored.number);
  field("name", stored.name);
  field("type", stored.type);
  field("typeName", stored.type_name);
  field("oneof", stored.oneof);
  field("removed", stored.is_removed);
}

void json_fields(json_struct::Is<StoredBuild> auto& build, auto field) {
  field("digest", build.digest);
  field("generation", build.generation);
}

void json_fields(json_struct::Is<TypeCatalog> auto& catalog, auto field) {
  field("types", catalog.types);
  field("handlers", catalog.handlers);
  field("builds", catalog.builds);
  field("features", catalog.features);
}

namespace {

using StoredFields = std::vector<StoredField>;

const StoredField* field_numbered(const StoredFields& fields, int number) {
  const auto found = std::ranges::find(fields, number, &StoredField::number);
  return found == fields.end() ? nullptr : &*found;
}

StoredField describe_field(const google::protobuf::FieldDescriptor& field) {
  StoredField described{field.number(), std::string(field.name()), std::string(field.type_name())};
  if (field.is_repeated()) described.type.insert(0, field.is_map() ? "map of " : "repeated ");
  if (const auto* const message = field.message_type()) described.type_name = message->full_name();
  if (const auto* const values = field.enum_type()) described.type_name = values->full_name();
  if (const auto* const oneof = field.real_containing_oneof()) described.oneof = oneof->name();
  return described;
}

// Returns true if a field of the type `now` reads each value of the type `before` unchanged.
bool keeps_values(std::string_view before, std::string_view now) {
  constexpr std::string_view kRepeated = "repeated ";
  constexpr std::pair<std::string_view, std::string_view> kWidenings[] = {{"int32", "int64"},
                                                                          {"uint32", "uint64"},
                                                                          {"uint32", "int64"},
                                                                          {"sint32", "sint64"},
                                                                          {"string", "bytes"}};
  if (before.starts_with(kRepeated) && now.starts_with(kRepeated))
    return keeps_values(before.substr(kRepeated.size()), now.substr(kRepeated.size()));
  return before == now || std::ranges::count(kWidenings, std::pair(before, now)) != 0;
}

// Returns why `field`, which is one of `current`, misreads data with the `stored` fields, or an
// empty text. A number that the definition reserves has been given up on purpose.
std::string misreading_by(const StoredField& field, const StoredFields& current,
                          const StoredFields& stored, const auto& definition) {
  const StoredField* const before = field_numbered(stored, field.number);
  const bool is_same_field = before != nullptr && before->name == field.name;
  for (const StoredField& other : stored)
    if (other.name == field.name && !is_same_field && !definition.IsReservedNumber(other.number))
      return "is stored under the number " + std::to_string(other.number);
  if (before == nullptr) return {};
  if (!is_same_field && before->is_removed) return "reuses the number of " + before->name;
  if (!keeps_values(before->type, field.type)) return "is stored as " + before->type;
  // A new field counts as removed after an old node has restarted, which must not stop the update.
  if (field.oneof.empty() || before->is_removed) return {};
  for (const StoredField& sibling : current) {
    const StoredField* const other = field_numbered(stored, sibling.number);
    if (sibling.oneof == field.oneof && other != nullptr && other != before && !other->is_removed &&
        (before->oneof.empty() || before->oneof != other->oneof))
      return "may be stored together with " + sibling.name + ", which is now in the same oneof";
  }
  return {};
}

// Adds Protobuf message types and their nested types to the catalog, and collects the changes that
// would cause stored data to be misread. Each type is compared with the stored type whose data it
// would read. The two types have different names if a nested message was renamed.
class CatalogUpdate {
 public:
  explicit CatalogUpdate(TypeCatalog& catalog) : catalog_(catalog), stored_(catalog.types) {}

  void visit(const google::protobuf::Descriptor& message, const std::string& stored_name) {
    if (!visited_.emplace(message.full_name(), stored_name).second) return;
    StoredFields fields;
    for (int i = 0; i < message.field_count(); ++i) {
      const google::protobuf::FieldDescriptor& field = *message.field(i);
      fields.push_back(describe_field(field));
      const StoredField* const before = field_numbered(stored_[stored_name], field.number());
      const std::string& nested = (before != nullptr ? *before : fields.back()).type_name;
      if (field.message_type() != nullptr) visit(*field.message_type(), nested);
      if (field.enum_type() != nullptr) visit(*field.enum_type(), nested);
    }
    replace(stored_[stored_name], std::move(fields), message);
  }

  std::vector<BreakingChange> changes;

 private:
  void visit(const google::protobuf::EnumDescriptor& values, const std::string& stored_name) {
    if (!visited_.emplace(values.full_name(), stored_name).second) return;
    StoredFields fields;
    for (int i = 0; i < values.value_count(); ++i)
      if (const auto& value = *values.value(i); values.FindValueByNumber(value.number()) == &value)
        fields.push_back({value.number(), std::string(value.name()), "enum value"});
    replace(stored_[stored_name], std::move(fields), values);
  }

  void replace(const StoredFields& stored, StoredFields current, const auto& definition) {
    const std::string name(definition.full_name());
    for (const StoredField& field : current)
      if (auto reason = misreading_by(field, current, stored, definition); !reason.empty())
        changes.push_back({change_declaration(name, field), std::move(reason)});
    const auto keep_removed = [&](const StoredFields& earlier) {
      for (const StoredField& field : earlier)
        if (field_numbered(current, field.number) == nullptr)
          current.emplace_back(field).is_removed = true;
    };
    keep_removed(stored);
    keep_removed(catalog_.types[name]);
    std::ranges::sort(current, {}, &StoredField::number);
    catalog_.types[name] = std::move(current);
  }

  TypeCatalog& catalog_;
  std::map<std::string, StoredFields> stored_;  // as they were before the update
  std::set<std::pair<std::string, std::string>> visited_;
};

}  // namespace

Result<TypeCatalog> TypeCatalog::parse(std::string_view json) {
  if (json.empty()) return TypeCatalog();
  if (auto catalog = json_struct::parse<TypeCatalog>(json)) return *std::move(catalog);
  return fail(ErrorCode::state_unreadable, "the table type_catalog is corrupt; delete its row");
}

std::string TypeCatalog::json() const {
  return json_struct::write(*this).dump();
}

std::vector<BreakingChange> TypeCatalog::add(
    const std::vector<const google::protobuf::Descriptor*>& messages) {
  CatalogUpdate update(*this);
  for (const auto* const message : messages)
    update.visit(*message, std::string(message->full_name()));
  return std::move(update.changes);
}

int TypeCatalog::add_build(std::uint32_t digest, const std::set<std::uint32_t>& its_features) {
  if (const auto known = std::ranges::find(builds, digest, &StoredBuild::digest);
      known != builds.end())
    return known->generation;
  std::vector<std::uint32_t> all;
  std::ranges::set_union(features, its_features, std::back_inserter(all));
  const int added = all.size() > features.size() ? 1 : 0;
  const int generation = builds.empty() ? 1 : builds.back().generation + added;
  features = std::move(all);
  builds.push_back({digest, generation});
  return generation;
}

bool TypeCatalog::is_superseded(std::uint32_t digest) const {
  return std::ranges::count(builds, digest, &StoredBuild::digest) != 0 &&
         builds.back().digest != digest;
}

}  // namespace goakt::storage
