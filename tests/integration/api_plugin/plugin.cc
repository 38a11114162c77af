// Plain, durable and streaming kinds of grains, for the API for applications.
#include "api.pb.h"
#include "goakt/goakt.h"
#include "goakt/streams.h"
#include "goakt/webhooks.h"

#include <google/protobuf/any.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <unistd.h>
#include <vector>

namespace {

using namespace api;

// Wraps around, because fuzzers choose the amounts.
Count plus(const Count& count, std::int32_t amount) {
  Count sum;
  sum.set_value(static_cast<std::int32_t>(std::int64_t{count.value()} + amount));
  return sum;
}

goakt::Status fail_as(const Fail& order) {
  if (order.error() == "throw") throw std::runtime_error("thrown as ordered");
  if (order.error() == "throw mailbox_full") throw goakt::Error(goakt::ErrorCode::mailbox_full);
  if (order.error() == "pass on") return goakt::fail("http.500", "POST pay.internal, as ordered");
  if (order.error() == "wrap")
    return goakt::unexpected(goakt::Error::user("api.Refused", "refused as ordered")
                                 .with_hint("see db.internal")
                                 .and_also({goakt::ErrorCode::unreachable, "db.internal"}));
  for (std::size_t i = 0; i < goakt::kErrorCodes; ++i)
    if (const auto code = static_cast<goakt::ErrorCode>(i);
        goakt::error_name(code) == order.error())
      return goakt::fail(code);
  return goakt::fail("api.Refused", "refused as ordered");
}

class Tally final : public goakt::Actor {
  Count add(const Add& order) { return count_ = plus(count_, order.amount()); }

  void bump(const Bump&) { count_ = plus(count_, 1); }

  goakt::Status fail(const Fail& order) {
    count_ = plus(count_, 1);
    return fail_as(order);
  }

  goakt::Task<goakt::Result<Count>> wait(const Wait& order, goakt::ReceiveContext& ctx) {
    while (order.file().starts_with("/") && ::access(order.file().c_str(), F_OK) != 0) {
      const goakt::Status slept = co_await ctx.sleep(std::chrono::milliseconds(10));
      if (!slept) co_return goakt::unexpected(slept.error().clone());
    }
    co_return count_;
  }

  Sample echo(const Sample& sample) { return sample; }

  Count count_;

 public:
  static constexpr std::string_view kind = "tally";
  static constexpr auto handles =
      goakt::handlers(&Tally::add, &Tally::bump, &Tally::fail, &Tally::wait, &Tally::echo);
  static constexpr auto exposes = goakt::messages<Add, Bump, Fail, Wait, Sample>();
};

// Has no list of handlers, so it takes messages of all types.
class Sink final : public goakt::Actor {
 public:
  void receive(goakt::ReceiveContext& ctx) override {
    if (ctx.is_ask()) ctx.response(Count());
  }

  static constexpr auto exposes = goakt::messages<Add, Bump, Sample>();
};

// Replies with the Any whose bytes it gets, which may be deeper than the ports accept.
class Parser final : public goakt::Actor {
  google::protobuf::Any parse(const google::protobuf::BytesValue& bytes) {
    google::protobuf::Any any;
    if (!any.ParseFromString(bytes.value())) throw std::invalid_argument("not an Any");
    return any;
  }

 public:
  static constexpr auto handles = goakt::handlers(&Parser::parse);
};

// Declares nothing about callers.
class Vault final : public goakt::Actor {
  void add(const Add&) {}

 public:
  static constexpr std::string_view kind = "vault";
  static constexpr auto handles = goakt::handlers(&Vault::add);
};

std::atomic<std::int32_t> open_sources = 0;
std::atomic<std::int32_t> last_number = 0;

struct OpenSource {
  OpenSource() { ++open_sources; }

  ~OpenSource() { --open_sources; }
};

goakt::Stream<Item> items(List order) {
  goakt::ReceiveContext& ctx = co_await goakt::current_context;
  const OpenSource counted;
  for (std::int32_t done = 0; done < order.count(); ++done) {
    Item item;
    item.set_number(last_number = done + 1);
    item.set_padding(std::string(std::min(order.padding(), 4096U), '.'));
    co_yield item;
  }
  if (order.then() == "wait") co_return co_await ctx.sleep(std::chrono::hours(1));
  if (order.then() == "throw") throw std::runtime_error("thrown as ordered");
  if (order.then() == "fail") co_return goakt::fail("api.Refused", "refused as ordered");
  co_return goakt::Status();
}

class Fountain final : public goakt::Actor {
  goakt::Stream<Item> list(const List& order) const { return items(order); }

  Sources sources(const GetSources&) const {
    Sources now;
    now.set_open(open_sources);
    now.set_last_number(last_number);
    return now;
  }

 public:
  static constexpr std::string_view kind = "fountain";
  static constexpr auto handles = goakt::handlers(&Fountain::list, &Fountain::sources);
  static constexpr auto exposes = goakt::messages<List, GetSources>();
  static constexpr bool is_public = true;
};

class Ledger final : public goakt::Durable<Count> {
  Count add(const Add& order) {
    if (order.amount() != 0) change() = plus(state(), order.amount());
    return state();
  }

