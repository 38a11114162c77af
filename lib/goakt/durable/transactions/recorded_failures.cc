#include "goakt/actor/internal/lifecycle.h"
#include "goakt/actor/internal/runner.h"
#include "goakt/actor/internal/system.h"
#include "goakt/actor/message/trace_parent.h"
#include "goakt/base/host_port.h"
#include "goakt/durable/storage/durable_work.h"
#include "goakt/durable/storage/message_body.h"
#include "goakt/durable/transactions/durability.h"

#include <algorithm>
#include <utility>

// What a durable actor reports of its failures; see storage/failures/failure.h.

namespace goakt::internal {

void Durability::record_failure(storage::Failure failure, const Error& error,
                                const MessageContext* context) {
  const System& system = *cell_.system;
  failure.error = error.message();
  if (failure.error_type.empty())
    failure.error_type =
        error.code() == ErrorCode::user ? error.type_name() : std::string(error_name(error.code()));
  if (context != nullptr) failure.request_id = context->http_request_id.text();
  if (const auto trace = TraceParent::of(context)) failure.trace_id = trace->trace_id_text();
  failure.node = join_host_port(system.options.host, system.options.port);
  // The estimate of the database's clock lags by the latency of a response, which would put a
  // failure before the event that has led to it. The node's clock is better, unless it is wrong.
  WallTime at = system.clock.wall();
  if (activation_) {
    const WallTime earliest = database_time();
    at = std::clamp<WallTime>(at, earliest, earliest + std::chrono::seconds(1));
  }
  if (context != nullptr && context->caller.is_user()) {
    // Tells and activations are not refused for a debt, so their failures must be.
    if (budget_.is_exhausted(context->caller)) return;
    // The frames get their names later, on another thread.
    constexpr std::size_t kFrameSize = 256;
    const std::size_t stack =
        std::min(kFrameSize * error.stack().size(), storage::Failure::kMaxStack);
    failure.sanitize();
    budget_.charge_rows(context->caller, 1, storage::encode(failure).size() + stack);
  }
  client_->failures().record(id_, std::move(failure), error.stack(), at);
}

void Durability::on_failed_start(const Error& error) {
  // A stop has interrupted the start, or the grain leaves for a member that can read its state.
  if (error.is(ErrorCode::request_canceled) || cell_.has(kPassivating)) return;
  // An activation is on behalf of the first message that waits for it. The stash puts that back.
  CellExtension& extension = extension_of(cell_);
  Envelope* const first = extension.start->is_activation ? take_next(cell_) : nullptr;
  record_failure({}, error, first != nullptr ? first->context : nullptr);
  if (first == nullptr) return;
  extension.stash.push_back(first);
  return_stash(cell_);
}

// `settled` has the effects of settle().
void DueMessages::record_failed_attempt(const DueSource& source, const Message* handled,
                                        const Error& error, const storage::Transaction& settled) {
  using Kind = storage::Failure::Kind;
  const bool is_given_up =
      std::ranges::count(settled.effects, storage::Effect::Op::give_up, &storage::Effect::op) != 0;
  const auto of_row = [&](const storage::DueMessage& row) {
    const bool is_activity = row.key.kind == storage::RowKind::activity && !is_given_up;
    return storage::Failure{.kind = row.key.is_sent() ? Kind::message
                                    : is_activity     ? Kind::activity
                                                      : Kind::reminder,
                            .name = is_activity ? row.key.name : storage::label_of(row.key),
                            .attempt = row.attempts + 1};
  };
  // The position of a projection counts the attempts of its event.
  storage::Failure failure =
      std::visit(storage::Overloaded{
                     of_row, [&](const UnstoredOutcome& outcome) { return of_row(outcome.row); },
                     [](const FollowedEvent&) { return storage::Failure{.kind = Kind::message}; }},
                 source);
  if (is_given_up) failure.kind = Kind::dead_letter;
  ContextRef context;
  if (handled != nullptr) {
    failure.message_type = handled->type_name();
    context = ContextRef::share(handled->get()->context);
  } else if (auto body = storage::decode_message_body(std::get<storage::DueMessage>(source).body)) {
    failure.message_type = std::move(body->message.type);
    context = make_context(std::move(body->context), {.http_request_id = body->http_request_id});
  }
  grain_.host.record_failure(std::move(failure), error, context.get());
}

}  // namespace goakt::internal
