#pragma once

#include "goakt/base/log.h"
#include "goakt/base/logging/log_format.h"

#include <memory>
#include <ostream>
#include <string>

namespace sim {

// Prints the logs of the nodes between the events of a run.
class HistorySink final : public goakt::LogSink {
 public:
  explicit HistorySink(std::ostream& history) : history_(history) {}

  void write(const goakt::LogRecord& record) noexcept override {
    std::string line;
    goakt::format_log(record, goakt::LogFormat::text, line);
    if (record.message != "dead letter") history_ << "  " << line << "\n";
  }

 private:
  std::ostream& history_;
};

// Returns a logger that discards everything if `history` is null.
inline goakt::Logger logger_of(std::ostream* history) {
  if (history == nullptr) return {};
  return goakt::Logger(std::make_shared<HistorySink>(*history), {.lines_per_site_and_second = 0});
}

}  // namespace sim
