#include "goakt/server/api/calls.h"

#include "goakt/actor/message/exposure.h"
#include "goakt/actor/messages.h"
#include "goakt/base/limits.h"
#include "goakt/base/names.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/kinds.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/server/common/gateway/ask_problem.h"
#include "goakt/server/common/gateway/call.h"
#include "goakt/server/common/gateway/converter.h"
#include "goakt/server/common/gateway/streamed_reply.h"
#include "goakt/server/common/object_writer.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace goakt::api {

using server::MessageBody;
using server::problem;
using server::ProblemDetails;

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

  void resize(std::size_t bytes) {
    counters_.call_bytes -= std::exchange(bytes_, bytes);
    all_bytes_ = counters_.call_bytes += bytes;
  }

  bool fits(std::size_t max_calls) const {
    return all_calls_ <= max_calls && all_bytes_ <= Calls::kMaxBytes;
  }

 private:
  Counters& counters_;
  std::size_t bytes_;
  const std::size_t all_calls_;
  std::size_t all_bytes_;
};

ProblemDetails too_many_calls() {
  return ProblemDetails(Problem::rate_limited, "too many calls are in flight on this node")
      .with_hint("api.max-calls sets the limit");
}

void begin_span(Exchange& exchange, const ActorSystem& system) {
  const server::Request& request = exchange.request;
  exchange.span = Span::of_request(system, "POST", request.header(TraceParent::kHeader),
                                   request.header(TraceParent::kStateHeader));
  if (!exchange.span.is_recording()) return;
  exchange.span.rename("POST " + request.route->path);
  exchange.span.set("http.request.method", "POST");
  exchange.span.set("http.route", request.route->path);
  exchange.span.set("url.path", request.path);
}

server::OrProblem<Ref> receiver_of(const server::Request& request) {
  const std::string_view kind = request.param("kind");
  const std::string_view name = request.param("name");
  Ref to = kind.empty() ? Ref(name) : Ref(GrainId(kind, name));
  const Status valid =
      to.grain() != nullptr ? to.grain()->validate() : names::check_user_actor(name);
  if (!valid) return server::disclosed_problem(valid.error());
  return to;
}

server::Response json_reply(std::string json, std::string_view type, MessageBody::Format format) {
  if (format == MessageBody::Format::wrapped_json) json = server::wrapped_json(type, json);
  server::Response response;
  response.body = std::move(json += '\n');
  return response;
}

// Server-sent events are text, so the bytes of protobuf are in base64.
server::ElementFormat element_format(MessageBody::Format of_request) {
  using Shape = server::ElementFormat::Shape;
  const Shape shape = of_request == MessageBody::Format::protobuf    ? Shape::raw
                      : of_request == MessageBody::Format::bare_json ? Shape::bare
                                                                     : Shape::wrapped;
  return {.shape = shape, .style = {schema::Defaults::printed}, .always_events = true};
}

// A response has the format of its request.
void respond_with(const Message& reply, const MessageBody& asked, Exchange& exchange,
                  const operations::LocalNode& node) {
  const std::string_view type = reply.type_name();
  const auto refuse = [&] {
    exchange.respond(problem(Problem::actor_error, "the message was handled, but its reply " +
                                                       std::string(type) +
                                                       " is not a valid protobuf message"));
  };
  if (server::has_stream(reply))
    return exchange.respond(server::respond_with_stream(
        reply, exchange.request, exchange.counters().streams, element_format(asked.format),
        server::Converter(node, asked.types), node.system()));
  if (!server::is_protobuf(reply)) return refuse();
  if (asked.format == MessageBody::Format::protobuf) {
    auto bytes = reply.serialize();
    if (!bytes) return refuse();
    server::Response response;
    response.content_type.assign(server::kProtobufType).append("; type=").append(type);
    response.body = *std::move(bytes);
    return exchange.respond(std::move(response));
  }
  const server::Converter converter(node, asked.types);
  const server::JsonStyle style{schema::Defaults::printed};
  if (auto json = converter.print_here(reply, style))
    return exchange.respond(json_reply(*std::move(json), type, asked.format));
  converter.print_elsewhere(
      reply, style,
      [waiting = std::make_shared<Exchange>(std::move(exchange)), name = std::string(type),
       format = asked.format](server::OrProblem<std::string> json) {
        if (json) return waiting->respond(json_reply(*std::move(json), name, format));
        // Any other status would promise that the message has not been applied.
        waiting->respond(problem(Problem::node_timeout,
                                 "the message was handled, but " + json.error().detail()));
      });
}

}  // namespace

