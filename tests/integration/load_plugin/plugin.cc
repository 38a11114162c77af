// The actors of tests/integration/test_starvation.py, test_drain_of_tells.py and
// test_showing_work.py.

#include <goakt/goakt.h>

#include <google/protobuf/empty.pb.h>
#include <google/protobuf/wrappers.pb.h>

#include <atomic>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#include <thread>

namespace {

using goakt::ReceiveContext;
using google::protobuf::BoolValue;
using google::protobuf::Empty;
using google::protobuf::Int64Value;

// Takes an hour for each message, without occupying a thread.
class Slow final : public goakt::Actor {
  goakt::Task<> work(const Empty&, ReceiveContext& ctx) {
    static_cast<void>(co_await ctx.sleep(std::chrono::hours(1)));
  }

 public:
  // If $LOAD_GATE names a folder, creates a file there, and waits until it has the file "open".
  goakt::Status pre_start(goakt::Context& context) override {
    const char* const folder = std::getenv("LOAD_GATE");
    if (folder == nullptr) return {};
    const std::filesystem::path gate(folder);
    std::ofstream(gate / std::string(context.actor_name())).close();
    while (!std::filesystem::exists(gate / "open"))
      std::this_thread::sleep_for(std::chrono::milliseconds(50));
    return {};
  }

  static constexpr auto handles = goakt::handlers(&Slow::work);
};

// Sends 20 tells to each of the names slow-0, slow-1 and so on. It is told their number.
class Producer final : public goakt::Actor {
  Empty produce(const Int64Value& receivers, ReceiveContext& ctx) {
    for (std::int64_t receiver = 0; receiver < receivers.value(); ++receiver)
      for (int i = 0; i < 20; ++i) ctx.tell("slow-" + std::to_string(receiver), Empty());
    return {};
  }

 public:
  static constexpr auto handles = goakt::handlers(&Producer::produce);
};

// Counts the numbers that arrive in their order. It is slow until the file $LOAD_VALVE exists.
class Sink final : public goakt::Actor {
  goakt::Task<> take(const Int64Value& number, ReceiveContext& ctx) {
    const char* const valve = std::getenv("LOAD_VALVE");
    if (valve != nullptr && !std::filesystem::exists(valve))
      static_cast<void>(co_await ctx.sleep(std::chrono::milliseconds(250)));
    if (number.value() == count_) ++count_;
  }

  Int64Value count(const Empty&) {
    Int64Value reply;
    reply.set_value(count_);
    return reply;
  }

  std::int64_t count_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&Sink::take, &Sink::count);

  std::optional<std::string> save_snapshot() const override { return std::to_string(count_); }

  goakt::Status restore_snapshot(std::string_view snapshot) override {
    count_ = std::stoll(std::string(snapshot));
    return {};
  }
};

// Sends so many further numbers to the name "sink".
class Source final : public goakt::Actor {
  Empty produce(const Int64Value& total, ReceiveContext& ctx) {
    for (std::int64_t i = 0; i < total.value(); ++i, next_.set_value(next_.value() + 1))
      ctx.tell("sink", Int64Value(next_));
    return {};
  }

  Int64Value next_;

 public:
  static constexpr auto handles = goakt::handlers(&Source::produce);
};

std::atomic<std::int64_t> blocked_calls{0};

// Begins so many blocking calls of an hour, and returns the number of those that have a thread.
class Blocker final : public goakt::Actor {
  Int64Value block(const Int64Value& calls, ReceiveContext& ctx) {
    for (std::int64_t i = 0; i < calls.value(); ++i)
      ctx.pipe_to(ctx.self(), [] {
        ++blocked_calls;
        std::this_thread::sleep_for(std::chrono::hours(1));
        return Empty();
      });
    Int64Value reply;
    reply.set_value(blocked_calls);
    return reply;
  }

 public:
  static constexpr auto handles = goakt::handlers(&Blocker::block);
};

// Occupies a worker with short turns, from the message true until the message false.
class Hot final : public goakt::Actor {
  void set(const BoolValue& is_busy, ReceiveContext& ctx) {
    is_busy_ = is_busy.value();
    ctx.tell(ctx.self(), Empty());
  }

  void work(const Empty&, ReceiveContext& ctx) {
    if (!is_busy_) return;
    std::this_thread::sleep_for(std::chrono::milliseconds(2));
    ctx.tell(ctx.self(), Empty());
  }

  bool is_busy_ = false;

 public:
  static constexpr auto handles = goakt::handlers(&Hot::set, &Hot::work);
};

}  // namespace

GOAKT_PLUGIN("load", plugin) {
  plugin.actor<Slow>("load.slow", {.mailbox = goakt::Mailbox::bounded(16)});
  plugin.actor<Sink>("load.sink", {.mailbox = goakt::Mailbox::bounded(4)});
  plugin.actor<Sink>("load.unbounded-sink");
  plugin.actor<Source>("load.source");
  plugin.actor<Producer>("load.producer");
  plugin.actor<Blocker>("load.blocker");
  // Other tests need a plugin without grains.
  if (std::getenv("LOAD_HOT") != nullptr) plugin.grain<Hot>("load.hot", {});
}
