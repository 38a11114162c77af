#include "goakt/cluster/gossip/tcp_frame.h"

#include "goakt/base/formats/big_endian.h"

#include <openssl/evp.h>

#include <cstddef>
#include <cstdint>

namespace goakt::gossip {

namespace {

constexpr std::size_t kDigest = 16;
constexpr std::size_t kDelimitedHead = 5;

// The digest detects transmission errors. TLS protects against attackers.
std::string md5(std::string_view bytes) {
  std::string digest(kDigest, '\0');
  unsigned int length = 0;
  if (EVP_Digest(bytes.data(), bytes.size(), reinterpret_cast<unsigned char*>(digest.data()),
                 &length, EVP_md5(), nullptr) != 1 ||
      length != kDigest)
    return {};
  return digest;
}

}  // namespace

std::string encode_tcp_packet(std::string_view from, std::string_view packet) {
  std::string out(1, kTcpPacket);
  out.push_back(static_cast<char>(from.size()));
  return out.append(from).append(packet).append(md5(packet));
}

std::optional<TcpPacket> decode_tcp_packet(std::string_view bytes) {
  if (bytes.size() < 2 || bytes[0] != kTcpPacket) return std::nullopt;
  const std::size_t address = static_cast<std::uint8_t>(bytes[1]);
  bytes.remove_prefix(2);
  if (bytes.size() < address + kDigest) return std::nullopt;
  TcpPacket out;
  out.from = bytes.substr(0, address);
  out.packet = bytes.substr(address, bytes.size() - address - kDigest);
  if (bytes.substr(bytes.size() - kDigest) != md5(out.packet)) return std::nullopt;
  return out;
}

std::string delimit_tcp_frame(std::string_view frame) {
  std::string out(1, kTcpDelimited);
  append_big_endian(out, static_cast<std::uint32_t>(frame.size()));
  return out.append(frame);
}

std::optional<std::string_view> take_delimited_frame(std::string_view& bytes) {
  if (bytes.size() < kDelimitedHead || bytes[0] != kTcpDelimited) return std::nullopt;
  const std::size_t size = load_big_endian<std::uint32_t>(bytes.data() + 1);
  if (bytes.size() - kDelimitedHead < size) return std::nullopt;
  const auto frame = bytes.substr(kDelimitedHead, size);
  bytes.remove_prefix(kDelimitedHead + size);
  return frame;
}

}  // namespace goakt::gossip
