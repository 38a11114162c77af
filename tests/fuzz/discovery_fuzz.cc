// Bytes that discovery providers receive from anybody in the network, for each of their parsers.

#include "discovery/common/dns_message.h"
#include "discovery/mdns/internal/mdns_service.h"
#include "discovery/selfmanaged/internal/broadcast_message.h"
#include "goakt/remote/wire/nats_message.h"
#include "goakt/remote/wire/protobuf_compat.h"
#include "tests/fuzz/driver.h"

#include <cstdint>
#include <cstdlib>
#include <string_view>

namespace discovery_fuzz {

using namespace goakt::discovery;
using goakt::wire::NatsMessage;

namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

}  // namespace

int test_input(const std::uint8_t* data, std::size_t size) {
  goakt::protobuf_compat::silence_log();
  static const MdnsService service({.system = "my-app", .address = "10.0.0.1:3322"},
                                   {.instance = "goakt-node", .ipv6 = true});
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  service.read(bytes);
  if (const auto message = DnsMessage::decode(bytes)) {
    const auto other = DnsMessage::decode(message->encode());
    require(other && other->questions.size() <= message->questions.size());
  }
  if (const auto node = decode_broadcast(bytes)) {
    const auto other = decode_broadcast(encode_broadcast(*node));
    require(other && other->system == node->system && other->address == node->address);
  }
  if (const auto message = NatsMessage::decode(bytes))
    require(NatsMessage::decode(message->encode()) == message);
  return 0;
}

const fuzz::Registration registration("discovery", test_input);

}  // namespace discovery_fuzz