// A request until its response.
struct Calls::Call final : server::MessageCall {
  Call(Exchange&& of_call, const operations::LocalNode& here)
      : node(here),
        exchange(std::move(of_call)),
        in_flight(std::in_place, exchange.counters(), exchange.request.body.size()) {}

  void finish(server::OrProblem<Message> reply) override {
    in_flight.reset();  // First, because the client's next call may need the place.
    exchange.is_replayed = is_replayed;
    if (!reply) return exchange.respond(problem(std::move(reply).error()));
    if (!wants_reply) server::discard_stream(*reply, node.system());
    if (!wants_reply || reply->is<Ack>()) return exchange.respond(server::no_content());
    respond_with(*reply, body, exchange, node);
  }

  // Applies `exposes` and `authorize`, as far as check_access() has not done so.
  Status check(const Kind* kind) const {
    const server::Request& request = exchange.request;
    if (to.grain() == nullptr || kind == nullptr)
      GOAKT_CHECK(goakt::internal::check_caller(exposure_of(kind), request.identity,
                                                request.param("name")));
    // This node lacks the class, so the receiver applies `exposes`. The check above has refused
    // end users.
    if (kind == nullptr) return {};
    return goakt::internal::check_exposed(kind->exposure, body.type);
  }

  // Returns true if a newer version may have the kind or the handler that this node lacks.
  bool may_be_new(const Kind* kind) const {
    return kind == nullptr ? to.grain() != nullptr : !schema::check_handled(body.type, kind);
  }

  const operations::LocalNode& node;
  Exchange exchange;
  std::optional<InFlight> in_flight;
  const bool wants_reply = !exchange.request.route->path.ends_with("/messages");
};

Calls::Calls(const operations::LocalNode& node, const schema::CurrentTypes& types,
             const config::Settings& settings)
    : node_(node),
      types_(types),
      runtime_(node.system()),
      max_calls_(static_cast<std::size_t>(settings.get(config::kApiMaxCalls))),
      max_body_(static_cast<std::size_t>(settings.get(config::kApiMaxBody))),
      max_user_body_(
          std::min(max_body_, static_cast<std::size_t>(settings.get(config::kApiJwtMaxBody)))),
      remote_kinds_(std::make_shared<server::KindCache>(node)) {}

std::size_t Calls::max_body_of(const server::Request& request) const {
  return request.identity.is_user() ? max_user_body_ : max_body_;
}

template <class Step>
void Calls::continue_parsing(std::unique_ptr<Call> call, Step step) {
  if (call->exchange.request.body.size() <= kMaxSmallBody) return step(std::move(call));
  large_bodies_.post([this, call = std::move(call), step]() mutable {
    if (!at_limit(Limit::api_large_bodies, runtime_.clock().now() >= call->deadline))
      return step(std::move(call));
    call->finish(
        problem(Problem::rate_limited,
                "the call timed out while it waited for other requests with large bodies"));
  });
}

void Calls::start(Exchange&& exchange) {
  begin_span(exchange, node_.system());
  auto call = std::make_unique<Call>(std::move(exchange), node_);
  if (at_limit(Limit::api_calls, !call->in_flight->fits(max_calls_)))
    return call->finish(problem(too_many_calls()));
  const server::Request& request = call->exchange.request;
  auto to = receiver_of(request);
  if (!to) return call->finish(problem(std::move(to).error()));
  const auto timeout =
      server::header_milliseconds(request, "request-timeout", 0, 1, kMaxTimeout.count());
  if (!timeout) return call->finish(problem(timeout.error()));
  auto key = server::CallKey::of(request);
  if (!key) return call->finish(problem(std::move(key).error()));
  if (const auto age = server::max_age_of(request); !age) return call->finish(problem(age.error()));
  call->to = *std::move(to);
  call->key = *std::move(key);
  call->deadline = runtime_.clock().now() +
                   (*timeout != 0 ? Duration(std::chrono::milliseconds(*timeout))
                                  : std::min<Duration>(node_.ask_timeout(), kMaxTimeout));
  continue_parsing(std::move(call), std::bind_front(&Calls::read_body, this));
}

void Calls::read_body(std::unique_ptr<Call> call) {
  const std::size_t max_parsed =
      std::min(kMaxExpansion * max_body_of(call->exchange.request), kMaxBytes);
  auto body = MessageBody::of_caller(call->exchange.request, types_.get(), max_parsed);
  if (!body) return call->finish(problem(std::move(body).error()));
  call->body = *std::move(body);
  call->body.context = call->exchange.span.context();
  auto kind = server::local_kind_of(call->to, node_);
  // A cached kind must not admit an end user: the name may have passed to an actor of GoAkt (Go),
  // which does not check the call again.
  if (!kind && !call->exchange.request.identity.is_user()) {
    kind = remote_kinds_->find(*call->to.name(), call->body.type);
    if (kind && !call->check(*kind)) kind.reset();  // The name may belong to another actor by now.
  }
  if (!kind) return send_after_lookup(std::move(call));
  send(std::move(call), *kind);
}

