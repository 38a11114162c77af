#include "goakt/durable/query/index_value.h"

#include "goakt/base/formats/big_endian.h"
#include "goakt/base/formats/timestamp.h"
#include "goakt/base/text.h"
#include "goakt/durable/storage/index.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <bit>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <limits>
#include <optional>
#include <utility>
#include <variant>

namespace goakt::internal {

namespace {

using google::protobuf::FieldDescriptor;

// With the first byte, the byte beyond the limit, and the one that makes a bound exclusive.
static_assert(kMaxComparedText + 3 <= storage::kMaxIndexValueSize);

// -- Encodings

constexpr std::uint64_t kSignBit = std::uint64_t{1} << 63;

std::string unsigned_key(std::uint64_t number) {
  std::string key(kPresentValue);
  append_big_endian(key, number);
  return key;
}

std::string signed_key(std::int64_t number) {
  return unsigned_key(static_cast<std::uint64_t>(number) ^ kSignBit);
}

// As in PostgreSQL, both zeros are equal, and NaN is one value above all others.
std::string real_key(double number) {
  if (std::isnan(number)) return unsigned_key(std::numeric_limits<std::uint64_t>::max());
  const auto bits = std::bit_cast<std::uint64_t>(number == 0 ? 0.0 : number);
  return unsigned_key((bits & kSignBit) != 0 ? ~bits : bits | kSignBit);
}

std::string text_key(std::string_view text) {
  return std::string(kPresentValue).append(text.substr(0, kMaxComparedText + 1));
}

std::string time_key(const QueryValue::Time& time) {
  return signed_key(time.seconds) + signed_key(time.nanos);
}

bool has_message_type(const FieldDescriptor& field, std::string_view name) {
  return field.message_type() != nullptr && field.message_type()->full_name() == name;
}

bool is_duration_field(const FieldDescriptor& field) {
  return has_message_type(field, "google.protobuf.Duration");
}

// -- Operands. Each function returns nothing if the value is of another type.

template <class Integer>
std::optional<Integer> integer_in_text(std::string_view text) {
  Integer number{};
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return {};
  return number;
}

template <class Integer>
std::optional<Integer> integer_operand(const QueryValue::Variant& value) {
  const auto* const number = std::get_if<std::int64_t>(&value);
  if (number && std::in_range<Integer>(*number)) return static_cast<Integer>(*number);
  const auto* const natural = std::get_if<std::uint64_t>(&value);
  if (natural && std::in_range<Integer>(*natural)) return static_cast<Integer>(*natural);
  const auto* const text = std::get_if<std::string>(&value);
  return text ? integer_in_text<Integer>(*text) : std::nullopt;
}

std::optional<double> real_operand(const QueryValue::Variant& value) {
  if (const auto* real = std::get_if<double>(&value)) return *real;
  if (const auto* number = std::get_if<std::int64_t>(&value)) return static_cast<double>(*number);
  if (const auto* number = std::get_if<std::uint64_t>(&value)) return static_cast<double>(*number);
  const auto* const text = std::get_if<std::string>(&value);
  if (text == nullptr) return {};
  if (*text == "NaN") return std::numeric_limits<double>::quiet_NaN();
  if (*text == "Infinity") return std::numeric_limits<double>::infinity();
  if (*text == "-Infinity") return -std::numeric_limits<double>::infinity();
  return parse_real(*text);
}

// A field that was set to 0.1 has the nearest float, and must be found with 0.1.
std::optional<double> float_operand(const QueryValue::Variant& value) {
  const std::optional<double> real = real_operand(value);
  if (!real || std::abs(*real) > std::numeric_limits<float>::max()) return real;
  return static_cast<float>(*real);
}

std::optional<bool> bool_operand(const QueryValue::Variant& value) {
  if (const auto* truth = std::get_if<bool>(&value)) return *truth;
  const auto* const text = std::get_if<std::string>(&value);
  if (text == nullptr || (*text != "true" && *text != "false")) return {};
  return *text == "true";
}

std::optional<std::int32_t> enum_operand(const QueryValue::Variant& value,
                                         const google::protobuf::EnumDescriptor& type) {
  if (const auto* name = std::get_if<std::string>(&value))
    if (const auto* known = type.FindValueByName(*name)) return known->number();
  return integer_operand<std::int32_t>(value);
}

// Reads seconds with up to nine decimals: "-1.5s".
std::optional<QueryValue::Time> duration_in_text(std::string_view text) {
  constexpr std::size_t kDecimals = 9;
  if (!text.ends_with('s')) return {};
  text.remove_suffix(1);
  const std::size_t point = std::min(text.find('.'), text.size());
  std::string decimals(text.substr(std::min(point + 1, text.size())));
  if (decimals.size() > kDecimals) return {};
  decimals.resize(kDecimals, '0');
  const auto seconds = integer_in_text<std::int64_t>(text.substr(0, point));
  const auto nanos = integer_in_text<std::uint32_t>(decimals);
  if (!seconds || !nanos) return {};
  return QueryValue::Time{true, *seconds, (text.starts_with('-') ? -1 : 1) * std::int64_t{*nanos}};
}

std::optional<QueryValue::Time> timestamp_in_text(std::string_view text) {
  const std::optional<WideTime> time = parse_wide_timestamp(text);
  if (!time) return {};
  return QueryValue::Time{false, time->whole.time_since_epoch().count(), time->rest.count()};
}

std::optional<QueryValue::Time> time_operand(const QueryValue::Variant& value, bool is_duration) {
  if (const auto* time = std::get_if<QueryValue::Time>(&value))
    if (time->is_duration == is_duration) return *time;
  const auto* const text = std::get_if<std::string>(&value);
  if (text == nullptr) return {};
  return is_duration ? duration_in_text(*text) : timestamp_in_text(*text);
}

std::optional<std::string_view> text_operand(const QueryValue::Variant& value) {
  const auto* const text = std::get_if<std::string>(&value);
  if (text == nullptr || text->size() > kMaxComparedText) return {};
  return *text;
}

std::string enumerators_of(const google::protobuf::EnumDescriptor& type) {
  constexpr int kListed = 12;
  std::string names;
  for (int i = 0; i < std::min(type.value_count(), kListed); ++i)
    names += (i == 0 ? "" : ", ") + std::string(type.value(i)->name());
  return type.value_count() > kListed ? names + ", ..." : names;
}

template <class T, class Encode>
Result<std::string> key_or_expect(const std::optional<T>& operand, Encode encode,
                                  const std::string& expected) {
  if (!operand) return fail(ErrorCode::invalid_argument, "expected " + expected);
  return encode(*operand);
}

}  // namespace

bool is_indexable(const FieldDescriptor& field) {
  return field.message_type() == nullptr || is_duration_field(field) ||
         has_message_type(field, "google.protobuf.Timestamp");
}

std::string encode_field(const google::protobuf::Message& message, const FieldDescriptor& field,
                         int element) {
  const google::protobuf::Reflection& fields = *message.GetReflection();
#define GOAKT_READ(Type)                                                    \
  (field.is_repeated() ? fields.GetRepeated##Type(message, &field, element) \
                       : fields.Get##Type(message, &field))
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
      return signed_key(GOAKT_READ(Int32));
    case FieldDescriptor::CPPTYPE_INT64:
      return signed_key(GOAKT_READ(Int64));
    case FieldDescriptor::CPPTYPE_ENUM:
      return signed_key(GOAKT_READ(EnumValue));
    case FieldDescriptor::CPPTYPE_UINT32:
      return unsigned_key(GOAKT_READ(UInt32));
    case FieldDescriptor::CPPTYPE_UINT64:
      return unsigned_key(GOAKT_READ(UInt64));
    case FieldDescriptor::CPPTYPE_BOOL:
      return unsigned_key(GOAKT_READ(Bool));
    case FieldDescriptor::CPPTYPE_FLOAT:
      return real_key(GOAKT_READ(Float));
    case FieldDescriptor::CPPTYPE_DOUBLE:
      return real_key(GOAKT_READ(Double));
    case FieldDescriptor::CPPTYPE_STRING: {
      std::string scratch;
      return text_key(field.is_repeated()
                          ? fields.GetRepeatedStringReference(message, &field, element, &scratch)
                          : fields.GetStringReference(message, &field, &scratch));
    }
    case FieldDescriptor::CPPTYPE_MESSAGE:
      break;
  }
  const google::protobuf::Message& time = GOAKT_READ(Message);
#undef GOAKT_READ
  const google::protobuf::Reflection& parts = *time.GetReflection();
  return time_key({.is_duration = false,
                   .seconds = parts.GetInt64(time, field.message_type()->field(0)),
                   .nanos = parts.GetInt32(time, field.message_type()->field(1))});
}

Result<std::string> encode_operand(const QueryValue& operand, const FieldDescriptor& field) {
  const QueryValue::Variant& value = operand.get();
  if (std::holds_alternative<std::monostate>(value)) return std::string(kAbsentValue);
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT32:
    case FieldDescriptor::CPPTYPE_INT64:
      return key_or_expect(integer_operand<std::int64_t>(value), signed_key, "an integer");
    case FieldDescriptor::CPPTYPE_ENUM:
      return key_or_expect(enum_operand(value, *field.enum_type()), signed_key,
                           "one of " + enumerators_of(*field.enum_type()));
    case FieldDescriptor::CPPTYPE_UINT32:
    case FieldDescriptor::CPPTYPE_UINT64:
      return key_or_expect(integer_operand<std::uint64_t>(value), unsigned_key,
                           "an integer that is not negative");
    case FieldDescriptor::CPPTYPE_BOOL:
      return key_or_expect(bool_operand(value), unsigned_key, "true or false");
    case FieldDescriptor::CPPTYPE_FLOAT:
      return key_or_expect(float_operand(value), real_key, "a number");
    case FieldDescriptor::CPPTYPE_DOUBLE:
      return key_or_expect(real_operand(value), real_key, "a number");
    case FieldDescriptor::CPPTYPE_STRING:
      return key_or_expect(text_operand(value), text_key,
                           "a text of at most " + std::to_string(kMaxComparedText) + " bytes");
    case FieldDescriptor::CPPTYPE_MESSAGE:
      break;
  }
  const bool is_duration = is_duration_field(field);
  return key_or_expect(
      time_operand(value, is_duration), time_key,
      is_duration ? "a duration, such as 1.5s" : "a time, such as 2027-03-01T00:00:00Z");
}

}  // namespace goakt::internal
