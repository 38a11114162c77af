#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/stubs/common.h>

#include <string>
#include <string_view>

// Version 22 has replaced the utilities of protobuf with Abseil.
#if GOOGLE_PROTOBUF_VERSION >= 4022000
#include <absl/log/globals.h>
#include <utf8_validity.h>
#else
#include <google/protobuf/stubs/logging.h>
#endif

// What differs between Debian's protobuf 3.21 and current versions. No other file tests the
// version. In addition, the names in descriptors are std::string in one and std::string_view in the
// other, so convert them explicitly.
namespace goakt::protobuf_compat {

// Returns whether protobuf accepts the text in a field of type string.
inline bool is_utf8(std::string_view text);

// Returns whether an enumeration field accepts numbers that have no name.
inline bool is_open_enum(const google::protobuf::FieldDescriptor& field);

// Stops protobuf from printing errors, in the whole process. Since version 22, this also affects
// other users of Abseil's log.
inline void silence_log();

#if GOOGLE_PROTOBUF_VERSION >= 4022000

inline bool is_utf8(std::string_view text) {
  return utf8_range::IsStructurallyValid(text);
}

inline bool is_open_enum(const google::protobuf::FieldDescriptor& field) {
  return !field.legacy_enum_field_treated_as_closed();
}

inline void silence_log() {
  absl::SetMinLogLevel(absl::LogSeverityAtLeast::kFatal);
}

using DescriptorErrorCollector = google::protobuf::DescriptorPool::ErrorCollector;
using TextErrorCollector = google::protobuf::io::ErrorCollector;

#else

inline bool is_utf8(std::string_view text) {
  return google::protobuf::internal::IsStructurallyValidUTF8(text.data(),
                                                             static_cast<int>(text.size()));
}

inline bool is_open_enum(const google::protobuf::FieldDescriptor& field) {
  return field.file()->syntax() == google::protobuf::FileDescriptor::SYNTAX_PROTO3;
}

inline void silence_log() {
  google::protobuf::SetLogHandler(nullptr);
}

// An adapter that gives the error collector of older protobuf releases the interface of the current
// releases. TextErrorCollector does the same for the text format.
class DescriptorErrorCollector : public google::protobuf::DescriptorPool::ErrorCollector {
  virtual void RecordError(std::string_view file, std::string_view element,
                           const google::protobuf::Message* descriptor, ErrorLocation location,
                           std::string_view message) = 0;

  void AddError(const std::string& file, const std::string& element,
                const google::protobuf::Message* descriptor, ErrorLocation location,
                const std::string& message) final {
    RecordError(file, element, descriptor, location, message);
  }
};

class TextErrorCollector : public google::protobuf::io::ErrorCollector {
  virtual void RecordError(int line, int column, std::string_view message) = 0;

  void AddError(int line, int column, const std::string& message) final {
    RecordError(line, column, message);
  }
};

#endif

}  // namespace goakt::protobuf_compat
