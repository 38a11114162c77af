#include "goakt/node/telemetry/otlp.h"

#include "goakt/base/formats/big_endian.h"
#include "goakt/base/metrics/valid_text.h"

#include <google/protobuf/unknown_field_set.h>

#include <cstdint>
#include <string_view>

// The field numbers are those of opentelemetry/proto/trace/v1/trace.proto. Generated classes would
// register these types, and so conflict with an application that links OpenTelemetry's library.
namespace goakt::telemetry {

namespace {

constexpr std::size_t kMaxOtlpText = 1'024;

// Encodes one protobuf message in the wire format, field by field, without generated code.
class Fields {
 public:
  Fields& number(unsigned field, std::uint64_t value) { return varint(field << 3).varint(value); }

  Fields& time(unsigned field, WallTime value) {
    const auto nanoseconds = std::chrono::nanoseconds(value.time_since_epoch()).count();
    varint(field << 3 | 1);
    for (int shift = 0; shift < 64; shift += 8) bytes_ += static_cast<char>(nanoseconds >> shift);
    return *this;
  }

  Fields& bytes(unsigned field, std::string_view value) {
    varint(field << 3 | 2).varint(value.size()).bytes_ += value;
    return *this;
  }

  Fields& text(unsigned field, std::string_view value) {
    return bytes(field, metrics::valid_text(value, kMaxOtlpText));
  }

  Fields& message(unsigned field, const Fields& value) { return bytes(field, value.bytes_); }

  Fields& attributes(unsigned field, const Resource& values) {
    for (const auto& [name, value] : values)
      message(field, Fields().text(1, name).message(2, Fields().text(1, value)));
    return *this;
  }

  const std::string& encoded() const { return bytes_; }

 private:
  Fields& varint(std::uint64_t value) {
    for (; value >= 0x80; value >>= 7) bytes_ += static_cast<char>(value | 0x80);
    bytes_ += static_cast<char>(value);
    return *this;
  }

  std::string bytes_;
};

std::string id_bytes(std::uint64_t id) {
  std::string bytes;
  append_big_endian(bytes, id);
  return bytes;
}

Fields fields_of(const SpanRecord& span) {
  constexpr unsigned kStatusError = 2;
  Fields fields;
  fields.bytes(1, id_bytes(span.id.trace_id[0]) + id_bytes(span.id.trace_id[1]))
      .bytes(2, id_bytes(span.id.span_id));
  if (span.parent_id != 0) fields.bytes(4, id_bytes(span.parent_id));
  fields.text(5, span.name)
      .number(6, static_cast<unsigned>(span.kind))
      .time(7, span.begin)
      .time(8, span.end)
      .attributes(9, span.attributes);
  if (span.error) fields.message(15, Fields().text(2, *span.error).number(3, kStatusError));
  return fields;
}

}  // namespace

std::string encode_otlp(const Resource& resource, std::span<const SpanRecord> spans) {
  Fields of_scope;
  of_scope.message(1, Fields().text(1, "goakt"));
  for (const SpanRecord& span : spans) of_scope.message(2, fields_of(span));
  return Fields()
      .message(1, Fields().message(1, Fields().attributes(1, resource)).message(2, of_scope))
      .encoded();
}

std::optional<PartialSuccess> decode_otlp_response(std::string_view bytes) {
  using Field = google::protobuf::UnknownField;
  google::protobuf::UnknownFieldSet response;
  google::protobuf::UnknownFieldSet partial;
  if (!response.ParseFromString(std::string(bytes))) return std::nullopt;
  for (int i = 0; i < response.field_count(); ++i)
    if (const Field& field = response.field(i);
        field.number() == 1 && field.type() == Field::TYPE_LENGTH_DELIMITED &&
        !partial.ParseFromString(std::string(field.length_delimited())))
      return std::nullopt;
  PartialSuccess result;
  for (int i = 0; i < partial.field_count(); ++i) {
    const Field& field = partial.field(i);
    if (field.number() == 1 && field.type() == Field::TYPE_VARINT)
      result.rejected_spans = field.varint();
    if (field.number() == 2 && field.type() == Field::TYPE_LENGTH_DELIMITED)
      result.message = metrics::valid_text(field.length_delimited(), kMaxOtlpText);
  }
  return result;
}

std::string decode_otlp_failure(const std::string& bytes) {
  using Field = google::protobuf::UnknownField;
  google::protobuf::UnknownFieldSet status;
  if (!status.ParseFromString(bytes)) return {};
  for (int i = 0; i < status.field_count(); ++i)
    if (const Field& field = status.field(i);
        field.number() == 2 && field.type() == Field::TYPE_LENGTH_DELIMITED)
      return metrics::valid_text(field.length_delimited(), kMaxOtlpText);
  return {};
}

}  // namespace goakt::telemetry
