#include "chat.pb.h"

#include <goakt/data.h>
#include <goakt/goakt.h>
#include <goakt/streams.h>

#include <chrono>
#include <string>
#include <string_view>

namespace chat {

using goakt::ReceiveContext;
using Seconds = goakt::crdt::Register<std::int64_t>;
using LastSeen = goakt::crdt::Map<std::string, Seconds>;

// Each open page, on any node, renews the entry of its user in its room. Entries expire, so
// nothing has to run when the last page of a user closes, or when a node is killed.
goakt::Stream<Activity> stay_online(std::string room, std::string user) {
  ReceiveContext& ctx = co_await goakt::current_context;
  const goakt::crdt::Replicated<LastSeen> online(ctx.system(), "online-" + room);
  for (;;) {
    const std::int64_t now = std::chrono::system_clock::to_time_t(ctx.clock().wall());
    GOAKT_CO_CHECK(online.update([&](LastSeen& seen) {
      seen.update(user, [&](Seconds& time) { time.set(now); });
      for (const std::string& name : seen.keys())
        if (seen.get(name).value_or(Seconds()).value() < now - 6) seen.remove(name);
    }));
    Activity activity;
    for (const std::string& name : online.get().keys()) activity.add_online(name);
    co_yield activity;
    GOAKT_CO_CHECK(co_await ctx.sleep(std::chrono::seconds(2)));
  }
}

class Room final : public goakt::Durable<Totals> {
  // A line is stored as an event, so a browser that reconnects gets the lines that it has missed.
  goakt::Status say(const Say& m, ReceiveContext& ctx) {
    if (m.text().empty() || m.text().size() > 2000)
      return goakt::fail("chat.BadLine", "a line has 1 to 2000 bytes");
    Line line;
    line.set_user(ctx.caller().subject());
    line.set_text(m.text());
    record(line);
    change().set_lines(state().lines() + 1);
    return {};
  }

  // Who is typing matters only now, so it goes through a topic and is not stored.
  void still_typing(const StillTyping&, ReceiveContext& ctx) const {
    Activity activity;
    activity.set_typist(ctx.caller().subject());
    ctx.publish(topic(ctx), activity);
  }

  goakt::Stream<Activity> watch(const Watch&, ReceiveContext& ctx) const {
    return goakt::stream::merge(
        goakt::stream::topic<Activity>(topic(ctx), 16, goakt::Overflow::drop_old),
        stay_online(ctx.grain().name(), ctx.caller().subject()));
  }

  static std::string topic(const ReceiveContext& ctx) { return ctx.grain().to_string(); }

 public:
  static constexpr std::string_view kind = "room";
  static constexpr auto handles = goakt::handlers(&Room::say, &Room::still_typing, &Room::watch);
  static constexpr auto exposes = goakt::messages<Say, StillTyping, Watch>();

  // The token of a user lists the rooms that the user may read and write.
  static bool authorize(const goakt::Caller& caller, std::string_view room) {
    return caller.has_claim("rooms", room);
  }
};

}  // namespace chat

GOAKT_PLUGIN("chat", plugin) {
  plugin.grain<chat::Room>();
}
