#include "discovery/selfmanaged/internal/broadcast_message.h"

#include "goakt/base/formats/plain_text.h"
#include "goakt/base/host_port.h"

namespace goakt::discovery {

namespace {

constexpr std::string_view kStart = "goakt-v1|";

}  // namespace

std::string encode_broadcast(const Self& node) {
  return std::string(kStart) + node.system + "|" + node.address;
}

std::optional<Self> decode_broadcast(std::string_view bytes) {
  if (!bytes.starts_with(kStart)) return std::nullopt;
  bytes.remove_prefix(kStart.size());
  const std::size_t end = bytes.find('|');
  if (end == std::string_view::npos) return std::nullopt;
  const std::string_view address = trimmed(bytes.substr(end + 1));
  const auto parts = parse_host_port(address);
  if (!parts || parts->port == 0) return std::nullopt;
  return Self{.system = std::string(bytes.substr(0, end)), .address = std::string(address)};
}

}  // namespace goakt::discovery
