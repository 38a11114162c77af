#include "chat.pb.h"

#include <goakt/goakt.h>
#include <goakt/streams.h>

#include <string>
#include <string_view>

namespace chat {

using goakt::ReceiveContext;

class Room final : public goakt::Durable<Totals> {
  // A line is stored as an event, so a browser that reconnects gets the lines that it has missed.
  goakt::Status say(const Say& m, ReceiveContext& ctx) {
    if (m.text().empty() || m.text().size() > 2000)
      return goakt::fail("chat.BadLine", "a line has 1 to 2000 bytes");
    Line line;
    line.set_user(std::string(ctx.caller().subject()));
    line.set_text(m.text());
    record(line);
    change().set_lines(state().lines() + 1);
    return {};
  }

  // Who is typing matters only now, so it goes through a topic and is not stored.
  void still_typing(const StillTyping&, ReceiveContext& ctx) const {
    Typist typist;
    typist.set_user(std::string(ctx.caller().subject()));
    ctx.publish(topic(ctx), typist);
  }

  goakt::Stream<Typist> watch_typists(const WatchTypists&, ReceiveContext& ctx) const {
    return goakt::stream::topic<Typist>(topic(ctx), 16, goakt::Overflow::drop_old);
  }

  static std::string topic(const ReceiveContext& ctx) { return ctx.grain().to_string(); }

 public:
  static constexpr std::string_view kind = "room";
  static constexpr auto handles =
      goakt::handlers(&Room::say, &Room::still_typing, &Room::watch_typists);
  static constexpr auto exposes = goakt::messages<Say, StillTyping, WatchTypists>();

  // The token of a user lists the rooms that the user may read and write.
  static bool authorize(const goakt::Caller& caller, std::string_view room) {
    return caller.has_claim("rooms", room);
  }
};

}  // namespace chat

GOAKT_PLUGIN("chat", plugin) {
  plugin.grain<chat::Room>();
}
