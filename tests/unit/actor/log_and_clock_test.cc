#include "seeded_system.h"

#include <doctest/doctest.h>

#include <memory>
#include <string>

namespace log_and_clock_test {

using namespace std::chrono_literals;
using namespace goakt;
using goakt::testing::SeededSystem;

namespace {

struct Lines final : LogSink {
  void write(const LogRecord& record) noexcept override {
    text += std::string(record.logger) + ": " + std::string(record.message);
    for (const auto& fields : {record.bound, record.fields})
      for (const LogField& field : fields)
        text += " " + std::string(field.key) + "=" + std::string(field.value.text());
    text += "\n";
  }

  std::string text;
};

// Logs its start, and at its stop how long it has run.
class Stopwatch final : public Actor {
 public:
  static constexpr auto handles = handlers();

  Status pre_start(Context& ctx) override {
    started_ = ctx.clock().now();
    ctx.log().info("started");
    return {};
  }

  Status post_stop(Context& ctx) override {
    ctx.log().info("stopped", {{"seconds", std::to_string((ctx.clock().now() - started_) / 1s)}});
    return {};
  }

 private:
  TimePoint started_;
};

}  // namespace

TEST_CASE("an actor writes to the log of its system and reads its clock") {
  const auto lines = std::make_shared<Lines>();
  SeededSystem system({.logger = Logger(lines)});
  TimePoint time;
  auto actor = system->spawn_function("clerk", [&](ReceiveContext& ctx) {
    if (ctx.message<std::string>() == nullptr) return Status();
    ctx.log().info("order placed", {{"order", *ctx.message<std::string>()}});
    time = ctx.clock().now();
    return Status();
  });
  REQUIRE(actor);
  system.clock->advance(1h);
  CHECK(actor->tell(std::string("17")));
  system.run();
  CHECK(lines->text == "actor: order placed actor=clerk order=17\n");
  CHECK(time == system.clock->now());
}

TEST_CASE("pre_start and post_stop write to the same log and read the same clock") {
  const auto lines = std::make_shared<Lines>();
  SeededSystem system({.logger = Logger(lines)});
  const auto actor = system->spawn<Stopwatch>("watch");
  REQUIRE(actor);
  const std::string field = " actor=watch";
  system.advance(90s);
  CHECK(actor->stop());
  system.run();
  CHECK(lines->text == "actor: started" + field + "\nactor: stopped" + field + " seconds=90\n");
}

}  // namespace log_and_clock_test
