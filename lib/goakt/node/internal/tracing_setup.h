#pragma once

#include "goakt/base/log.h"
#include "goakt/base/result.h"
#include "goakt/config/settings.h"
#include "goakt/observe/trace_exporter.h"

#include <memory>
#include <string>

namespace goakt::node {

// Returns the exporter of the settings tracing.*, or null if tracing is off. `instance`
// distinguishes this node from the others. Error: invalid_argument.
[[nodiscard]] Result<std::shared_ptr<observe::TraceExporter>> make_trace_exporter(
    const config::Settings& settings, const std::string& instance, const Logger& log);

}  // namespace goakt::node
