// Code that the library rejects at compile time. refused.py compiles this file once per CASE and
// expects an error with the text behind `expect:`, or with `expect only:` just that error. CASE 0
// must compile. With `expect each:`, every `refused:` below must have a static assertion of its
// own.

#include "goakt/actor/system.h"
#include "goakt/durable/activities/activity_factory.h"
#include "goakt/durable/durable.h"
#include "goakt/plugin/plugin.h"
#include "goakt/stream/stream.h"

#include <google/protobuf/wrappers.pb.h>

#include <memory>
#include <string>

using namespace goakt;
using namespace std::chrono_literals;

namespace {

struct Text {
  std::string text;
};

struct Number {
  int value;
};

class Account final : public Actor {
  Number text(const Text&) { return {1}; }

 public:
  static constexpr auto handles = handlers(&Account::text);
};

struct NoActor {};

// An actor with a mistake in its list of handlers.
class Wrong final : public Actor {
  void text(const Text&) {}

  Number again(const Text&) { return {2}; }

  void by_value(Text) {}

  void swapped(ReceiveContext&, const Text&) {}

#if CASE < 8 || CASE > 12
 public:
  static constexpr auto handles = handlers(&Wrong::text);
#elif CASE == 8   // expect only: `handles` must be public
  static constexpr auto handles = handlers(&Wrong::text);  // private
#elif CASE == 9   // expect only: this actor handles no messages
 public:
  static constexpr auto handels = handlers(&Wrong::text);
#elif CASE == 10  // expect only: two handlers of this list take the same message
 public:
  static constexpr auto handles = handlers(&Wrong::text, &Wrong::again);
#elif CASE == 11  // expect only: a handler must have the form
 public:
  static constexpr auto handles = handlers(&Wrong::text, &Wrong::by_value);
#elif CASE == 12  // expect only: a handler must have the form
 public:
  static constexpr auto handles = handlers(&Wrong::swapped);
#endif
};

class Guarded final : public Actor {
  void text(const google::protobuf::StringValue&) {}

 public:
  static constexpr auto handles = handlers(&Guarded::text);
#if CASE != 61
  static constexpr auto exposes = messages<google::protobuf::StringValue>();
#elif CASE == 61  // expect only: `exposes` lists a message that `handles` does not
  static constexpr auto exposes = messages<google::protobuf::BoolValue>();
#endif
};

[[maybe_unused]] void register_guarded(Plugin& plugin) {
  plugin.actor<Guarded>("guarded");
}

// No optional member is ignored because of its form. One run of the compiler checks them all.
#if CASE != 80
#elif CASE == 80  // expect each: optional members
struct Base : Durable<google::protobuf::BoolValue> {
  static constexpr std::string_view kind = "base";

  void receive(ReceiveContext&) override {}
};

struct NotStatic final : Base {  // refused: `authorize` must be
  bool authorize(const Caller&, std::string_view) const;
};

struct PrivateRule final : Base {  // refused: `authorize` must be
 private:
  static bool authorize(const Caller&, std::string_view);
};

struct NoName final : Base {  // refused: `authorize` must be
  static bool authorize(const Caller&);
};

struct TwoRules final : Base {  // refused: `authorize` must be
  static bool authorize(const Caller&, std::string_view);
  static bool authorize(const Caller&, Text);
};

struct PrivateList final : Base {  // refused: `exposes` must be
 private:
  static constexpr auto exposes = messages<>();
};

struct ListOfObject final : Base {  // refused: `exposes` must be
  MessageList<> exposes;
};

struct PublicFunction final : Base {  // refused: `is_public` must be
  static bool is_public();
};

struct PublicAndGuarded final : Base {  // refused: cannot have both
  static constexpr auto exposes = messages<>();
  static constexpr bool is_public = true;

  static bool authorize(const Caller&, std::string_view) { return false; }
};

struct PublicNothing final : Base {  // refused: requires `exposes`
  static constexpr bool is_public = true;
};

struct PrivateHandles final : Base {  // refused: `handles` must be
 private:
  static constexpr auto handles = handlers();
};

struct ConstReceive final : Base {  // refused: `receive` must be
  void receive(ReceiveContext&) const;
};

struct NoContext final : Base {  // refused: `pre_start` must be
  Status pre_start();
};

struct OtherContext final : Base {  // refused: `pre_start_async` must be
  Task<Status> pre_start_async(Context&);
};

struct Template final : Base {  // refused: `post_stop` must be
  Status post_stop(auto&);
};

struct NotConst final : Base {  // refused: `save_snapshot` must be
 private:
  std::optional<std::string> save_snapshot();
};

struct OwnString final : Base {  // refused: `restore_snapshot` must be
  Status restore_snapshot(const std::string&);
};

struct ConstUpgrade final : Base {  // refused: `upgrade` must be
  Result<DurableState> upgrade(std::string_view, std::string_view) const;
};

struct NoType final : Base {  // refused: `upgrade_message` must be
  Result<Message> upgrade_message(std::string_view);
};

struct PrivateIndexes final : Base {  // refused: `indexes` must be
 private:
  static constexpr auto indexes = goakt::indexes("value");
};

struct NoUnit final : Base {  // refused: `time_to_live` must be
  static constexpr int time_to_live = 60;
};

class PrivateCheck {  // refused: `check` must be
  Status check() const;
};

struct Pool final : Extension {  // refused: `id` must be
  std::string id();
};

template <class... A>
void register_all(Plugin& plugin) {
  (plugin.grain<A>(), ...);
}

void register_misdeclared(Plugin& plugin) {
  register_all<NotStatic, PrivateRule, NoName, TwoRules, PrivateList, ListOfObject, PublicFunction,
               PublicAndGuarded, PublicNothing, PrivateHandles, ConstReceive, NoContext,
               OtherContext, Template, NotConst, OwnString, ConstUpgrade, NoType, PrivateIndexes,
               NoUnit>(plugin);
  plugin.settings<PrivateCheck>("section", {});
  plugin.extension([] { return std::make_shared<Pool>(); });
}
#endif

// All messages in one function, as in GoAkt.
class Generic final : public Actor {
 public:
  void receive(ReceiveContext&) override {}
};

struct Buzz {
  static constexpr std::string_view kind = "buzz";

