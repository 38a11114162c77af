// The grains of tests/support/bystander.py, and the actors of tests/support/neighbours.py and of
// test_limits.py. The plugin uses only the public API.

#include "caller.h"

#include <goakt/goakt.h>

#include <google/protobuf/empty.pb.h>
#include <google/protobuf/struct.pb.h>
#include <google/protobuf/type.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <fcntl.h>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <sys/mman.h>
#include <thread>
#include <unistd.h>
#include <utility>
#include <vector>

namespace {

using namespace std::chrono_literals;
using goakt::ReceiveContext;
using google::protobuf::Empty;
using google::protobuf::Int32Value;
using google::protobuf::Int64Value;
using google::protobuf::StringValue;
using google::protobuf::Struct;
using google::protobuf::UInt64Value;

int number_in(const Struct& order, const std::string& key) {
  return static_cast<int>(order.fields().at(key).number_value());
}

const std::string& text_in(const Struct& order, const std::string& key) {
  return order.fields().at(key).string_value();
}

Int32Value count_of(int count) {
  Int32Value reply;
  reply.set_value(count);
  return reply;
}

std::string nanoseconds_now() {
  const auto time = std::chrono::steady_clock::now().time_since_epoch();
  return std::to_string(std::chrono::nanoseconds(time).count());
}

// -- The bystander

// Identifies an activation, and writes the same history as the actors of tests/faults/plugin.
class Instance {
 public:
  StringValue record(const ReceiveContext& ctx) const {
    static const int file = ::open(std::getenv("FAULTS_HISTORY"), O_WRONLY | O_APPEND | O_CLOEXEC);
    const std::string line = nanoseconds_now() + " " + ctx.grain().to_string() + " - " + id_ + "\n";
    if (::write(file, line.data(), line.size()) < 0) std::abort();
    StringValue reply;
    reply.set_value(id_);
    return reply;
  }

 private:
  const std::string id_ = std::string(std::getenv("FAULTS_NODE")) + "/" + nanoseconds_now();
};

class PlainWitness final : public goakt::Actor {
  StringValue identify(const Empty&, ReceiveContext& ctx) { return instance_.record(ctx); }

  void note(const Int64Value& token) { tokens_.insert(token.value()); }

  goakt::Result<StringValue> confirm(const UInt64Value& token, ReceiveContext& ctx) {
    if (tokens_.erase(static_cast<std::int64_t>(token.value())) == 0)
      return goakt::fail("bystander.Lost", "the tell before this ask has not arrived");
    return instance_.record(ctx);
  }

  Instance instance_;
  std::set<std::int64_t> tokens_;

 public:
  static constexpr auto handles =
      goakt::handlers(&PlainWitness::identify, &PlainWitness::note, &PlainWitness::confirm);
  static constexpr auto exposes = goakt::messages<Empty, Int64Value, UInt64Value>();
};

class DurableWitness final : public goakt::Durable<Int64Value> {
  StringValue identify(const Empty&, ReceiveContext& ctx) {
    change().set_value(state().value() + 1);
    return instance_.record(ctx);
  }

  Instance instance_;

 public:
  static constexpr std::string_view kind = "bystander.durable";
  static constexpr auto handles = goakt::handlers(&DurableWitness::identify);
  static constexpr auto exposes = goakt::messages<Empty>();
};

// Tells a PlainWitness a token, and asks whether it has arrived. The HTTP API sends only asks.
class Relay final : public goakt::Actor {
  goakt::Task<goakt::Result<StringValue>> relay(const Struct& order, ReceiveContext& ctx) {
    const goakt::GrainId grain(text_in(order, "grain"));
    Int64Value note;
    note.set_value(number_in(order, "token"));
    UInt64Value question;
    question.set_value(static_cast<std::uint64_t>(note.value()));
    ctx.tell(grain, note);
    auto reply = co_await ctx.ask<StringValue>(grain, question, 1min);
    co_return reply;
  }

 public:
  static constexpr auto handles = goakt::handlers(&Relay::relay);
  static constexpr auto exposes = goakt::messages<Struct>();
};

// -- The neighbours

class Slow final : public goakt::Actor {
  goakt::Task<> work(const Empty&, ReceiveContext& ctx) {
    static_cast<void>(co_await ctx.sleep(1s));
  }

 public:
  static constexpr auto handles = goakt::handlers(&Slow::work);
};

// Sends `tells` messages by name to each of the actors slow-0 to slow-(`receivers` - 1).
class Producer final : public goakt::Actor {
  Int32Value produce(const Struct& order, ReceiveContext& ctx) {
    const int receivers = number_in(order, "receivers");
    const int total = receivers * number_in(order, "tells");
    for (int i = 0; i < total; ++i) ctx.tell("slow-" + std::to_string(i % receivers), Empty());
    return count_of(total);
  }

