// An application that uses all that a node offers to plugins. It writes what happens to the file
// `journal`, and misbehaves as the setting app.fault says.
#include "goakt/goakt.h"
#include "goakt/remote/wire/fields.h"

#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <stdexcept>
#include <thread>

namespace app {

using namespace std::chrono_literals;
using goakt::ActorSystem;
using goakt::ReceiveContext;
using goakt::Result;
using goakt::Status;
using goakt::Task;
using goakt::wire::describe;
using goakt::wire::field;
using google::protobuf::Int64Value;
using google::protobuf::StringValue;

struct Settings {
  std::string dsn;
  int limit = 10;
  double share = 0.5;
  bool verbose = false;
  std::chrono::milliseconds delay = 250ms;
  std::vector<std::string> tags;
  std::map<std::string, std::string> owners;
  std::string fault = "none";

  Status check() const {
    if (limit == 13 && !verbose) return goakt::fail("app.Unlucky", "a limit of 13 needs verbose");
    return {};
  }
};

void note(const std::string& line) {
  std::ofstream("journal", std::ios::app) << line + "\n";
}

// Throws or hangs if that is the fault at this place.
void pass(const Settings& settings, const std::string& place) {
  note(place);
  if (settings.fault == place + "-throws") throw std::runtime_error("as configured");
  while (settings.fault == place + "-hangs") std::this_thread::sleep_for(1h);
}

StringValue text(const std::string& value) {
  return goakt::make<StringValue>([&](StringValue& m) { m.set_value(value); });
}

struct Database final : goakt::Extension {
  explicit Database(std::string address) : dsn(std::move(address)) {}

  ~Database() override { note("database closed"); }

  const std::string dsn;
};

struct Cache final : goakt::Extension {
  ~Cache() override { note("cache closed"); }
};

// These two are also types of the Go peer.
struct Order {
  std::string id;
  std::int64_t amount = 0;
  static constexpr auto fields = describe(field("id", &Order::id), field("amount", &Order::amount));
};

struct Receipt {
  std::vector<std::string> lines;
  static constexpr auto fields = describe(field("lines", &Receipt::lines));
};

// Has a serializer of its own, which cannot read "broken".
struct Note {
  std::string text;
};

const goakt::metrics::Counter visits("app_visits_total", "Visits.", "user");
const goakt::metrics::Gauge limit("app_limit", "The limit.");
const goakt::metrics::Histogram lengths("app_name_bytes", "Lengths of names.", {2, 4});

class Clerk final : public goakt::Actor {
  Receipt order(const Order& m) { return {{m.id, std::to_string(m.amount)}}; }

  Note annotate(const Note& m) { return {"re:" + m.text}; }

  // COMMAND or COMMAND ARGUMENT
  Task<Result<StringValue>> command(const StringValue& m, ReceiveContext& ctx) {
    const std::string word = m.value().substr(0, m.value().find(' '));
    const std::string argument = m.value().substr(m.value().find(' ') + 1);
    if (word == "order") {
      GOAKT_CO_TRY(const Receipt got, co_await ctx.ask<Receipt, Order>(argument, 60s, "o-1", -5));
      co_return text(got.lines.at(0) + " " + got.lines.at(1));
    }
    if (word == "note") {
      GOAKT_CO_TRY(const Note got, co_await ctx.ask<Note, Note>("other", 60s, argument));
      co_return text(got.text);
    }
    if (word == "spawn") {
      const goakt::SpawnOnOptions options{.actor = {.role = "back"}};
      const auto pid = co_await ctx.spawn_on(argument, "app.clerk", options);
      co_return text(pid && !pid->is_local() ? "remote" : "not remote");
    }
    if (word == "visit") {
      visits.with(argument).add();
      lengths.observe(static_cast<double>(argument.size()));
    }
    for (int i = 0; word == "flood" && i < 5'000; ++i)
      visits.with("\xff" + std::to_string(i)).add();
    const Settings* const now = &*settings_;
    std::string all = ctx.extension<Database>().dsn + " " + std::to_string(now->limit) + " " +
                      std::to_string(now->share) + " " + std::to_string(now->delay.count());
    for (const std::string& tag : now->tags) all += " " + tag;
    for (const auto& [thing, owner] : now->owners) all += " " + thing + ":" + owner;
    co_return text(all);
  }

  const goakt::Configured<Settings> settings_;

 public:
  explicit Clerk(goakt::Configured<Settings> settings) : settings_(std::move(settings)) {}

  Status post_stop(goakt::Context&) override {
    note("clerk stopped");
    return {};
  }

  static constexpr auto handles = goakt::handlers(&Clerk::order, &Clerk::annotate, &Clerk::command);
  static constexpr auto exposes = goakt::messages<StringValue>();
};

class Back final : public goakt::Durable<Int64Value> {
  Result<Int64Value> add(const Int64Value& m, ReceiveContext& ctx) {
    if (m.value() < 0) return goakt::fail("app.Negative", "the amount is negative");
    ctx.log().info("adding");
    change().set_value(state().value() + m.value());
    return state();
  }

