#include "goakt/server/daemon/crash_line.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <dlfcn.h>

namespace goakt::daemon {

namespace {

// With this limit, all fields and 48 frames fit into the buffer.
constexpr std::size_t kMaxCrashValue = 256;

}  // namespace

void CrashLine::begin(LogFormat format, WallTime time) {
  is_json_ = format == LogFormat::json;
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss clock(std::chrono::floor<std::chrono::microseconds>(time - day));
  const auto part = [this](std::int64_t number, std::size_t digits, std::string_view suffix) {
    append_number(static_cast<std::uint64_t>(number), digits);
    append(suffix);
  };
  if (is_json_) {
    append(R"({"ts":")");
    part(static_cast<int>(date.year()), 4, "-");
    part(static_cast<unsigned>(date.month()), 2, "-");
    part(static_cast<unsigned>(date.day()), 2, "T");
  }
  part(clock.hours().count(), 2, ":");
  part(clock.minutes().count(), 2, ":");
  part(clock.seconds().count(), 2, ".");
  if (is_json_)
    part(clock.subseconds().count(), 6, R"(Z","level":"fatal","msg":"goaktd crashed")");
  else
    part(clock.subseconds().count() / 1000, 3, " FATAL  goaktd crashed ");
}

void CrashLine::add(std::string_view key, std::initializer_list<std::string_view> parts) {
  if (std::ranges::all_of(parts, [](std::string_view part) { return part.empty(); })) return;
  append(is_json_ ? ",\"" : " ");
  append(key);
  append(is_json_ ? "\":\"" : "=\"");
  for (const std::string_view part : parts) append_escaped(part);
  append("\"");
}

std::string_view CrashLine::finish(std::span<void* const> frames) {
  append(is_json_ ? R"(,"stack":")" : "\n");
  for (std::size_t i = 0; i < frames.size(); ++i) {
    append("  #");
    append_number(i, 1);
    append(" ");
    append_frame(frames[i]);
    append(is_json_ ? "\\n" : "\n");
  }
  if (is_json_) append("\"}\n");
  return {text_.data(), size_};
}

void CrashLine::append(std::string_view text) {
  size_ += text.copy(text_.data() + size_, text_.size() - size_);
}

void CrashLine::append_escaped(std::string_view text) {
  for (const char c : text.substr(0, kMaxCrashValue)) {
    const char safe = c < ' ' || c > '~' || c == '"' || c == '\\' ? '?' : c;
    append({&safe, 1});
  }
}

void CrashLine::append_number(std::uint64_t number, std::size_t digits, int base) {
  char text[20];
  const std::string_view written(text, std::to_chars(text, text + sizeof text, number, base).ptr);
  for (; digits > written.size(); --digits) append("0");
  append(written);
}

// Names remain mangled, because demangling allocates memory.
void CrashLine::append_frame(const void* address) {
  Dl_info info{};
  if (::dladdr(address, &info) != 0 && info.dli_fname != nullptr) {
    const std::string_view file = info.dli_fname;
    append_escaped(file.substr(file.rfind('/') + 1));
    append("+");
  }
  append("0x");
  append_number(
      reinterpret_cast<std::uintptr_t>(address) - reinterpret_cast<std::uintptr_t>(info.dli_fbase),
      1, 16);
  if (info.dli_sname == nullptr) return;
  append(" ");
  append_escaped(info.dli_sname);
}

}  // namespace goakt::daemon
