#include "goakt/base/error.h"

#include "goakt/base/errors.h"
#include "goakt/base/result.h"

#include <doctest/doctest.h>

#include <stdexcept>

namespace goakt::error_test {
namespace {

TEST_CASE("an error without details has the text of its code") {
  CHECK(Error(ErrorCode::dead).message() == "actor is not alive");
  CHECK(Error(ErrorCode::dead).hint().empty());
}

TEST_CASE("a wrapped error has both codes and both texts") {
  const Error error = Error::join(ErrorCode::init_failure, Error(ErrorCode::panic, "boom"));
  CHECK(error.is(ErrorCode::init_failure));
  CHECK(error.is(ErrorCode::panic));
  CHECK_FALSE(error.is(ErrorCode::dead));
  CHECK(error.message() == "preStart failed\nboom");
}

TEST_CASE("the text of a wrapped error fits on one line") {
  const Error error = errors::remote_send_failure(Error(ErrorCode::unreachable, "no route"));
  CHECK(errors::in_one_line(error.message()) == "remote send failed: no route");
  CHECK(errors::in_one_line("plain") == "plain");
}

TEST_CASE("a user-defined error has a type name for supervision") {
  const Error error = Error::user("bank.Overdrawn", "not enough");
  CHECK(error.code() == ErrorCode::user);
  CHECK(error.type_name() == "bank.Overdrawn");
  CHECK(error.message() == "not enough");
}

Result<int> half(int number) {
  if (number % 2 != 0) return fail(ErrorCode::invalid_argument, "odd");
  return number / 2;
}

Result<int> quarter(int number) {
  GOAKT_TRY(const int first, half(number));
  return half(first);
}

TEST_CASE("GOAKT_TRY passes an error on and otherwise declares the value") {
  CHECK(*quarter(8) == 2);
  REQUIRE_FALSE(quarter(6).has_value());
  CHECK(quarter(6).error().message() == "odd");
}

TEST_CASE("a guard returns a thrown Error as it is, and describes other exceptions") {
  const auto describe = [](const Thrown& thrown) {
    return Error(ErrorCode::panic, thrown.type + ": " + thrown.what);
  };
  const auto error_of = [&](auto exception) {
    return guarded([&]() -> Status { throw std::move(exception); }, describe).error();
  };
  CHECK(error_of(Error(ErrorCode::dead)).code() == ErrorCode::dead);
  CHECK(error_of(std::range_error("far")).message() == "std::range_error: far");
  CHECK(error_of(7).message() == "int: unknown exception");
  CHECK(guarded([] { return Result<int>(7); }).value_or(0) == 7);
}

}  // namespace
}  // namespace goakt::error_test
