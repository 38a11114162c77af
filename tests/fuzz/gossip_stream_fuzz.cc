// Streams that nobody should open, whole and byte by byte: both ways must end the same.

#include "goakt/cluster/gossip/memberlist.h"
#include "goakt/cluster/gossip/tcp_frame.h"
#include "tests/fuzz/driver.h"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <string_view>

namespace gossip_stream_fuzz {

using namespace goakt;
using namespace goakt::gossip;

namespace {

WireOptions wire_options_of(std::uint8_t choice) {
  WireOptions wire;
  if (choice & 1) wire.label = "L";
  return wire;
}

// 0: wants more, 1: complete, 2: refused.
int read(const WireOptions& wire, StreamReader::Side side, std::string_view bytes,
         std::size_t piece) {
  StreamReader reader(wire, side);
  int state = 0;
  for (std::size_t at = 0; at < bytes.size() && state == 0; at += piece) {
    const auto progress = reader.feed(bytes.substr(at, piece));
    state = !progress ? 2 : *progress ? 1 : 0;
  }
  if (state == 1) (void)reader.take();
  return state;
}

}  // namespace

int test_input(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view bytes(reinterpret_cast<const char*>(data) + 1, size - 1);
  const auto wire = wire_options_of(data[0]);
  for (const auto side : {StreamReader::Side::acceptor, StreamReader::Side::initiator}) {
    const auto whole = read(wire, side, bytes, std::max<std::size_t>(bytes.size(), 1));
    // Trickling is refused beyond a thousand pieces of one value.
    if (bytes.size() < 1000 && read(wire, side, bytes, 1) != whole) std::abort();
  }
  (void)decode_tcp_packet(bytes);
  for (auto rest = bytes; const auto frame = take_delimited_frame(rest);)
    (void)decode_tcp_packet(*frame);

  Config config;
  config.name = "me";
  config.advertise = {std::string("\x7f\0\0\1", 4), 7946};
  config.wire = wire;
  Delegate delegate;
  Memberlist memberlist(std::move(config), delegate, 1);
  TimePoint now(std::chrono::hours(1));
  memberlist.start(now);
  const auto stream = memberlist.stream_accepted(now, {std::string("\x7f\0\0\2", 4), 4444});
  memberlist.stream_received(now, stream, bytes);
  memberlist.advance(now + std::chrono::minutes(1));
  if (memberlist.streams().inbound() != 0) std::abort();
  return 0;
}

const fuzz::Registration registration("gossip_stream", test_input);

}  // namespace gossip_stream_fuzz
