#include "goakt/durable/query/index_set.h"

#include "goakt/actor/message/as_protobuf.h"
#include "goakt/actor/message/envelope.h"
#include "goakt/actor/query.h"
#include "goakt/base/hash.h"
#include "goakt/base/text.h"
#include "goakt/durable/query/index_value.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <utility>

namespace goakt::internal {

namespace {

using google::protobuf::FieldDescriptor;

// A stored name is the beginning of the path, for people, and a hash of the definition.
constexpr std::size_t kStoredPathSize = 40;
constexpr std::size_t kStoredHashSize = 12;
static_assert(kMaxIndexes * (kStoredPathSize + kStoredHashSize + 2) <= storage::kMaxStampSize);

Result<const FieldDescriptor*> field_named(const google::protobuf::Descriptor& type,
                                           const std::string& name) {
  if (const FieldDescriptor* const field = type.FindFieldByName(name)) return field;
  std::vector<std::string> known;
  for (int i = 0; i < type.field_count(); ++i) known.emplace_back(type.field(i)->name());
  const std::string similar = nearest(name, known);
  return fail(ErrorCode::invalid_argument,
              std::string(type.full_name()) + " has no field \"" + name + "\"" +
                  (similar.empty() ? "" : "; did you mean \"" + similar + "\"?"));
}

Result<FieldIndex> resolve_index(const google::protobuf::Descriptor& root, std::string_view path) {
  const auto invalid = [](std::string why) { return fail(ErrorCode::invalid_argument, why); };
  FieldIndex index{std::string(path), {}};
  std::string definition = std::to_string(kIndexEncoding) + " " + std::string(root.full_name());
  const google::protobuf::Descriptor* parent = &root;
  for (std::size_t begin = 0; begin <= path.size();) {
    const std::size_t end = std::min(path.find('.', begin), path.size());
    if (parent == nullptr)
      return invalid(std::string(index.fields.back()->name()) + " is not a message");
    GOAKT_TRY(const FieldDescriptor* const field,
              field_named(*parent, std::string(path.substr(begin, end - begin))));
    if (field->is_map()) return invalid(std::string(field->name()) + " is a map");
    index.json_path += (begin == 0 ? "" : ".") + std::string(field->json_name());
    index.fields.push_back(field);
    index.is_repeated |= field->is_repeated();
    definition += " " + std::to_string(field->number()) + std::string(field->type_name()) +
                  (field->is_repeated() ? "*" : "") + (field->has_presence() ? "?" : "");
    parent = field->message_type();
    begin = end + 1;
  }
  if (!is_indexable(*index.fields.back()))
    return invalid("it is a message; name one of its fields, as in \"" + index.path + ".FIELD\"");
  index.stored_name =
      index.path.substr(0, kStoredPathSize) + ":" + stable_hash_text(definition, kStoredHashSize);
  return index;
}

// Appends an entry for each value that the index has in the message, which is at that depth.
void collect_entries(const google::protobuf::Message& message, const FieldIndex& index,
                     std::size_t depth, std::vector<storage::IndexEntry>& entries) {
  const FieldDescriptor& field = *index.fields[depth];
  const google::protobuf::Reflection& fields = *message.GetReflection();
  if (field.has_presence() && !fields.HasField(message, &field)) return;
  const int count = field.is_repeated() ? fields.FieldSize(message, &field) : 1;
  for (int i = 0; i < count; ++i) {
    if (depth + 1 == index.fields.size())
      entries.push_back({index.stored_name, encode_field(message, field, i)});
    else
      collect_entries(field.is_repeated() ? fields.GetRepeatedMessage(message, &field, i)
                                          : fields.GetMessage(message, &field),
                      index, depth + 1, entries);
  }
}

}  // namespace

Result<IndexSet> IndexSet::resolve(const MessageType& type,
                                   std::span<const std::string_view> paths) {
  IndexSet set(type);
  GOAKT_TRY(const Message example, Message::of_type(type));
  for (const std::string_view path : paths) {
    const auto invalid = [&](const std::string& why) {
      return fail(ErrorCode::invalid_argument,
                  "cannot have the index \"" + std::string(path) + "\": " + why);
    };
    if (std::ranges::count(paths, path) > 1) return invalid("it is listed twice");
    auto index = resolve_index(*protobuf_of(type, example.value()).GetDescriptor(), path);
    if (!index) return invalid(index.error().message());
    set.indexes_.push_back(std::move(*index));
  }
  std::ranges::sort(set.indexes_, {}, &FieldIndex::stored_name);
  set.stamp_ = storage::stamp_of(set.stored_names());
  return set;
}

std::vector<std::string> IndexSet::stored_names() const {
  std::vector<std::string> names;
  for (const FieldIndex& index : indexes_) names.push_back(index.stored_name);
  return names;
}

std::string IndexSet::describe() const {
  std::string paths;
  for (const FieldIndex& index : indexes_) paths += (paths.empty() ? "" : ", ") + index.path;
  return paths;
}

Result<const FieldIndex*> IndexSet::find(std::string_view path) const {
  constexpr std::size_t kQuoted = 100;
  for (const auto form : {&FieldIndex::path, &FieldIndex::json_path})
    if (const auto found = std::ranges::find(indexes_, path, form); found != indexes_.end())
      return &*found;
  return fail(ErrorCode::invalid_argument,
              "the field \"" + std::string(path.substr(0, kQuoted)) + "\" is not indexed; " +
                  (empty() ? "the kind has no indexes" : "the indexes are: " + describe()));
}

storage::Indexed IndexSet::entries_of(const void* value) const {
  storage::Indexed indexed;
  std::vector<storage::IndexEntry>& entries = indexed.entries;
  entries.reserve(indexes_.size());
  indexed.stamp.reserve(stamp_.size());
  for (const FieldIndex& index : indexes_) {
    const std::size_t first = entries.size();
    collect_entries(protobuf_of(*type_, value), index, 0, entries);
    if (entries.size() == first) entries.push_back({index.stored_name, std::string(kAbsentValue)});
    const auto own = entries.begin() + static_cast<std::ptrdiff_t>(first);
    std::sort(own, entries.end());
    entries.erase(std::unique(own, entries.end()), entries.end());
    if (entries.size() - first > kMaxValues)
      entries.resize(first);
    else
      indexed.stamp.append(indexed.stamp.empty() ? "" : " ").append(index.stored_name);
  }
  return indexed;
}

Status IndexSet::check_complete(const storage::Indexed& indexed) const {
  if (indexed.stamp == stamp_) return {};
  const std::vector<std::string> names = stored_names();
  const auto index = std::ranges::find(indexes_, storage::first_missing(indexed.stamp, names),
                                       &FieldIndex::stored_name);
  return fail(ErrorCode::state_too_large, "the indexed field \"" + index->path +
                                              "\" has more than " + std::to_string(kMaxValues) +
                                              " distinct values");
}

Result<storage::Indexed> IndexSet::entries_of_change(const void* value,
                                                     std::string_view previous) const {
  storage::Indexed indexed = entries_of(value);
  Status complete = check_complete(indexed);
  if (complete) return indexed;
  GOAKT_TRY(Message before, Message::of_type(*type_));
  static_cast<void>(type_->codec->parse(before.mutable_value(), previous));
  for (const storage::IndexEntry& had : entries_of(before.value()).entries)
    if (!storage::first_missing(indexed.stamp, {&had.field, 1}).empty())
      return unexpected(std::move(complete).error());
  return indexed;
}

}  // namespace goakt::internal