 public:
  static constexpr auto handles = goakt::handlers(&Producer::produce);
  static constexpr auto exposes = goakt::messages<Struct>();
};

// Starts `calls` blocking calls of an hour, and replies with the number of those that are running.
class Blocker final : public goakt::Actor {
  Int32Value block(const Struct& order, ReceiveContext& ctx) {
    for (int i = 0; i < number_in(order, "calls"); ++i)
      ctx.pipe_to(ctx.self(), [running = running_] {
        ++*running;
        std::this_thread::sleep_for(1h);
      });
    return count_of(*running_);
  }

  const std::shared_ptr<std::atomic<int>> running_ = std::make_shared<std::atomic<int>>(0);

 public:
  static constexpr auto handles = goakt::handlers(&Blocker::block);
  static constexpr auto exposes = goakt::messages<Struct>();
};

// Creates `schedules` shared schedules with the expression `cron`, and replies with the number of
// runs that this node has fired since the previous order.
class Planner final : public goakt::Actor {
  goakt::Result<Int32Value> plan(const Struct& order, ReceiveContext& ctx) {
    for (int i = 0; i < number_in(order, "schedules"); ++i) {
      goakt::ScheduleOptions options;
      options.reference = "run-" + std::to_string(planned_++);
      GOAKT_CHECK(ctx.system().schedule_cron(ctx.self(), Empty(), text_in(order, "cron"), options));
    }
    return count_of(std::exchange(fired_, 0));
  }

  void run(const Empty&) { ++fired_; }

  int planned_ = 0;
  int fired_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&Planner::plan, &Planner::run);
  static constexpr auto exposes = goakt::messages<Struct>();
};

// A durable grain that is hostile on request.
class Ledger final : public goakt::Durable<Int64Value> {
  // Counts the message after that many milliseconds, or crashes the process if they are negative.
  goakt::Task<Int64Value> work(const Int32Value& pause, ReceiveContext& ctx) {
    if (pause.value() < 0) std::abort();
    if (pause.value() > 0) static_cast<void>(co_await ctx.sleep(pause.value() * 1ms));
    change().set_value(state().value() + 1);
    co_return state();
  }

  // Sends `sends` durable messages with that `pause` to `receivers` grains, whose names begin with
  // `to`.
  Int32Value spread(const Struct& order) {
    const int sends = number_in(order, "sends");
    const int receivers = number_in(order, "receivers");
    const Int32Value pause = count_of(number_in(order, "pause"));
    for (int i = 0; i < sends; ++i)
      send<Ledger>(text_in(order, "to") + std::to_string(i % receivers), pause);
    return count_of(sends);
  }

  void announce(const StringValue& text) { record(text); }

  goakt::Status remind_tomorrow(const Empty&) {
    remind(this, count_of(0), 24h, "tomorrow");
    return {};
  }

 public:
  static constexpr std::string_view kind = "neighbour.ledger";
  static constexpr auto handles =
      goakt::handlers(&Ledger::work, &Ledger::spread, &Ledger::announce, &Ledger::remind_tomorrow);
  static constexpr auto exposes = goakt::messages<Int32Value, Struct, StringValue, Empty>();
};

// A durable grain with indexes, whose state is the last message.
class Listed final : public goakt::Durable<google::protobuf::Field> {
  Empty put(const google::protobuf::Field& field) {
    change() = field;
    return {};
  }

 public:
  static constexpr std::string_view kind = "neighbour.listed";
  static constexpr auto indexes = goakt::indexes("name", "number");
  static constexpr auto handles = goakt::handlers(&Listed::put);
  static constexpr auto exposes = goakt::messages<google::protobuf::Field>();
};

// A grain that keeps that many bytes on the heap.
class Visitor final : public goakt::Actor {
  void visit(const Int32Value& size) { data_.assign(static_cast<std::size_t>(size.value()), 'x'); }

  std::string data_;

 public:
  static constexpr auto handles = goakt::handlers(&Visitor::visit);
};

// Tells `names` visitors that nobody has called before to keep `bytes`.
class Namer final : public goakt::Actor {
  Int32Value invent(const Struct& order, ReceiveContext& ctx) {
    const int names = number_in(order, "names");
    const Int32Value size = count_of(number_in(order, "bytes"));
    const std::string prefix = std::string(ctx.self().name()) + "-";
    for (int i = 0; i < names; ++i)
      ctx.tell(goakt::GrainId("neighbour.visitor", prefix + std::to_string(invented_++)), size);
    return count_of(names);
  }

  int invented_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&Namer::invent);
  static constexpr auto exposes = goakt::messages<Struct>();
};

