#include "goakt/remote/duplex/message.h"

#include "goakt/remote/duplex/internal/cursor.h"

namespace goakt::duplex {

namespace {

// Reads the fields of an encoded message. In addition to what Cursor reads, it resolves references,
// which are strings sent either in full or as ids in the connection's InboundTables.
class MessageCursor : public Cursor {
 public:
  MessageCursor(std::string_view bytes, const InboundTables& tables)
      : Cursor(bytes), tables_(tables) {}

  InboundTables::Entry reference(TableKind kind) {
    const std::uint64_t id = varint();
    if (id == 0) return {text()};
    const InboundTables::Entry found = tables_.find(kind, id);
    if (found.text.empty()) {
      error_ = MessageError::unknown_reference;
      invalidate();
    }
    return found;
  }

  tl::unexpected<MessageError> error() const { return tl::unexpected<MessageError>(error_); }

 private:
  const InboundTables& tables_;
  MessageError error_ = MessageError::malformed;
};

bool has_valid_type(const Message& message) {
  if (message.serializer == Serializer::custom || message.serializer == Serializer::returnable)
    return message.type.empty();
  return message.serializer <= Serializer::cbor && !message.type.empty();
}

}  // namespace

tl::expected<Message, MessageError> parse_message(const Frame& frame, const InboundTables& tables) {
  MessageCursor cursor(frame.body, tables);
  Message message{.kind = frame.type};
  if (frame.type == FrameType::reply || (frame.flags & kExpectsReply) != 0)
    message.correlation = frame.correlation;
  if (frame.type == FrameType::data) {
    const InboundTables::Entry sender = cursor.reference(TableKind::address);
    const InboundTables::Entry receiver = cursor.reference(TableKind::address);
    message.sender = sender.text;
    message.sender_entry = sender.number;
    message.receiver = receiver.text;
    message.receiver_entry = receiver.number;
  }
  message.type = cursor.reference(TableKind::type).text;
  message.serializer = static_cast<Serializer>(cursor.big_endian<std::uint8_t>());
  if ((frame.flags & kHasMetadata) != 0)
    message.metadata = cursor.bytes(cursor.big_endian<std::uint32_t>());
  message.payload = cursor.rest();
  if (!cursor.is_valid() || !has_valid_type(message)) return cursor.error();
  return message;
}

void append_head(wire::Buffer& head, const Message& message, std::uint8_t lane,
                 OutboundTables& tables, wire::Buffer& entries) {
  const auto append_reference = [&](TableKind kind, std::string_view text) {
    const std::uint64_t id = tables.id_of(kind, text, entries);
    append_varint(head, id);
    if (id == 0) append_text(head, text);
  };
  FrameHeader header{.type = message.kind, .lane = lane, .correlation = message.correlation};
  const std::size_t start = head.size();
  head.extend(kHeaderSize);
  if (message.kind == FrameType::data) {
    if (message.correlation != 0) header.flags |= kExpectsReply;
    append_reference(TableKind::address, message.sender);
    append_reference(TableKind::address, message.receiver);
  }
  append_reference(TableKind::type, message.type);
  *head.extend(1) = static_cast<char>(message.serializer);
  if (!message.metadata.empty()) {
    header.flags |= kHasMetadata;
    store_big_endian(head.extend(4), static_cast<std::uint32_t>(message.metadata.size()));
    head.append(message.metadata);
  }
  write_header(head.data() + start, header,
               head.size() - start - kHeaderSize + message.payload.size());
}

tl::expected<void, MessageError> parse_tell_batch(std::string_view payload,
                                                  const InboundTables& tables, wire::Batch& into) {
  // As in the legacy protocol, entries of a few bytes must not need many times that in memory.
  constexpr std::size_t kMaxHeaders = 65'535;
  const std::size_t max_entries = kMaxHeaders + payload.size() / 16;
  into.clear();
  MessageCursor cursor(payload, tables);
  for (auto left = cursor.big_endian<std::uint32_t>(); left > 0 && cursor.is_valid(); --left) {
    wire::RemoteMessage& message = into.messages.emplace_back();
    message.sender = cursor.reference(TableKind::address).text;
    message.receiver = cursor.reference(TableKind::address).text;
    const std::uint64_t headers = cursor.varint();
    if (headers > kMaxHeaders || into.messages.size() + into.headers.size() > max_entries)
      cursor.invalidate();
    message.first_header = static_cast<std::uint32_t>(into.headers.size());
    message.header_count = static_cast<std::uint32_t>(headers);
    for (std::uint64_t i = 0; i < headers && cursor.is_valid(); ++i)
      into.headers.push_back({.key = cursor.text(), .value = cursor.text()});
    message.payload = cursor.text();
  }
  if (cursor.is_complete()) return {};
  into.clear();
  return cursor.error();
}

}  // namespace goakt::duplex
