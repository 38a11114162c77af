#pragma once

#include "goakt/base/log.h"

#include <cstdint>
#include <string>

namespace goakt {

// Lines for people, or one JSON object per line. format_log() shows both.
enum class LogFormat : std::uint8_t { text, json };

// Appends a record as one line, without the line end. Times are in UTC.
//
//   12:00:01.234 WARN  cluster  peer suspected  node=10.0.0.4:3320 since=2.1s
//   {"ts":"2026-01-02T12:00:01.234567Z","level":"warn","logger":"cluster","caller":"probe.cc:17",
//    "msg":"peer suspected","node":"10.0.0.4:3320","sinceMs":2100}
//
// Control characters are escaped, and invalid UTF-8 becomes U+FFFD, so that the result is always
// one line and valid JSON.
GOAKT_API void format_log(const LogRecord& record, LogFormat format, std::string& out);

}  // namespace goakt
