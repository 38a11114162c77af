#include "goakt/base/formats/json.h"
#include "goakt/base/text.h"
#include "goakt/plugin/schema/internal/json_mapping.h"
#include "goakt/plugin/schema/internal/well_known_types.h"
#include "goakt/plugin/schema/internal/wire_reader.h"
#include "goakt/remote/wire/protobuf_compat.h"

#include <climits>
#include <google/protobuf/descriptor.h>
#include <google/protobuf/util/time_util.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <iterator>
#include <map>
#include <span>
#include <utility>
#include <vector>

namespace goakt::schema {

namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::util::TimeUtil;

using WireRecords = std::span<const WireRecord>;

// Appends the records of the known fields. Returns false if the bytes are invalid, or may have an
// extension that is unknown to the pool of the type.
bool scan_records(const Descriptor& type, std::string_view bytes, std::vector<WireRecord>& records,
                  UnknownParts& unknown) {
  for (WireReader in(bytes); !in.is_at_end();) {
    WireRecord record;
    if (!in.read_field(type, record)) return false;
    if (record.field != nullptr)
      records.push_back(record);
    else if (type.extension_range_count() > 0)
      return false;
    else if (!type.IsReservedNumber(in.number()))
      unknown.has_fields = true;
  }
  return true;
}

int number_of_record(const WireRecord& record) {
  return record.field->number();
}

// Returns the records of a message in the order of their numbers. As in protobuf's parser, several
// occurrences of the message are merged, and a member of a oneof clears the other members.
std::optional<std::vector<WireRecord>> records_of(const Descriptor& type, WireRecords occurrences,
                                                  UnknownParts& unknown) {
  std::vector<WireRecord> records;
  for (const WireRecord& occurrence : occurrences)
    if (!scan_records(type, occurrence.bytes, records, unknown)) return std::nullopt;
  // Seen from the end, a member is chosen until another one appears.
  std::map<const google::protobuf::OneofDescriptor*, const FieldDescriptor*> chosen;
  for (auto record = records.rbegin(); record != records.rend(); ++record) {
    const auto* const oneof = record->field->real_containing_oneof();
    if (oneof == nullptr) continue;
    const FieldDescriptor*& member = chosen.try_emplace(oneof, record->field).first->second;
    if (member != record->field) member = record->field = nullptr;
  }
  std::erase_if(records, [](const WireRecord& record) { return record.field == nullptr; });
  if (!std::ranges::is_sorted(records, {}, number_of_record))
    std::ranges::stable_sort(records, {}, number_of_record);
  return records;
}

WireRecords with_number(WireRecords sorted, int number) {
  return WireRecords(std::ranges::equal_range(sorted, number, {}, number_of_record));
}

WireRecord default_record(const FieldDescriptor& field) {
  const auto of = [&field](auto bits) {
    return WireRecord{&field, static_cast<std::uint64_t>(bits)};
  };
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      return of(field.default_value_int32());
    case FieldDescriptor::CPPTYPE_INT64:
      return of(field.default_value_int64());
    case FieldDescriptor::CPPTYPE_UINT32:
      return of(field.default_value_uint32());
    case FieldDescriptor::CPPTYPE_UINT64:
      return of(field.default_value_uint64());
    case FieldDescriptor::CPPTYPE_DOUBLE:
      return of(std::bit_cast<std::uint64_t>(field.default_value_double()));
    case FieldDescriptor::CPPTYPE_FLOAT:
      return of(std::bit_cast<std::uint32_t>(field.default_value_float()));
    case FieldDescriptor::CPPTYPE_BOOL:
      return of(field.default_value_bool());
    case FieldDescriptor::CPPTYPE_ENUM:
      return of(field.default_value_enum()->number());
    case FieldDescriptor::CPPTYPE_STRING:
      return {&field, 0, field.default_value_string()};
    case FieldDescriptor::CPPTYPE_MESSAGE:
      break;
  }
  return {&field};
}

// Returns the value of a singular field that is no message.
WireRecord last_record(const FieldDescriptor& field, WireRecords sorted) {
  const WireRecords own = with_number(sorted, field.number());
  return own.empty() ? default_record(field) : own.back();
}

// Converts one message from the protobuf wire format to JSON. Its functions return false if the
// message cannot be represented in JSON.
class JsonPrinter {
 public:
  JsonPrinter(const MessageTypes& types, Defaults defaults) : types_(types), defaults_(defaults) {}

