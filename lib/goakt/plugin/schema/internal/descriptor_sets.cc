#include "goakt/plugin/schema/internal/descriptor_sets.h"

#include "goakt/base/formats/read_file.h"
#include "goakt/plugin/schema/message_types.h"
#include "goakt/remote/wire/protobuf_compat.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <map>
#include <vector>

namespace goakt::schema {

namespace {

using google::protobuf::DescriptorPool;
using google::protobuf::FileDescriptor;
using google::protobuf::FileDescriptorProto;
using google::protobuf::FileDescriptorSet;

constexpr std::size_t kLargestSet = 64 << 20;
constexpr const char* kCommand =
    "protoc --include_imports --descriptor_set_out=FILE.desc FILE.proto makes such files";

Error set_error(const std::string& set, const std::string& why,
                const std::string& hint = kCommand) {
  return Error(ErrorCode::invalid_argument, set + ": " + why).with_hint(hint);
}

tl::unexpected<Error> invalid_set(const std::string& set, const std::string& why,
                                  const std::string& hint = kCommand) {
  return unexpected(set_error(set, why, hint));
}

// Keeps the first error that protobuf reports while it builds a file.
class ErrorCollector final : public protobuf_compat::DescriptorErrorCollector {
 public:
  void RecordError(std::string_view, std::string_view element, const google::protobuf::Message*,
                   ErrorLocation, std::string_view message) override {
    if (text_.empty()) text_.append(element).append(element.empty() ? "" : ": ").append(message);
  }

  const std::string& text() const { return text_; }

