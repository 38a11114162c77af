#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/fields.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace goakt {

// The base of SourceRef and SinkRef. It is the address of the actor that serves one end of a stream
// between nodes. It is a plain value, and can be a field of a message to another node, including a
// GoAkt (Go) node.
struct GOAKT_API StreamRef {
  std::string name;       // of the endpoint, an actor: src-ref-ID or sink-ref-ID
  std::string host;       // of the endpoint's node
  std::int32_t port = 0;  // of that node's remoting
  std::string type;       // the name of the elements' type; empty in a reference of GoAkt

  // Returns NAME@HOST:PORT[/TYPE], for example for a field of a protobuf message.
  std::string to_string() const;

  // Returns the form that the reference has in a reply, the protobuf message goaktd.v1.StreamRef.
  // Typed asks convert it back.
  Message to_reply() const;

  // Makes handlers and asks use to_reply() and from_reply().
  static constexpr bool kHasReplyForm = true;
  // The keys of GoAkt's references, and one that it ignores.
  static constexpr auto fields =
      wire::describe(wire::field("Name", &StreamRef::name), wire::field("Host", &StreamRef::host),
                     wire::field("Port", &StreamRef::port), wire::field("Type", &StreamRef::type));
};

// Returns true if the reply to an ask is a SourceRef, as when its handler has returned a stream.
GOAKT_API bool is_streamed_reply(const Message& reply);

namespace internal {

enum class RefKind : std::uint8_t { source, sink };

// Error: invalid_argument unless the reference has the form of that kind. It may come from anybody,
// and must not lead to other actors than endpoints.
Status check_stream_ref(const StreamRef& ref, RefKind kind);
GOAKT_API Result<StreamRef> parse_stream_ref(std::string_view text, RefKind kind);
GOAKT_API Result<StreamRef> stream_ref_of_reply(const Message& reply, RefKind kind);

}  // namespace internal

}  // namespace goakt
