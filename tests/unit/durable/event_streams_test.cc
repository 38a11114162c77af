// stream::feed and stream::history.

#include "goakt/stream/feed.h"
#include "goakt/testkit/testkit.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace event_streams_test {

using namespace std::chrono_literals;
using namespace goakt;
using google::protobuf::StringValue;

// Records each letter of a text. A full stop erases it.
class Room final : public Durable<StringValue> {
  StringValue say(const StringValue& text) {
    change() = text;
    for (const char letter : text.value()) {
      StringValue event;
      event.set_value(std::string(1, letter));
      record(event);
      if (letter == '.') erase();
    }
    return text;
  }

 public:
  static constexpr std::string_view kind = "Room";
  static constexpr auto handles = handlers(&Room::say);
};

struct Seen {
  std::string events;  // each as its number and its letter
  std::string cursor;
  std::string end;  // the name of the error, or "end"
};

struct Read {
  std::function<Stream<StoredEvent>()> open;
  Seen* seen;
};

class Reader final : public Actor {
  Task<void> read(const Read& request, ReceiveContext& ctx) {
    Stream<StoredEvent> events = request.open();
    Seen& seen = *request.seen;
    while (const StoredEvent* event = co_await events.next(ctx)) {
      seen.events += std::to_string(event->number) + event->message.as<StringValue>()->value();
      seen.cursor = event->cursor;
    }
    const Status status = events.status();
    seen.end = status ? "end" : error_name(status.error().code());
  }

 public:
  static constexpr auto handles = handlers(&Reader::read);
};

struct Chat {
  Chat() { kit.register_grain<Room>(); }

  void say(std::string_view room, std::string letters) {
    StringValue text;
    text.set_value(std::move(letters));
    kit.ask(GrainOf<Room>(room), text);
    kit.run();
  }

  const Seen& read(std::function<Stream<StoredEvent>()> open) {
    seen = {};
    kit.tell(reader, Read{std::move(open), &seen});
    kit.run();
    return seen;
  }

  Seen seen;
  TestKit kit;
  PidOf<Reader> reader = kit.spawn<Reader>("reader");
};

TEST_CASE("a history arrives without a poll, and goes on counting after its grain was erased") {
  Chat chat;
  chat.say("a", "xy");
  CHECK(chat.read([] { return stream::history<Room>("a"); }).events == "1x2y");
  chat.say("b", "other");
  chat.say("a", ".");
  chat.kit.deactivate(GrainOf<Room>("a"));
  chat.say("a", "z");
  CHECK(chat.seen.events == "1x2y3.4z");
  CHECK(chat.seen.end == "");
}

TEST_CASE("a stream of the feed continues after its cursor, over several pages") {
  Chat chat;
  chat.say("a", "x");
  const std::string cursor = chat.read([] { return stream::feed({.follows = false}); }).cursor;
  CHECK(chat.seen.end == "end");
  chat.say("b", std::string(2 * kStreamCapacity, 'y'));
  CHECK(chat.read([] { return stream::feed({.follows = false}, {"other"}); }).events == "");
  CHECK(chat.read([=] { return stream::feed({.after = cursor}, {"room"}); })
            .events.starts_with("1y"));
  chat.say("a", "z");
  chat.kit.advance(1s);
  CHECK(chat.seen.events.ends_with("512y2z"));
}

TEST_CASE("a stream of events fails at a cursor of another store, and for an invalid name") {
  Chat chat;
  chat.say("a", "xy");
  std::string cursor = chat.read([] { return stream::feed({.last = 1, .follows = false}); }).cursor;
  CHECK(chat.seen.events == "2y");
  CHECK(chat.read([] { return stream::feed({.after = "?"}); }).end == "invalid_argument");
  cursor.back() = cursor.back() == '0' ? '1' : '0';
  CHECK(chat.read([=] { return stream::feed({.after = cursor}); }).end == "cursor_expired");
  CHECK(chat.read([] { return stream::history<Room>(""); }).end == "invalid_grain_identity");
}

}  // namespace event_streams_test