 private:
  std::string text_;
};

struct Entry {
  FileDescriptorProto proto;
  std::string from;  // the set, as error messages name it
};

std::string in_package(const FileDescriptorProto& file, const std::string& name) {
  return file.package().empty() ? name : file.package() + "." + name;
}

// Full names of all top-level definitions of the file.
std::vector<std::string> symbols_of(const FileDescriptorProto& file) {
  std::vector<std::string> names;
  for (const auto& type : file.message_type()) names.push_back(in_package(file, type.name()));
  for (const auto& type : file.enum_type()) names.push_back(in_package(file, type.name()));
  return names;
}

// Removes the definitions of custom options from a file or a message type.
template <class Scope>
void remove_custom_options(Scope& scope) {
  auto& extensions = *scope.mutable_extension();
  const auto is_option = [](const auto& field) {
    return field.extendee().starts_with(".google.protobuf.");
  };
  extensions.erase(std::remove_if(extensions.begin(), extensions.end(), is_option),
                   extensions.end());
}

void remove_nested_custom_options(google::protobuf::DescriptorProto& type) {
  remove_custom_options(type);
  for (auto& nested : *type.mutable_nested_type()) remove_nested_custom_options(nested);
}

// Removes what has no effect on messages. It differs between versions of protoc and of shared
// files, and may refer to parts of descriptor.proto that are newer than the node's copy.
void keep_only_types(FileDescriptorProto& file) {
  file.clear_source_code_info();
  file.clear_options();
  file.clear_service();
  remove_custom_options(file);
  for (auto& type : *file.mutable_message_type()) remove_nested_custom_options(type);
  file.DiscardUnknownFields();
}

bool is_file_of_protobuf(const FileDescriptorProto& file) {
  return file.name().starts_with("google/protobuf/") && file.package() == "google.protobuf";
}

// Protobuf takes quadratic time and memory for long names and long lists of definitions, and
// follows chains of types recursively. Therefore the sets of requests are small. `definitions` is
// the number that is still allowed.
bool fits_in_request(const google::protobuf::Message& part, int& definitions) {
  using google::protobuf::FieldDescriptor;
  const google::protobuf::Reflection& reflection = *part.GetReflection();
  std::vector<const FieldDescriptor*> fields;
  reflection.ListFields(part, &fields);
  for (const FieldDescriptor* field : fields) {
    const bool is_list = field->is_repeated();
    const int size = is_list ? reflection.FieldSize(part, field) : 1;
    if (is_list && (definitions -= size) < 0) return false;
    for (int i = 0; i < size; ++i) {
      if (field->cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
        const std::string text = is_list ? reflection.GetRepeatedString(part, field, i)
                                         : reflection.GetString(part, field);
        if (text.size() > MessageTypes::kMaxName) return false;
      } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) {
        const auto& inner = is_list ? reflection.GetRepeatedMessage(part, field, i)
                                    : reflection.GetMessage(part, field);
        if (!fits_in_request(inner, definitions)) return false;
      }
    }
  }
  return true;
}

Status check_request_limits(const std::string& name, const FileDescriptorSet& set) {
  constexpr int kMaxFiles = 200;
  constexpr int kMaxDefinitions = 5'000;
  int definitions = kMaxDefinitions;
  if (set.file_size() <= kMaxFiles && fits_in_request(set, definitions)) return {};
  return invalid_set(name,
                     "it exceeds the limits of " + std::to_string(kMaxFiles) + " files, " +
                         std::to_string(kMaxDefinitions) + " definitions and " +
                         std::to_string(MessageTypes::kMaxName) + " bytes per name",
                     "add it to plugins.proto-dir, which has no such limits");
}

Result<FileDescriptorSet> parse_set(const std::string& name, std::string_view bytes) {
  FileDescriptorSet set;
  if (bytes.size() > kLargestSet ||
      !set.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    return invalid_set(name, "not a descriptor set");
  if (set.file().empty()) return invalid_set(name, "it contains no .proto file");
  for (FileDescriptorProto& file : *set.mutable_file()) keep_only_types(file);
  return set;
}

Result<std::vector<std::string>> set_files(const std::string& folder, bool must_exist) {
  if (!must_exist && is_missing_file(folder)) return std::vector<std::string>();
  auto files = list_directory(folder, {".desc", ".binpb"});
  if (files) return files;
  return invalid_set("plugins.proto-dir", files.error().message(),
                     "create the directory, or set plugins.proto-dir to \"\" to use none");
}

using Entries = std::map<std::string, Entry>;  // key: name of the .proto file

// Adds the .proto files of several descriptor sets to one protobuf DescriptorPool, in the order of
// their imports. It rejects files that conflict with each other or with types already known.
class PoolBuilder {
 public:
  PoolBuilder(const DescriptorPool& below, DescriptorPool& pool) : below_(below), pool_(pool) {}

  Status add(const std::string& name, FileDescriptorSet set) {
    for (FileDescriptorProto& file : *set.mutable_file())
      GOAKT_CHECK(add(Entry{std::move(file), name}));
    return {};
  }

  // Builds each file after its imports, which may be in another set.
  Result<std::vector<DescriptorSetFile>> build() {
    std::vector<DescriptorSetFile> files;
    while (!entries_.empty()) {
      const auto built = files.size();
      for (auto it = entries_.begin(); it != entries_.end();) {
        const Entry& entry = it->second;
        if (!is_ready(entry)) {
          ++it;
          continue;
        }
        ErrorCollector errors;
        const auto* file = pool_.BuildFileCollectingErrors(entry.proto, &errors);
        if (file == nullptr) return invalid_file(entry, errors.text());
        files.push_back({file, std::filesystem::path(entry.from).filename().string()});
        it = entries_.erase(it);
      }
      if (files.size() == built) return unexpected(missing_import());
    }
    return files;
  }

 private:
  Status add(Entry entry) {
    const std::string name = entry.proto.name();
    // Each protoc includes its own version of protobuf's files. The node uses its copies.
    if (const auto* known = below_.FindFileByName(name))
      return is_file_of_protobuf(entry.proto) ? Status() : check_same(entry, *known);
    if (entry.proto.syntax() == "editions")
      return invalid_set(entry.from,
                         name + " uses protobuf editions, which this node does not support",
                         "declare syntax = \"proto3\" or \"proto2\" in that file");
    GOAKT_CHECK(check_hides_nothing(entry));
    const auto [it, is_new] = entries_.try_emplace(name, std::move(entry));
    if (!is_new && it->second.proto.SerializeAsString() != entry.proto.SerializeAsString())
      return invalid_set(entry.from, "its " + name + " differs from that of " + it->second.from,
                         "generate both from the same .proto files");
    return {};
  }

  // Checks that a known file of the same name defines the same types.
  Status check_same(const Entry& entry, const FileDescriptor& known) const {
    for (const std::string& name : symbols_of(entry.proto)) {
      if (below_.FindFileContainingSymbol(name) == &known) continue;
      return invalid_set(
          entry.from, "another " + entry.proto.name() + " is loaded, which does not define " + name,
          "generate the set and the plugins from the same version of that file, or rename it");
    }
    return {};
  }

  // protobuf would let a type of a set hide a known type of the same name.
  Status check_hides_nothing(const Entry& entry) const {
    for (const std::string& name : symbols_of(entry.proto)) {
      const auto* known = below_.FindFileContainingSymbol(name);
      if (known == nullptr) continue;
      return invalid_set(entry.from, name + " is already defined by " + std::string(known->name()),
                         "remove it from the set: known types need no descriptor set");
    }
    return {};
  }

  static tl::unexpected<Error> invalid_file(const Entry& entry, const std::string& error) {
    const bool needs_newer = error.find(R"(".google.protobuf.)") != std::string::npos;
    return invalid_set(entry.from, entry.proto.name() + " is invalid: " + error,
                       needs_newer ? "the node uses its own copies of google/protobuf/*.proto, "
                                     "which may be older than those of your protoc"
                                   : kCommand);
  }

  bool is_ready(const Entry& entry) const {
    return std::all_of(entry.proto.dependency().begin(), entry.proto.dependency().end(),
                       [&](const auto& name) { return pool_.FindFileByName(name) != nullptr; });
  }

  Error missing_import() const {
    const Entry& entry = entries_.begin()->second;
    for (const std::string& name : entry.proto.dependency()) {
      if (pool_.FindFileByName(name) != nullptr) continue;
      return set_error(entry.from, entry.proto.name() + " imports " + name +
                                       ", which no set contains or which imports it in turn");
    }
    return Error(ErrorCode::internal);
  }

  const DescriptorPool& below_;
  DescriptorPool& pool_;
  Entries entries_;
};

}  // namespace

Result<std::vector<DescriptorSetFile>> read_descriptor_sets(const std::string& folder,
                                                            bool must_exist, DescriptorPool& pool) {
  GOAKT_TRY(const auto paths, set_files(folder, must_exist));
  PoolBuilder builder(*DescriptorPool::generated_pool(), pool);
  for (const std::string& path : paths) {
    const std::string name = "plugins.proto-dir: " + path;
    const auto bytes = read_file(path, kLargestSet);
    if (!bytes) return invalid_set("plugins.proto-dir", bytes.error().message());
    GOAKT_TRY(FileDescriptorSet set, parse_set(name, *bytes));
    GOAKT_CHECK(builder.add(name, std::move(set)));
  }
  return builder.build();
}

Result<std::vector<DescriptorSetFile>> add_descriptor_set(std::string_view bytes,
                                                          const DescriptorPool& below,
                                                          DescriptorPool& pool) {
  const auto add = [&]() -> Result<std::vector<DescriptorSetFile>> {
    const std::string name = "the descriptor set of the request";
    GOAKT_TRY(FileDescriptorSet set, parse_set(name, bytes));
    GOAKT_CHECK(check_request_limits(name, set));
    PoolBuilder builder(below, pool);
    GOAKT_CHECK(builder.add(name, std::move(set)));
    return builder.build();
  };
  auto files = add();
  if (files) return files;
  return unexpected(Error(ErrorCode::invalid_message, files.error().message())
                        .with_hint(std::string(files.error().hint())));
}

}  // namespace goakt::schema
