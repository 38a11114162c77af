#pragma once

#include "goakt/base/export.h"
#include "goakt/cluster/gossip/messages.h"

#include <tl/expected.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// Encoding of packets. A packet contains one or more messages in these layers, from the innermost
// to the outermost:
//
//   compound    several messages in one packet
//   compress    LZW, if it makes the packet shorter
//   crc         CRC-32, if the receiver is known to support it
//   label       name of the cluster, if set
namespace goakt::gossip {

// The options that determine how a member encodes gossip packets and streams, and which of them it
// accepts.
struct WireOptions {
  // Name of the cluster. Packets and streams with another label are dropped.
  std::string label;
  bool compress = true;
  // The transport has checked and removed the label.
  bool skip_label_check = false;
};

// Why a packet or a part of it was dropped.
enum class DropReason : std::uint8_t {
  empty,
  label,
  checksum,
  truncated,
  compression,
  too_large,
  nesting,
  unknown_type,
  malformed,
  unwanted,
};

GOAKT_INTERNAL_API std::string_view drop_reason_name(DropReason drop) noexcept;

// Maximum size of the decompressed contents of a packet in bytes. memberlist has no limit.
inline constexpr std::size_t kMaxExpanded = 40u << 20;
// Maximum nesting depth of compound and compressed messages.
inline constexpr std::size_t kMaxNesting = 4;
// Limits of a compound message: number of messages, and bytes of each.
inline constexpr std::size_t kMaxParts = 255;
inline constexpr std::size_t kMaxPart = 0xffff;
// Overhead of a compound message in bytes: for itself, and for each message in it.
inline constexpr std::size_t kCompoundHead = 2;
inline constexpr std::size_t kCompoundPart = 2;

// Returns the bytes `F4 | length | label`, or an empty string for an empty label. A label has at
// most 255 bytes.
GOAKT_INTERNAL_API std::string label_header(std::string_view label);
// Removes the label header. Fails if the label is not `label`.
GOAKT_INTERNAL_API tl::expected<std::string_view, DropReason> remove_label(std::string_view bytes,
                                                                           std::string_view label,
                                                                           bool skip_check);

// Packs messages, each of at most kMaxPart bytes, into as few compound messages as possible.
GOAKT_INTERNAL_API std::vector<std::string> make_compounds(
    const std::vector<std::string>& messages);
// Returns the compress message that contains `message`.
GOAKT_INTERNAL_API std::string compress_message(std::string_view message);

// Adds all layers from compress to label to a message or compound message.
GOAKT_INTERNAL_API std::string encode_packet(const WireOptions& wire, std::string message,
                                             bool with_crc);

// Decodes a gossip packet and returns its messages one by one, in order. The returned views stay
// valid for as long as both the reader and the datagram exist.
class GOAKT_INTERNAL_API PacketReader {
 public:
  PacketReader(const WireOptions& wire, std::string_view datagram);

  // Returns the next message with its type byte, or why a part was dropped; other parts may still
  // follow. Returns nothing at the end of the packet.
  std::optional<tl::expected<std::string_view, DropReason>> next();

 private:
  struct Part {
    std::string_view bytes;
    std::size_t depth = 0;
    DropReason error = DropReason::empty;
    bool broken = false;
  };

  void open(const WireOptions& wire, std::string_view datagram);
  void drop(DropReason why);
  void split(std::string_view body, std::size_t depth);
  void expand(std::string_view body, std::size_t depth);

  // A stack: the next part to decode is the last one.
  std::vector<Part> parts_;
  // Results of decompression, to which the views point.
  std::vector<std::unique_ptr<const std::string>> owned_;
  // Bytes that decompression may still produce.
  std::size_t budget_ = kMaxExpanded;
};

}  // namespace goakt::gossip
