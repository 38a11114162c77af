#include "goakt/api/calls.h"

#include "goakt/actor/directory.h"
#include "goakt/actor/messages.h"
#include "goakt/admin/api/query_values.h"
#include "goakt/admin/ask_problem.h"
#include "goakt/admin/router.h"
#include "goakt/api/body.h"
#include "goakt/base/names.h"
#include "goakt/message/idempotency_key.h"
#include "goakt/node/node.h"
#include "goakt/problem/ask_outcome.h"

#include <algorithm>
#include <cstdint>
#include <memory>
#include <utility>

namespace goakt::api {

using admin::problem;
using admin::ProblemDetails;

namespace {

// A call's share of the limits, for as long as this object exists.
class InFlight {
 public:
  InFlight(Counters& counters, std::size_t bytes)
      : counters_(counters),
        bytes_(bytes),
        all_calls_(++counters.calls),
        all_bytes_(counters.call_bytes += bytes) {}

  InFlight(const InFlight&) = delete;
  InFlight& operator=(const InFlight&) = delete;

  ~InFlight() {
    --counters_.calls;
    counters_.call_bytes -= bytes_;
  }

  bool fits(std::size_t max_calls) const {
    return all_calls_ <= max_calls && all_bytes_ <= Calls::kMaxBytes;
  }

 private:
  Counters& counters_;
  const std::size_t bytes_;
  const std::size_t all_calls_;
  const std::size_t all_bytes_;
};

// Responds with the result of an ask, which owns it.
struct PendingCall final : RemoteAskHandler {
  explicit PendingCall(Exchange of_call)
      : exchange(std::move(of_call)),
        in_flight(std::in_place, exchange.counters(), exchange.request.body.size()) {}

  void on_started(std::uint64_t) override {}

  void on_reply(Result<Message> reply) override {
    const std::unique_ptr<PendingCall> self(this);
    finish(response_to(reply));
  }

  OrProblem<httpd::Response> response_to(const Result<Message>& reply) const {
    if (!reply && !is_success_without_reply(reply.error()))
      return problem(admin::problem_of_ask(reply.error()));
    if (!reply || !reply_format || reply->is<Ack>()) return httpd::Response{.status = 204};
    return write_reply(*reply, *reply_format, *types);
  }

  void finish(OrProblem<httpd::Response> response) {
    in_flight.reset();  // First, because the client's next call may need the place.
    if (response)
      exchange.respond(*std::move(response));
    else
      exchange.fail(response.error());
  }

