#include "goakt/net/function.h"

#include <doctest/doctest.h>

#include <array>
#include <memory>
#include <utility>

namespace function_test {

using goakt::net::Function;

TEST_CASE("a small callable is stored inside its function, and a large one is not") {
  const auto is_inline = [](auto padding) {
    Function<const void*()> function = [padding]() -> const void* { return &padding; };
    const void* const before = function();
    Function<const void*()> moved = std::move(function);
    return moved() != before;
  };
  CHECK(is_inline(std::array<char, Function<void()>::kInlineSize>()));
  CHECK(!is_inline(std::array<char, Function<void()>::kInlineSize + 1>()));
}

TEST_CASE("a function owns its callable until it is moved from or replaced") {
  const auto check = [](auto padding) {
    const auto owned = std::make_shared<int>(1);
    Function<int(std::unique_ptr<int>)> first = [owned, padding](std::unique_ptr<int> more) {
      return *owned + *more + padding[0];
    };
    auto second = std::move(first);
    CHECK(!first);  // NOLINT(bugprone-use-after-move)
    CHECK(owned.use_count() == 2);
    first = std::move(second);
    CHECK(first(std::make_unique<int>(2)) == 3);
    first = {};
    CHECK(owned.use_count() == 1);
  };
  check(std::array<char, 1>());
  check(std::array<char, 100>());
}

}  // namespace function_test
