#pragma once

#include "goakt/actor/span.h"

#include <span>
#include <string>
#include <utility>
#include <vector>

namespace goakt::telemetry {

// Names and values that describe the source of spans, such as service.name.
using Resource = std::vector<std::pair<std::string, std::string>>;

// Returns an ExportTraceServiceRequest of the OpenTelemetry protocol, encoded as protobuf.
std::string encode_otlp(const Resource& resource, std::span<const SpanRecord> spans);

}  // namespace goakt::telemetry
