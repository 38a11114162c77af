#include "goakt/cluster/gossip/packet_sender.h"

#include <algorithm>
#include <utility>

namespace goakt::gossip {

namespace {

std::size_t minus(std::size_t a, std::size_t b) {
  return a > b ? a - b : 0;
}

}  // namespace

std::size_t PacketSender::label_overhead() const {
  const auto& label = context_.config.wire.label;
  return label.empty() ? 0 : 2 + label.size();
}

// Returns true if a member is known to support checksums whose *name* is the IP address `endpoint`.
// memberlist looks up the receiver this way, and our packets must have the same bytes.
bool PacketSender::supports_crc(const Endpoint& endpoint) const {
  if (endpoint.ip.size() != 4) return false;
  std::string text;
  for (const char c : endpoint.ip) {
    if (!text.empty()) text.push_back('.');
    text.append(std::to_string(static_cast<unsigned>(static_cast<std::uint8_t>(c))));
  }
  const auto* member = membership_.table().find(text);
  return member != nullptr && member->versions.supports_crc();
}

PacketId PacketSender::send_raw(const Endpoint& to, std::string message, bool with_crc) {
  const auto id = context_.next_id();
  if (context_.is_muted) return id;
  ++context_.counters.packets_out;
  context_.emit(SendPacket{
      id, to,
      encode_packet(context_.config.wire, std::move(message), with_crc || supports_crc(to))});
  return id;
}

PacketId PacketSender::send(const Endpoint& to, std::string message) {
  const auto& config = context_.config;
  const auto budget = minus(config.packet_size, message.size() + kCompoundHead + label_overhead());
  auto parts = take_broadcasts(budget);
  if (parts.empty()) return send_raw(to, std::move(message), false);
  parts.insert(parts.begin(), std::move(message));
  return send_raw(to, make_compounds(parts).front(), false);
}

std::vector<std::string> PacketSender::take_broadcasts(std::size_t budget) {
  // One part of the compound message is for the message that the broadcasts accompany.
  const auto max_parts = kMaxParts - 1;
  const auto limit =
      retransmit_limit(context_.config.retransmit_multiplier, membership_.table().size());
  return membership_.queue().take(kCompoundPart, budget, limit, max_parts);
}

void PacketSender::gossip() {
  const auto& config = context_.config;
  const auto budget = minus(config.packet_size, kCompoundHead + label_overhead());

  // Avoids choosing members in vain.
  if (membership_.queue().empty()) return;
  const auto targets = membership_.table().choose(
      config.gossip_nodes, context_.random, [this, &config](const Member& member) {
        if (member.name == config.name) return false;
        return member.is_present() || (member.state == State::dead &&
                                       context_.now - member.changed <= config.gossip_to_the_dead);
      });
  for (const auto* target : targets) {
    auto parts = take_broadcasts(budget);
    if (parts.empty()) return;
    const bool crc = target->versions.supports_crc();
    if (parts.size() == 1) {
      send_raw(target->endpoint, std::move(parts.front()), crc);
    } else {
      for (auto& packet : make_compounds(parts)) send_raw(target->endpoint, std::move(packet), crc);
    }
  }
}

}  // namespace goakt::gossip