  void bump(const Bump& order) {
    change() = plus(state(), 1);
    record(order);
  }

  goakt::Status fail(const Fail& order) {
    change() = plus(state(), 1);
    return fail_as(order);
  }

  // Lets the grain tally/helper wait, and then adds 1.
  goakt::Task<Count> wait(const Wait& order, goakt::ReceiveContext& ctx) {
    const goakt::GrainOf<Tally> helper("helper");
    const auto waited = co_await ctx.ask(helper, order, std::chrono::minutes(1));
    if (waited) change() = plus(state(), 1);
    co_return state();
  }

  Count read(const Count&) const { return state(); }

 public:
  static constexpr std::string_view kind = "ledger";
  static constexpr auto handles =
      goakt::handlers(&Ledger::add, &Ledger::bump, &Ledger::fail, &Ledger::wait, &Ledger::read);
  static constexpr auto exposes = goakt::messages<Add, Bump, Fail, Wait, Count>();
};

// An Add has its reply with the next Bump, and a Fail rejects it.
class Till final : public goakt::Durable<Tab> {
  goakt::Deferred<Count> add(const Add& order) {
    change().set_value(state().value() + order.amount());
    return defer_reply(change().mutable_reply());
  }

  void bump(const Bump&) {
    Count count;
    count.set_value(state().value());
    complete_reply(change().mutable_reply(), count);
  }

  void fail(const Fail& order) {
    reject_reply(change().mutable_reply(), goakt::Error::user("api.Refused", order.error()));
  }

 public:
  static constexpr std::string_view kind = "till";
  static constexpr goakt::Timespan max_deferral = std::chrono::hours(1);
  static constexpr auto handles = goakt::handlers(&Till::add, &Till::bump, &Till::fail);
  static constexpr auto exposes = goakt::messages<Add, Bump, Fail>();
};

// Lets anybody with credentials wait for a Bump.
class Lobby final : public goakt::Durable<Tab> {
  goakt::Deferred<Count> add(const Add&) { return defer_reply(change().mutable_reply()); }

  goakt::Deferred<Count> keep(const Sample&) { return defer_reply(change().mutable_reply()); }

  void bump(const Bump&) { complete_reply(change().mutable_reply(), Count()); }

 public:
  static constexpr std::string_view kind = "lobby";
  static constexpr goakt::Timespan max_deferral = std::chrono::hours(1);
  static constexpr auto handles = goakt::handlers(&Lobby::add, &Lobby::keep, &Lobby::bump);
  static constexpr auto exposes = goakt::messages<Add, Sample, Bump>();

  static bool authorize(const goakt::Caller&, std::string_view) { return true; }
};

// End users reach the rooms that their claim `rooms` lists.
class Room final : public goakt::Durable<Count> {
  Count add(const Add& order) { return change() = plus(state(), order.amount()); }

  void bump(const Bump& order) { record(order); }

 public:
  static constexpr std::string_view kind = "room";
  static constexpr auto handles = goakt::handlers(&Room::add, &Room::bump);
  static constexpr auto exposes = goakt::messages<Add, Bump>();

  static bool authorize(const goakt::Caller& caller, std::string_view name) {
    return !caller.is_user() || caller.has_claim("rooms", name);
  }
};

std::atomic<bool> is_club_closed = false;

// Admits end users until a Fail arrives.
class Club final : public goakt::Durable<Count> {
  void bump(const Bump& order, goakt::ReceiveContext& ctx) {
    record(order);
    ctx.publish("club", order);
  }

  goakt::Stream<Bump> list(const List&) const {
    return goakt::stream::merge(goakt::stream::topic<Bump>("club", 16, goakt::Overflow::fail),
                                goakt::stream::from(std::vector<Bump>(1)));
  }

  void close(const Fail&) { is_club_closed = true; }

 public:
  static constexpr std::string_view kind = "club";
  static constexpr auto handles = goakt::handlers(&Club::bump, &Club::list, &Club::close);
  static constexpr auto exposes = goakt::messages<Bump, List, Fail>();

  static bool authorize(const goakt::Caller& caller, std::string_view) {
    return caller.is_service() || !is_club_closed;
  }
};

// Serves the service "shop", and end users with the name in their claim "desks".
bool may_use_desk(const goakt::Caller& caller, std::string_view name) {
  return caller.is_user() ? caller.has_claim("desks", name) : caller.subject() == "token:shop";
}

class Desk final : public goakt::Durable<Count> {
  Count add(const Add& order) {
    record(order);
    return change() = plus(state(), order.amount());
  }

  void bump(const Bump&) { change() = plus(state(), 1); }

  goakt::Status fail(const Fail& order) { return fail_as(order); }

  Sample who(const Sample& sample, goakt::ReceiveContext& ctx) {
    if (sample.has_any()) record(sample);
    Sample reply;
    reply.set_first_name(
        std::string(ctx.caller().subject()).append(" ").append(ctx.caller().claim("desks")));
    if (const auto context = ctx.context())
      for (const auto& [name, value] : context->values) *reply.mutable_first_name() += " " + name;
    return reply;
  }

