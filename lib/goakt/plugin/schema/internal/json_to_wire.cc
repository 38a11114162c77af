#include "goakt/base/formats/json.h"
#include "goakt/base/text.h"
#include "goakt/plugin/schema/internal/json_mapping.h"
#include "goakt/plugin/schema/internal/well_known_types.h"
#include "goakt/plugin/schema/internal/wire_type.h"
#include "goakt/remote/wire/protobuf_compat.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/util/time_util.h>
#include <google/protobuf/wire_format_lite.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <limits>
#include <map>
#include <utility>
#include <vector>

namespace goakt::schema {

namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::internal::WireFormatLite;
using google::protobuf::util::TimeUtil;

// Errors quote the input, but only its beginning.
std::string excerpt(std::string text, std::size_t limit = 60) {
  if (text.size() > limit) text.replace(limit, std::string::npos, "...");
  return text;
}

template <class T>
std::optional<T> integer_of_text(std::string_view text) {
  T value{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return value;
}

// Accepts 1000 and 1e3, with or without quotes.
template <class T>
std::optional<T> integer_of_json(const Json& json) {
  if (const auto value = json.is_string() ? integer_of_text<T>(json.text()) : std::nullopt)
    return value;
  const auto narrow = [](auto value) {
    return std::in_range<T>(value) ? std::optional(static_cast<T>(value)) : std::nullopt;
  };
  if (const auto value = json.integer()) return narrow(*value);
  if (const auto value = json.count()) return narrow(*value);
  // From 2^53 on, a real number may have been rounded.
  const auto real = json.is_string() ? parse_real(json.text()) : json.number();
  if (!real || std::trunc(*real) != *real || std::abs(*real) >= 0x1p53) return std::nullopt;
  return narrow(static_cast<std::int64_t>(*real));
}

std::optional<double> real_of_json(const Json& json) {
  if (!json.is_string()) return json.number();
  const std::string text = json.text();
  if (text == "NaN") return std::numeric_limits<double>::quiet_NaN();
  if (text == "Infinity") return std::numeric_limits<double>::infinity();
  if (text == "-Infinity") return -std::numeric_limits<double>::infinity();
  const auto real = parse_real(text);
  return real && std::isfinite(*real) ? real : std::nullopt;
}

// Returns IN_TRANSIT for "in-transit", "in transit", "in.transit" and "inTransit".
std::string upper_snake_case(std::string_view text) {
  std::string words;
  bool follows_lower_case = false;
  for (const char c : text) {
    if (follows_lower_case && c >= 'A' && c <= 'Z') words += '_';
    words += c == '-' || c == ' ' || c == '.' ? '_' : c;
    follows_lower_case = c >= 'a' && c <= 'z';
  }
  return upper_case(words);
}

// The only prefix that a service may omit is the name of the enum. With any other, "paid" could
// match NOT_PAID.
const google::protobuf::EnumValueDescriptor* find_enumerator(
    const google::protobuf::EnumDescriptor& type, const std::string& text, JsonSource source) {
  const auto* const exact = type.FindValueByName(text);
  if (exact != nullptr || source == JsonSource::caller) return exact;
  const std::string name = upper_snake_case(text);
  if (const auto* const found = type.FindValueByName(name)) return found;
  return type.FindValueByName(upper_snake_case(type.name()) + "_" + name);
}

std::optional<std::int32_t> enum_of_json(const FieldDescriptor& field, const Json& json,
                                         JsonSource source) {
  if (json.is_null()) return is_null_value(field) ? std::optional(0) : std::nullopt;
  const auto& type = *field.enum_type();
  if (const auto* named = json.is_string() ? find_enumerator(type, json.text(), source) : nullptr)
    return named->number();
  const auto number = integer_of_json<std::int32_t>(json);
  const bool is_open = protobuf_compat::is_open_enum(field);
  return number && (is_open || type.FindValueByNumber(*number) != nullptr) ? number : std::nullopt;
}

// Returns what the wire has for a number, a boolean or an enumerator.
std::optional<std::uint64_t> wire_bits(const FieldDescriptor& field, const Json& json,
                                       JsonSource source) {
  const auto of_signed = [&](std::optional<std::int64_t> value) -> std::optional<std::uint64_t> {
    if (!value) return std::nullopt;
    const bool is_zigzag = field.type() == FieldDescriptor::TYPE_SINT32 ||
                           field.type() == FieldDescriptor::TYPE_SINT64;
    return is_zigzag ? WireFormatLite::ZigZagEncode64(*value) : static_cast<std::uint64_t>(*value);
  };
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      return of_signed(integer_of_json<std::int32_t>(json));
    case FieldDescriptor::CPPTYPE_INT64:
      return of_signed(integer_of_json<std::int64_t>(json));
    case FieldDescriptor::CPPTYPE_UINT32:
      return integer_of_json<std::uint32_t>(json);
    case FieldDescriptor::CPPTYPE_UINT64:
      return integer_of_json<std::uint64_t>(json);
    case FieldDescriptor::CPPTYPE_ENUM:
      return of_signed(enum_of_json(field, json, source));
    case FieldDescriptor::CPPTYPE_BOOL: {
      // The keys of a map are strings.
      const std::string text = json.is_bool() || json.is_string() ? json.text() : "";
      if (text != "true" && text != "false") return std::nullopt;
      return text == "true" ? 1U : 0U;
    }
    case FieldDescriptor::CPPTYPE_DOUBLE: {
      const auto real = real_of_json(json);
      if (!real) return std::nullopt;
      return std::bit_cast<std::uint64_t>(*real);
    }
    default: {
      constexpr double kFloatOverflow = 0x1.ffffffp127;  // Smaller numbers round to a finite float.
      const auto real = real_of_json(json);
      if (!real || (std::isfinite(*real) && std::abs(*real) >= kFloatOverflow)) return std::nullopt;
      return std::bit_cast<std::uint32_t>(static_cast<float>(*real));
    }
  }
}

// Accepts both alphabets of base64.
std::optional<std::string> bytes_of_text(std::string text) {
  std::ranges::replace(text, '-', '+');
  std::ranges::replace(text, '_', '/');
  return base64_decode(text);
}

// The fields of a Timestamp or a Duration.
struct SecondsAndNanos {
  std::int64_t seconds;
  std::int64_t nanos;
};

std::optional<SecondsAndNanos> timestamp_of_text(const std::string& text) {
  google::protobuf::Timestamp time;
  if (text.find('\0') != std::string::npos || !TimeUtil::FromString(text, &time) ||
      time.seconds() < TimeUtil::kTimestampMinSeconds ||
      time.seconds() > TimeUtil::kTimestampMaxSeconds)
    return std::nullopt;
  return SecondsAndNanos{time.seconds(), time.nanos()};
}

// TimeUtil checks neither the range of a duration nor its digits.
std::optional<SecondsAndNanos> duration_of_text(std::string_view text) {
  constexpr std::size_t kDigits = 9;
  if (!text.ends_with('s')) return std::nullopt;
  text.remove_suffix(1);
  const std::int64_t sign = text.starts_with('-') ? -1 : 1;
  if (sign < 0) text.remove_prefix(1);
  const auto dot = text.find('.');
  std::string fraction(dot == std::string_view::npos ? "" : text.substr(dot + 1));
  if (fraction.size() > kDigits) return std::nullopt;
  fraction.resize(kDigits, '0');
  const auto seconds = integer_of_text<std::uint64_t>(text.substr(0, dot));
  const auto nanos = integer_of_text<std::uint32_t>(fraction);
  if (!seconds || !nanos || *seconds > std::uint64_t{TimeUtil::kDurationMaxSeconds})
    return std::nullopt;
  return SecondsAndNanos{sign * static_cast<std::int64_t>(*seconds), sign * *nanos};
}

// Finds the fields of a protobuf message type by JSON key, and lists the required fields. It is
// built once per type, so that converting a JSON object does not scan all fields of the type.
class FieldIndex {
 public:
  explicit FieldIndex(const Descriptor& type) : type_(type) {
    for (int i = 0; i < type.field_count(); ++i) {
      const FieldDescriptor* const field = type.field(i);
      if (field->json_name() != field->name()) by_json_name_.emplace(field->json_name(), field);
      if (field->is_required()) required_.push_back(field);
    }
  }