  Status run(const google::protobuf::Int32Value&, ActivityContext&) { return {}; }
};

class Alarm final : public Durable<google::protobuf::BoolValue> {
  void ring(const google::protobuf::Int32Value& m) {
#if CASE != 30
    remind(this, m, 1s, "again");
#elif CASE == 30  // expect only: this actor does not list that message in its `handles`
    remind(this, state(), 1s * m.value(), "again");
#endif
#if CASE != 50
#elif CASE == 50  // expect only: max_attempts() requires a handler for
    send<Alarm>("other", m, max_attempts(this, 3));
#endif
#if CASE != 51
#elif CASE == 51  // expect only: start() requires a handler for
    start<Buzz>(this, "buzz", m);
#endif
  }

 public:
  static constexpr std::string_view kind = "alarm";
  static constexpr auto handles = handlers(&Alarm::ring);
};

[[maybe_unused]] void spawns(ActorSystem& system) {
  static_cast<void>(system.spawn<Wrong>("wrong"));
  static_cast<void>(system.spawn<Generic>("generic"));
}

[[maybe_unused]] void registers([[maybe_unused]] ActorSystem& system,
                                [[maybe_unused]] Plugin& plugin) {
#if CASE == 0
  plugin.grain<Alarm>();
  plugin.settings<Number>("unchecked", {});
#elif CASE == 40  // expect only: register it with plugin.grain<A>()
  static_cast<void>(system.spawn<Alarm>("alarm"));
#elif CASE == 41  // expect only: register it with plugin.grain<A>()
  plugin.actor<Alarm>();
#endif
}

[[maybe_unused]] Task<> awaits(ReceiveContext& ctx, PidOf<Account> account, Pid pid) {
  auto text = Text{"named"};
  auto fill = [text](Text& t) { t = text; };
#if CASE == 0
  auto reply = co_await ctx.ask(account, text, 1s);
  static_assert(std::same_as<decltype(reply), Result<Number>>);
  auto in_place = co_await ctx.ask<Number, Text>(pid, 1s, "in place");
  auto filled = co_await ctx.ask<Number>(pid, fill, 1s);
  auto captured = co_await ctx.ask<Number>(
      pid, [&](Text& t) { t = text; }, 1s);
  auto by_name = co_await ctx.ask<Number, Text>("name", 1s, "in place");
  const SpawnOnOptions options{.node = "c"};
  auto placed = co_await ctx.spawn_on("a", "b", options);
  auto anywhere = co_await ctx.spawn_on("a", "b");
  const RefOf<Account> ref = account;
  auto typed = co_await ctx.ask(ref, text, 1s);
  static_assert(std::same_as<decltype(typed), Result<Number>>);
  ctx.request(Ref(ref), Number());
#elif CASE == 1   // expect: store this argument in a variable first
  auto reply = co_await ctx.ask<Number>(pid, Text{"temporary"}, 1s);  // await-ok: refused
#elif CASE == 2   // expect: store this argument in a variable first
  auto reply = co_await ctx.ask<Number>(
      pid, [text](Text& t) { t = text; }, 1s);  // await-ok: refused
#elif CASE == 3   // expect: this actor does not list that message in its `handles`
  auto reply = co_await ctx.ask(account, Number{1}, 1s);  // await-ok: refused
#elif CASE == 4   // expect: this actor does not list that message in its `handles`
  account.tell(Number{1});
#elif CASE == 5   // expect: this actor does not list that message in its `handles`
  ctx.tell(account, [](Number& n) { n.value = 1; });
#elif CASE == 6   // expect: store this function in a variable first
  auto done = co_await ctx.offload([text] { return Number{1}; });  // await-ok: refused
#elif CASE == 7   // expect: an actor must derive from goakt::Actor
  auto child = ctx.spawn<NoActor>("child");
#elif CASE == 18  // expect: store these options in a variable first
  auto placed = co_await ctx.spawn_on("name", "kind", SpawnOnOptions());  // await-ok: refused
#elif CASE == 19  // expect quoted: in a coroutine, use GOAKT_CO_TRY
  GOAKT_TRY(auto child, ctx.child("name"));
#elif CASE == 20  // expect: this actor does not list that message in its `handles`
  ctx.request(RefOf<Account>(account), Number());
#elif CASE == 21  // expect: this actor does not list that message in its `handles`
  static_cast<void>(ctx.system().schedule(RefOf<Account>("account"), Number(), 1s));
#endif
  co_return;
}

[[maybe_unused]] Stream<Text> yields() {
  Text text{"named"};
#if CASE == 0
  co_yield text;
#elif CASE == 70  // expect only: store this element in a variable
  co_yield Text{"temporary"};                                         // await-ok: refused
#endif
  co_return Status();
}

}  // namespace
