#include "goakt/base/formats/cron.h"

#include "goakt/base/formats/stored_cron.h"
#include "goakt/base/random.h"
#include "tests/unit/base/cron_oracle.h"

#include <doctest/doctest.h>

#include <cstdlib>
#include <utility>

namespace goakt::cron_test {
namespace {

using std::chrono::seconds;
using std::chrono::sys_seconds;

time_t read_time(const std::string& text) {
  tm parts{};
  REQUIRE_MESSAGE(strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts) != nullptr, text);
  return timegm(&parts);
}

std::string write_time(std::optional<time_t> time) {
  if (!time) return "-";
  tm parts{};
  gmtime_r(&*time, &parts);
  char text[40];
  strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%S", &parts);
  return text;
}

std::optional<time_t> next(const CronExpression& cron, time_t after, Zone zone = Zone::utc) {
  const auto found = cron.next_after(sys_seconds(seconds(after)), zone);
  if (!found) return std::nullopt;
  return found->time_since_epoch().count();
}

CronExpression parsed(const std::string& text) {
  auto cron = CronExpression::parse(text);
  REQUIRE_MESSAGE(cron.has_value(), text << ": " << cron.error().message());
  return *cron;
}

// Sets the time zone of the process during its lifetime. POSIX notation needs no installed zone
// files.
class TimeZone {
 public:
  explicit TimeZone(const char* posix) {
    if (const char* old = std::getenv("TZ")) old_ = old;
    setenv("TZ", posix, 1);
    tzset();
  }

  TimeZone(const TimeZone&) = delete;
  TimeZone& operator=(const TimeZone&) = delete;

  ~TimeZone() {
    old_ ? setenv("TZ", old_->c_str(), 1) : unsetenv("TZ");
    tzset();
  }

