#include "goakt/actor/span.h"

#include "goakt/actor/internal/system.h"
#include "goakt/actor/internal/tracing.h"
#include "goakt/base/formats/safe_text.h"

#include <map>

namespace goakt {

namespace {

// Thousands of spans may wait for their collector.
constexpr std::size_t kMaxSpanText = 1'024;

}  // namespace

struct Span::Open {
  std::shared_ptr<Tracer> tracer;
  SpanRecord record;
};

void Span::End::operator()(Open* open) const noexcept {
  const std::unique_ptr<Open> owned(open);
  open->record.end = SystemClock::instance().wall();
  open->tracer->record(std::move(open->record));
}

Span::Span(const ActorSystem& system, ContextRef parent, std::string_view name, SpanKind kind)
    : context_(std::move(parent)) {
  const std::shared_ptr<Tracer>& tracer = internal::System::of(system).options.tracer;
  if (!tracer) return;
  if (const auto id = TraceParent::of(context_.get()); id && id->is_sampled)
    begin(tracer, *id, name, kind);
}

Span Span::of_request(const ActorSystem& system, std::string_view name,
                      std::string_view traceparent, std::string_view tracestate) {
  // The standard allows dropping a longer one.
  constexpr std::size_t kMaxState = 512;
  if (const auto parent = TraceParent::parse(traceparent)) {
    std::map<std::string, std::string, std::less<>> values;
    values.emplace(TraceParent::kHeader, parent->to_string());
    if (!tracestate.empty() && tracestate.size() <= kMaxState)
      values.emplace(TraceParent::kStateHeader, tracestate);
    return Span(system, make_context(std::move(values)), name, SpanKind::server);
  }
  Span first;
  if (const auto& tracer = internal::System::of(system).options.tracer;
      tracer && tracer->should_sample())
    first.begin(tracer, {{internal::new_span_id(), internal::new_span_id()}, 0, true}, name,
                SpanKind::server);
  return first;
}

void Span::begin(std::shared_ptr<Tracer> tracer, const TraceParent& parent, std::string_view name,
                 SpanKind kind) {
  const TraceParent id{parent.trace_id, internal::new_span_id(), true};
  auto values = context_ ? context_->values : decltype(context_->values)();
  values.insert_or_assign(std::string(TraceParent::kHeader), id.to_string());
  context_ = make_context(std::move(values));
  open_.reset(
      new Open{std::move(tracer),
               {id, parent.span_id, std::string(name), kind, SystemClock::instance().wall()}});
}

void Span::rename(std::string_view name) {
  if (open_) open_->record.name = name;
}

void Span::set(std::string_view name, std::string_view value) {
  if (open_) open_->record.attributes.emplace_back(name, value.substr(0, kMaxSpanText));
}

void Span::set_error(std::string_view message) {
  if (open_) open_->record.error = mask_credentials(message).substr(0, kMaxSpanText);
}

}  // namespace goakt