  // The key is the JSON name of a field, its name, or the full name of an extension in brackets.
  const FieldDescriptor* find(const std::string& key) const {
    if (const auto it = by_json_name_.find(key); it != by_json_name_.end()) return it->second;
    if (!key.starts_with('[') || !key.ends_with(']')) return type_.FindFieldByName(key);
    if (key.size() > MessageTypes::kMaxName || type_.options().message_set_wire_format())
      return nullptr;
    const auto* const found =
        type_.file()->pool()->FindExtensionByName(key.substr(1, key.size() - 2));
    return found != nullptr && found->containing_type() == &type_ ? found : nullptr;
  }

  const std::vector<const FieldDescriptor*>& required() const { return required_; }

 private:
  const Descriptor& type_;
  std::map<std::string_view, const FieldDescriptor*> by_json_name_;  // if it is not the name
  std::vector<const FieldDescriptor*> required_;
};

// Null stands for an absent field, unless it is a value of the field's type.
bool is_absent(const FieldDescriptor& field, const Json& json) {
  const Descriptor* const type = field.message_type();
  const bool has_null =
      type != nullptr ? json_form_of(*type) == JsonForm::value : is_null_value(field);
  return json.is_null() && (field.is_repeated() || !has_null);
}

// Converts one message from JSON to the protobuf wire format. Its functions return false at the
// first error in the input, and error() then describes that error.
class WireWriter {
 public:
  WireWriter(const MessageTypes& types, JsonSource source) : types_(types), source_(source) {}

