#pragma once

#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/remote/wire/buffer.h"
#include "goakt/remote/wire/frame.h"
#include "goakt/remote/wire/metadata.h"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

// Hand-written codecs for the frames on the hot path: tells and asks, each a batch of messages for
// one node, and the responses of asks. A message is serialized once, directly into the buffer that
// is sent, and deserialized directly from the receive buffer. All other requests use generated
// protobuf classes. The codecs accept exactly the bytes that the generated classes accept, which
// the test fuzz.frame compares.
namespace goakt::wire {

class OutgoingPayload;

// One message in a received batch of tells or asks. Its string views point into the received frame.
struct RemoteMessage {
  std::string_view sender;         // address, or empty if there is no sender
  std::string_view receiver;       // address
  std::string_view payload;        // see Serializers::decode()
  std::uint32_t first_header = 0;  // see Batch::headers_of()
  std::uint32_t header_count = 0;
};

struct Batch {
  std::vector<RemoteMessage> messages;
  std::vector<Header> headers;  // of all messages
  // The timeout of an ask. Without one, the default of the receiving node applies.
  std::optional<std::chrono::nanoseconds> timeout;

  std::span<const Header> headers_of(const RemoteMessage& message) const {
    return std::span(headers).subspan(message.first_header, message.header_count);
  }

  void clear() {
    messages.clear();
    headers.clear();
    timeout.reset();
  }
};

inline constexpr std::string_view kTellType = "internalpb.RemoteTellRequest";
inline constexpr std::string_view kTellResponseType = "internalpb.RemoteTellResponse";
inline constexpr std::string_view kAskType = "internalpb.RemoteAskRequest";
inline constexpr std::string_view kAskResponseType = "internalpb.RemoteAskResponse";
// The frame of an empty RemoteTellResponse, which acknowledges almost every RemoteTellRequest.
inline constexpr std::string_view kEmptyTellResponse(
    "\0\0\0\x25\0\0\0\x1dinternalpb.RemoteTellResponse", 37);

// Parse the complete body of a frame into `into`, which is cleared first; reuse it to avoid
// allocations. On an error it is empty, so a corrupt batch has no effect. Error:
// invalid_remote_message.
[[nodiscard]] GOAKT_INTERNAL_API Status parse_tell(std::string_view body, Batch& into);
[[nodiscard]] GOAKT_INTERNAL_API Status parse_ask(std::string_view body, Batch& into);
// Returns the payloads of the replies, in the order of the asks.
[[nodiscard]] GOAKT_INTERNAL_API Status parse_ask_response(std::string_view body,
                                                           std::vector<std::string_view>& into);

// Encodes several tells or asks into one frame:
//
//   BatchWriter batch(out, kTellType);
//   while (...) if (!*batch.add(sender, receiver, payload)) break;      // continue in a new batch
//   batch.finish()
class GOAKT_INTERNAL_API BatchWriter {
 public:
  explicit BatchWriter(Buffer& out, std::string_view type = kTellType,
                       std::uint32_t max_frame_size = kLargestMaxFrameSize)
      : BatchWriter(out, OpenFrame(out, type), max_frame_size) {}

  BatchWriter(Buffer& out, OpenFrame frame, std::uint32_t max_frame_size)
      : out_(&out), frame_(frame), max_frame_size_(max_frame_size) {}

  // Appends a message. Returns false if it does not fit into this frame any more. Errors:
  // invalid_message if it is larger than a frame may be; invalid_argument if an address or header
  // is not UTF-8, which would make the peer close the connection. Unless it returns true, nothing
  // is written.
  [[nodiscard]] Result<bool> add(std::string_view sender, std::string_view receiver,
                                 const OutgoingPayload& payload,
                                 std::span<const Header> headers = {});

  std::size_t count() const noexcept { return count_; }

  std::size_t size() const noexcept { return frame_.size(); }

  // Completes the frame. Only asks have a timeout.
  [[nodiscard]] Status finish(std::optional<std::chrono::nanoseconds> timeout = std::nullopt);

 private:
  Buffer* out_;
  OpenFrame frame_;
  std::uint32_t max_frame_size_;
  std::size_t count_ = 0;
};

// Appends the response of an ask request, with one payload for each ask.
[[nodiscard]] GOAKT_INTERNAL_API Status
append_ask_response(Buffer& out, std::span<const OutgoingPayload> replies,
                    std::uint32_t max_frame_size = kLargestMaxFrameSize);

// The duplex protocol sends an ask without a batch, but within the same limits. These functions
// return the errors that BatchWriter::add and append_ask_response have for a single message.

[[nodiscard]] GOAKT_INTERNAL_API Status check_addresses(std::string_view sender,
                                                        std::string_view receiver);
[[nodiscard]] GOAKT_INTERNAL_API Status check_ask_size(std::string_view sender,
                                                       std::string_view receiver,
                                                       std::size_t metadata_size,
                                                       std::size_t payload_size,
                                                       std::uint32_t max_frame_size);
[[nodiscard]] GOAKT_INTERNAL_API Status check_reply_size(std::size_t payload_size);

}  // namespace goakt::wire
