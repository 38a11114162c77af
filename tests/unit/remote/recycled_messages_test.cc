#include "goakt/actor/message/envelope.h"
#include "goakt/actor/message/pool.h"
#include "tests/unit/remote/support.h"

#include <thread>
#include <vector>

namespace recycled_messages_test {

using namespace goakt;
using namespace goakt::remote;

namespace {

// Returns false with AddressSanitizer, where no memory is recycled.
bool are_kept() {
  return message_type<StringValue>().recycled_index != MessageType::kNotRecycled;
}

}  // namespace

TEST_CASE("a recycled protobuf message is empty and keeps its capacity") {
  if (!are_kept()) return;
  const void* used;
  {
    Message message = Message::of(words(std::string(200, 'x')));
    message.get()->origin = 1;
    used = message.value();
  }
  const Message again = Message::make<StringValue>();
  REQUIRE(again.value() == used);
  CHECK(again.get()->origin == 0);
  CHECK(again.as<StringValue>()->value().empty());
  CHECK(again.as<StringValue>()->value().capacity() >= 200);
}

TEST_CASE("memory of large messages is not recycled") {
  { const Message large = Message::of(words(std::string(100'000, 'x'))); }
  const Message next = Message::make<StringValue>();
  CHECK(next.as<StringValue>()->value().capacity() < 100'000);
}

TEST_CASE("messages that are created on one thread and destroyed on another are all released") {
  constexpr std::size_t kMessages = 20'000;  // more than the pool keeps
  const std::int64_t before = pool::live_envelopes();
  for (int round = 0; round < 3; ++round) {
    std::vector<Message> messages;
    std::thread([&] {
      for (std::size_t i = 0; i < kMessages; ++i) {
        Message message = Message::make<StringValue>();
        REQUIRE(message.as<StringValue>()->value().empty());
        static_cast<StringValue*>(message.mutable_value())->set_value(std::to_string(i));
        messages.push_back(std::move(message));
      }
    }).join();
    CHECK(pool::live_envelopes() == before + static_cast<std::int64_t>(kMessages));
    std::thread([&] { messages.clear(); }).join();
    CHECK(pool::live_envelopes() == before);
  }
}

}  // namespace recycled_messages_test