  bool message(const Descriptor& type, const Json& json) {
    switch (json_form_of(type)) {
      case JsonForm::fields:
        return json.is_object() ? fields(type, json, false) : expected("an object", json);
      case JsonForm::only_field:
        return field(*type.field(0), json);
      case JsonForm::value:
        return value(type, json);
      case JsonForm::any:
        return any(json);
      case JsonForm::field_mask:
        return field_mask(json);
      case JsonForm::timestamp:
        return put_time(timestamp_of_text(json.text())) ||
               expected(R"(a time such as "2026-01-31T12:00:00Z")", json);
      case JsonForm::duration:
        return put_time(duration_of_text(json.text())) ||
               expected(R"(a duration such as "1.5s")", json);
    }
    return false;
  }

  std::string take_bytes() { return std::move(out_); }

  std::string error() const {
    constexpr std::size_t kMaxPath = 200;
    if (path_.empty()) return mistake_;
    return excerpt(path_.substr(path_.starts_with('.') ? 1 : 0), kMaxPath) + ": " + mistake_;
  }

 private:
  bool fields(const Descriptor& type, const Json& object, bool is_in_any) {
    const FieldIndex& index = indexes_.try_emplace(&type, type).first->second;
    // The members of a oneof share the entry of its first member.
    std::map<const FieldDescriptor*, const FieldDescriptor*> present;
    for (const auto& [key, json] : object.members()) {
      if (is_in_any && key == "@type") continue;
      const FieldDescriptor* const found = index.find(key);
      if (found == nullptr && source_ == JsonSource::service) continue;
      if (found == nullptr)
        return refuse(std::string(type.full_name()) + " has no such field") || in(key);
      if (is_absent(*found, json)) continue;
      const auto* const oneof = found->containing_oneof();
      const auto [entry, is_new] =
          present.emplace(oneof != nullptr ? oneof->field(0) : found, found);
      if (!is_new)
        return refuse(std::string(entry->second->json_name()) + " is already set") || in(key);
      if (!field(*found, json)) return in(key);
    }
    for (const FieldDescriptor* wanted : index.required())
      if (!present.contains(wanted))
        return refuse("the field is required") || in(std::string(wanted->json_name()));
    return true;
  }

