#include "goakt/base/logging/log_format.h"

#include "goakt/base/formats/json_string.h"
#include "goakt/base/formats/safe_text.h"
#include "goakt/base/formats/timestamp.h"
#include "goakt/base/text.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <fmt/format.h>
#include <iterator>
#include <utility>

namespace goakt {

namespace {

using Kind = LogValue::Kind;

std::string_view file_name(const std::source_location& where) {
  const std::string_view path = where.file_name();
  return path.substr(path.rfind('/') + 1);  // Without a slash, npos + 1 is 0.
}

bool needs_quotes(std::string_view text) {
  if (text.empty()) return true;
  for (const char c : text)
    if (c == ' ' || c == '"' || c == '=' || c == '\\' || static_cast<unsigned char>(c) < 0x20 ||
        static_cast<unsigned char>(c) >= 0x7f)
      return true;
  return false;
}

// Appends a duration with about three significant digits: "850ns", "2.1s", "1m30s", "26h0m".
void append_duration(Duration duration, std::string& out) {
  const auto to = std::back_inserter(out);
  const auto ns = static_cast<double>(duration.count());
  const double size = std::fabs(ns);
  if (size < 1e3)
    fmt::format_to(to, "{}ns", duration.count());
  else if (size < 1e6)
    fmt::format_to(to, "{:.3g}us", ns / 1e3);
  else if (size < 1e9)
    fmt::format_to(to, "{:.3g}ms", ns / 1e6);
  else if (size < 60e9)
    fmt::format_to(to, "{:.3g}s", ns / 1e9);
  else {
    if (ns < 0) out += '-';
    const auto seconds = static_cast<std::int64_t>(size / 1e9);
    if (seconds < 3600)
      fmt::format_to(to, "{}m{}s", seconds / 60, seconds % 60);
    else
      fmt::format_to(to, "{}h{}m", seconds / 3600, seconds / 60 % 60);
  }
}

// Names, paths and queries are not masked, or a caller could hide them from the audit log by giving
// them the form of a credential.
bool is_masked_field(std::string_view key) {
  return key == "msg" || key == "error" || key == "reason" || key == "detail" || key == "url";
}

// Every message and every text value passes here. Only one with a credential is copied.
void append_log_text(std::string_view key, std::string_view text, bool is_quoted,
                     std::string& out) {
  std::string masked;
  if (is_masked_field(key) && !find_credential(text).empty())
    text = masked = mask_credentials(text);
  if (is_quoted)
    append_json_string(out, text, JsonEscapes::printable);
  else
    append_json_escaped(out, text, JsonEscapes::printable);
}

void append_text_value(std::string_view key, const LogValue& value, std::string& out) {
  const auto to = std::back_inserter(out);
  switch (value.kind()) {
    case Kind::text:
      append_log_text(key, value.text(), needs_quotes(value.text()), out);
      break;
    case Kind::integer:
      fmt::format_to(to, "{}", value.integer());
      break;
    case Kind::natural:
      fmt::format_to(to, "{}", value.natural());
      break;
    case Kind::real:
      fmt::format_to(to, "{}", value.real());
      break;
    case Kind::boolean:
      out += value.boolean() ? "true" : "false";
      break;
    case Kind::duration:
      append_duration(value.duration(), out);
      break;
  }
}

void append_json_field(const LogField& field, std::string& out) {
  out += ",\"";
  append_json_escaped(out, field.key, JsonEscapes::printable);
  switch (field.value.kind()) {
    case Kind::text:
      out += "\":";
      append_log_text(field.key, field.value.text(), true, out);
      return;
    case Kind::duration:  // The key gets the suffix "Ms", the value is a number.
      fmt::format_to(std::back_inserter(out), "Ms\":{}",
                     static_cast<double>(field.value.integer()) / 1e6);
      return;
    case Kind::real:
      out += "\":";
      if (std::isfinite(field.value.real()))
        append_text_value(field.key, field.value, out);
      else
        out += "null";
      return;
    default:
      out += "\":";
      append_text_value(field.key, field.value, out);
  }
}

// Parsers reject a member that an object has twice, or use any of them. Therefore the last field of
// a name counts, and fields with the name of a standard member get another one.
void append_json_fields(const LogRecord& record, std::string& out) {
  constexpr std::array<std::string_view, 5> kStandard{"ts", "level", "logger", "msg", "suppressed"};
  const auto has = [](std::span<const LogField> fields, std::string_view key) {
    return std::any_of(fields.begin(), fields.end(),
                       [&](const LogField& field) { return field.key == key; });
  };
  const auto append = [&](std::span<const LogField> fields, std::span<const LogField> later) {
    for (std::size_t i = 0; i < fields.size(); ++i) {
      const std::string_view key = fields[i].key;
      if (has(fields.subspan(i + 1), key) || has(later, key)) continue;
      if (std::find(kStandard.begin(), kStandard.end(), key) == kStandard.end())
        append_json_field(fields[i], out);
      else
        append_json_field({std::string(key) + "_", fields[i].value}, out);
    }
  };
  append(record.bound, record.fields);
  append(record.fields, {});
}

// Returns true if a field replaces the standard member `caller`, the place in the code.
bool has_own_caller(const LogRecord& record) {
  const auto is_caller = [](const LogField& field) { return field.key == "caller"; };
  return std::any_of(record.bound.begin(), record.bound.end(), is_caller) ||
         std::any_of(record.fields.begin(), record.fields.end(), is_caller);
}

std::string_view padded(LogLevel level) {
  switch (level) {
    case LogLevel::info:
      return "INFO ";
    case LogLevel::warn:
      return "WARN ";
    case LogLevel::error:
      return "ERROR";
    case LogLevel::fatal:
      return "FATAL";
    case LogLevel::panic:
      return "PANIC";
    case LogLevel::debug:
      return "DEBUG";
    case LogLevel::invalid:
      break;
  }
  return "?    ";
}

void format_text(const LogRecord& record, std::string& out) {
  const std::string time = format_timestamp(record.time);
  const std::string_view time_of_day = std::string_view(time).substr(11, 12);
  fmt::format_to(std::back_inserter(out), "{} {}", time_of_day, padded(record.level));
  if (!record.logger.empty()) append_log_text("logger", record.logger, false, out += ' ');
  out += "  ";
  append_log_text("msg", record.message, false, out);
  char separator = ' ';
  const auto append = [&](std::string_view key, const LogValue& value) {
    // Two spaces before the first field.
    if (std::exchange(separator, '\0') != '\0') out += ' ';
    out += ' ';
    append_json_escaped(out, key, JsonEscapes::printable);
    out += '=';
    append_text_value(key, value, out);
  };
  for (const auto& field : record.bound) append(field.key, field.value);
  for (const auto& field : record.fields) append(field.key, field.value);
  if (record.suppressed != 0) append("suppressed", record.suppressed);
}

void format_json(const LogRecord& record, std::string& out) {
  fmt::format_to(std::back_inserter(out), R"({{"ts":"{}","level":"{}")",
                 format_timestamp(record.time, Fraction::microseconds), to_string(record.level));
  if (!record.logger.empty()) append_json_field({"logger", record.logger}, out);
  if (!has_own_caller(record))
    fmt::format_to(std::back_inserter(out), R"(,"caller":"{}:{}")", file_name(record.where),
                   record.where.line());
  out += ",\"msg\":";
  append_log_text("msg", record.message, true, out);
  append_json_fields(record, out);
  if (record.suppressed != 0) append_json_field({"suppressed", record.suppressed}, out);
  out += '}';
}

}  // namespace

void format_log(const LogRecord& record, LogFormat format, std::string& out) {
  if (format == LogFormat::text)
    format_text(record, out);
  else
    format_json(record, out);
}

}  // namespace goakt
