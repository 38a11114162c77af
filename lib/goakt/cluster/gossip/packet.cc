#include "goakt/cluster/gossip/packet.h"

#include "goakt/base/formats/big_endian.h"
#include "goakt/cluster/gossip/lzw.h"

#include <algorithm>
#include <array>
#include <memory>
#include <utility>
#include <zlib.h>

namespace goakt::gossip {

namespace {

constexpr std::size_t kCrcHead = 5;

std::uint8_t byte_at(std::string_view bytes, std::size_t at) {
  return static_cast<std::uint8_t>(bytes[at]);
}

std::uint32_t packet_checksum(std::string_view bytes) {
  return static_cast<std::uint32_t>(
      ::crc32_z(0, reinterpret_cast<const Bytef*>(bytes.data()), bytes.size()));
}

std::string compound(const std::string* first, std::size_t count) {
  std::string out;
  out.push_back(static_cast<char>(Kind::compound));
  out.push_back(static_cast<char>(count));
  for (std::size_t i = 0; i < count; ++i)
    append_big_endian(out, static_cast<std::uint16_t>(first[i].size()));
  for (std::size_t i = 0; i < count; ++i) out.append(first[i]);
  return out;
}

}  // namespace

std::string_view drop_reason_name(DropReason drop) noexcept {
  constexpr std::array<std::string_view, 10> kNames{
      "empty",     "label",   "checksum",     "truncated", "compression",
      "too large", "nesting", "unknown type", "malformed", "unwanted"};
  return kNames[static_cast<std::size_t>(drop)];
}

std::string label_header(std::string_view label) {
  std::string out;
  if (label.empty()) return out;
  out.push_back(static_cast<char>(Kind::label));
  out.push_back(static_cast<char>(label.size()));
  return out.append(label);
}

tl::expected<std::string_view, DropReason> remove_label(std::string_view bytes,
                                                        std::string_view label, bool skip_check) {
  std::string_view found;
  if (!bytes.empty() && byte_at(bytes, 0) == static_cast<std::uint8_t>(Kind::label)) {
    if (bytes.size() < 2) return tl::unexpected(DropReason::truncated);
    const std::size_t length = byte_at(bytes, 1);
    if (length == 0 || bytes.size() < 2 + length) return tl::unexpected(DropReason::truncated);
    found = bytes.substr(2, length);
    bytes.remove_prefix(2 + length);
  }
  // If the transport has removed the label, there must not be another one.
  if (found != (skip_check ? std::string_view() : label)) return tl::unexpected(DropReason::label);
  return bytes;
}

std::vector<std::string> make_compounds(const std::vector<std::string>& messages) {
  std::vector<std::string> out;
  for (std::size_t at = 0; at < messages.size(); at += kMaxParts)
    out.push_back(compound(messages.data() + at, std::min(kMaxParts, messages.size() - at)));
  return out;
}

std::string compress_message(std::string_view message) {
  return encode(Compressed{0, lzw::compress(message)});
}

std::string encode_packet(const WireOptions& wire, std::string message, bool with_crc) {
  if (wire.compress)
    if (auto shorter = compress_message(message); shorter.size() < message.size())
      message = std::move(shorter);
  if (with_crc) {
    std::string head(1, static_cast<char>(Kind::crc));
    append_big_endian(head, packet_checksum(message));
    message.insert(0, head);
  }
  return wire.label.empty() ? message : label_header(wire.label).append(message);
}

PacketReader::PacketReader(const WireOptions& wire, std::string_view datagram) {
  open(wire, datagram);
}

void PacketReader::open(const WireOptions& wire, std::string_view datagram) {
  const auto inner = remove_label(datagram, wire.label, wire.skip_label_check);
  if (!inner) return drop(inner.error());
  auto plain = *inner;
  if (plain.size() >= kCrcHead && byte_at(plain, 0) == static_cast<std::uint8_t>(Kind::crc)) {
    const auto expected = load_big_endian<std::uint32_t>(plain.data() + 1);
    plain.remove_prefix(kCrcHead);
    if (packet_checksum(plain) != expected) return drop(DropReason::checksum);
  }
  parts_.push_back({plain});
}

void PacketReader::drop(DropReason why) {
  parts_.push_back({{}, 0, why, true});
}

std::optional<tl::expected<std::string_view, DropReason>> PacketReader::next() {
  while (!parts_.empty()) {
    const auto part = parts_.back();
    parts_.pop_back();
    if (part.broken) return tl::unexpected(part.error);
    if (part.bytes.empty()) return tl::unexpected(DropReason::empty);
    const auto kind = static_cast<Kind>(byte_at(part.bytes, 0));
    if (kind != Kind::compound && kind != Kind::compress) return part.bytes;
    if (part.depth == kMaxNesting) return tl::unexpected(DropReason::nesting);
    const auto body = part.bytes.substr(1);
    kind == Kind::compound ? split(body, part.depth + 1) : expand(body, part.depth + 1);
  }
  return std::nullopt;
}

void PacketReader::split(std::string_view body, std::size_t depth) {
  if (body.empty()) return drop(DropReason::truncated);
  const std::size_t count = byte_at(body, 0);
  if (body.size() < 1 + kCompoundPart * count) return drop(DropReason::truncated);
  const auto lengths = body.substr(1, kCompoundPart * count);
  body.remove_prefix(1 + lengths.size());

  const auto start = parts_.size();
  for (std::size_t i = 0; i < count; ++i) {
    const std::size_t length = load_big_endian<std::uint16_t>(lengths.data() + 2 * i);
    // The parts before a truncated one are valid.
    if (length > body.size()) {
      drop(DropReason::truncated);
      break;
    }
    parts_.push_back({body.substr(0, length), depth});
    body.remove_prefix(length);
  }
  std::reverse(parts_.begin() + static_cast<std::ptrdiff_t>(start), parts_.end());
}

void PacketReader::expand(std::string_view body, std::size_t depth) {
  Compressed message;
  if (!decode(body, message).ok) return drop(DropReason::malformed);
  if (message.algorithm != 0) return drop(DropReason::compression);
  auto plain = lzw::expand(message.bytes.bytes, budget_);
  if (!plain) return drop(DropReason::compression);
  budget_ -= plain->size();
  owned_.push_back(std::make_unique<const std::string>(*std::move(plain)));
  parts_.push_back({*owned_.back(), depth});
}

}  // namespace goakt::gossip
