#include "goakt/api/calls.h"

#include "goakt/actor/cluster/directory.h"
#include "goakt/actor/messages.h"
#include "goakt/admin/resources/query_values.h"
#include "goakt/api/body.h"
#include "goakt/base/limits.h"
#include "goakt/base/names.h"
#include "goakt/message/context.h"
#include "goakt/node/node.h"
#include "goakt/problem/ask_outcome.h"
#include "goakt/rest/gateway/ask_problem.h"
#include "goakt/rest/router.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <utility>

namespace goakt::api {

using rest::problem;
using rest::ProblemDetails;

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

// What the headers of a call ask for.
struct CallHeaders {
  std::optional<std::chrono::milliseconds> timeout;
  std::string key;  // for idempotency; empty if there is none
  std::chrono::milliseconds age = {};
};

OrProblem<CallHeaders> read_headers(const httpd::Request& request) {
  const auto timeout = milliseconds_of(request, "request-timeout", 1, Calls::kMaxTimeout.count());
  if (!timeout) return problem(timeout.error());
  const auto age = milliseconds_of(request, "idempotency-age", 0, UINT32_MAX);
  if (!age) return problem(age.error());
  const std::string_view key = request.header("idempotency-key");
  // It is probably a variable that was not set, and the caller relies on it.
  if (key.empty() && request.count("idempotency-key") != 0)
    return problem(Problem::invalid_argument, "the Idempotency-Key is empty");
  if (const Status allowed = check_idempotency_key(key); !allowed) return problem(allowed.error());
  return CallHeaders{*timeout, std::string(key), age->value_or(std::chrono::milliseconds())};
}

}  // namespace

// A request until its response. Once its message has been sent, the ask owns it.
struct Calls::Call final : RemoteAskHandler {
  Call(Exchange of_call, Target to, std::shared_ptr<const schema::MessageTypes> known)
      : exchange(std::move(of_call)),
        in_flight(std::in_place, exchange.counters(), exchange.request.body.size()),
        target(std::move(to)),
        types(std::move(known)) {}

  OrProblem<Body> parse_for(const Kind* receiver) const {
    return read_body(exchange.request, target.type, receiver, *types);
  }

  void on_started(std::uint64_t) override {}

  void on_reply(Result<Message> reply) override {
    const std::unique_ptr<Call> self(this);
    finish(response_to(reply));
  }

