#include "goakt/remote/internal/tell_buffer.h"

#include "tests/unit/remote/support.h"

namespace tell_buffer_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

constexpr const char* kTo = "goakt://sys@127.0.0.1:9002/to";

wire::OutgoingPayload payload(std::size_t size) {
  return wire::OutgoingPayload::raw(std::string(size, 'x'));
}

// Returns the payload sizes of the next frame, like "1 2 3".
std::string next(TellBuffer& buffer) {
  const auto frame = buffer.take();
  if (!frame) return "nothing";
  const auto parsed = wire::parse_frame(frame->bytes.view(), wire::FrameKind::request);
  REQUIRE(parsed);
  wire::Batch batch;
  REQUIRE(wire::parse_tell(parsed->body, batch));
  CHECK(batch.messages.size() == frame->messages);
  std::string sizes;
  for (const auto& message : batch.messages)
    sizes += (sizes.empty() ? "" : " ") + std::to_string(message.payload.size());
  return sizes;
}

}  // namespace

TEST_CASE("a frame holds a limited number of messages") {
  TellBuffer buffer({.messages_per_frame = 2});
  for (std::size_t size : {1, 2, 3}) CHECK(buffer.add("", kTo, payload(size), {}));
  CHECK(buffer.messages() == 3);
  CHECK(next(buffer) == "1 2");
  CHECK(next(buffer) == "3");
  CHECK(next(buffer) == "nothing");
  CHECK(buffer.is_empty());
}

TEST_CASE("a message that does not fit into a frame begins a new one") {
  TellBuffer buffer({.bytes_per_frame = 1000, .max_frame_size = 1000});
  CHECK(buffer.add("", kTo, payload(500), {}));
  CHECK(buffer.add("", kTo, payload(600), {}));
  CHECK(next(buffer) == "500");
  CHECK(next(buffer) == "600");
}

TEST_CASE("a message larger than a frame is rejected without affecting others") {
  TellBuffer buffer({.max_frame_size = 1000});
  const Status refused = buffer.add("", kTo, payload(1000), {});
  REQUIRE(!refused);
  CHECK(refused.error().is(ErrorCode::invalid_message));
  CHECK(buffer.add("", kTo, payload(1), {}));
  CHECK(next(buffer) == "1");
}

TEST_CASE("a full tell buffer rejects messages until a frame is taken") {
  TellBuffer buffer({.messages_per_frame = 1, .messages = 2});
  CHECK(buffer.add("", kTo, payload(1), {}));
  CHECK(buffer.add("", kTo, payload(2), {}));
  const Status refused = buffer.add("", kTo, payload(3), {});
  REQUIRE(!refused);
  CHECK(refused.error().code() == ErrorCode::remote_send_backpressure);
  CHECK(next(buffer) == "1");
  CHECK(buffer.add("", kTo, payload(3), {}));
}

TEST_CASE("the size of a tell buffer in bytes is limited") {
  TellBuffer buffer({.messages_per_frame = 1, .bytes = 1000});
  CHECK(buffer.add("", kTo, payload(800), {}));
  CHECK_FALSE(buffer.add("", kTo, payload(800), {}));
}

}  // namespace tell_buffer_test
