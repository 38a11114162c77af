#include "goakt/plugin/schema/internal/wire_reader.h"

#include "goakt/plugin/schema/internal/wire_type.h"

#include <google/protobuf/wire_format_lite.h>

namespace goakt::schema {

using google::protobuf::FieldDescriptor;
using google::protobuf::internal::WireFormatLite;

bool WireReader::read_field(const google::protobuf::Descriptor& type, WireRecord& record) {
  const std::uint32_t tag = in_.ReadTag();
  const auto wire_type = WireFormatLite::GetTagWireType(tag);
  const bool is_delimited = wire_type == WireFormatLite::WIRETYPE_LENGTH_DELIMITED;
  number_ = WireFormatLite::GetTagFieldNumber(tag);
  record = {type.FindFieldByNumber(number_)};
  if (record.field == nullptr && type.extension_range_count() > 0)
    record.field = type.file()->pool()->FindExtensionByNumber(&type, number_);
  record.is_packed = record.field != nullptr && record.field->is_packable() && is_delimited;
  if (record.field == nullptr || (wire_type != wire_type_of(*record.field) && !record.is_packed)) {
    record.field = nullptr;
    return WireFormatLite::SkipField(&in_, tag);
  }
  if (is_delimited) {
    int size = 0;
    if (!in_.ReadVarintSizeAsInt(&size)) return false;
    record.bytes = bytes_.substr(position(), static_cast<std::size_t>(size));
    return in_.Skip(size);
  }
  if (wire_type != WireFormatLite::WIRETYPE_START_GROUP) return read_bits(record);
  const std::size_t begin = position();
  if (!WireFormatLite::SkipField(&in_, tag)) return false;
  const std::size_t end_tag = google::protobuf::io::CodedOutputStream::VarintSize32(tag);
  record.bytes = bytes_.substr(begin, position() - end_tag - begin);
  return true;
}

bool WireReader::read_bits(WireRecord& record) {
  const FieldDescriptor& field = *record.field;
  if (wire_type_of(field) == WireFormatLite::WIRETYPE_FIXED64)
    return in_.ReadLittleEndian64(&record.bits);
  if (wire_type_of(field) == WireFormatLite::WIRETYPE_FIXED32) {
    std::uint32_t bits = 0;
    if (!in_.ReadLittleEndian32(&bits)) return false;
    record.bits = bits;
    return true;
  }
  if (!in_.ReadVarint64(&record.bits)) return false;
  if (field.type() == FieldDescriptor::TYPE_SINT32) record.bits &= UINT32_MAX;
  if (field.type() == FieldDescriptor::TYPE_SINT32 || field.type() == FieldDescriptor::TYPE_SINT64)
    record.bits = static_cast<std::uint64_t>(WireFormatLite::ZigZagDecode64(record.bits));
  return true;
}

}  // namespace goakt::schema
