#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>

namespace goaktctl {

// A compiled jq program, with which goaktctl filters its JSON output. Compiling takes 20 ms, so
// goaktctl creates this object only if the user has given a program.
class Jq {
 public:
  using Sink = std::function<void(std::string_view)>;

  // Returns null and jq's error message if the program is invalid.
  static std::unique_ptr<Jq> compile(const std::string& program, std::string& error);
  ~Jq();

  // Passes each result to `sink`: strings without quotes, everything else as compact JSON. Returns
  // false and jq's error message if the program fails on this input.
  bool run(std::string_view json, const Sink& sink, std::string& error);

 private:
  struct State;

  explicit Jq(std::unique_ptr<State> state);

  std::unique_ptr<State> state_;
};

}  // namespace goaktctl
