#include "goakt/node/stages.h"

#include <doctest/doctest.h>

#include <string>

namespace node_stages_test {

using namespace goakt;

// Records the start of a stage as "+name", and its stop as "-name".
struct Trace {
  node::Stage stage(const char* name) { return {name, step('+', name), step('-', name)}; }

  node::Stage::Action step(char sign, const char* name) {
    return [this, step = sign + std::string(name)]() -> Status {
      text += step;
      if (step == failing) return fail(ErrorCode::internal, step);
      return {};
    };
  }

  std::string failing = {};
  std::string text = {};
};

TEST_CASE("stages stop once and in reverse, including those that a stage has started") {
  Trace trace;
  {
    node::Stages stages({});
    const auto nested = [&] { return stages.start({trace.stage("b"), trace.stage("c")}); };
    REQUIRE(stages.start({trace.stage("a"),
                          {"nested", nested},
                          node::only_if(false, trace.stage("x")),
                          trace.stage("d")}));
    CHECK(stages.stop());
  }
  CHECK(trace.text == "+a+b+c+d-d-c-b-a");
}

TEST_CASE("after a start that fails, only the earlier stages are stopped") {
  Trace trace{.failing = "+b"};
  {
    node::Stages stages({});
    CHECK_FALSE(stages.start({trace.stage("a"), trace.stage("b"), trace.stage("c")}));
  }
  CHECK(trace.text == "+a+b-a");
}

TEST_CASE("a stage whose stop fails does not keep earlier ones running") {
  Trace trace{.failing = "-b"};
  node::Stages stages({});
  REQUIRE(stages.start({trace.stage("a"), trace.stage("b")}));
  CHECK_FALSE(stages.stop());
  CHECK(trace.text == "+a+b-b-a");
}

}  // namespace node_stages_test
