#include "streams.h"

#include <goakt/streams.h>

#include <google/protobuf/wrappers.pb.h>

#include <chrono>
#include <cstdint>
#include <sstream>
#include <string>
#include <utility>

namespace {

using goakt::ReceiveContext, goakt::Result, goakt::Status, goakt::Stream, goakt::Task;
using Number = google::protobuf::Int64Value;
using Text = google::protobuf::StringValue;

Text text_of(std::string value) {
  return goakt::make<Text>([&](Text& made) { made.set_value(std::move(value)); });
}

// Behind the numbers, the stream may "fail" or be "idle".
Stream<Number> numbers(std::int64_t count, std::string then) {
  ReceiveContext& ctx = co_await goakt::current_context;
  for (std::int64_t i = 0; i < count; ++i) {
    Number number;
    number.set_value(i);
    co_yield number;
  }
  if (then == "idle") co_return co_await ctx.sleep(std::chrono::hours(1));
  if (then == "fail") co_return goakt::fail("interop.Dry", "as told");
  co_return Status();
}

std::string outcome_of(const Status& status) {
  if (status) return "ok";
  return std::string(goakt::error_name(status.error().code())) + ": " + status.error().message();
}

// Returns how many numbers were in order, and how the stream has ended.
Task<Text> count_numbers(ReceiveContext& ctx, Stream<Number> input, std::int64_t& count,
                         std::int64_t limit) {
  for (count = 0; count != limit; ++count) {
    const Number* const number = co_await input.next(ctx);
    if (number == nullptr) break;
    if (number->value() != count) co_return text_of("gap at " + std::to_string(count));
  }
  co_return text_of(std::to_string(count) + " " + outcome_of(input.status()));
}

// The struct Handoff of the Go peer.
struct Handoff {
  goakt::SourceRef<Number> source;

  static constexpr auto fields =
      goakt::wire::describe(goakt::wire::field("Source", &Handoff::source));
};

// Executes the commands of tests/support/streams.py. It is reentrant.
class Streamer final : public goakt::Actor {
  Task<Result<Text>> order(const Text& command, ReceiveContext& ctx) {
    std::string verb, ref, option;
    std::int64_t count = -1;
    std::istringstream(command.value()) >> verb >> ref >> count >> option;
    if (verb == "progress") co_return text_of(std::to_string(progress_));
    if (verb == "offer") {
      GOAKT_CO_TRY(const auto source, numbers(count, option).offer(ctx.system()));
      co_return text_of(source.to_string());
    }
    if (verb == "accept") {
      GOAKT_CO_TRY(auto accepted, goakt::stream::accept<Number>(ctx.system()));
      accepted_ = std::move(accepted.elements);
      co_return text_of(accepted.ref.to_string());
    }
    if (verb == "write") {
      GOAKT_CO_TRY(const auto sink, goakt::SinkRef<Number>::parse(ref));
      Stream<Number> output = numbers(count, option);
      const Status written = co_await output.into(ctx, sink);
      co_return text_of(outcome_of(written));
    }
    Stream<Number> input;
    if (ref == "accepted") {
      input = std::move(accepted_);
    } else {
      GOAKT_CO_TRY(const auto source, goakt::SourceRef<Number>::parse(ref));
      input = source.read();
    }
    co_return co_await count_numbers(ctx, std::move(input), progress_, count);
  }

  Result<Handoff> relay(const Handoff& handoff, ReceiveContext& ctx) {
    GOAKT_TRY(auto source, handoff.source.read().offer(ctx.system()));
    return Handoff{std::move(source)};
  }

  Stream<Number> accepted_;
  std::int64_t progress_ = 0;

 public:
  static constexpr auto handles = goakt::handlers(&Streamer::order, &Streamer::relay);
};

}  // namespace

void add_streams(goakt::Plugin& plugin) {
  plugin.message<Handoff>("main.handoff");
  plugin.actor<Streamer>("interop.streamer",
                         {.reentrancy = goakt::Reentrancy{goakt::ReentrancyMode::allow_all}});
}