  bool message(const Descriptor& type, WireRecords occurrences) {
    return with_records(type, occurrences, [&](WireRecords records) {
      switch (json_form_of(type)) {
        case JsonForm::fields:
          out_ += '{';
          return fields(type, records) && put_end('}');
        case JsonForm::only_field:
          return field(*type.field(0), records);
        case JsonForm::value:
          return value(records);
        case JsonForm::any:
          return any(type, records);
        case JsonForm::field_mask:
          return field_mask(records);
        case JsonForm::timestamp:
        case JsonForm::duration:
          return put_time(type, records);
      }
      return false;
    });
  }

  std::string take_text() { return std::move(out_); }

  UnknownParts unknown() const { return unknown_; }

 private:
  template <class Print>
  bool with_records(const Descriptor& type, WireRecords occurrences, const Print& print) {
    if (depth_ > kMaxMessageDepth) return false;
    const auto records = records_of(type, occurrences, unknown_);
    ++depth_;
    const bool is_printed = records && print(*records);
    --depth_;
    return is_printed;
  }

  // Each member and item is followed by a comma, and put_end() removes the last one.
  bool fields(const Descriptor& type, WireRecords records) {
    const auto member = [&](const FieldDescriptor& one, WireRecords own) {
      return (one.is_extension() ? put_string('[' + std::string(one.full_name()) + ']')
                                 : put_string(one.json_name())) &&
             put(":") && field(one, own) && put(",");
    };
    if (defaults_ == Defaults::printed) {
      for (int i = 0; i < type.field_count(); ++i) {
        const FieldDescriptor& one = *type.field(i);
        const WireRecords own = with_number(records, one.number());
        // A field that can be unset stays so, or reading the text would set it.
        if ((!one.has_presence() || !own.empty()) && !member(one, own)) return false;
      }
    }
    while (!records.empty()) {
      const FieldDescriptor& one = *records.front().field;
      const WireRecords own = with_number(records, one.number());
      records = records.subspan(own.size());
      if (defaults_ == Defaults::printed && !one.is_extension()) continue;
      const bool is_default = !one.is_repeated() && !one.has_presence() && own.back().bits == 0 &&
                              own.back().bytes.empty();
      if (!is_default && !member(one, own)) return false;
    }
    return true;
  }

  bool field(const FieldDescriptor& field, WireRecords own) {
    if (field.is_map()) return map(*field.message_type(), own);
    if (!field.is_repeated()) return element(field, own);
    out_ += '[';
    for (const WireRecord& record : own)
      if (record.is_packed ? !packed(record) : !(element(field, {&record, 1}) && put(",")))
        return false;
    return put_end(']');
  }

  bool packed(const WireRecord& list) {
    WireReader in(list.bytes);
    for (WireRecord item{list.field}; !in.is_at_end(); out_ += ',')
      if (!in.read_bits(item) || !scalar(item)) return false;
    return true;
  }

  // The last entry of a key counts. Sorting the keys makes the output deterministic.
  bool map(const Descriptor& type, WireRecords entries) {
    std::map<std::string, WireRecords> by_key;
    for (const WireRecord& entry : entries) {
      JsonPrinter key(types_, defaults_);
      const auto records = records_of(type, {&entry, 1}, unknown_);
      if (!records || !key.scalar(last_record(*type.map_key(), *records))) return false;
      by_key[key.out_.starts_with('"') ? key.take_text() : '"' + key.out_ + '"'] = {&entry, 1};
    }
    const FieldDescriptor& value = *type.map_value();
    const auto print = [&](WireRecords records) {
      return element(value, with_number(records, value.number()));
    };
    out_ += '{';
    for (const auto& [key, entry] : by_key)
      if (!(put(key) && put(":") && with_records(type, entry, print) && put(","))) return false;
    return put_end('}');
  }

  bool element(const FieldDescriptor& field, WireRecords own) {
    if (field.message_type() != nullptr) return message(*field.message_type(), own);
    return scalar(last_record(field, own));
  }

  bool scalar(const WireRecord& record) {
    const FieldDescriptor& field = *record.field;
    const auto low = static_cast<std::uint32_t>(record.bits);
    switch (field.cpp_type()) {
      case FieldDescriptor::CPPTYPE_INT32:
        return put(std::to_string(static_cast<std::int32_t>(low)));
      case FieldDescriptor::CPPTYPE_UINT32:
        return put(std::to_string(low));
      case FieldDescriptor::CPPTYPE_INT64:
        return put_string(std::to_string(static_cast<std::int64_t>(record.bits)));
      case FieldDescriptor::CPPTYPE_UINT64:
        return put_string(std::to_string(record.bits));
      case FieldDescriptor::CPPTYPE_DOUBLE:
        return real(std::bit_cast<double>(record.bits));
      case FieldDescriptor::CPPTYPE_FLOAT:
        return real(std::bit_cast<float>(low));
      case FieldDescriptor::CPPTYPE_BOOL:
        return put(record.bits != 0 ? "true" : "false");
      case FieldDescriptor::CPPTYPE_ENUM: {
        if (is_null_value(field)) return put("null");
        const auto number = static_cast<std::int32_t>(low);
        const auto* const named = field.enum_type()->FindValueByNumber(number);
        if (named == nullptr && !field.enum_type()->IsReservedNumber(number))
          unknown_.has_names = true;
        return named != nullptr ? put_string(named->name()) : put(std::to_string(number));
      }
      default:
        return field.type() == FieldDescriptor::TYPE_BYTES ? put_string(base64_encode(record.bytes))
                                                           : put_string(record.bytes);
    }
  }