  Exchange exchange;
  std::optional<InFlight> in_flight;
  std::optional<Format> reply_format;  // empty if the caller does not want the reply
  std::shared_ptr<const node::MessageTypes> types;
};

void begin_span(Exchange& exchange, const ActorSystem& system) {
  const httpd::Request& request = exchange.request;
  exchange.span = Span::of_request(system, "POST", request.header(TraceParent::kHeader),
                                   request.header(TraceParent::kStateHeader));
  if (!exchange.span.is_recording()) return;
  exchange.span.rename("POST " + std::string(exchange.route));
  exchange.span.set("http.request.method", "POST");
  exchange.span.set("http.route", exchange.route);
  exchange.span.set("url.path", request.path());
}

// Returns the value of a header that is a number of milliseconds, or nothing if it is absent.
OrProblem<std::optional<std::chrono::milliseconds>> milliseconds_of(const httpd::Request& request,
                                                                    std::string_view header,
                                                                    std::int64_t min,
                                                                    std::int64_t max) {
  const std::string_view text = request.header(header);
  if (text.empty()) return std::nullopt;
  const auto number = admin::parse_integer(text);
  if (number && *number >= min && *number <= max) return std::chrono::milliseconds(*number);
  return problem(Problem::invalid_argument, "the header " + std::string(header) + " must be from " +
                                                std::to_string(min) + " to " + std::to_string(max) +
                                                " milliseconds");
}

}  // namespace

struct Calls::Ask {
  Pid actor;  // empty for a grain
  Body body;
  Duration timeout;
  std::shared_ptr<const node::MessageTypes> types;
};

Calls::Calls(node::Node& node, std::size_t max_calls)
    : node_(node), runtime_(node.system()), max_calls_(max_calls) {}

void Calls::start(Exchange exchange, const Target& target) const {
  begin_span(exchange, node_.system());
  auto call = std::make_unique<PendingCall>(std::move(exchange));
  if (!call->in_flight->fits(max_calls_))
    return call->finish(
        problem(ProblemDetails(Problem::rate_limited, "too many calls are in flight on this node")
                    .with_hint("api.max-calls sets the limit")));
  auto ask = prepare(call->exchange.request, target);
  if (!ask) return call->finish(problem(std::move(ask).error()));
  std::string().swap(call->exchange.request.body);
  if (target.wants_reply) call->reply_format = ask->body.format;
  call->types = std::move(ask->types);
  if (const ContextRef& trace = call->exchange.span.context())
    ask->body.message = std::move(ask->body.message).with_context(trace);
  // A call without a reply is an ask as well, which ends after the handler and its commit.
  const TimePoint limit = runtime_.clock().now() + ask->timeout;
  if (target.grain)
    runtime_.ask(*target.grain, std::move(ask->body.message), {}, limit, *call.release());
  else
    runtime_.ask(ask->actor, std::move(ask->body.message), {}, limit, *call.release());
}

OrProblem<Calls::Ask> Calls::prepare(const httpd::Request& request, const Target& target) const {
  const Status valid =
      target.grain ? target.grain->validate() : names::check_user_actor(target.actor);
  if (!valid) return problem(valid.error());

  const auto timeout = milliseconds_of(request, "request-timeout", 1, kMaxTimeout.count());
  if (!timeout) return problem(timeout.error());
  const auto age = milliseconds_of(request, "idempotency-age", 0, UINT32_MAX);
  if (!age) return problem(age.error());
  const std::string_view key = request.header("idempotency-key");
  // It is probably a variable that was not set, and the caller relies on it.
  if (key.empty() && request.count("idempotency-key") != 0)
    return problem(Problem::invalid_argument, "the Idempotency-Key is empty");
  if (const Status allowed = check_idempotency_key(key); !allowed) return problem(allowed.error());
  if (*age && **age > (key.empty() ? Duration::zero() : key_retention(target)))
    return problem(ProblemDetails(Problem::idempotency_mismatch,
                                  "the receiver would not recognize a repetition of this age, so "
                                  "the message could be applied twice")
                       .with_hint("only durable actors keep keys, for state.key-retention"));

  auto types = node_.types();
  auto body = read_body(request, target.type, kind_of(target), *types);
  if (!body) return problem(std::move(body).error());
  if (!key.empty()) body->message = std::move(body->message).with_idempotency_key(std::string(key));
  const auto actor = target.grain ? OrProblem<Pid>(Pid()) : find_actor(target.actor);
  if (!actor) return problem(actor.error());
  const Duration time = *timeout ? **timeout : std::min<Duration>(node_.ask_timeout(), kMaxTimeout);
  return Ask{*actor, *std::move(body), time, std::move(types)};
}

OrProblem<Pid> Calls::find_actor(const std::string& name) const {
  if (const auto& directory = runtime_.ports().directory) {
    const auto handle = directory->handle_of(name);
    if (!handle) return problem(Problem::cluster_unavailable, handle.error().message());
    return *handle;
  }
  if (const Pid actor = runtime_.find({}, name)) return actor;
  return problem(Problem::actor_not_found, "there is no actor " + name);
}

// Returns null for a named actor on another node, because only that node knows its kind.
const Kind* Calls::kind_of(const Target& target) const {
  if (target.grain) {
    const Kind* const kind = node_.kinds().find(target.grain->kind());
    return kind != nullptr && kind->grain ? kind : nullptr;
  }
  const Pid actor = runtime_.find({}, target.actor);
  return actor ? node_.kinds().find(actor.kind()) : nullptr;
}

// The kind of a named actor is known only to its node.
Duration Calls::key_retention(const Target& target) const {
  const Kind* const kind = target.grain ? node_.kinds().find(target.grain->kind()) : nullptr;
  if (kind != nullptr && !kind->durable) return Duration::zero();
  if (kind != nullptr && kind->durable->key_retention.count() > 0)
    return kind->durable->key_retention;
  return runtime_.options().state.key_retention;
}

}  // namespace goakt::api
