#include "goakt/server/api/calls.h"

#include "goakt/actor/message/exposure.h"
#include "goakt/actor/messages.h"
#include "goakt/base/limits.h"
#include "goakt/base/mutex.h"
#include "goakt/base/names.h"
#include "goakt/base/text.h"
#include "goakt/cluster/datacenter/datacenters.h"
#include "goakt/cluster/datacenter/selection.h"
#include "goakt/config/node_keys.h"
#include "goakt/config/settings.h"
#include "goakt/node/datacenter_role.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/kinds.h"
#include "goakt/plugin/schema/message_json.h"
#include "goakt/plugin/webhook/webhook.h"
#include "goakt/server/api/guard.h"
#include "goakt/server/common/gateway/ask_problem.h"
#include "goakt/server/common/gateway/call.h"
#include "goakt/server/common/gateway/converter.h"
#include "goakt/server/common/gateway/grain_address.h"
#include "goakt/server/common/gateway/streamed_reply.h"
#include "goakt/server/common/object_writer.h"
#include "goakt/server/common/query.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>

namespace goakt::api {

using server::MessageBody;

namespace {

// The places of a wait, which its reply and the departure of its client race to release.
struct WaitPlaces {
  Mutex mutex;
  Quota::Share of_call GOAKT_GUARDED_BY(mutex);
  Quota::Share of_request GOAKT_GUARDED_BY(mutex);
};

ProblemDetails too_many_waits() {
  return ProblemDetails(Problem::rate_limited,
                        "too many calls wait for deferred replies on this node")
      .with_hint("api.max-calls sets the limit");
}

ProblemDetails too_many_calls() {
  return ProblemDetails(Problem::rate_limited, "too many calls are in flight on this node")
      .with_hint("api.max-calls sets the limit");
}

ProblemDetails too_many_large_bodies() {
  return {Problem::rate_limited,
          "the call timed out while it waited for other requests with large bodies"};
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

// Returns the name that the receiver has within its datacenter, which is what `authorize` gets.
std::string_view own_name_of_receiver(const server::Request& request) {
  const std::string_view name = request.param("name");
  return request.param("kind").empty() ? datacenter::split_name(name).actor : name;
}

OrProblem<Ref> receiver_of(const server::Request& request, const operations::LocalNode& node) {
  if (!request.param("kind").empty()) {
    GrainId grain = server::addressed_grain(request);
    if (const Status valid = grain.validate(); !valid) return disclosed_problem(valid.error());
    return Ref(std::move(grain));
  }
  const std::string_view name = request.param("name");
  const auto [actor, place] = datacenter::split_name(name);
  const bool names_datacenter = node.datacenters() != nullptr && !place.empty();
  if (const Status valid = names::check_user_actor(names_datacenter ? actor : name); !valid)
    return disclosed_problem(valid.error());
  const auto is_allowed = [](char c) { return is_letter_or_digit(c) || c == '-' || c == '_'; };
  if (names_datacenter && !std::ranges::all_of(place, is_allowed))
    return problem(Problem::invalid_argument,
                   "the datacenter after the name must have letters, digits, '-' and '_' only");
  return Ref(name);
}

// The runtime searches all datacenters for a bare name, but a caller must not reach an actor
// elsewhere only because the one that it meant has stopped. The actors of an evacuated datacenter
// have moved, so there the search is wanted.
void keep_within_cluster(Ref& to, const operations::LocalNode& node) {
  const std::string* const name = to.name();
  if (name == nullptr || node.datacenters() == nullptr || name->find('@') != std::string::npos ||
      LocalActors(node.system()).find({}, *name))
    return;
  const node::DatacenterRole* const role = node.datacenter_role();
  if (role == nullptr || role->router()->routing().successor.empty())
    to = Ref(*name + "@" + node.datacenters()->self().name);
}

bool leaves_datacenter(const GrainId& grain, const operations::LocalNode& node) {
  const node::DatacenterRole* const role = node.datacenter_role();
  return role != nullptr && !role->router()->is_local(grain);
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
  return {.shape = shape, .always_events = true};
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
  if (auto json = converter.print_here(reply, {}))
    return exchange.respond(json_reply(*std::move(json), type, asked.format));
  converter.print_elsewhere(
      reply, {},
      [waiting = std::make_shared<Exchange>(std::move(exchange)), name = std::string(type),
       format = asked.format](OrProblem<std::string> json) {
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
      : node(here), exchange(std::move(of_call)) {
    wants_reply = !exchange.request.route->path.ends_with("/messages");
  }

  void finish(OrProblem<Message> reply) override {
    place.reset();  // First, because the client's next call may need it.
    if (wait) {
      MutexLock lock(wait->mutex);
      wait->of_call.reset();
      exchange.request.place = std::move(wait->of_request);
    }
    exchange.is_replayed = is_replayed;
    if (!reply) return exchange.respond(problem(std::move(reply).error()));
    if (!wants_reply) server::discard_stream(*reply, node.system());
    if (!wants_reply || reply->is<Ack>()) return exchange.respond(server::no_content());
    if (server::has_stream(*reply))
      keep_authorizing(exchange.request, checked_kind, own_name_of_receiver(exchange.request));
    respond_with(*reply, body, exchange, node);
  }

  // Applies `exposes` and `authorize`, as far as check_access() has not done so.
  Status check(const Kind* kind) const {
    const server::Request& request = exchange.request;
    if (to.grain() == nullptr || kind == nullptr)
      GOAKT_CHECK(goakt::internal::check_caller(exposure_of(kind), request.identity,
                                                own_name_of_receiver(request)));
    // This node lacks the class, so the receiver applies `exposes`. The check above has refused
    // end users.
    if (kind == nullptr) return {};
    return goakt::internal::check_exposed(kind->exposure, body.type);
  }

  // Returns true if a newer version may have the kind or the handler that this node lacks.
  bool may_be_new(const Kind* kind) const {
    return kind == nullptr ? to.grain() != nullptr : !schema::check_handled(body.type, kind);
  }

  void refuse(const ProblemDetails& why) { finish(problem(why)); }

  // Exchanges the call's place for one in that quota. Returns false if there is none.
  bool enter(server::CallerQuota& quota, std::size_t bytes) {
    place.reset();
    place = quota.take(server::Claimant::of(exchange.request), bytes);
    return place != nullptr;
  }

  bool has_large_body() const { return exchange.request.body.size() > kMaxSmallBody; }

  // Returns the kind of the receiver that a lookup has found, or null if it is unknown.
  OrProblem<const Kind*> accept(const Result<server::FoundActor>& found) {
    if (!found && found.error().is(ErrorCode::datacenter_record_not_found))
      return disclosed_problem(found.error());
    if (!found)
      return problem(Problem::cluster_unavailable,
                     "looking up the actor: " + found.error().message());
    // The call of an end user goes only to the actor whose kind admits it.
    if (found->handle && exchange.request.identity.is_user()) {
      if (!found->kind)
        return problem(Problem::cluster_unavailable,
                       "the node of the actor has not reported the actor's kind");
      to = Ref(found->handle);
    }
    return found->kind.value_or(nullptr);
  }

  // Checks the call and parses its message. Returns false if a newer member has to convert it
  // first.
  OrProblem<bool> prepare_here(const Kind* kind) {
    // A member that has converted the body has also checked the call.
    const bool is_converted = body.converted.has_value();
    if (const Status allowed = is_converted ? Status() : check(kind); !allowed) {
      if (may_be_new(kind) && server::Converter(node, body.types).can_parse_elsewhere(body))
        return false;
      return problem(server::problem_of_ask(allowed.error()).disclosed());
    }
    checked_kind = is_converted ? nullptr : kind;
    // Only the id of a grain determines its kind, and only if this node has that kind. Another
    // datacenter may have other rules for it.
    is_access_unchecked = kind == nullptr || to.grain() == nullptr ||
                          leaves_datacenter(*to.grain(), node) || is_converted;
    auto prepared = prepare(kind, node.system());
    if (prepared) return true;
    if (server::Converter(node, body.types).may_parse_elsewhere(body, prepared.error()))
      return false;
    return problem(std::move(prepared).error());
  }

  const operations::LocalNode& node;
  Exchange exchange;
  Quota::Share place;
  std::shared_ptr<WaitPlaces> wait;    // has the places after begin_wait()
  const Kind* checked_kind = nullptr;  // whose `authorize` has admitted the caller on this node
};

Calls::Calls(const operations::LocalNode& node, const schema::CurrentTypes& types,
             const config::Settings& settings)
    : node_(node),
      types_(types),
      runtime_(node.system()),
      quota_bytes_(server::quota_bytes(node)),
      calls_(Limit::api_calls, static_cast<std::size_t>(settings.get(config::kApiMaxCalls)),
             quota_bytes_),
      waits_(Limit::api_waits, calls_.capacity(), quota_bytes_),
      abandoned_(std::make_shared<server::CallerQuota>(Limit::abandoned_waits,
                                                       4 * calls_.capacity(), quota_bytes_)),
      max_body_(static_cast<std::size_t>(settings.get(config::kApiMaxBody))),
      max_user_body_(
          std::min(max_body_, static_cast<std::size_t>(settings.get(config::kApiJwtMaxBody)))),
      remote_kinds_(std::make_shared<server::KindCache>(node)) {}

std::size_t Calls::max_body_of(const server::Request& request) const {
  return request.identity.is_user() ? max_user_body_ : max_body_;
}

void Calls::start(Exchange&& exchange) {
  begin_span(exchange, node_.system());
  auto call = std::make_unique<Call>(std::move(exchange), node_);
  if (!call->enter(calls_, call->exchange.request.body.size()))
    return call->finish(problem(too_many_calls()));
  const server::Request& request = call->exchange.request;
  auto to = receiver_of(request, node_);
  if (!to) return call->finish(problem(std::move(to).error()));
  const auto timeout =
      server::header_milliseconds(request, "request-timeout", 0, 1, kMaxTimeout.count());
  if (!timeout) return call->finish(problem(timeout.error()));
  auto key = server::CallKey::of(request);
  if (!key) return call->finish(problem(std::move(key).error()));
  if (const auto age = server::max_age_of(request); !age) return call->finish(problem(age.error()));
  call->to = *std::move(to);
  call->key = *std::move(key);
  call->deadline = *timeout != 0 ? runtime_.clock().now() + std::chrono::milliseconds(*timeout)
                                 : default_deadline();
  serve(std::move(call));
}

void Calls::start_verified(Exchange&& exchange, WebhookCall verified, std::size_t bytes) {
  begin_span(exchange, node_.system());
  auto call = std::make_unique<Call>(std::move(exchange), node_);
  call->wants_reply = false;
  call->to = Ref(std::move(verified.grain));
  const server::Request& request = call->exchange.request;
  call->key = {.text = verified.key.value_or(""),
               .owner = request.identity,
               .request_id = HttpRequestId(request.request_id)};
  call->deadline = default_deadline();
  call->body.parsed_size = bytes;
  Message message = std::move(verified.message);
  if (const ContextRef trace = call->exchange.span.context())
    message = std::move(message).with_context(trace);
  const Kind* const kind = server::local_kind_of(call->to, node_).value_or(nullptr);
  if (const auto adopted = call->adopt(std::move(message), kind); !adopted)
    return call->refuse(adopted.error());
  send(std::move(call));
}

void Calls::end_waits_soon() const {
  runtime_.tasks().at(runtime_.clock().now() + kLastWait, [asks = deferrable_] { asks->close(); });
}

TimePoint Calls::default_deadline() const {
  return runtime_.clock().now() + std::min<Duration>(node_.ask_timeout(), kMaxTimeout);
}

// Most calls have a small body and a known receiver, and run through without being suspended.
LoopCoroutine Calls::serve(std::unique_ptr<Call> call) {
  co_await parser_of(*call);
  if (has_queued_too_long(*call)) co_return call->refuse(too_many_large_bodies());
  if (const auto read = read_body(*call); !read) co_return call->refuse(read.error());

  std::optional<const Kind*> kind = known_kind_of(*call);
  if (!kind) {
    const auto found = co_await look_up(*call);
    const auto accepted = call->accept(found);
    if (!accepted) co_return call->refuse(accepted.error());
    kind = *accepted;
    co_await parser_of(*call);
    if (has_queued_too_long(*call)) co_return call->refuse(too_many_large_bodies());
  }

  for (;;) {
    const auto is_prepared = call->prepare_here(*kind);
    if (!is_prepared) co_return call->refuse(is_prepared.error());
    if (*is_prepared) co_return send(std::move(call));
    auto converted = co_await convert(*call, *kind);
    if (!converted)
      co_return call->refuse(
          ProblemDetails(Problem::cluster_unavailable, converted.error().message()));
    if (!*converted) co_return call->refuse(converted->error());
    call->body.converted = std::move(**converted);
    co_await parser_of(*call);
    if (has_queued_too_long(*call)) co_return call->refuse(too_many_large_bodies());
  }
}

ContinueOn Calls::parser_of(const Call& call) const {
  return ContinueOn(call.has_large_body() ? &large_bodies_ : nullptr);
}

bool Calls::has_queued_too_long(const Call& call) const {
  return call.has_large_body() &&
         at_limit(Limit::api_large_bodies, runtime_.clock().now() >= call.deadline);
}

OrProblem<void> Calls::read_body(Call& call) const {
  using enum server::Claimant::Priority;
  const server::Request& request = call.exchange.request;
  const std::size_t max_body = max_body_of(request);
  const std::size_t max_parsed = std::clamp(
      server::CallerQuota::largest_request(request.identity.is_user() ? low : normal, quota_bytes_),
      kMinExpansion * max_body, kMaxExpansion * max_body);
  auto body = MessageBody::of_caller(request, types_.get(), max_parsed);
  if (!body) return problem(std::move(body).error());
  call.body = *std::move(body);
  call.body.context = call.exchange.span.context();
  return {};
}

std::optional<const Kind*> Calls::known_kind_of(const Call& call) const {
  auto kind = server::local_kind_of(call.to, node_);
  // A cached kind must not admit an end user: the name may have passed to an actor of GoAkt (Go),
  // which does not check the call again.
  if (kind || call.exchange.request.identity.is_user()) return kind;
  kind = remote_kinds_->find(*call.to.name(), call.body.type);
  if (kind && !call.check(*kind)) kind.reset();  // The name may belong to another actor by now.
  return kind;
}

ResultOn<server::FoundActor> Calls::look_up(const Call& call) const {
  using Lookup = Completion<server::FoundActor>;
  const auto begin = [this, &call](const std::shared_ptr<Lookup>& lookup) {
    runtime_.tasks().at(call.deadline, [weak = std::weak_ptr(lookup)] {
      if (const auto late = weak.lock()) late->finish(fail(ErrorCode::request_timeout));
    });
    remote_kinds_->read(*call.to.name(), Lookup::callback_of(lookup));
  };
  return {call.exchange.responder().loop(), begin};
}

ResultOn<OrProblem<MessageBody::Converted>> Calls::convert(const Call& call,
                                                           const Kind* kind) const {
  using Conversion = Completion<OrProblem<MessageBody::Converted>>;
  const auto begin = [this, &call, kind](const std::shared_ptr<Conversion>& conversion) {
    const server::Applicant applicant{call.key.owner,
                                      std::string(own_name_of_receiver(call.exchange.request))};
    server::Converter(node_, call.body.types)
        .parse_elsewhere(call.body, call.kind_name(kind), call.deadline - runtime_.clock().now(),
                         Conversion::callback_of(conversion), applicant);
  };
  return {call.exchange.responder().loop(), begin};
}

void Calls::begin_wait(Call& call) {
  call.join(*deferrable_);
  call.wait = std::make_shared<WaitPlaces>();
  {
    MutexLock lock(call.wait->mutex);
    call.wait->of_call = std::move(call.place);
    call.wait->of_request = std::move(call.exchange.request.place);
  }
  call.exchange.responder().watch_client([abandoned = abandoned_, wait = call.wait,
                                          bytes = call.body.parsed_size,
                                          claimant = server::Claimant::of(call.exchange.request)] {
    MutexLock lock(wait->mutex);
    // Without room there, the wait still counts against its caller.
    Quota::Share place = wait->of_call ? abandoned->take(claimant, bytes) : nullptr;
    if (!place) return;
    wait->of_call = std::move(place);
    wait->of_request.reset();
  });
}

void Calls::send(std::unique_ptr<Call> call) {
  const std::size_t places =
      call->place ? calls_.places_for(call->exchange.request.body.size()) : 0;
  std::string().swap(call->exchange.request.body);
  const std::size_t bytes = call->body.parsed_size;
  if (call->wants_reply && call->may_be_deferred()) {
    if (!call->enter(waits_, bytes)) return call->refuse(too_many_waits());
    begin_wait(*call);
  } else if (calls_.places_for(bytes) != places && !call->enter(calls_, bytes)) {
    return call->refuse(too_many_calls());
  }
  keep_within_cluster(call->to, node_);
  // A call without a reply also lasts until its message is handled, so callers cannot outrun it.
  Call::send(std::move(call), node_.system());
}

}  // namespace goakt::api