  // Writes the fewest digits that are read as the same number.
  template <class T>
  bool real(T value) {
    if (std::isnan(value)) return put_string("NaN");
    if (std::isinf(value)) return put_string(value > 0 ? "Infinity" : "-Infinity");
    if (value == 0 && std::signbit(value)) return put("-0.0");  // "-0" is read as an integer.
    const auto size = static_cast<double>(std::abs(value));
    const bool is_plain = size == 0 || (size >= 1e-4 && size < 1e15);
    char text[32];
    const auto format = is_plain ? std::chars_format::fixed : std::chars_format::scientific;
    return put({text, std::to_chars(text, std::end(text), value, format).ptr});
  }

  bool value(WireRecords records) {
    if (records.empty()) return put("null");
    const WireRecord& last = records.back();
    // "NaN" and "Infinity" would be read as strings.
    const bool is_number = last.field->type() == FieldDescriptor::TYPE_DOUBLE;
    return (!is_number || std::isfinite(std::bit_cast<double>(last.bits))) &&
           field(*last.field, records);
  }

  bool any(const Descriptor& any_type, WireRecords records) {
    const WireRecord url = last_record(*any_type.field(0), records);
    const WireRecord content = last_record(*any_type.field(1), records);
    if (url.bytes.empty() && content.bytes.empty()) return put("{}");
    if (!(put(R"({"@type":)") && put_string(url.bytes) && put(","))) return false;
    const Descriptor* const type = type_of_url(types_, url.bytes);
    if (type == nullptr) return content.bytes.empty() && put_end('}');
    if (json_form_of(*type) != JsonForm::fields)
      return put(R"("value":)") && message(*type, {&content, 1}) && put_end('}');
    return with_records(*type, {&content, 1},
                        [&](WireRecords inner) { return fields(*type, inner) && put_end('}'); });
  }

  bool field_mask(WireRecords paths) {
    std::string text;
    for (const WireRecord& path : paths) {
      if (!is_valid_path(path.bytes)) return false;
      if (!text.empty()) text += ',';
      for (const char c : path.bytes) {
        if (c >= 'a' && c <= 'z' && text.ends_with('_'))
          text.back() = static_cast<char>(c - 'a' + 'A');
        else
          text += c;
      }
    }
    return put_string(text);
  }

  bool put_time(const Descriptor& type, WireRecords records) {
    const auto seconds = static_cast<std::int64_t>(last_record(*type.field(0), records).bits);
    const auto nanos = static_cast<std::int32_t>(last_record(*type.field(1), records).bits);
    const auto print = [&](auto value) {
      value.set_seconds(seconds);
      value.set_nanos(nanos);
      return put_string(TimeUtil::ToString(value));
    };
    if (json_form_of(type) == JsonForm::timestamp)
      return is_valid_timestamp(seconds, nanos) && print(google::protobuf::Timestamp());
    return is_valid_duration(seconds, nanos) && print(google::protobuf::Duration());
  }

  bool put_string(std::string_view text) {
    const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
    if (std::ranges::all_of(text, is_plain)) return put("\"") && put(text) && put("\"");
    return protobuf_compat::is_utf8(text) && put(Json(text).dump());
  }

  bool put(std::string_view text) {
    out_ += text;
    return true;
  }

  bool put_end(char bracket) {
    if (out_.ends_with(',')) out_.pop_back();
    out_ += bracket;
    return true;
  }

  const MessageTypes& types_;
  const Defaults defaults_;
  std::string out_;
  UnknownParts unknown_;
  int depth_ = 0;
};

}  // namespace

std::optional<std::string> wire_to_json(const MessageTypes& types, const Descriptor& type,
                                        std::string_view bytes, Defaults defaults,
                                        UnknownParts* unknown) {
  JsonPrinter printer(types, defaults);
  const WireRecord whole{.bytes = bytes};
  if (bytes.size() > INT_MAX || !printer.message(type, {&whole, 1})) return std::nullopt;
  if (unknown != nullptr) *unknown = printer.unknown();
  return printer.take_text();
}

}  // namespace goakt::schema