  bool field(const FieldDescriptor& field, const Json& json) {
    if (field.is_map()) return map(field, json);
    if (!field.is_repeated()) return element(field, json);
    if (!json.is_array()) return expected("an array", json);
    const auto items = json.items();
    for (std::size_t i = 0; i < items.size(); ++i)
      if (!element(field, items[i])) return at(i);
    return true;
  }

  bool map(const FieldDescriptor& field, const Json& json) {
    if (!json.is_object()) return expected("an object", json);
    const Descriptor& entry = *field.message_type();
    for (const Json::Member& member : json.members()) {
      const auto write = [&] {
        return element(*entry.map_key(), member.key) && element(*entry.map_value(), member.value);
      };
      if (!delimited(field.number(), write)) return in(member.key);
    }
    return true;
  }

  bool element(const FieldDescriptor& field, const Json& json) {
    const auto write_message = [&] { return message(*field.message_type(), json); };
    switch (field.type()) {
      case FieldDescriptor::TYPE_MESSAGE:
        return delimited(field.number(), write_message);
      case FieldDescriptor::TYPE_GROUP:
        put_tag(field.number(), WireFormatLite::WIRETYPE_START_GROUP);
        if (!deeper(write_message)) return false;
        put_tag(field.number(), WireFormatLite::WIRETYPE_END_GROUP);
        return true;
      case FieldDescriptor::TYPE_STRING:
        if (!json.is_string()) return expected("a string", json);
        put_bytes(field.number(), json.text());
        return true;
      case FieldDescriptor::TYPE_BYTES: {
        const auto bytes = json.is_string() ? bytes_of_text(json.text()) : std::nullopt;
        if (!bytes) return expected("a string in base64", json);
        put_bytes(field.number(), *bytes);
        return true;
      }
      default:
        return scalar(field, json);
    }
  }

  bool scalar(const FieldDescriptor& field, const Json& json) {
    const auto bits = wire_bits(field, json, source_);
    if (!bits) {
      const auto* const named = field.enum_type();
      return expected(
          "a value of " + std::string(named != nullptr ? named->full_name() : field.type_name()),
          json);
    }
    const auto wire_type = wire_type_of(field);
    put_tag(field.number(), wire_type);
    if (wire_type == WireFormatLite::WIRETYPE_VARINT) {
      out_ += varint(*bits);
    } else {
      const int size = wire_type == WireFormatLite::WIRETYPE_FIXED32 ? 4 : 8;
      for (int i = 0; i < size; ++i) out_ += static_cast<char>(*bits >> (8 * i));
    }
    return true;
  }

  bool value(const Descriptor& type, const Json& json) {
    const char* const kind = json.is_null()     ? "null_value"
                             : json.is_number() ? "number_value"
                             : json.is_string() ? "string_value"
                             : json.is_bool()   ? "bool_value"
                             : json.is_object() ? "struct_value"
                                                : "list_value";
    return element(*type.FindFieldByName(kind), json);
  }

  bool any(const Json& json) {
    if (!json.is_object()) return expected("an object", json);
    if (json.members().empty()) return true;
    const Json* const url = json.find("@type");
    if (url == nullptr) return refuse("the field is required") || in("@type");
    const Descriptor* const type = url->is_string() ? type_of_url(types_, url->text()) : nullptr;
    if (type == nullptr)
      return expected("type.googleapis.com/TYPE with a known type", *url) || in("@type");
    put_bytes(1, url->text());
    return delimited(2, [&] {
      const Json* const content = json.find("value");
      // Go writes "value": {} for Empty, as it does for the other well-known types.
      if (json_form_of(*type) == JsonForm::fields &&
          (content == nullptr || type->full_name() != "google.protobuf.Empty"))
        return fields(*type, json, true);
      if (json.members().size() != (content != nullptr ? 2U : 1U))
        return refuse("an Any with a " + std::string(type->full_name()) +
                      " has only @type and value");
      return content == nullptr || message(*type, *content) || in("value");
    });
  }

