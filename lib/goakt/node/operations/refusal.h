#pragma once

#include "goakt/base/problem/problem.h"
#include "goakt/base/result.h"

#include <string>
#include <utility>

namespace goakt::operations {

// Why an operator's request was not executed. Unlike an Error, whose codes are GoAkt's, it can be
// any problem of the admin API. Plain value.
struct Refusal {
  Refusal(Problem code, std::string text, std::string remedy = {})
      : problem(code), detail(std::move(text)), hint(std::move(remedy)) {}

  // Implicit, so that GOAKT_TRY works in functions that return OrRefusal.
  Refusal(const Error& error)
      : Refusal(problem_of(error.code()), error.message(), std::string(error.hint())) {}

  Problem problem;
  std::string detail;
  std::string hint;
};

template <class T = void>
using OrRefusal = tl::expected<T, Refusal>;

inline tl::unexpected<Refusal> refuse(Problem problem, std::string detail, std::string hint = {}) {
  return tl::unexpected(Refusal(problem, std::move(detail), std::move(hint)));
}

}  // namespace goakt::operations
