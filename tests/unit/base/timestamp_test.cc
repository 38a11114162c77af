#include "goakt/base/formats/timestamp.h"

#include "goakt/base/random.h"

#include <doctest/doctest.h>

#include <cstdint>
#include <string>

namespace timestamp_test {

using namespace goakt;
using namespace std::chrono_literals;

TEST_CASE("times are written in UTC, also the earliest and the latest") {
  const WallTime time(1'700'000'000s + 250ms);
  CHECK(format_timestamp(time) == "2023-11-14T22:13:20.250Z");
  CHECK(format_timestamp(time, Fraction::exact) == "2023-11-14T22:13:20.25Z");
  CHECK(format_timestamp(WallTime(1s), Fraction::exact) == "1970-01-01T00:00:01Z");
  CHECK(format_timestamp(WallTime(-1ns)) == "1969-12-31T23:59:59.999Z");
  CHECK(format_timestamp(WallTime::min()) == "1677-09-21T00:12:43.145Z");
  CHECK(format_timestamp(WallTime::max()) == "2262-04-11T23:47:16.854Z");
}

TEST_CASE("times are read with any offset, and rejected outside of the range") {
  const WallTime time(1'700'000'000s);
  CHECK(parse_timestamp("2023-11-14T22:13:20Z") == time);
  CHECK(parse_timestamp("2023-11-14T22:13:20.250000001Z") == time + 250'000'001ns);
  CHECK(parse_timestamp("2023-11-15T00:13:20.000+02:00") == time);
  CHECK(parse_timestamp("2023-11-15T00:13:20+0200") == time);
  CHECK(!parse_timestamp("2023-11-15T00:13:20+02:0"));
  CHECK(parse_timestamp("2261-12-31T23:59:59.999999999-23:59"));
  CHECK(parse_timestamp("1678-01-01T00:00:00+23:59"));
  for (const char* bad :
       {"", "2023-11-14", "2023-02-30T00:00:00Z", "2023-11-14T25:00:00Z", "9999-12-31T23:59:59Z",
        "1677-12-31T23:59:59Z", "2023-11-14T22:13:20", "2023-11-14T22:13:20.Z"})
    CHECK_MESSAGE(!parse_timestamp(bad), std::string(bad));
}

TEST_CASE("lower case, a space for the T and leap seconds are read, but nothing around a time") {
  CHECK(parse_timestamp("2023-11-14 23:13:20+01") == WallTime(1'700'000'000s));
  CHECK(parse_timestamp("2016-12-31t23:59:60z") == WallTime(1'483'228'800s));
  const std::string text = "2023-11-14T22:13:20Z";
  for (const std::string& bad : {" " + text, text + "\n", text + '\0' + "x", "-" + text.substr(1)})
    CHECK_FALSE(parse_wide_timestamp(bad));
  CHECK(parse_wide_timestamp("0001-01-01T00:00:00Z")->whole.time_since_epoch() == -62'135'596'800s);
  CHECK(parse_wide_timestamp("9999-12-31T23:59:59.999999999Z")->rest == 999'999'999ns);
}

TEST_CASE("times are read as they were written") {
  constexpr std::int64_t kNanos = 4'000'000'000'000'000'000;
  Rng rng(4);
  for (int round = 0; round < 5'000; ++round) {
    const auto half = static_cast<std::int64_t>(rng.below(2 * kNanos)) - kNanos;
    const WallTime time(Duration(2 * half + round % 2));
    REQUIRE(parse_timestamp(format_timestamp(time, Fraction::exact)) == time);
    REQUIRE(parse_timestamp(format_timestamp(time, Fraction::microseconds)) ==
            std::chrono::floor<std::chrono::microseconds>(time));
    REQUIRE(parse_timestamp(format_timestamp(time)) ==
            std::chrono::floor<std::chrono::milliseconds>(time));
  }
}

}  // namespace timestamp_test