 private:
  std::optional<std::string> old_;
};

constexpr const char* kNewYork = "EST5EDT,M3.2.0,M11.1.0";
constexpr const char* kBerlin = "CET-1CEST,M3.5.0,M10.5.0/3";
constexpr const char* kLordHowe = "<+1030>-10:30<+11>-11,M10.1.0,M4.1.0";
constexpr const char* kKolkata = "IST-5:30";

TEST_CASE("recorded expressions fire at the recorded times and where the oracle says") {
  int count = 0;
  for (const auto& line : data_lines("cron.txt")) {
    CAPTURE(line);
    const auto columns = split(line, '|');
    const auto cron = parsed(columns[0]);
    const CronOracle oracle(columns[0]);
    auto moment = read_time(columns[1]);
    for (std::size_t i = 2; i < columns.size(); ++i) {
      const auto found = next(cron, moment);
      REQUIRE(write_time(found) == columns[i]);
      // The oracle stops after 30 years. For a later expected time, it starts on the day before.
      constexpr time_t kSearchRange = 30LL * 366 * 86400;
      const auto from = found ? std::max(moment, *found - kSearchRange) : moment;
      const auto until = found ? *found : moment + kSearchRange;
      REQUIRE(write_time(oracle.next(from, until)) == columns[i]);
      if (found) moment = *found;
    }
    ++count;
  }
  CHECK(count >= 100);
}

TEST_CASE("errors of malformed expressions have GoAkt's texts") {
  int count = 0;
  for (const auto& line : data_lines("cron_errors.txt")) {
    CAPTURE(line);
    const auto columns = split(line, '|');
    const auto cron = CronExpression::parse(columns[0]);
    REQUIRE_FALSE(cron.has_value());
    CHECK(cron.error().is(ErrorCode::invalid_cron));
    CHECK(cron.error().message() == columns[1]);
    ++count;
  }
  CHECK(count >= 90);
}

TEST_CASE("five fields have the weekdays of Unix, and become six") {
  const std::pair<const char*, const char*> cases[] = {
      {"* * * * *", "0 * * * * *"},
      {" */5  8-18 1,15 JAN ? ", "0 */5 8-18 1,15 JAN ?"},
      {"0 9 * * 0", "0 0 9 * * SUN"},
      {"0 9 * * 1", "0 0 9 * * MON"},
      {"0 9 * * 7", "0 0 9 * * SUN"},
      {"0 9 * * 1-5", "0 0 9 * * MON-FRI"},
      {"0 9 * * 0-7", "0 0 9 * * SUN-SAT"},
      {"0 9 * * 0-0", "0 0 9 * * SUN"},
      {"0 9 * * 5-7", "0 0 9 * * SUN,FRI-SAT"},
      {"0 9 * * fri-sun", "0 0 9 * * SUN,FRI-SAT"},
      {"0 9 * * */2", "0 0 9 * * SUN,TUE,THU,SAT"},
      {"0 9 * * MON-SUN/3", "0 0 9 * * SUN-MON,THU"},
      {"0 9 ? * 6,Wed,1-2", "0 0 9 ? * MON-WED,SAT"}};
  for (const auto& [five, six] : cases) CHECK(parsed(five).text() == six);
  // The year 2024 has begun on a Monday.
  CHECK(write_time(next(parsed("30 9 * * 2"), read_time("2024-01-01T00:00:00"))) ==
        "2024-01-02T09:30:00");
  for (const std::string text :
       {"0 9 1 * 1", "0 9 */2 * MON", "0 9 * * 8", "0 9 * * 5-1", "0 9 * * 1/2", "0 9 * * 5L",
        "0 9 * * 1#2", "0 9 * * 1,", "0 0 0 * *"})
    CHECK_MESSAGE(!CronExpression::parse(text).has_value(), text);
}

TEST_CASE("an expression of AWS, whose year is last, is refused with a remedy that works") {
  const auto monday = read_time("2024-01-01T00:00:00");
  for (const std::string text : {"0 12 * * ? *", "0 12 ? * 2 *", "0 12 ? * MON-FRI 2024"}) {
    const auto cron = CronExpression::parse(text);
    REQUIRE_FALSE(cron.has_value());
    CHECK(cron.error().hint().find("put \"0 \" before them") != std::string::npos);
    CHECK(write_time(next(parsed("0 " + text), monday)) == "2024-01-01T12:00:00");
  }
  CHECK(parsed("0 ? * ? *").text() == "0 0 * * * *");
  // What is stored keeps its meaning.
  const auto stored = parse_stored_cron("0 12 * * ? *");
  REQUIRE(stored.has_value());
  CHECK(write_time(next(*stored, monday)) == "2024-01-01T00:12:00");
}

TEST_CASE("the aliases of Unix, and steps of a whole hour or day, are accepted") {
  const std::pair<const char*, const char*> cases[] = {{"@midnight", "2024-01-02T00:00:00"},
                                                       {"@annually", "2025-01-01T00:00:00"},
                                                       {"*/60 * * * * *", "2024-01-01T00:01:00"},
                                                       {"*/60 * * * *", "2024-01-01T01:00:00"},
                                                       {"0 */24 * * *", "2024-01-02T00:00:00"}};
  for (const auto& row : cases)
    CHECK(write_time(next(parsed(row.first), read_time("2024-01-01T00:00:00"))) == row.second);
  for (const std::string text : {"*/90 * * * *", "0 */48 * * *", "@every 5m", "@reboot"}) {
    const auto cron = CronExpression::parse(text);
    REQUIRE_FALSE(cron.has_value());
    CHECK(cron.error().hint().find("an interval") != std::string::npos);
  }
}

// A random valid field: wildcard, number, range, steps or a list of these.
std::string random_field(Rng& rng, int lower, int upper, bool list = true) {
  const auto pick = [&rng](int from, int to) {
    return from + static_cast<int>(rng.below(static_cast<std::uint64_t>(to - from + 1)));
  };
  const auto text = [](int number) { return std::to_string(number); };
  const int from = pick(lower, upper);
  switch (rng.below(list ? 6 : 4)) {
    case 0:
      return text(from);
    case 1:
      return text(from) + "-" + text(pick(from, upper));
    case 2:
      return text(from) + "/" + text(pick(1, upper));
    case 3:
      return text(from) + "-" + text(pick(from, upper)) + "/" + text(pick(1, upper));
    case 4:
      return "*";
    default:
      return random_field(rng, lower, upper, false) + "," + random_field(rng, lower, upper, false);
  }
}

std::string random_expression(Rng& rng) {
  std::string text = random_field(rng, 0, 59) + " " + random_field(rng, 0, 59) + " " +
                     random_field(rng, 0, 23) + " ";
  const auto number = [&rng](unsigned n) { return std::to_string(1 + rng.below(n)); };
  const std::string months = random_field(rng, 1, 12);
  switch (rng.below(8)) {
    case 0:
      return text + "L " + months + " ?";
    case 1:
      return text + "L-" + number(30) + " " + months + " ?";
    case 2:
      return text + number(31) + "W " + months + " ?";
    case 3:
      return text + "LW " + months + " ?";
    case 4:
      return text + "? " + months + " " + number(7) + "L";
    case 5:
      return text + "? " + months + " " + number(7) + "#" + number(5);
    case 6:
      return text + "? " + months + " " + random_field(rng, 1, 7);
    default:
      return text + random_field(rng, 1, 31) + " " + months + " ?";
  }
}

TEST_CASE("random expressions fire where the oracle says") {
  Rng rng(20240229);
  for (int i = 0; i < 300; ++i) {
    const auto expression = random_expression(rng);
    CAPTURE(expression);
    const auto cron = parsed(expression);
    const CronOracle oracle(expression);
    auto moment = static_cast<time_t>(rng.below(4'000'000'000));
    for (int fire = 0; fire < 2; ++fire) {
      CAPTURE(write_time(moment));
      const auto found = next(cron, moment);
      const auto until = found ? *found : moment + 12LL * 366 * 86400;
      if (until - moment > 40LL * 366 * 86400) break;
      REQUIRE(write_time(found) == write_time(oracle.next(moment, until)));
      if (!found) break;
      moment = *found;
    }
  }
}

TEST_CASE("redundant spaces are removed, and names are case-insensitive") {
  CHECK(parsed(" \t\n 0  0 10 *    *  Sun   \n* \r\n  ").text() == "0 0 10 * * Sun *");
  CHECK(parsed("@daily").text() == "@daily");
}

TEST_CASE("moments outside the supported years do not overflow") {
  const auto cron = parsed("* * * * * *");
  constexpr auto kFar = std::numeric_limits<time_t>::max();
  CHECK(write_time(next(cron, read_time("3940-12-31T23:59:58"))) == "3940-12-31T23:59:59");
  CHECK(write_time(next(cron, read_time("3940-12-31T23:59:59"))) == "-");
  for (const auto zone : {Zone::utc, Zone::local}) {
    CHECK_FALSE(next(cron, kFar, zone));
    CHECK(next(cron, -kFar, zone));
  }
}

// Returns the local time for each second, from a day before `from`.
std::vector<time_t> written_times(time_t from, time_t until) {
  std::vector<time_t> written;
  for (time_t moment = from - 86400; moment < until; ++moment) {
    tm local{};
    localtime_r(&moment, &local);
    written.push_back(moment + local.tm_gmtoff);
  }
  return written;
}

// Finds the times at which an expression fires in local time by checking every second. Implements
// the definition in the comment of next_after() literally.
std::vector<time_t> local_fires(const CronOracle& oracle, time_t from,
                                const std::vector<time_t>& written_times) {
  time_t known_day = -1;
  bool known_day_is_allowed = false;
  const auto allows = [&](time_t written) {
    const time_t second = written % 86400;
    if (!oracle.allows_time(second)) return false;
    const time_t day = written - second;
    if (day != known_day) {
      tm date{};
      gmtime_r(&day, &date);
      known_day = day;
      known_day_is_allowed = oracle.allows_day(date);
    }
    return known_day_is_allowed;
  };
  const bool every_hour = oracle.every_hour();
  std::vector<time_t> fires;
  time_t moment = from - 86400;
  time_t shown = written_times.front() - 1;  // The latest local time so far.
  for (const time_t written : written_times) {
    bool fire = allows(written);
    if (!every_hour) {
      if (written <= shown) fire = false;
      for (time_t skipped = shown + 1; skipped < written && !fire; ++skipped)
        fire = allows(skipped);
    }
    shown = std::max(shown, written);
    if (fire && moment > from) fires.push_back(moment);
    ++moment;
  }
  return fires;
}

TEST_CASE("daylight saving time is handled as documented") {
  struct Change {
    const char* zone;
    const char* day_before;  // UTC
  };

  for (const auto& [zone, day_before] :
       {Change{kNewYork, "2025-03-08T12:00:00"}, Change{kNewYork, "2025-11-01T12:00:00"},
        Change{kBerlin, "2025-03-29T12:00:00"}, Change{kBerlin, "2025-10-25T12:00:00"},
        Change{kLordHowe, "2025-10-04T06:00:00"}, Change{kLordHowe, "2025-04-05T06:00:00"},
        Change{kKolkata, "2025-04-05T06:00:00"}}) {
    const TimeZone local(zone);
    const auto from = read_time(day_before);
    const auto until = from + 2 * 86400;
    const auto written = written_times(from, until);
    for (const auto* expression :
         {"0 30 * * * *", "0 */10 * * * ?", "0 0 2 * * *", "0 30 2 * * *", "0 30 1 * * *",
          "0 15 2 * * *", "0 59 1 * * *", "59 59 1,2 * * *", "0 */20 1-3 * * *", "0 0 3 * * *",
          "0 0 0 * * *", "0 0 */2 * * *", "0 0 * * * *", "0 30 2 9 3 ?", "0 30 2 30 3 ?",
          "0 45 1 2 11 ?", "30 0 2 ? * SUN", "0 0 2 ? * MON"}) {
      CAPTURE(zone);
      CAPTURE(expression);
      const auto cron = parsed(expression);
      const auto expected = local_fires(CronOracle(expression), from, written);
      std::vector<time_t> found;
      for (auto fire = next(cron, from, Zone::local); fire && *fire < until;
           fire = next(cron, *fire, Zone::local))
        found.push_back(*fire);
      CHECK(found == expected);
      // The result is the same for any earlier moment.
      for (time_t moment = from; moment < until; moment += 1237) {
        const auto later = std::upper_bound(expected.begin(), expected.end(), moment);
        if (later != expected.end())
          REQUIRE(write_time(next(cron, moment, Zone::local)) == write_time(*later));
      }
    }
  }
}

TEST_CASE("a daily time that is skipped in spring fires once, at the change") {
  const TimeZone local(kNewYork);
  const auto cron = parsed("0 30 2 * * *");
  const auto jump = next(cron, read_time("2025-03-09T00:00:00"), Zone::local);
  CHECK(write_time(jump) == "2025-03-09T07:00:00");  // 03:00 EDT
  CHECK(write_time(next(cron, *jump, Zone::local)) == "2025-03-10T06:30:00");
}

TEST_CASE("a daily time that occurs twice in autumn fires only the first time") {
  const TimeZone local(kNewYork);
  const auto cron = parsed("0 30 1 * * *");
  const auto first = next(cron, read_time("2025-11-02T00:00:00"), Zone::local);
  CHECK(write_time(first) == "2025-11-02T05:30:00");  // 01:30 EDT
  CHECK(write_time(next(cron, *first, Zone::local)) == "2025-11-03T06:30:00");
}

TEST_CASE("a named zone has its own gaps and overlaps, whatever the zone of the machine is") {
  const TimeZone local(kNewYork);
  const auto two_runs = [](const char* name, const char* expression, const char* after) {
    const Result<Zone> zone = Zone::named(name);
    REQUIRE_MESSAGE(zone, zone.error().message());
    const auto first = next(parsed(expression), read_time(after), *zone);
    return write_time(first) + " " + write_time(next(parsed(expression), first.value(), *zone));
  };
  CHECK(two_runs("Europe/Berlin", "0 30 2 * * *", "2025-03-30T00:00:00") ==
        "2025-03-30T01:00:00 2025-03-31T00:30:00");
  CHECK(two_runs("Europe/Berlin", "0 30 2 * * *", "2025-10-26T00:00:00") ==
        "2025-10-26T00:30:00 2025-10-27T01:30:00");
  CHECK(two_runs("Europe/Berlin", "0 30 * * * *", "2025-10-26T00:00:00") ==
        "2025-10-26T00:30:00 2025-10-26T01:30:00");
  // The file lists changes until 2037, and has a rule for the later ones.
  CHECK(two_runs("Europe/Berlin", "0 0 12 1 1,7 ? 3000", "2025-01-01T00:00:00") ==
        "3000-01-01T11:00:00 3000-07-01T10:00:00");
  // These clocks advance by half an hour.
  CHECK(two_runs("Australia/Lord_Howe", "0 15 2 * * *", "2025-10-04T00:00:00") ==
        "2025-10-04T15:30:00 2025-10-05T15:15:00");
  // Samoa had no 30 December 2011.
  CHECK(two_runs("Pacific/Apia", "0 0 12 * * *", "2011-12-30T00:00:00") ==
        "2011-12-30T10:00:00 2011-12-30T22:00:00");
}

TEST_CASE("a zone is found by its name, and no other file is read") {
  CHECK(*Zone::named("utc") == Zone::utc);
  CHECK(*Zone::named("UTC") == Zone::utc);
  CHECK(*Zone::named("local") == Zone::local);
  CHECK(Zone::named("Etc/GMT+5")->name() == "Etc/GMT+5");
  CHECK(*Zone::named("Asia/Tokyo") == *Zone::named("Asia/Tokyo"));
  for (const char* name :
       {"", "Europe/Atlantis", "europe/berlin", "Europe", "Europe//Berlin", "Europe/../Japan",
        "/etc/localtime", "localtime", "right/UTC", "Fixed/UTC+01:00:00"}) {
    CAPTURE(name);
    const Result<Zone> zone = Zone::named(name);
    REQUIRE_FALSE(zone);
    CHECK(zone.error().message().find("unknown time zone") != std::string::npos);
  }
}

TEST_CASE("a distant local time is found across many changes of the offset") {
  const TimeZone local(kBerlin);
  const auto cron = parsed("0 0 12 29 2 ?");
  CHECK(write_time(next(cron, read_time("2025-07-01T00:00:00"), Zone::local)) ==
        "2028-02-29T11:00:00");
  CHECK(write_time(next(parsed("0 0 12 1 7 ? 3000"), 0, Zone::local)) == "3000-07-01T10:00:00");
  CHECK(write_time(next(parsed("0 0 0 31 2 ?"), 0, Zone::local)) == "-");
}

}  // namespace
}  // namespace goakt::cron_test