// Keeps that many mebibytes resident. It maps them itself, because the allocators of sanitizers do
// not return what is freed.
class Hog final : public goakt::Actor {
  goakt::Status keep(const Int32Value& mebibytes) {
    // One large mapping would keep all other threads of the node from allocating meanwhile.
    static constexpr std::size_t kSize = 1 << 20;
    blocks_.clear();
    for (int i = 0; i < mebibytes.value(); ++i) {
      void* const mapped = ::mmap(nullptr, kSize, PROT_READ | PROT_WRITE,
                                  MAP_PRIVATE | MAP_ANONYMOUS | MAP_POPULATE, -1, 0);
      if (mapped == MAP_FAILED) return goakt::fail("neighbour.NoMemory", "mmap has failed");
      blocks_.emplace_back(mapped, [](void* begin) { ::munmap(begin, kSize); });
    }
    return {};
  }

  std::vector<std::shared_ptr<void>> blocks_;

 public:
  static constexpr auto handles = goakt::handlers(&Hog::keep);
};

// Takes ten messages per second.
class Sink final : public goakt::Actor {
  goakt::Task<> take(const StringValue&, ReceiveContext& ctx) {
    static_cast<void>(co_await ctx.sleep(100ms));
  }

 public:
  static constexpr auto handles = goakt::handlers(&Sink::take);
};

// Tries `tells` messages of `bytes` each to the actor `to`, and replies with the number of
// refusals.
class Flooder final : public goakt::Actor {
  Int32Value flood(const Struct& order, ReceiveContext& ctx) {
    StringValue load;
    load.set_value(std::string(static_cast<std::size_t>(number_in(order, "bytes")), 'x'));
    int refused = 0;
    for (int i = 0; i < number_in(order, "tells"); ++i)
      if (!ctx.try_tell(text_in(order, "to"), load)) ++refused;
    return count_of(refused);
  }

 public:
  static constexpr auto handles = goakt::handlers(&Flooder::flood);
};

// A grain that stops on request.
class Mortal final : public goakt::Actor {
  void stop(const Empty&, ReceiveContext& ctx) { ctx.shutdown(); }

  void greet(const Int32Value&) {}

 public:
  static constexpr auto handles = goakt::handlers(&Mortal::stop, &Mortal::greet);
};

// Watches a Mortal, stops it and activates it again, all in one handler.
class Mourner final : public goakt::Actor {
  void outlive(const StringValue& name, ReceiveContext& ctx) {
    const goakt::GrainId grain("neighbour.mortal", name.value());
    ctx.watch(grain);
    ctx.tell(grain, Empty());
    ctx.tell(grain, Int32Value());
  }

  void mourn(const goakt::Terminated&) { ++ended_; }

  Int32Value count(const Empty&) { return count_of(ended_); }

  int ended_ = 0;

 public:
  static constexpr auto handles =
      goakt::handlers(&Mourner::outlive, &Mourner::mourn, &Mourner::count);
};

// Does not continue until the file with that path exists.
class Staller final : public goakt::Actor {
  static bool exists(const std::string& path) { return ::access(path.c_str(), F_OK) == 0; }

  void block(const StringValue& path) {
    while (!exists(path.value())) std::this_thread::sleep_for(50ms);
  }

  goakt::Task<> await(const Struct& order, ReceiveContext& ctx) {
    while (!exists(text_in(order, "path"))) {
      const goakt::Status woken = co_await ctx.sleep(50ms);
      if (!woken) break;
    }
  }

 public:
  static constexpr auto handles = goakt::handlers(&Staller::block, &Staller::await);
  static constexpr auto exposes = goakt::messages<StringValue>();
};

}  // namespace

GOAKT_PLUGIN("neighbour", plugin) {
  plugin.grain<PlainWitness>("bystander.plain", {.deactivate_after = 0s});
  plugin.grain<DurableWitness>();
  plugin.actor<Relay>("bystander.relay",
                      {.reentrancy = goakt::Reentrancy{goakt::ReentrancyMode::allow_all}});
  plugin.actor<Slow>("neighbour.slow", {.mailbox = goakt::Mailbox::bounded(16)});
  plugin.actor<Producer>("neighbour.producer");
  plugin.actor<Blocker>("neighbour.blocker");
  plugin.actor<Planner>("neighbour.planner");
  plugin.grain<Ledger>();
  plugin.grain<Listed>();
  plugin.grain<Visitor>("neighbour.visitor", {});
  plugin.actor<Namer>("neighbour.namer");
  plugin.actor<Hog>("neighbour.hog");
  plugin.actor<Sink>("neighbour.sink");
  plugin.actor<Flooder>("neighbour.flooder");
  plugin.grain<Mortal>("neighbour.mortal", {});
  plugin.actor<Mourner>("neighbour.mourner");
  plugin.actor<Staller>("neighbour.staller");
  caller::add_to(plugin);
}