  bool field_mask(const Json& json) {
    // The form "a(b,c)" is not part of the mapping. Its expansion would be quadratic.
    const std::string text = json.text();
    if (!json.is_string() || text.find_first_of("()") != std::string::npos)
      return expected(R"(paths such as "user.displayName,photo")", json);
    std::string path;
    for (const char c : text + ',') {
      if (c >= 'A' && c <= 'Z') {
        path += '_';
        path += static_cast<char>(c - 'A' + 'a');
      } else if (c != ',') {
        path += c;
      } else if (!path.empty()) {
        put_bytes(1, std::exchange(path, {}));
      }
    }
    return true;
  }

  bool put_time(const std::optional<SecondsAndNanos>& time) {
    if (!time) return false;
    put_tag(1, WireFormatLite::WIRETYPE_VARINT);
    out_ += varint(static_cast<std::uint64_t>(time->seconds));
    put_tag(2, WireFormatLite::WIRETYPE_VARINT);
    out_ += varint(static_cast<std::uint64_t>(time->nanos));
    return true;
  }

  // Writes a nested message and then inserts its length, which moves each byte once per level.
  template <class Write>
  bool delimited(int number, const Write& write) {
    put_tag(number, WireFormatLite::WIRETYPE_LENGTH_DELIMITED);
    const std::size_t begin = out_.size();
    if (!deeper(write)) return false;
    out_.insert(begin, varint(out_.size() - begin));
    return true;
  }

  template <class Write>
  bool deeper(const Write& write) {
    if (depth_ == kMaxMessageDepth)
      return refuse("nested deeper than " + std::to_string(kMaxMessageDepth) + " messages");
    ++depth_;
    const bool is_written = write();
    --depth_;
    return is_written;
  }

  static std::string varint(std::uint64_t value) {
    std::uint8_t bytes[10];
    return {bytes, google::protobuf::io::CodedOutputStream::WriteVarint64ToArray(value, bytes)};
  }

  void put_tag(int number, WireFormatLite::WireType type) {
    out_ += varint(WireFormatLite::MakeTag(number, type));
  }

  void put_bytes(int number, std::string_view bytes) {
    put_tag(number, WireFormatLite::WIRETYPE_LENGTH_DELIMITED);
    out_.append(varint(bytes.size())).append(bytes);
  }

  // These return false. The first two record a mistake, and the others extend its path outwards.
  bool refuse(std::string mistake) {
    mistake_ = std::move(mistake);
    return false;
  }

  bool expected(const std::string& what, const Json& found) {
    if (source_ == JsonSource::service) return refuse("expected " + what);
    return refuse("expected " + what + ", found " + excerpt(found.dump()));
  }

  bool in(const std::string& key) {
    path_.insert(0, "." + excerpt(key));
    return false;
  }

  bool at(std::size_t index) {
    path_.insert(0, "[" + std::to_string(index) + "]");
    return false;
  }

  const MessageTypes& types_;
  const JsonSource source_;
  std::map<const Descriptor*, FieldIndex> indexes_;
  std::string out_;
  int depth_ = 0;
  std::string mistake_;
  std::string path_;
};

}  // namespace

Result<std::string> json_to_wire(const MessageTypes& types, const Descriptor& type,
                                 std::string_view json, JsonSource source) {
  const auto invalid = [&type](const std::string& why) {
    return fail(ErrorCode::invalid_message,
                "not a valid " + std::string(type.full_name()) + ": " + why);
  };
  constexpr std::size_t kMaxSyntaxError = 250;
  const auto document = Json::parse(json);
  if (!document && source == JsonSource::service) return invalid("it is not JSON");
  if (!document) return invalid(excerpt(document.error().message(), kMaxSyntaxError));
  WireWriter writer(types, source);
  if (!writer.message(type, *document)) return invalid(writer.error());
  return writer.take_bytes();
}

}  // namespace goakt::schema
