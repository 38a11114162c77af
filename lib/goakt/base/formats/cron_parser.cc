#include "goakt/base/formats/cron.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <span>
#include <vector>

namespace goakt {

namespace {

using Names = std::span<const std::string_view>;
using Values = std::vector<int>;

constexpr std::array<std::string_view, 12> kMonths = {"JAN", "FEB", "MAR", "APR", "MAY", "JUN",
                                                      "JUL", "AUG", "SEP", "OCT", "NOV", "DEC"};
constexpr std::array<std::string_view, 7> kWeekdays = {"SUN", "MON", "TUE", "WED",
                                                       "THU", "FRI", "SAT"};

// Greater than the values of all fields.
constexpr int kTooLarge = 1'000'000;

struct Alias {
  std::string_view name;
  std::string_view expression;
};

constexpr Alias kAliases[] = {{"@yearly", "0 0 0 1 1 *"},  {"@annually", "0 0 0 1 1 *"},
                              {"@monthly", "0 0 0 1 * *"}, {"@weekly", "0 0 0 * * 1"},
                              {"@daily", "0 0 0 * * *"},   {"@midnight", "0 0 0 * * *"},
                              {"@hourly", "0 0 * * * *"}};

tl::unexpected<Error> invalid_cron(std::string_view what) {
  return fail(ErrorCode::invalid_cron,
              std::string(error_text(ErrorCode::invalid_cron)).append(": ").append(what));
}

tl::unexpected<Error> invalid_field(std::string_view kind, std::string_view field) {
  return invalid_cron(std::string("invalid ").append(kind).append(" field ").append(field));
}

// `what` is the text of GoAkt, which does not name the cause.
tl::unexpected<Error> backward_range(std::string_view what, std::string_view range) {
  return unexpected(invalid_cron(what).value().with_hint(
      "the range " + std::string(range) +
      " ends before it begins, and ranges do not wrap around; write it as a list, such as "
      "22-23,0-2 for hours or SAT,SUN,MON for weekdays"));
}

bool is_wildcard(std::string_view field) {
  return field == "*" || field == "?";
}

bool has(std::string_view text, char c) {
  return text.find(c) != std::string_view::npos;
}

template <class Predicate>
bool all_of(std::string_view text, Predicate predicate) {
  for (const char c : text)
    if (!predicate(c)) return false;
  return true;
}

std::vector<std::string_view> split(std::string_view text, char separator) {
  std::vector<std::string_view> parts;
  for (;;) {
    const auto end = text.find(separator);
    parts.push_back(text.substr(0, end));
    if (end == std::string_view::npos) return parts;
    text.remove_prefix(end + 1);
  }
}

// Parses a decimal number with an optional sign, as Go's Atoi does. Large numbers are valid here,
// but are then out of range for every field.
std::optional<int> number(std::string_view text) {
  auto digits = text;
  if (!digits.empty() && (digits.front() == '+' || digits.front() == '-')) digits.remove_prefix(1);
  if (digits.empty() || !all_of(digits, is_digit)) return std::nullopt;
  std::int64_t value = 0;
  const auto [end, error] = std::from_chars(digits.data(), digits.data() + digits.size(), value);
  if (error != std::errc()) return std::nullopt;
  const auto clamped = static_cast<int>(std::min<std::int64_t>(value, kTooLarge));
  return text.front() == '-' ? -clamped : clamped;
}

// The range of a field. `names` are alternative names for its values, starting with `lower`.
struct Field {
  int lower;
  int upper;
  Names names = {};

  bool contains(int value) const { return value >= lower && value <= upper; }

  Result<int> value(std::string_view text) const {
    if (const auto plain = number(text)) return *plain;
    std::string upper_case(text);
    for (auto& c : upper_case)
      if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    for (std::size_t i = 0; i < names.size(); ++i)
      if (names[i] == upper_case) return lower + static_cast<int>(i);
    return invalid_cron(std::string("unknown literal ").append(text));
  }

