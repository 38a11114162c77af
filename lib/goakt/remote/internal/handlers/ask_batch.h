#pragma once

#include "goakt/remote/internal/handler_context.h"
#include "goakt/remote/wire/batch.h"

#include <memory>
#include <optional>
#include <string>

namespace goakt::remote {

// A batch of asks that another node has sent in a single request of the legacy remoting protocol.
struct AskBatch {
  std::unique_ptr<std::string> body;  // `batch` has views into it
  wire::Batch batch;
  ContextRef context;
  std::optional<TimePoint> deadline;
  // The asks then end as local ones do. For other callers, they end as on a Go node.
  bool is_from_goaktd = false;
};

// Runs the asks one after the other, each with the full timeout, and responds with all replies or
// with the first error. Does not block: it continues on the threads on which the replies arrive.
void run_ask_batch(HandlerContext& node, AskBatch batch, Responder responder);

}  // namespace goakt::remote
