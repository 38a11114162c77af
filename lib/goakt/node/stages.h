#pragma once

#include "goakt/base/export.h"
#include "goakt/base/log.h"
#include "goakt/base/result.h"

#include <concepts>
#include <functional>
#include <initializer_list>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace goakt::node {

// A step of a node's startup, together with the step of its shutdown that undoes it. Either may be
// missing.
struct Stage {
  // Holds the function that starts or stops a Stage. The function may return a Status, or void if
  // it cannot fail.
  class Action {
   public:
    Action() = default;

    template <std::invocable Function>
    Action(Function function) {
      if constexpr (std::is_void_v<std::invoke_result_t<Function>>)
        run_ = [function] { return function(), Status(); };
      else
        run_ = std::move(function);
    }

    Status operator()() const { return run_ ? run_() : Status(); }

   private:
    std::function<Status()> run_;
  };

  std::string_view name = {};  // a literal
  Action start = {};
  Action stop = {};
};

// Returns an empty stage if the node lacks that part.
inline Stage only_if(bool is_needed, Stage stage) {
  return is_needed ? std::move(stage) : Stage();
}

// Runs the stages of a node's startup, remembers them, and later stops them in the reverse order.
// One list of stages thus defines the startup, the shutdown, and the cleanup after a startup that
// has failed at any point. Not thread-safe.
class GOAKT_INTERNAL_API Stages {
 public:
  explicit Stages(Logger log) : log_(std::move(log)) {}

  // Calls stop().
  ~Stages();
  Stages(const Stages&) = delete;
  Stages& operator=(const Stages&) = delete;

  // Starts the stages in their order, until one fails; that one is not stopped. A stage may consist
  // of further stages, which its start adds.
  [[nodiscard]] Status start(std::initializer_list<Stage> stages);
  // Stops each stage once, even if others fail. Returns all errors.
  [[nodiscard]] Status stop();

 private:
  const Logger log_;
  std::vector<Stage> started_;
};

}  // namespace goakt::node