  Result<Values> single(std::string_view text) const {
    GOAKT_TRY(const int plain, value(text));
    if (!contains(plain)) return invalid_field("numeric", text);
    return Values{plain};
  }

  Result<Values> range(std::string_view text) const {
    const auto ends = split(text, '-');
    if (ends.size() != 2) return invalid_field("range", text);
    GOAKT_TRY(const int from, value(ends[0]));
    GOAKT_TRY(const int to, value(ends[1]));
    if (!contains(from) || !contains(to)) return invalid_field("range", text);
    if (to < from) return backward_range("fill range values", text);
    return every(from, to, 1);
  }

  Result<Values> steps(std::string_view text) const {
    const auto parts = split(text, '/');
    if (parts.size() != 2) return invalid_field("step", text);
    int from = lower;
    int to = upper;
    if (has(parts[0], '-')) {
      const auto ends = split(parts[0], '-');
      if (ends.size() != 2) return invalid_field("step", text);
      GOAKT_TRY(from, value(ends[0]));
      GOAKT_TRY(to, value(ends[1]));
    } else if (parts[0] != "*") {
      GOAKT_TRY(from, value(parts[0]));
    }
    const auto step = number(parts[1]);
    if (!step || !contains(from) || !contains(to) || *step < 1) return invalid_field("step", text);
    // A step of a whole round, such as 60 minutes, does what it says. A longer one would not.
    if (*step > (lower == 0 && names.empty() ? upper + 1 : upper))
      return unexpected(invalid_field("step", text)
                            .value()
                            .with_hint("a step begins again with each minute, hour, day, week, "
                                       "month or year; use an interval for a longer period"));
    if (to < from) return backward_range("fill step values", parts[0]);
    return every(from, to, *step);
  }

  // Parses plain values first, then steps, then ranges. GoAkt uses this order, which determines the
  // error that is reported.
  Result<Values> list(std::string_view text) const {
    Values all;
    const auto add = [&all](const Values& some) {
      all.insert(all.end(), some.begin(), some.end());
    };
    const auto parts = split(text, ',');
    for (const auto part : parts) {
      if (has(part, '/') || has(part, '-')) continue;
      GOAKT_TRY(const auto some, single(part));
      add(some);
    }
    for (const auto part : parts) {
      if (!has(part, '/')) continue;
      GOAKT_TRY(const auto some, steps(part));
      add(some);
    }
    for (const auto part : parts) {
      if (has(part, '/') || !has(part, '-')) continue;
      GOAKT_TRY(const auto some, range(part));
      add(some);
    }
    return all;
  }

  Result<Values> parse(std::string_view text) const {
    if (is_wildcard(text)) return every(lower, upper, 1);
    if (has(text, ',')) return list(text);
    if (has(text, '/')) return steps(text);
    if (has(text, '-')) return range(text);
    return single(text);
  }