// The first of the result and the deadline takes the call. Both do so on the connection's loop,
// because the threads of the cluster must not parse messages.
void Calls::send_after_lookup(std::unique_ptr<Call> call) {
  const std::string name = *call->to.name();
  const TimePoint deadline = call->deadline;
  const net::Loop loop = call->exchange.responder().loop();
  const auto waiting = std::make_shared<std::unique_ptr<Call>>(std::move(call));
  const auto resume = std::make_shared<std::function<void(Result<server::FoundActor>)>>(
      [this, waiting, loop](Result<server::FoundActor> found) {
        loop.post([this, waiting, found = std::move(found)] {
          if (*waiting) send_to_found(std::move(*waiting), found);
        });
      });
  // The timer cannot be cancelled, so it must not keep the connection.
  runtime_.tasks().at(deadline, [weak = std::weak_ptr(resume)] {
    if (const auto pending = weak.lock()) (*pending)(fail(ErrorCode::request_timeout));
  });
  remote_kinds_->read(name,
                      [resume](Result<server::FoundActor> found) { (*resume)(std::move(found)); });
}

void Calls::send_to_found(std::unique_ptr<Call> call, const Result<server::FoundActor>& found) {
  if (!found)
    return call->finish(
        problem(Problem::cluster_unavailable, "looking up the actor: " + found.error().message()));
  // The call of an end user goes only to the actor whose kind admits it.
  if (found->handle && call->exchange.request.identity.is_user()) {
    if (!found->kind)
      return call->finish(problem(Problem::cluster_unavailable,
                                  "the node of the actor has not reported the actor's kind"));
    call->to = Ref(found->handle);
  }
  send_with_kind(std::move(call), found->kind.value_or(nullptr));
}

void Calls::send_with_kind(std::unique_ptr<Call> call, const Kind* kind) {
  continue_parsing(std::move(call),
                   [this, kind](std::unique_ptr<Call> ready) { send(std::move(ready), kind); });
}

void Calls::send(std::unique_ptr<Call> call, const Kind* kind) {
  // A member that has converted the body has also checked the call.
  const bool is_converted = call->body.converted.has_value();
  if (const Status allowed = is_converted ? Status() : call->check(kind); !allowed) {
    if (call->may_be_new(kind) &&
        server::Converter(node_, call->body.types).can_parse_elsewhere(call->body))
      return send_after_conversion(std::move(call), kind);
    return call->finish(problem(server::problem_of_ask(allowed.error()).disclosed()));
  }
  // Only the id of a grain determines its kind, and only if this node has that kind.
  call->is_access_unchecked = kind == nullptr || call->to.grain() == nullptr || is_converted;
  auto prepared = call->prepare(kind, node_.system());
  if (!prepared &&
      server::Converter(node_, call->body.types).may_parse_elsewhere(call->body, prepared.error()))
    return send_after_conversion(std::move(call), kind);
  if (!prepared) return call->finish(problem(std::move(prepared).error()));
  std::string().swap(call->exchange.request.body);
  call->in_flight->resize(call->body.parsed_size);
  if (at_limit(Limit::api_calls, !call->in_flight->fits(max_calls_)))
    return call->finish(problem(too_many_calls()));
  // A call without a reply also lasts until its message is handled, so callers cannot outrun it.
  Call::send(std::move(call), node_.system());
}

// It continues on the connection's loop, because the loops of remoting must not parse messages.
void Calls::send_after_conversion(std::unique_ptr<Call> call, const Kind* kind) {
  const Call& unparsed = *call;
  const auto waiting = std::make_shared<std::unique_ptr<Call>>(std::move(call));
  const auto resume = [this, waiting, kind](server::OrProblem<MessageBody::Converted> converted) {
    if (!converted) return (*waiting)->finish(problem(std::move(converted).error()));
    (*waiting)->body.converted = *std::move(converted);
    send_with_kind(std::move(*waiting), kind);
  };
  server::Converter(node_, unparsed.body.types)
      .parse_elsewhere(
          unparsed.body, unparsed.kind_name(kind), unparsed.deadline - runtime_.clock().now(),
          [resume, loop = unparsed.exchange.responder().loop()](
              server::OrProblem<MessageBody::Converted> converted) {
            loop.post(
                [resume, result = std::move(converted)]() mutable { resume(std::move(result)); });
          },
          server::Applicant{unparsed.key.owner,
                            std::string(unparsed.exchange.request.param("name"))});
}

}  // namespace goakt::api
