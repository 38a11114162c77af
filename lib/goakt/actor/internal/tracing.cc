#include "goakt/actor/internal/tracing.h"

#include "goakt/actor/internal/extension.h"
#include "goakt/actor/internal/system.h"
#include "goakt/base/random.h"

#include <string>
#include <utility>

namespace goakt::internal {

namespace {

// The name of the span is "VERB TYPE".
std::unique_ptr<Span> begin_message_span(const ActorSystem& system, Envelope& envelope,
                                         std::string_view verb, SpanKind kind) {
  if (!System::of(system).options.tracer) return nullptr;
  if (const auto parent = TraceParent::of(envelope.context); !parent || !parent->is_sampled)
    return nullptr;
  Message message(&envelope);
  auto span =
      std::make_unique<Span>(system, ContextRef::share(envelope.context),
                             std::string(verb).append(" ").append(message.type_name()), kind);
  static_cast<void>(std::move(message).with_context(span->context()).release());
  return span;
}

// A grain is often activated on request of another node, before its message has arrived. So the
// span is recorded afterwards.
void record_activation(Cell& cell, const MessageContext* context) {
  CellExtension* const x = extension_or_null(cell);
  if (x == nullptr || !x->activation_time) return;
  const std::unique_ptr<ActivationTime> time = std::move(x->activation_time);
  const auto parent = TraceParent::of(context);
  if (!parent || !parent->is_sampled || cell.processed.load(std::memory_order_relaxed) > 1) return;
  cell.system->options.tracer->record({.id = {parent->trace_id, new_span_id(), true},
                                       .parent_id = parent->span_id,
                                       .name = "activate " + cell.kind->name,
                                       .begin = time->begin,
                                       .end = time->end,
                                       .attributes = {{"actor.address", path_of(cell)}}});
}

}  // namespace

std::uint64_t new_span_id() {
  for (;;)
    if (const std::uint64_t id = Rng::local()(); id != 0) return id;
}

std::unique_ptr<Span> begin_ask_span(const ActorSystem& system, Envelope& message) {
  return begin_message_span(system, message, "ask", SpanKind::client);
}

std::unique_ptr<Span> begin_handler_span(Cell& cell, Envelope& message) {
  if (cell.has(kSystemActor)) return nullptr;
  record_activation(cell, message.context);
  auto span = begin_message_span(*cell.system->facade, message, "handle", SpanKind::consumer);
  if (span) {
    span->set("actor.address", path_of(cell));
    span->set("actor.kind", cell.kind->name);
  }
  return span;
}

}  // namespace goakt::internal