  static Values every(int from, int to, int step) {
    Values values;
    for (int i = from; i <= to; i += step) values.push_back(i);
    return values;
  }
};

constexpr Field kSecond{0, 59};
constexpr Field kMinute{0, 59};
constexpr Field kHour{0, 23};
constexpr Field kDayOfMonth{1, 31};
constexpr Field kMonth{1, 12, kMonths};
constexpr Field kWeekday{1, 7, kWeekdays};
constexpr Field kUnixWeekday{0, 7, kWeekdays};

std::uint64_t bits(const Values& values) {
  std::uint64_t mask = 0;
  for (const int value : values) mask |= std::uint64_t{1} << value;
  return mask;
}

std::string single_spaced(std::string_view text) {
  std::string out;
  for (const char c : text) {
    const bool space = c == ' ' || (c >= '\t' && c <= '\r');
    if (!space)
      out.push_back(c);
    else if (!out.empty() && out.back() != ' ')
      out.push_back(' ');
  }
  if (!out.empty() && out.back() == ' ') out.pop_back();
  return out;
}

// Returns the days of one element of a list of Unix's weekdays.
Result<Values> unix_weekdays(std::string_view element) {
  const std::string_view range = element.substr(0, element.find('/'));
  const auto ends = split(range, '-');
  // Implementations of cron disagree on whether "1/2" reaches the Sunday with the number 7.
  if (range != element && range != "*" && ends.size() == 1)
    return unexpected(invalid_field("step", element)
                          .value()
                          .with_hint("a step of weekdays needs a range, as in 1-5/2"));
  // Sunday is also the end of the week, as in FRI-SUN.
  const bool ends_on_sunday = ends.size() == 2 && kUnixWeekday.value(ends[0]).value_or(0) != 0 &&
                              kUnixWeekday.value(ends[1]).value_or(-1) == 0;
  if (!ends_on_sunday) return kUnixWeekday.parse(element);
  return kUnixWeekday.parse(std::string(ends[0]).append("-7").append(element.substr(range.size())));
}

// Translates Unix's weekdays to names, which mean the same with five fields and with six.
Result<std::string> unix_weekday_names(std::string_view field) {
  if (is_wildcard(field)) return std::string(field);
  std::array<bool, kWeekdays.size() + 1> matches{};  // The last element ends each run of days.
  for (const std::string_view element : split(field, ',')) {
    GOAKT_TRY(const Values days, unix_weekdays(element));
    for (const int day : days) matches[static_cast<std::size_t>(day) % kWeekdays.size()] = true;
  }
  std::string text;
  for (std::size_t day = 0; day < kWeekdays.size(); ++day) {
    if (!matches[day]) continue;
    if (day == 0 || !matches[day - 1])
      text.append(text.empty() ? "" : ",").append(kWeekdays[day]);
    else if (!matches[day + 1])
      text.append("-").append(kWeekdays[day]);
  }
  return text;
}

// Translates an expression of Unix to six fields, and returns any other as it is.
Result<std::string> with_seconds_field(std::string text) {
  const auto fields = split(text, ' ');
  // AWS writes the minute first and the year last. Its `?` for a day would be the hour or the month
  // here, and the expression would run at other times.
  if (fields.size() == 6 && (fields[2] == "?" || fields[4] == "?"))
    return unexpected(
        invalid_cron("? stands for a day, not for an hour or a month")
            .value()
            .with_hint("six fields begin with the second; if yours end with the year, "
                       "as in AWS, put \"0 \" before them"));
  if (fields.size() != 5) return text;
  if (!is_wildcard(fields[2]) && !is_wildcard(fields[4]))
    return unexpected(
        invalid_cron("day field set twice")
            .value()
            .with_hint("Unix runs such an expression on the days that match either field; use one "
                       "expression for the days of the month and another for the weekdays"));
  GOAKT_TRY(const std::string weekdays, unix_weekday_names(fields[4]));
  std::string six = "0";
  for (std::size_t i = 0; i < 4; ++i)
    six.append(" ").append(i != 2 && fields[i] == "?" ? "*" : fields[i]);
  return six + " " + weekdays;
}

}  // namespace

class CronParser {
 public:
  static Result<CronExpression> parse(std::string_view text) {
    CronExpression cron;
    GOAKT_TRY(cron.text_, with_seconds_field(single_spaced(text)));
    std::string_view expression = cron.text_;
    for (const auto& alias : kAliases)
      if (alias.name == cron.text_) expression = alias.expression;
    if (expression.starts_with('@'))
      return unexpected(invalid_cron("unknown alias")
                            .value()
                            .with_hint("use @hourly, @daily, @midnight, @weekly, @monthly, @yearly "
                                       "or @annually, or an interval"));

    auto fields = split(expression, ' ');
    if (fields.size() != 6 && fields.size() != 7) return invalid_cron("invalid expression length");
    fields.resize(7, "*");
    if (!is_wildcard(fields[3]) && !is_wildcard(fields[5]))
      return invalid_cron("day field set twice");

    GOAKT_TRY(const auto seconds, kSecond.parse(fields[0]));
    GOAKT_TRY(const auto minutes, kMinute.parse(fields[1]));
    GOAKT_TRY(const auto hours, kHour.parse(fields[2]));
    cron.seconds_ = bits(seconds);
    cron.minutes_ = bits(minutes);
    cron.hours_ = bits(hours);
    GOAKT_CHECK(day_of_month(cron, fields[3]));
    GOAKT_TRY(const auto months, kMonth.parse(fields[4]));
    cron.months_ = bits(months);
    if (!is_wildcard(fields[5])) GOAKT_CHECK(weekday(cron, fields[5]));
    constexpr Field kYear{CronExpression::kFirstYear, CronExpression::kLastYear};
    GOAKT_TRY(const auto years, kYear.parse(fields[6]));
    for (const int year : years)
      cron.years_.set(static_cast<std::size_t>(year - CronExpression::kFirstYear));
    return cron;
  }

