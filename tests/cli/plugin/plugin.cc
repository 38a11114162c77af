#include "cli_ping.pb.h"
#include "examples/discovery/file_provider.h"

#include <goakt/goakt.h>

#include <chrono>
#include <clocale>
#include <cstdlib>
#include <fcntl.h>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <unistd.h>

namespace {

class Ponger final : public goakt::Actor {
  goakt::Result<cliping::Pong> ping(const cliping::Ping& message) {
    if (message.text() == "broken") return goakt::fail(goakt::ErrorCode::internal, "broken");
    if (message.count() < 0) return goakt::fail("cliping.Negative", "count is negative");
    cliping::Pong pong;
    for (int i = 0; i < message.count(); ++i) pong.mutable_text()->append(message.text());
    return pong;
  }

 public:
  static constexpr auto handles = goakt::handlers(&Ponger::ping);

  // The actor "first" is spawned by start(), below.
  goakt::Status pre_start(goakt::Context& context) override {
    const char* const what = std::getenv("PING_START");
    if (what != nullptr && context.actor_name() == "first")
      context.log().info("first ponger", {{"start", std::string_view(what)}});
    return {};
  }
};

// Keeps its thread: what a node does that cannot stop an actor.
class Stuck final : public goakt::Actor {
  void stick(const cliping::Ping&) { std::this_thread::sleep_for(std::chrono::hours(1)); }

 public:
  static constexpr auto handles = goakt::handlers(&Stuck::stick);
};

// Never done with its start.
class Late final : public goakt::Actor {
  void ignore(const cliping::Ping&) {}

 public:
  static constexpr auto handles = goakt::handlers(&Late::ignore);

  goakt::Status pre_start(goakt::Context&) override {
    std::this_thread::sleep_for(std::chrono::hours(1));
    return {};
  }
};

// Creates the file $PING_STOPPING when it stops, and does not finish until that has been removed.
class Lingerer final : public goakt::Actor {
  void ignore(const cliping::Ping&) {}

 public:
  static constexpr auto handles = goakt::handlers(&Lingerer::ignore);

  goakt::Status post_stop(goakt::Context&) override {
    const char* const path = std::getenv("PING_STOPPING");
    ::close(::open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
    while (::access(path, F_OK) == 0) std::this_thread::sleep_for(std::chrono::milliseconds(10));
    return {};
  }
};

// Counts its messages, and connects to a database when it starts. That fails while the folder
// $PING_DATABASE has a file NAME.down, and hangs while it has NAME.hangs.
class DatabaseClient final : public goakt::Actor {
  cliping::Pong count(const cliping::Ping&) {
    cliping::Pong pong;
    pong.set_text(marks_ += 'x');
    return pong;
  }

  std::string marks_;

 public:
  static constexpr auto handles = goakt::handlers(&DatabaseClient::count);

  goakt::Status pre_start(goakt::Context& context) override {
    const std::string path =
        std::getenv("PING_DATABASE") + ("/" + std::string(context.actor_name()));
    const auto exists = [&](const char* suffix) {
      return ::access((path + suffix).c_str(), F_OK) == 0;
    };
    if (exists(".hangs")) context.log().info("the database hangs");
    while (exists(".hangs")) std::this_thread::sleep_for(std::chrono::milliseconds(10));
    if (!exists(".down")) return {};
    context.log().info("the database is down");
    return goakt::fail("ping.Down", "the database is down");
  }

  std::optional<std::string> save_snapshot() const override { return marks_; }

  goakt::Status restore_snapshot(std::string_view snapshot) override {
    marks_ = snapshot;
    return {};
  }
};

// Never done with its first message, and has room for one more.
class Narrow final : public goakt::Actor {
  goakt::Task<> wait(const cliping::Ping&, goakt::ReceiveContext& ctx) {
    static_cast<void>(co_await ctx.sleep(std::chrono::hours(1)));
  }

 public:
  static constexpr auto handles = goakt::handlers(&Narrow::wait);
};

// Fails as one of the runtime's own actors would: the actor system ends.
class Ender final : public goakt::Actor {
  void end(const cliping::Ping& message, goakt::ReceiveContext& ctx) {
    goakt::PanicSignal signal;
    signal.reason = message.text();
    // The parent of the system actors is the system guardian.
    ctx.tell(ctx.system().no_sender().parent(), std::move(signal));
  }

 public:
  static constexpr auto handles = goakt::handlers(&Ender::end);
};

// Crashes the process as its message says. If the folder $PING_CRASHES has a file NAME.soon, it
// also does so shortly after each start, with NAME.at-start in pre_start, and with NAME.at-stop in
// post_stop. With NAME.exit, it ends the process without a signal after each start. With a file
// "constructor", all constructors crash.
class Crasher final : public goakt::Actor {
  __attribute__((no_sanitize("undefined"))) static void write_to_null() {
    volatile int* volatile null = nullptr;
    *null = 1;
  }

  // The frames are large, because ThreadSanitizer tracks only a limited number.
  static int recurse(const volatile int* depth) {
    const volatile int frame[256] = {*depth + 1};
    return frame[0] == 0 ? 0 : recurse(frame) + frame[1];
  }

