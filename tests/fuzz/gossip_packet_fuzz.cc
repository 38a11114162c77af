// A member under packets that nobody should send: the first byte chooses what the member is like.

#include "goakt/cluster/gossip/memberlist.h"
#include "tests/fuzz/driver.h"

#include <cstdint>
#include <cstdlib>
#include <string_view>

namespace gossip_packet_fuzz {

using namespace goakt;
using namespace goakt::gossip;

int test_input(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  Config config;
  config.name = "me";
  config.advertise = {std::string("\x7f\0\0\1", 4), 7946};
  if (data[0] & 1) config.wire.label = "L";
  if (data[0] & 8) config.versions.protocol = 1;
  Delegate delegate;
  Memberlist memberlist(std::move(config), delegate, 1);
  TimePoint now(std::chrono::hours(1));
  memberlist.start(now);
  const std::string_view packet(reinterpret_cast<const char*>(data) + 1, size - 1);
  const Endpoint from{std::string("\x7f\0\0\2", 4), 7946};
  // Twice: the second finds what the first has changed. Then whatever it has set off.
  memberlist.packet_received(now, from, packet);
  memberlist.packet_received(now, from, packet);
  for (int i = 0; i < 50; ++i) memberlist.advance(now += std::chrono::milliseconds(200));
  if (memberlist.membership().table().find("me") == nullptr) std::abort();
  if (memberlist.membership().self().state != State::alive) std::abort();
  for (const auto& member : memberlist.membership().table())
    if ((member->suspicion != nullptr) != (member->state == State::suspect)) std::abort();
  return 0;
}

const fuzz::Registration registration("gossip_packet", test_input);

}  // namespace gossip_packet_fuzz
