#pragma once

#include "goakt/base/export.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace goakt {

struct MessageContext;

// Identifies a span and its trace. It is the parsed value of the header `traceparent` (W3C Trace
// Context, section 3.2), which a message carries in its MessageContext.
struct GOAKT_API TraceParent {
  // The name of the header, and the key in a MessageContext.
  static constexpr std::string_view kHeader = "traceparent";
  // The header in which vendors pass on their own values.
  static constexpr std::string_view kStateHeader = "tracestate";

  std::array<std::uint64_t, 2> trace_id = {};  // the high half first
  std::uint64_t span_id = 0;                   // unique within the trace
  bool is_sampled = false;                     // the spans of the trace are recorded

  // Returns nothing if the text is not valid.
  static std::optional<TraceParent> parse(std::string_view text);
  // Returns nothing if the context is null or has no valid value.
  static std::optional<TraceParent> of(const MessageContext* context);

  // Returns the value of the header.
  std::string to_string() const;
  // Returns the 32 hexadecimal digits by which tracing systems find the trace.
  std::string trace_id_text() const;
};

}  // namespace goakt