  static bool has_file(std::string_view name, const char* suffix) {
    const std::string path = std::getenv("PING_CRASHES") + ("/" + std::string(name)) + suffix;
    return ::access(path.c_str(), F_OK) == 0;
  }

  cliping::Pong crash(const cliping::Ping& message) {
    const volatile int depth = 0;
    void (*volatile nowhere)() = reinterpret_cast<void (*)()>(16);
    if (message.text() == "null") write_to_null();
    if (message.text() == "overflow") recurse(&depth);
    if (message.text() == "jump") call(nowhere);
    if (message.text() == "abort") std::abort();
    if (message.text() == "exit") std::_Exit(137);
    return {};
  }

  __attribute__((no_sanitize("undefined"))) static void call(void (*function)()) {
    function();
    std::abort();  // Prevents a tail call, which would leave no frame of the plugin.
  }

  goakt::Task<> started(const goakt::PostStart&, goakt::ReceiveContext& ctx) {
    if (has_file(ctx.self().name(), ".exit")) std::_Exit(137);
    if (!has_file(ctx.self().name(), ".soon")) co_return;
    static_cast<void>(co_await ctx.sleep(std::chrono::milliseconds(1500)));
    write_to_null();
  }

 public:
  static constexpr auto handles = goakt::handlers(&Crasher::crash, &Crasher::started);

  Crasher() {
    if (has_file("constructor", "")) write_to_null();
  }

  goakt::Status pre_start(goakt::Context& context) override {
    if (has_file(context.actor_name(), ".at-start")) write_to_null();
    return {};
  }

  goakt::Status post_stop(goakt::Context& context) override {
    if (has_file(context.actor_name(), ".at-stop")) write_to_null();
    return {};
  }
};

// What an actor is spawned with.
class Note final : public goakt::Dependency {
 public:
  std::string id() const override { return "note"; }

  std::string type_name() const override { return "ping.Note"; }

  goakt::Result<std::string> marshal() const override { return text; }

  goakt::Status unmarshal(std::string_view bytes) override {
    if (bytes == "torn") return goakt::fail(goakt::ErrorCode::invalid_argument, "the note is torn");
    text = bytes;
    return {};
  }

  std::string text;
};

// Appends a line to the file $PING_RECORD, if it is set: the time, the actor's name and its note.
void record(std::string_view name, const std::string& note) {
  static const char* const path = std::getenv("PING_RECORD");
  if (path == nullptr) return;
  static const int file = ::open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  const auto time = std::chrono::steady_clock::now().time_since_epoch();
  const std::string line = std::to_string(std::chrono::nanoseconds(time).count()) + " " +
                           std::string(name) + " " + note + "\n";
  if (::write(file, line.data(), line.size()) < 0) std::abort();
}

// Says what is on its note.
class Reader final : public goakt::Actor {
  cliping::Pong read(const cliping::Ping&, goakt::ReceiveContext& context) {
    cliping::Pong pong;
    const auto note = std::dynamic_pointer_cast<Note>(context.dependency("note"));
    pong.set_text(note ? note->text : "no note");
    record(context.self().name(), pong.text());
    return pong;
  }

 public:
  static constexpr auto handles = goakt::handlers(&Reader::read);
};

// $PING_START selects what happens when the node starts.
goakt::Status start(goakt::ActorSystem& system) {
  const std::string_view what = std::getenv("PING_START");
  if (what == "fail") return goakt::fail("ping.Locked", "the table is locked");
  if (what == "throw") throw std::runtime_error("no ball");
  GOAKT_CHECK(system.spawn<Ponger>("first"));
  if (what == "crasher") GOAKT_CHECK(system.spawn<Crasher>("hooked"));
  while (what == "wait" && system.is_running())
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  return {};
}

}  // namespace

GOAKT_PLUGIN("ping", plugin) {
  // As the libraries of some plugins do.
  if (std::getenv("PING_SETS_LOCALE") != nullptr) std::setlocale(LC_ALL, "");
  plugin.discovery_provider("file", example::file_from_settings);
  plugin.dependency<Note>();
  plugin.actor<Reader>("ping.reader");
  plugin.actor<Ponger>("ping.ponger");
  plugin.actor<Narrow>("ping.narrow",
                       {.mailbox = goakt::Mailbox::bounded(1, goakt::Overflow::fail)});
  plugin.actor<Stuck>("ping.stuck");
  plugin.actor<Late>("ping.late");
  plugin.actor<Ender>("ping.ender");
  if (std::getenv("PING_STOPPING") != nullptr) plugin.actor<Lingerer>("ping.lingerer");
  if (std::getenv("PING_DATABASE") != nullptr) plugin.actor<DatabaseClient>("ping.client");
  if (std::getenv("PING_CRASHES") != nullptr) {
    plugin.actor<Crasher>("ping.crasher");
    plugin.grain<Crasher>("ping.crashing-grain", {});
    plugin.actor<Crasher>("ping.blocking-crasher", {.dispatcher = goakt::DispatcherKind::blocking});
  }
  if (std::getenv("PING_START") != nullptr) plugin.on_start(start);
}
