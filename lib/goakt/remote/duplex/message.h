#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/duplex/frame.h"
#include "goakt/remote/duplex/tables.h"
#include "goakt/remote/wire/batch.h"
#include "goakt/remote/wire/buffer.h"

#include <cstdint>
#include <string_view>

// The bodies of DATA and REPLY frames. A reference is the id of a table entry, or 0 and a text.
//
//   DATA:  sender | receiver | type | u8 serializer | [u32 length | metadata] | payload
//   REPLY:                     type | u8 serializer | [u32 length | metadata] | payload
namespace goakt::duplex {

// What the payload of a message is. Except for `internal`, it is the message of an actor, which
// names its type itself (remote/wire/payload.h).
enum class Serializer : std::uint8_t {
  internal = 0,  // the bare protobuf of a request or response of the legacy protocol
  protobuf = 1,
  json = 2,
  cbor = 3,
  // Our addition, for an ask between goaktd nodes. It is like `custom`, but a node that does not
  // have the receiving grain reports it as missing, instead of finding or activating it.
  returnable = 254,
  custom = 255,  // the type is empty
};

// The type of an internal message whose payload parse_tell_batch() reads.
inline constexpr std::string_view kTellBatchType = "goakt.duplex.TellBatch";

// A request, a tell or a reply in the duplex protocol. Its string views point either into the
// received frame or into the connection's InboundTables, which store strings that the peer uses
// repeatedly, such as addresses.
struct Message {
  FrameType kind = FrameType::data;  // or reply
  std::uint64_t correlation = 0;     // 0 for a tell
  std::string_view sender = {};      // addresses; empty for internal messages and replies
  std::string_view receiver = {};
  std::string_view type = {};
  Serializer serializer = Serializer::internal;
  std::string_view metadata = {};  // the block of wire::Metadata, or empty
  std::string_view payload = {};
  // Of a received message: InboundTables::Entry::number of its addresses, or 0 if they have none.
  std::uint32_t sender_entry = 0;
  std::uint32_t receiver_entry = 0;

  friend bool operator==(const Message&, const Message&) = default;
};

enum class MessageError : std::uint8_t {
  malformed,
  unknown_reference,  // the tables of the two sides differ, so the connection cannot go on
};

// Parses a DATA or REPLY frame. The metadata and the payload are not checked.
[[nodiscard]] GOAKT_INTERNAL_API tl::expected<Message, MessageError> parse_message(
    const Frame& frame, const InboundTables& tables);

// Appends the frame of a message up to its payload to `head`, and new table entries to `entries`.
GOAKT_INTERNAL_API void append_head(wire::Buffer& head, const Message& message, std::uint8_t lane,
                                    OutboundTables& tables, wire::Buffer& entries);

// Parses the payload of a message of the type kTellBatchType into `into`, which is cleared first.
//
//   u32 count | count * (sender | receiver | n | n * (key | value) | payload)
[[nodiscard]] GOAKT_INTERNAL_API tl::expected<void, MessageError> parse_tell_batch(
    std::string_view payload, const InboundTables& tables, wire::Batch& into);

}  // namespace goakt::duplex
