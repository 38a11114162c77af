#pragma once

#include "goakt/actor/pid.h"

#include <type_traits>

// The compile-time checks for the coroutines of g++ 12, which destroys some temporaries twice if
// they are part of an expression with co_await: aggregates and the captures of lambdas. Functions
// whose result is awaited refuse such arguments. docs/actors/waiting.md has the rules for users,
// and tests/unit/actor/coroutine_codegen_test.cc shows which forms are safe.
namespace goakt::internal {

// T is deduced for a forwarding reference. A class with a call operator counts as a lambda.
template <class T, class Value = std::remove_cvref_t<T>>
inline constexpr bool kSafeInAwait =
    std::is_lvalue_reference_v<T> || std::is_trivially_copyable_v<Value> ||
    !(std::is_aggregate_v<Value> || HasCallOperator<Value>);

template <class T>
constexpr void check_await_argument() {
  static_assert(kSafeInAwait<T>,
                "store this argument in a variable first: g++ 12 destroys such a temporary twice "
                "in a co_await expression");
}

// A task may outlive its coroutine, so capturing by reference is no way out for it.
template <class F>
constexpr void check_await_task() {
  static_assert(std::is_lvalue_reference_v<F> || std::is_empty_v<std::remove_cvref_t<F>>,
                "store this function in a variable first: g++ 12 destroys its captures twice in a "
                "co_await expression");
}

// An optional parameter of an awaited function. It accepts only a named variable, because g++ 12
// destroys a temporary in a co_await expression twice. Unlike a forwarding reference, it also
// refuses a braced initializer.
template <class T>
class Named {
 public:
  Named() = default;

  Named(const T& variable) : variable_(&variable) {}

  Named(const T&&) {
    static_assert(sizeof(T) == 0,
                  "store these options in a variable first: g++ 12 destroys such a temporary twice "
                  "in a co_await expression");
  }

  T copy() const { return variable_ != nullptr ? *variable_ : T(); }

 private:
  const T* variable_ = nullptr;
};

}  // namespace goakt::internal
