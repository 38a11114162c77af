#pragma once

#include "goakt/actor/message/envelope.h"
#include "goakt/actor/span.h"
#include "goakt/base/export.h"

#include <cstdint>
#include <memory>

// The spans of the runtime. A span is null unless it is recorded, so that messages without a trace
// pay for one test of a pointer.
namespace goakt::internal {

struct Cell;

// The times at which the activation of a grain began and ended. They are kept until the grain
// handles its first message, so that the activation can be reported as a span in the trace of that
// message.
struct ActivationTime {
  WallTime begin;
  WallTime end = {};
};

// Returns a random number other than zero.
std::uint64_t new_span_id();

// Both require that the message has a context. They replace it, so that what follows from the
// message is a child of the span.
std::unique_ptr<Span> begin_ask_span(const ActorSystem& system, Envelope& message);
std::unique_ptr<Span> begin_handler_span(Cell& cell, Envelope& message);

// `error` may be null.
inline void end_span(std::unique_ptr<Span>& span, const Error* error) {
  if (GOAKT_LIKELY(span == nullptr)) return;
  if (error != nullptr) span->set_error(error->message());
  span.reset();
}

}  // namespace goakt::internal
