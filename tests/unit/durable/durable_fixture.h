#pragma once

#include "goakt/actor/grains/grain_access.h"
#include "goakt/durable/durable.h"
#include "goakt/durable/storage/engine.h"
#include "goakt/durable/storage/pool.h"
#include "goakt/durable/transactions/state_access.h"
#include "goakt/testkit/memory_engine.h"
#include "goakt/testkit/testkit.h"

#include <doctest/doctest.h>
#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

// A test kit with a durable kind, and a database whose requests a test can hold back.
namespace durable_test {

using namespace std::chrono_literals;
using namespace goakt;
using google::protobuf::Int64Value;
using google::protobuf::StringValue;

inline StringValue text_of(std::string value) {
  StringValue text;
  text.set_value(std::move(value));
  return text;
}

class Journal;

struct Read {};

struct Note {
  std::string text;
};

struct Script {
  std::function<Status(Journal&, ReceiveContext&)> run;
};

struct AskThenWrite {
  Pid oracle;
  bool writes_first = false;
  bool replies_first = false;
};

// Its state is the concatenation of the texts that it has accepted.
class Journal : public Durable<StringValue> {
  Status write(const StringValue& m) {
    append(m.value());
    if (m.value() == "!" && refuses) return fail("test.Refused", "not now");
    return {};
  }

  Note read(const Read&) const { return {state().value()}; }

  Status script(const Script& m, ReceiveContext& ctx) { return m.run(*this, ctx); }

  Task<Status> ask_then_write(const AskThenWrite& m, ReceiveContext& ctx) {
    if (m.writes_first) append("early");
    if (m.replies_first) ctx.response(Note{"done"});
    const Read read;
    const Result<Note> note = co_await ctx.ask<Note>(m.oracle, read, 1s);
    if (note) append(note->text);
    co_return Status();
  }

 public:
  using Durable::cancel_reminder, Durable::erase, Durable::record, Durable::remind, Durable::send;
  using Durable::change;

  void append(const std::string& text) { change().mutable_value()->append(text); }

  static inline bool refuses = true;
  static constexpr std::string_view kind = "journal";
  static constexpr auto handles =
      handlers(&Journal::write, &Journal::read, &Journal::script, &Journal::ask_then_write);
};

struct CachedJournal final : Journal {
  static constexpr Reads reads = Reads::cached;
};

// A second kind. Its durable messages wait until a test registers it.
struct Diary final : Journal {
  static constexpr std::string_view kind = "diary";
};

// A script that succeeds.
inline Script script(std::function<void(Journal&, ReceiveContext&)> run) {
  return {[run = std::move(run)](Journal& self, ReceiveContext& ctx) {
    run(self, ctx);
    return Status();
  }};
}

// A database whose requests wait while it is held.
class Database final : public storage::Pool {
 public:
  void run(std::function<void(storage::Connection&)> request, std::function<void()> done) override {
    ++requests;
    jobs_.push_back({std::move(request), std::move(done)});
    if (!is_held_) schedule();
  }

  void hold() { is_held_ = true; }

  void resume() {
    is_held_ = false;
    schedule();
  }

  // Runs the requests that wait now, but not those that follow from them.
  void serve() {
    for (const Job& job : std::exchange(jobs_, {})) {
      job.request(*connection);
      job.done();
    }
  }

  // Runs the requests that wait now. The next serve() delivers their responses.
  void serve_without_responding() {
    for (Job& job : jobs_) std::exchange(job.request, [](storage::Connection&) {})(*connection);
  }

  // The requests that wait now never get a response, and keep their connections.
  void lose_requests() { jobs_.clear(); }

  std::unique_ptr<storage::Connection> connection;
  int requests = 0;
  Pid server;  // calls serve() for each message

 private:
  struct Job {
    std::function<void(storage::Connection&)> request;
    std::function<void()> done;
  };

  void schedule() { static_cast<void>(server.tell(Read{})); }

  std::deque<Job> jobs_;
  bool is_held_ = false;
};

struct Fixture {
  explicit Fixture(std::size_t max_size = 1 << 20)
      : kit(1, {.state = {.max_size = max_size, .pool = database}}) {
    const std::shared_ptr<const Clock> clock(std::shared_ptr<void>(), &kit.clock());  // not owned
    database->connection = storage::open_memory(clock)->connect();
    database->server = *kit.system().spawn_function("database", [this](ReceiveContext&) {
      database->serve();
      return Status();
    });
    Journal::refuses = true;
  }

  // Returns what the database has for the actor.
  std::string stored(const std::string& name = "a", const std::string& kind = "journal") const {
    const auto row = *database->connection->get_actor(kind + "/" + name);
    StringValue value;
    return row && value.ParseFromString(row->state.bytes) ? value.value() : "(none)";
  }

  // Does what another node does when it activates the grain and writes.
  void store(storage::Value value) const {
    const std::string_view id = "journal/a";
    const storage::Loaded row = database->connection->load({&id, 1})->front();
    const storage::Save save{std::string(id),  row.token, row.version + 1,
                             std::move(value), {},        row.created};
    const storage::Save* const saves = &save;
    REQUIRE(database->connection->save({&saves, 1})->front().has_value());
  }

  void store(const std::string& text) const {
    store({"google.protobuf.StringValue", text_of(text).SerializeAsString()});
  }

  // Activates a grain without a message for its handlers, and returns its actor. The first call for
  // a kind registers it.
  template <class A = Journal>
  PidOf<A> start(std::string_view name = "a", Directive directive = Directive::resume) {
    const GrainAccess grains(kit.system());
    if (grains.options_of(A::kind) == nullptr) {
      auto supervisor = std::make_shared<Supervisor>();
      supervisor->any_error(directive);
      kit.register_grain<A>({.deactivate_after = 0s, .actor = {.supervisor = supervisor}});
    }
    const GrainOf<A> grain(name);
    wake_durable(kit.system(), grain.to_string());
    kit.run();
    const Pid actor = grains.find(grain);
    REQUIRE(actor.is_running());
    return PidOf<A>(actor);
  }

  std::string read(const Pid& actor) { return kit.ask<Note>(actor, Read{}).text; }

  std::vector<storage::MessageRow> messages() const {
    return *database->connection->list_messages({});
  }

  const std::shared_ptr<Database> database = std::make_shared<Database>();
  TestKit kit;
  const GrainOf<Journal> grain_a{"a"};
};

}  // namespace durable_test