 private:
  using Rule = CronExpression::DayRule;

  static Status day_of_month(CronExpression& cron, std::string_view field) {
    if (field == "L") return rule(cron, Rule::last_day, 0);
    if (field == "LW") return rule(cron, Rule::last_working_day, 0);
    if (field.starts_with("L-") && field.size() > 2 && all_of(field.substr(2), is_digit)) {
      const auto n = number(field.substr(2));
      if (!n || !kDayOfMonth.contains(*n)) return invalid_field("last", field);
      return rule(cron, Rule::last_day, *n);
    }
    if (field.ends_with("W") && field.size() > 1 &&
        all_of(field.substr(0, field.size() - 1), is_digit)) {
      const auto n = number(field.substr(0, field.size() - 1));
      if (!n || !kDayOfMonth.contains(*n)) return invalid_field("weekday", field);
      return rule(cron, Rule::nearest_working_day, *n);
    }
    GOAKT_TRY(const auto days, kDayOfMonth.parse(field));
    cron.days_ = bits(days);
    return {};
  }

  static Status weekday(CronExpression& cron, std::string_view field) {
    if (field.ends_with('L') && all_of(field, is_letter_or_digit)) {
      const auto day =
          field == "L" ? Result<int>(7) : kWeekday.value(field.substr(0, field.size() - 1));
      if (!day || !kWeekday.contains(*day)) return invalid_field("last", field);
      cron.weekdays_ = std::uint64_t{1} << (*day - 1);
      return rule(cron, Rule::last_weekday, 0);
    }
    const auto hash = field.find('#');
    if (hash != std::string_view::npos && hash > 0 && hash + 1 < field.size() &&
        all_of(field.substr(0, hash), is_letter_or_digit) &&
        all_of(field.substr(hash + 1), is_digit)) {
      const auto day = kWeekday.value(field.substr(0, hash));
      const auto n = number(field.substr(hash + 1));
      if (!day || !kWeekday.contains(*day) || !n || *n < 1 || *n > 5)
        return invalid_field("hash", field);
      cron.weekdays_ = std::uint64_t{1} << (*day - 1);
      return rule(cron, Rule::nth_weekday, *n);
    }
    GOAKT_TRY(const auto days, kWeekday.parse(field));
    cron.weekdays_ = bits(days) >> 1;  // Sunday is 1 in expressions, but 0 in <chrono>.
    return rule(cron, Rule::weekdays, 0);
  }

  static Status rule(CronExpression& cron, Rule rule, int n) {
    cron.day_rule_ = rule;
    cron.n_ = n;
    return {};
  }
};

Result<CronExpression> CronExpression::parse(std::string_view text) {
  return CronParser::parse(text);
}

}  // namespace goakt