  OrProblem<httpd::Response> response_to(const Result<Message>& reply) const {
    if (!reply && !is_success_without_reply(reply.error()))
      return problem(rest::problem_of_ask(reply.error()));
    if (!reply || !target.wants_reply || reply->is<Ack>()) return httpd::Response{.status = 204};
    return write_reply(*reply, format, *types);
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
  const Target target;
  const std::shared_ptr<const schema::MessageTypes> types;
  CallHeaders headers;
  TimePoint deadline;
  Format format = Format::wrapped_json;
};

Calls::Calls(node::Node& node, std::size_t max_calls)
    : node_(node),
      runtime_(node.system()),
      max_calls_(max_calls),
      remote_kinds_(std::make_shared<RemoteKinds>(node)) {}

template <class Step>
void Calls::continue_parsing(std::unique_ptr<Call> call, Step step) {
  if (call->exchange.request.body.size() <= kMaxSmallBody) return step(std::move(call));
  large_bodies_.post([this, call = std::move(call), step]() mutable {
    if (!at_limit(Limit::api_large_bodies, runtime_.clock().now() >= call->deadline))
      return step(std::move(call));
    call->finish(
        problem(Problem::rate_limited, "the call has waited too long behind other large bodies"));
  });
}

void Calls::start(Exchange exchange, Target target) {
  begin_span(exchange, node_.system());
  auto call = std::make_unique<Call>(std::move(exchange), std::move(target), node_.types());
  if (at_limit(Limit::api_calls, !call->in_flight->fits(max_calls_)))
    return call->finish(
        problem(ProblemDetails(Problem::rate_limited, "too many calls are in flight on this node")
                    .with_hint("api.max-calls sets the limit")));
  const Target& to = call->target;
  const Status valid = to.grain ? to.grain->validate() : names::check_user_actor(to.actor);
  if (!valid) return call->finish(problem(valid.error()));
  auto headers = read_headers(call->exchange.request);
  if (!headers) return call->finish(problem(std::move(headers).error()));
  call->headers = *std::move(headers);
  call->deadline = runtime_.clock().now() +
                   (call->headers.timeout ? Duration(*call->headers.timeout)
                                          : std::min<Duration>(node_.ask_timeout(), kMaxTimeout));
  continue_parsing(std::move(call), std::bind_front(&Calls::send_if_kind_is_known, this));
}

void Calls::send_if_kind_is_known(std::unique_ptr<Call> call) {
  const Target& to = call->target;
  const bool is_remote = is_on_another_node(to);
  const auto kind = is_remote ? remote_kinds_->cached(to.actor) : local_kind_of(to);
  if (!kind) return send_after_lookup(std::move(call));
  auto body = call->parse_for(*kind);
  // A cached kind refuses no message, because the name may belong to another actor by now.
  if (is_remote && !body && body.error().code() == Problem::unhandled_message)
    return send_after_lookup(std::move(call));
  send(std::move(call), *kind, std::move(body));
}

bool Calls::is_on_another_node(const Target& target) const {
  return !target.grain && node_.store() != nullptr && !runtime_.find({}, target.actor);
}

// The first of the result and the deadline takes the call. Both do so on the connection's loop,
// because the threads of the cluster must not parse messages.
void Calls::send_after_lookup(std::unique_ptr<Call> call) {
  const std::string name = call->target.actor;
  const TimePoint deadline = call->deadline;
  auto post = call->exchange.responder().executor();
  const auto waiting = std::make_shared<std::unique_ptr<Call>>(std::move(call));
  const auto resume = std::make_shared<std::function<void(Result<const Kind*>)>>(
      [this, waiting, post = std::move(post)](Result<const Kind*> kind) {
        post([this, waiting, kind = std::move(kind)] {
          if (*waiting) send_with_kind(std::move(*waiting), kind);
        });
      });
  // The timer cannot be cancelled, so it must not keep the connection.
  runtime_.at(deadline, [weak = std::weak_ptr(resume)] {
    if (const auto pending = weak.lock()) (*pending)(fail(ErrorCode::request_timeout));
  });
  remote_kinds_->read(name, [resume](Result<const Kind*> kind) { (*resume)(std::move(kind)); });
}

void Calls::send_with_kind(std::unique_ptr<Call> call, const Result<const Kind*>& kind) {
  if (!kind)
    return call->finish(problem(Problem::cluster_unavailable,
                                "the actor registry does not respond: " + kind.error().message()));
  continue_parsing(std::move(call), [this, kind = *kind](std::unique_ptr<Call> ready) {
    auto body = ready->parse_for(kind);
    send(std::move(ready), kind, std::move(body));
  });
}

void Calls::send(std::unique_ptr<Call> call, const Kind* kind, OrProblem<Body> body) const {
  const CallHeaders& headers = call->headers;
  const bool is_key_kept = !headers.key.empty() && call->target.grain;
  if (headers.age > (is_key_kept ? key_retention(kind) : Duration::zero()))
    return call->finish(
        problem(ProblemDetails(Problem::idempotency_mismatch,
                               "the receiver would not recognize a repetition of this age, so "
                               "the message could be applied twice")
                    .with_hint("only durable grains keep keys, for state.key-retention")));
  if (!body) return call->finish(problem(std::move(body).error()));
  std::string().swap(call->exchange.request.body);
  call->format = body->format;
  Message message = std::move(body->message);
  if (!headers.key.empty()) message = std::move(message).with_idempotency_key(headers.key);
  if (const ContextRef& trace = call->exchange.span.context())
    message = std::move(message).with_context(trace);

  // A call without a reply is an ask as well, which ends after the handler and its commit.
  const TimePoint deadline = call->deadline;
  // The ID is copied, because the reply may destroy the call before ask() returns.
  if (const std::optional<GrainId> grain = call->target.grain)
    return runtime_.ask(*grain, std::move(message), {}, deadline, *call.release());
  const auto actor = find_actor(call->target.actor);
  if (!actor) return call->finish(problem(actor.error()));
  runtime_.ask(*actor, std::move(message), {}, deadline, *call.release());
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

const Kind* Calls::local_kind_of(const Target& target) const {
  if (target.grain) {
    const Kind* const kind = node_.kinds().find(target.grain->kind());
    return kind != nullptr && kind->grain ? kind : nullptr;
  }
  const Pid actor = runtime_.find({}, target.actor);
  return actor ? node_.kinds().find(actor.kind()) : nullptr;
}

Duration Calls::key_retention(const Kind* kind) const {
  if (kind != nullptr && !kind->durable) return Duration::zero();
  if (kind != nullptr && kind->durable->key_retention.count() > 0)
    return kind->durable->key_retention;
  return runtime_.options().state.key_retention;
}

}  // namespace goakt::api
