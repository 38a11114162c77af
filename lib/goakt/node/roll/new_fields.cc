#include "goakt/node/roll/new_fields.h"

#include "goakt/base/hash.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/unknown_field_set.h>

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

namespace goakt::roll {

namespace {

using google::protobuf::UnknownField;

// No parser of protobuf goes deeper.
constexpr int kDeepestField = 100;
// Stands for the type of a field that the old version reads however it has changed.
constexpr const char* kAnyFieldType = "*";

std::uint32_t digest_of_stored(const std::string& type, const std::string& detail = {}) {
  const std::uint64_t hash = stable_hash(type + " " + detail);
  return static_cast<std::uint32_t>(hash ^ (hash >> 32));
}

std::uint32_t digest_of_stored(const std::string& type, int number, const std::string& its_type) {
  return digest_of_stored(type, std::to_string(number) + " " + its_type);
}

bool is_number_given_up(const std::string& type, int number,
                        const std::vector<const google::protobuf::Descriptor*>& own) {
  return std::ranges::any_of(own, [&](const google::protobuf::Descriptor* one) {
    const google::protobuf::DescriptorPool& pool = *one->file()->pool();
    if (const auto* const message = pool.FindMessageTypeByName(type))
      return message->IsReservedNumber(number);
    const auto* const values = pool.FindEnumTypeByName(type);
    return values != nullptr && values->IsReservedNumber(number);
  });
}

std::vector<int> enumerators_in(const UnknownField& field) {
  if (field.type() == UnknownField::TYPE_VARINT) return {static_cast<int>(field.varint())};
  std::vector<int> numbers;
  if (field.type() != UnknownField::TYPE_LENGTH_DELIMITED) return numbers;
  const std::string_view packed = field.length_delimited();
  google::protobuf::io::CodedInputStream input(reinterpret_cast<const std::uint8_t*>(packed.data()),
                                               static_cast<int>(packed.size()));
  for (std::uint64_t number = 0; input.ReadVarint64(&number);)
    numbers.push_back(static_cast<int>(number));
  return numbers;
}

}  // namespace

records::OldStore describe_types(storage::TypeCatalog known, const storage::TypeCatalog& stored,
                                 const std::vector<const google::protobuf::Descriptor*>& own,
                                 const std::vector<std::string>& accepted) {
  known.add(own);
  std::set<std::uint32_t> digests;
  const auto add = [&](const std::string& type, int number, const std::string& its_type) {
    digests.insert({digest_of_stored(type, number, {}), digest_of_stored(type, number, its_type)});
  };
  for (const auto& [type, fields] : known.types) {
    digests.insert(digest_of_stored(type));
    for (const storage::StoredField& field : fields) {
      const bool may_change =
          field.is_removed ||
          std::ranges::count(accepted, storage::change_declaration(type, field)) != 0;
      add(type, field.number, may_change ? kAnyFieldType : field.type);
    }
  }
  for (const auto& [type, fields] : stored.types)
    for (const storage::StoredField& field : fields)
      if (field.is_removed && is_number_given_up(type, field.number, own))
        add(type, field.number, kAnyFieldType);
  return {.digests = {digests.begin(), digests.end()}};
}

NewFields::NewFields(const records::OldStore& old, storage::TypeCatalog catalog)
    : catalog_(std::move(catalog)) {
  const auto has = [&](std::uint32_t digest) {
    return std::ranges::binary_search(old.digests, digest);
  };
  for (const auto& [type, fields] : catalog_.types) {
    if (!has(digest_of_stored(type))) {
      types_.insert(type);
      continue;
    }
    for (const storage::StoredField& field : fields) {
      if (!has(digest_of_stored(type, field.number, {})))
        fields_.insert(type + "." + field.name);
      else if (!has(digest_of_stored(type, field.number, field.type)) &&
               !has(digest_of_stored(type, field.number, kAnyFieldType)))
        changed_.insert(type + "." + field.name);
    }
  }
}

std::set<std::string> NewFields::fields_in(const storage::Value& value) const {
  std::set<std::string> found;
  if (!fields_.empty()) search(value.type, value.bytes, 0, found);
  return found;
}

const storage::StoredField* NewFields::note(const std::string& type, int number,
                                            std::set<std::string>& found) const {
  const auto known = catalog_.types.find(type);
  if (known == catalog_.types.end() || types_.contains(type)) return nullptr;
  const auto field = std::ranges::find(known->second, number, &storage::StoredField::number);
  if (field == known->second.end()) return nullptr;
  if (std::string name = type + "." + field->name; fields_.contains(name))
    found.insert(std::move(name));
  return &*field;
}

void NewFields::search(const std::string& type, const std::string& bytes, int depth,
                       std::set<std::string>& found) const {
  google::protobuf::UnknownFieldSet values;
  if (depth > kDeepestField || !values.ParseFromString(bytes)) return;
  for (int i = 0; i < values.field_count(); ++i) {
    const UnknownField& value = values.field(i);
    const storage::StoredField* const field = note(type, value.number(), found);
    if (field == nullptr || field->type_name.empty()) continue;
    if (field->type.ends_with("enum")) {
      for (const int number : enumerators_in(value)) note(field->type_name, number, found);
    } else if (value.type() == UnknownField::TYPE_LENGTH_DELIMITED) {
      search(field->type_name, std::string(value.length_delimited()), depth + 1, found);
    }
  }
}

}  // namespace goakt::roll
