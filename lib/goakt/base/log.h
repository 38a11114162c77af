#pragma once

#include "goakt/base/clock.h"
#include "goakt/base/error.h"

#include <chrono>
#include <concepts>
#include <initializer_list>
#include <memory>
#include <optional>
#include <source_location>
#include <span>
#include <string>
#include <string_view>

namespace goakt {

// The log levels of GoAkt, with its numbers. These are not in the order of severity; see weight().
enum class LogLevel : std::uint8_t {
  info = 0,
  warn = 1,
  error = 2,
  fatal = 3,
  panic = 4,
  debug = 5,
  invalid = 6,  // Logs nothing if used as a threshold.
};

// "info", "warn", ...
GOAKT_API std::string_view to_string(LogLevel level) noexcept;
// The inverse of to_string(). Returns nothing for any other text.
GOAKT_API std::optional<LogLevel> parse_log_level(std::string_view text) noexcept;

// Returns the severity of a level: 0 for debug, 1 for info, ... 5 for panic, 6 for invalid.
constexpr int weight(LogLevel level) noexcept {
  return level == LogLevel::debug     ? 0
         : level == LogLevel::invalid ? 6
                                      : static_cast<int>(level) + 1;
}

// The integer types that are logged as numbers, which excludes bool.
template <class T>
concept LogInteger = std::integral<T> && !std::same_as<T, bool>;

// The value of a field in a log entry. It does not copy a text, so the text must exist until the
// log call returns.
class LogValue {
 public:
  // The type of the value. Each enumerator has an accessor of the same name.
  enum class Kind : std::uint8_t { text, integer, natural, real, boolean, duration };

  // The constructors are implicit, so that fields can be written as {"key", value}.
  LogValue(std::string_view text) noexcept : text_(text) {}  // NOLINT(google-explicit-*)

  // Refers to a null-terminated string.
  LogValue(const char* text) noexcept : text_(text) {}  // NOLINT(google-explicit-*)

  // Refers to the characters of the string.
  LogValue(const std::string& text) noexcept : text_(text) {}  // NOLINT(google-explicit-*)

  // Accepts only bool itself, so that pointers do not convert to it.
  template <std::same_as<bool> T>
  LogValue(T value) noexcept : kind_(Kind::boolean), integer_(value) {}  // NOLINT

  // Stores a signed integer as Kind::integer, and an unsigned one as Kind::natural.
  template <LogInteger T>
  LogValue(T value) noexcept  // NOLINT(google-explicit-constructor)
      : kind_(std::is_signed_v<T> ? Kind::integer : Kind::natural),
        integer_(static_cast<std::int64_t>(value)) {}

  // Stores the number as a double.
  template <std::floating_point T>
  LogValue(T value) noexcept : kind_(Kind::real), real_(value) {}  // NOLINT

  // Stores the duration in nanoseconds.
  template <class Rep, class Period>
  LogValue(std::chrono::duration<Rep, Period> value) noexcept  // NOLINT
      : kind_(Kind::duration), integer_(std::chrono::duration_cast<Duration>(value).count()) {}

  // Returns which of the accessors below has the value.
  Kind kind() const noexcept { return kind_; }

  // Requires: kind() is Kind::text.
  std::string_view text() const noexcept { return text_; }

  // Requires: kind() is Kind::integer.
  std::int64_t integer() const noexcept { return integer_; }

  // Requires: kind() is Kind::natural.
  std::uint64_t natural() const noexcept { return static_cast<std::uint64_t>(integer_); }

  // Requires: kind() is Kind::boolean.
  bool boolean() const noexcept { return integer_ != 0; }

  // Requires: kind() is Kind::real.
  double real() const noexcept { return real_; }

  // Requires: kind() is Kind::duration.
  Duration duration() const noexcept { return Duration(integer_); }

 private:
  Kind kind_ = Kind::text;
  std::string_view text_;
  std::int64_t integer_ = 0;
  double real_ = 0;
};

// A named value of a log entry, written as {"node", address}.
struct LogField {
  std::string_view key;  // Not copied; it must exist until the log call returns.
  LogValue value;        // Text, a number, a boolean or a duration.
};

// A log entry, as passed to a sink. Its data is only valid during the call.
struct LogRecord {
  WallTime time;                     // By the clock of LogOptions.
  LogLevel level = LogLevel::info;   // The severity of the entry.
  std::string_view logger;           // The name that Logger::named() has set.
  std::string_view message;          // Constant text; variable data is in the fields.
  std::span<const LogField> bound;   // Fields of the logger, see Logger::with().
  std::span<const LogField> fields;  // Fields of the log call.
  // Number of lines from the same place in the code that were suppressed before this one.
  std::uint64_t suppressed = 0;
  std::source_location where;  // The place of the log call.
};

// The destination of log entries. Implement it to use another logging system. Several threads call
// it at the same time.
class GOAKT_API LogSink {
 public:
  LogSink() = default;
  LogSink(const LogSink&) = delete;
  LogSink& operator=(const LogSink&) = delete;
  virtual ~LogSink();