 public:
  static constexpr std::string_view kind = "back";
  static constexpr auto handles = goakt::handlers(&Back::add);
};

class Front final : public goakt::Actor {
  Task<Result<Int64Value>> add(const Int64Value& m, ReceiveContext& ctx) {
    const goakt::GrainId back("back", ctx.grain().name());
    co_return co_await ctx.ask<Int64Value>(back, m, 60s);
  }

 public:
  static constexpr std::string_view kind = "front";
  static constexpr auto handles = goakt::handlers(&Front::add);
  static constexpr auto exposes = goakt::messages<Int64Value>();
};

// Asks the clerk until it is stopped. It would end the process if it were not joined.
void call_clerk(const std::stop_token& stop, const ActorSystem& system) {
  while (!stop.stop_requested()) {
    if (!system.ask("clerk", text("show"), 60s)) note("a call has failed");
    std::this_thread::sleep_for(10ms);
  }
}

void add_hooks(goakt::Plugin& plugin, const goakt::Configured<Settings>& settings) {
  const auto hook = [settings](const char* place) {
    return [settings, place](ActorSystem&) -> Status {
      pass(*settings, place);
      return {};
    };
  };
  const auto caller = std::make_shared<std::jthread>();
  plugin.after_stop(hook("after-stop"));
  plugin.on_start([settings, caller](ActorSystem& system) -> Status {
    limit.set(settings->limit);
    if (settings->verbose) {
      GOAKT_CHECK(system.spawn<Clerk>("clerk", {}, settings));
      *caller = std::jthread(call_clerk, std::cref(system));
    }
    return {};
  });
  plugin.on_stop([caller](ActorSystem&) -> Status {
    *caller = {};
    note("caller stopped");
    return {};
  });
  plugin.on_start(hook("start"));
  plugin.on_stop(hook("stop"));
  plugin.on_reload([settings](ActorSystem&) -> Status {
    limit.set(settings->limit);
    return {};
  });
  plugin.readiness_check("database", [](ActorSystem&) -> Status {
    while (std::filesystem::exists("hang")) std::this_thread::sleep_for(10ms);
    if (std::filesystem::exists("down")) throw std::runtime_error("it is down");
    return {};
  });
}

}  // namespace app

GOAKT_PLUGIN("app", plugin) {
  using namespace app;
  const auto settings = plugin.settings<Settings>(
      "app", {{"dsn", &Settings::dsn, {.doc = "the database", .required = true, .secret = true}},
              {"limit", &Settings::limit, {.reload = true, .min = 1, .max = 1000}},
              {"share", &Settings::share, {.min = 0, .max = 1}},
              {"verbose", &Settings::verbose},
              {"delay", &Settings::delay},
              {"tags", &Settings::tags},
              {"owners", &Settings::owners},
              {"fault", &Settings::fault}});
  plugin.extension([settings] {
    pass(*settings, "extension");
    return std::make_shared<Database>(settings->dsn);
  });
  plugin.extension([]() -> Result<std::shared_ptr<Cache>> { return std::make_shared<Cache>(); });
  plugin.message<Order>("main.order");
  plugin.message<Receipt>("main.receipt", goakt::wire::Format::cbor);
  plugin.message<Note>(
      "app.note", [](const Note& m) { return m.text; },
      [](std::string_view bytes) {
        if (bytes == "broken") throw std::runtime_error("it is broken");
        return Note{std::string(bytes)};
      });
  plugin.metrics(visits, limit, lengths);
  plugin.actor<Clerk>("app.clerk", {}, settings);
  plugin.grain<Front>({.actor = {.role = "front"}});
  plugin.grain<Back>({.actor = {.role = "back"}});
  add_hooks(plugin, settings);
}
