#include "goakt/server/admin/rest.h"

#include <doctest/doctest.h>

#include <cstdint>

namespace fields_test {

using namespace goakt;
using namespace goakt::admin;

TEST_CASE("all errors of a body are reported together, including unknown members") {
  const auto body = Json::parse(R"({"kind":7,"parent":"p","wait":99,"flag":"yes","extra":1})");
  REQUIRE(body);
  Fields fields(*body);
  CHECK(fields.required_text("name").empty());
  CHECK(fields.required_text("kind").empty());
  CHECK(fields.text("parent") == "p");
  CHECK(!fields.integer("wait", 0, 10));
  CHECK(!fields.flag("flag"));
  const auto errors = fields.finish();
  REQUIRE(errors.size() == 5);
  CHECK(errors[0].pointer == "/name");
  CHECK(errors[0].detail == "is required");
  CHECK(errors[1].detail == "must be a string");
  CHECK(errors[4].pointer == "/extra");

  const ProblemDetails details = ProblemDetails::invalid(errors);
  CHECK(details.code() == Problem::invalid_argument);
  CHECK(details.detail().find("name is required; kind must be a string") == 0);
}

TEST_CASE("a number outside the signed range is rejected") {
  const auto body = Json::parse(R"({"a":18446744073709551615,"b":1.5,"c":9223372036854775807})");
  REQUIRE(body);
  Fields fields(*body);
  CHECK(!fields.integer("a", INT64_MIN, INT64_MAX));
  CHECK(!fields.integer("b", INT64_MIN, INT64_MAX));
  CHECK(fields.integer("c", INT64_MIN, INT64_MAX) == INT64_MAX);
  CHECK(fields.finish().size() == 2);
}

TEST_CASE("a body that is not an object is rejected") {
  const auto body = Json::parse("[1]");
  REQUIRE(body);
  Fields fields(*body);
  CHECK(!fields.text("name"));
  REQUIRE(fields.finish().size() == 1);
}

TEST_CASE("errors of the runtime are mapped to problem codes") {
  CHECK(ProblemDetails::from_error(Error(ErrorCode::actor_not_found)).code() ==
        Problem::actor_not_found);
  CHECK(http_status(ProblemDetails::from_error(Error(ErrorCode::request_timeout)).code()) == 504);
  CHECK(ProblemDetails::from_error(Error(ErrorCode::actor_already_exists)).code() ==
        Problem::already_exists);
  const auto own = ProblemDetails::from_error(Error::user("bank.Overdrawn", "no"));
  CHECK(own.code() == Problem::actor_error);
  CHECK(own.to_json("/v1", "r1").dump().find(R"("errorType":"bank.Overdrawn")") !=
        std::string::npos);
  CHECK(own.to_json().dump().find(R"("errorType":"bank.Overdrawn")") != std::string::npos);
  const auto other = ProblemDetails::from_error(Error(ErrorCode::dead));
  CHECK(other.to_json("/v1", "r1").dump().find("errorType") == std::string::npos);
}

TEST_CASE("an end user does not learn the address of the database") {
  const ProblemDetails down(Problem::state_unavailable, "db.internal:5432 refuses connections");
  server::Request request;
  request.identity = Caller::service("billing");
  CHECK(problem_response(down, request).body.find("db.internal") != std::string::npos);
  request.outsider.emplace();
  CHECK(problem_response(down, request).body.find("db.internal") == std::string::npos);
  CHECK(problem_response(down, request).status == 503);
}

}  // namespace fields_test