  // Writes or queues one entry, on the thread that logs. That may be a worker, so it should not
  // block.
  virtual void write(const LogRecord& record) noexcept = 0;

  // Blocks until the entries so far have been written, if the sink can tell.
  virtual void flush() noexcept {}
};

// The options that a Logger shares with all loggers that are derived from it.
struct LogOptions {
  // Entries of a lower severity are discarded. Logger::set_level changes it.
  LogLevel level = LogLevel::info;
  // The maximum number of lines per second from one place in the code. Further lines are
  // suppressed; the next line has their number in its field `suppressed`. 0 for no limit.
  std::uint32_t lines_per_site_and_second = 10;
  // The source of timestamps. It must outlive the loggers.
  const Clock* clock = &SystemClock::instance();
};

// Writes log entries that consist of a constant message and fields:
//
//   log.warn("peer suspected", {{"node", address}, {"since", 2100ms}});
//
// A Logger is a small handle, so copy it freely. A log call whose level is disabled costs one
// atomic load. Loggers made by named() and with() write to the same LogSink as the original logger,
// and share its log level settings. Thread-safe.
class GOAKT_API Logger {
 public:
  // A logger that discards everything. enabled() is nevertheless true for fatal and panic, as in
  // GoAkt.
  Logger() = default;
  // Makes a logger that passes its entries to the sink.
  explicit Logger(std::shared_ptr<LogSink> sink, const LogOptions& options = {});

  // Returns this logger with the name of a component, for example "cluster".
  Logger named(std::string_view name) const;
  // Returns this logger with additional fields for each entry.
  Logger with(std::initializer_list<LogField> fields) const;

  // Returns true if entries of that level are written. Use it to skip computing costly fields.
  bool enabled(LogLevel level) const noexcept;
  // Returns the threshold of this logger: that of its name if one is set, else the general one.
  LogLevel level() const noexcept;

  // Sets the level of all related loggers whose name has no level of its own.
  void set_level(LogLevel level) const;
  // Sets the level of all related loggers with a name, including future ones. Without a level, they
  // use the general one again.
  void set_level(std::string_view name, std::optional<LogLevel> level) const;

  // The fields of one entry: {{"node", address}, {"attempt", 3}}.
  using Fields = std::initializer_list<LogField>;
  // The place of a log call, by which repeated lines are rate-limited. Keep the default argument.
  using Where = std::source_location;

  // Calls log() with LogLevel::debug.
  void debug(std::string_view message, Fields fields = {}, Where where = Where::current()) const {
    log(LogLevel::debug, message, fields, where);
  }

  // Calls log() with LogLevel::info.
  void info(std::string_view message, Fields fields = {}, Where where = Where::current()) const {
    log(LogLevel::info, message, fields, where);
  }

  // Calls log() with LogLevel::warn.
  void warn(std::string_view message, Fields fields = {}, Where where = Where::current()) const {
    log(LogLevel::warn, message, fields, where);
  }

  // Calls log() with LogLevel::error.
  void error(std::string_view message, Fields fields = {}, Where where = Where::current()) const {
    log(LogLevel::error, message, fields, where);
  }

  // Passes an entry to the sink, unless its level is disabled or its place exceeds the rate limit.
  void log(LogLevel level, std::string_view message, Fields fields = {},
           Where where = Where::current()) const {
    if (enabled(level)) emit(level, message, {fields.begin(), fields.size()}, where);
  }

  // Adds the message of an error as the field `error`, and its hint, if any, as the field `hint`.
  void log(LogLevel level, std::string_view message, const Error& error, Fields fields = {},
           Where where = Where::current()) const;

  // Blocks until the sink has written the entries so far; see LogSink::flush.
  void flush() const noexcept;

 private:
  struct Core;
  struct Context;

  void emit(LogLevel level, std::string_view message, std::span<const LogField> fields,
            const Where& where) const;

  std::shared_ptr<Core> core_;
  std::shared_ptr<const Context> context_;
};

}  // namespace goakt
