#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/gossip/messages.h"
#include "goakt/cluster/gossip/packet.h"

#include <cstddef>
#include <string>
#include <string_view>
#include <variant>

// Encoding of streams. A stream carries one request and at most one response, each in this format,
// where brackets mark optional layers:
//
//   [label] [09 compressed] message
//
// Only the initiator sends the label. Neither side half-closes the stream, so the end of a message
// follows from its content.
namespace goakt::gossip {

using StreamMessage = std::variant<PushPull, UserMessage, Ping, Ack, ErrorMessage>;

// Limits of a stream in bytes, or in number of members. The limit of user state is memberlist's.
inline constexpr std::size_t kMaxStream = 40u << 20;
inline constexpr std::int64_t kMaxStreamNodes = 1 << 20;
inline constexpr std::int64_t kMaxUserState = 20 << 20;

// Adds the compress layer to a message, but not the label. Unlike a packet, a stream
// is compressed even if that makes it longer.
GOAKT_INTERNAL_API std::string encode_stream(const WireOptions& wire, std::string message);

// Decodes one message from a gossip stream (a TCP connection), whose bytes may arrive in pieces of
// any size. The WireOptions that are passed to the constructor must outlive the reader.
class GOAKT_INTERNAL_API StreamReader {
 public:
  enum class Side { acceptor, initiator };

  // Describes why the data on a gossip stream is invalid. If the error occurs before the message
  // type is known, `send_to_peer` is set, and the accepting side sends the error to the connecting
  // side. After a later error, it just closes the stream. HashiCorp's memberlist behaves in the
  // same way.
  struct Failure {
    std::string text;
    bool send_to_peer = false;
  };

  StreamReader(const WireOptions& wire, Side side);

  // Returns true if the message is complete, and false if more bytes are needed.
  tl::expected<bool, Failure> feed(std::string_view bytes);

  // Returns the complete message. Call once, after feed() has returned true.
  StreamMessage take() { return std::move(message_); }

  // Returns true once the type byte of a push/pull was read. These are the large messages.
  bool reads_push_pull() const { return kind_ == Kind::push_pull; }

 private:
  enum class Step { label, envelope, compressed, type, header, nodes, tail, done };
  using Progress = tl::expected<bool, Failure>;

  // Each of these returns false if it needs more bytes, and true to continue with the next step.
  Progress step();
  Progress read_label();
  Progress read_envelope();
  Progress read_compressed();
  Progress read_type();
  Progress read_header();
  Progress read_nodes();
  Progress read_tail();
  template <class M>
  Progress read_body(M& message);
  // Continues with decompressed bytes. These are complete, so from here on it is an
  // error if more bytes are needed.
  void replace(std::string plain);

  std::string_view rest() const { return std::string_view(buffer_).substr(at_); }

  const WireOptions& wire_;
  Step step_;
  Kind kind_ = Kind::error;
  std::string buffer_;
  std::size_t at_ = 0;
  std::size_t fed_ = 0;
  bool closed_ = false;
  // Decoding of an incomplete value is retried when the buffer has this size, and `tries_` counts
  // the attempts.
  std::size_t retry_at_ = 0;
  std::size_t tries_ = 0;
  PushPullHeader header_;
  std::size_t tail_ = 0;
  StreamMessage message_;
};

}  // namespace goakt::gossip