  // Only Alice gets the items. The filter runs after the request and its caller are gone.
  goakt::Stream<Item> list(const List& order, goakt::ReceiveContext& ctx) const {
    return items(order).filter([me = ctx.caller().subject(), own_kind = ctx.grain().kind()](
                                   const Item&) { return me == "alice" && own_kind == kind; });
  }

 public:
  static constexpr std::string_view kind = "desk";
  static constexpr auto handles =
      goakt::handlers(&Desk::add, &Desk::bump, &Desk::fail, &Desk::who, &Desk::list);
  static constexpr auto exposes = goakt::messages<Add, Fail, List, Sample>();

  static bool authorize(const goakt::Caller& caller, std::string_view name) {
    return may_use_desk(caller, name);
  }
};

class Shipment final : public goakt::Durable<Parcel> {
  void put(const Parcel& parcel) { change() = parcel; }

 public:
  static constexpr std::string_view kind = "parcel";
  static constexpr auto handles = goakt::handlers(&Shipment::put);
  static constexpr auto exposes = goakt::messages<Parcel>();
  static constexpr auto indexes =
      goakt::indexes("stage", "owner", "due", "limit", "tags", "address.city", "bar_code");

  // The courier reaches one parcel, and the auditor all but one.
  static bool authorize(const goakt::Caller& caller, std::string_view name) {
    if (caller.subject() == "token:courier") return name == "f";
    return caller.subject() != "token:auditor" || name != "a";
  }
};

// Has indexes and events, and declares nothing about callers.
class Safe final : public goakt::Durable<Parcel::Address> {
  void put(const Parcel::Address& address) { record(change() = address); }

 public:
  static constexpr std::string_view kind = "safe";
  static constexpr auto handles = goakt::handlers(&Safe::put);
  static constexpr auto indexes = goakt::indexes("city");
};

// A Sink that exposes one message.
class Teller final : public goakt::Actor {
 public:
  void receive(goakt::ReceiveContext& ctx) override { ctx.response(Count()); }

  static constexpr auto exposes = goakt::messages<Sample>();

  static bool authorize(const goakt::Caller& caller, std::string_view name) {
    return may_use_desk(caller, name);
  }
};

struct HookSettings {
  std::string secret;
};

// Sends an Add to the grain that the query names. The header Behave selects something else.
struct Hook {
  static constexpr std::string_view name = "adds";
  goakt::Configured<HookSettings> settings;

  goakt::Status verify(const goakt::WebhookRequest& request) const {
    if (request.header("Behave") == "throw in verify") throw 42;
    const std::string file = request.header("Wait-For");
    while (!file.empty() && ::access(file.c_str(), F_OK) != 0)
      std::this_thread::sleep_for(std::chrono::milliseconds(10));
    return goakt::check_signature(request, goakt::SignatureScheme::standard, settings->secret);
  }

  goakt::Result<goakt::WebhookCall> route(const goakt::WebhookRequest& request) const {
    const std::string behaviour = request.header("Behave"), key = request.header("webhook-id");
    const goakt::GrainId grain(request.query);
    if (behaviour == "throw in route") throw std::runtime_error("thrown as ordered");
    if (behaviour == "ignore") return goakt::WebhookCall::ignore();
    if (behaviour == "bump") return goakt::WebhookCall(grain, Bump(), key);
    if (behaviour == "fail") return goakt::WebhookCall(grain, Fail(), key);
    if (behaviour == "empty key") return goakt::WebhookCall(grain, Bump(), "");
    if (behaviour == "no key") return goakt::WebhookCall(grain, Bump(), std::nullopt);
    if (Sample sample; behaviour == "binary" && sample.ParseFromString(request.body))
      return goakt::WebhookCall(grain, sample, key);
    GOAKT_TRY(const Add add, request.json<Add>());
    return goakt::WebhookCall(grain, add, key);
  }
};

// Has an empty secret.
struct OtherHook : Hook {
  static constexpr std::string_view name = "unset";
};

}  // namespace

GOAKT_PLUGIN("api", plugin) {
  const auto hooks = plugin.settings<HookSettings>(
      "hook", {{"secret", &HookSettings::secret, {.secret = true, .reload = true}}});
  plugin.webhook<Hook>(hooks);
  plugin.webhook<OtherHook>(Hook{goakt::Configured<HookSettings>()});
  plugin.grain<Tally>();
  plugin.grain<Ledger>();
  plugin.grain<Till>();
  plugin.grain<Lobby>();
  plugin.grain<Room>();
  plugin.grain<Club>();
  plugin.grain<Fountain>();
  plugin.actor<Sink>("api.sink");
  plugin.actor<Parser>("api.parser");
  plugin.grain<Vault>();
  plugin.grain<Desk>();
  plugin.grain<Shipment>();
  plugin.grain<Safe>();
  plugin.actor<Teller>("api.teller");
}
