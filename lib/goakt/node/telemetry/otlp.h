#pragma once

#include "goakt/actor/span.h"
#include "goakt/base/export.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace goakt::telemetry {

// Names and values that describe the source of spans, such as service.name.
using Resource = std::vector<std::pair<std::string, std::string>>;

// Returns an ExportTraceServiceRequest of the OpenTelemetry protocol, encoded as protobuf.
std::string encode_otlp(const Resource& resource, std::span<const SpanRecord> spans);

// What a collector has rejected of a request that it has answered with status 200.
struct PartialSuccess {
  std::uint64_t rejected_spans = 0;
  std::string message;
};

// Reads an ExportTraceServiceResponse. Returns nothing if the bytes are not protobuf.
GOAKT_INTERNAL_API std::optional<PartialSuccess> decode_otlp_response(std::string_view bytes);

// Returns the message of the google.rpc.Status with which a collector explains a failure, if any.
std::string decode_otlp_failure(const std::string& bytes);

}  // namespace goakt::telemetry
