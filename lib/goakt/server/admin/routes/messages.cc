#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/ports/remote.h"
#include "goakt/base/address.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/formats/counted.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/names.h"
#include "goakt/base/text.h"
#include "goakt/cluster/names/io/actor_directory.h"
#include "goakt/config/admin_limits.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/node/operations/lookup.h"
#include "goakt/server/admin/admin_metrics.h"
#include "goakt/server/admin/forwarding/remoting_adapter.h"
#include "goakt/server/admin/resources/members.h"
#include "goakt/server/admin/resources/query_values.h"
#include "goakt/server/admin/rest.h"
#include "goakt/server/admin/routes/grains.h"
#include "goakt/server/admin/routes/routes.h"
#include "goakt/server/common/gateway/ask_problem.h"
#include "goakt/server/common/gateway/call.h"
#include "goakt/server/common/gateway/converter.h"
#include "goakt/server/common/gateway/grain_address.h"
#include "goakt/server/common/gateway/receiver_kinds.h"
#include "goakt/server/common/gateway/streamed_reply.h"
#include "goakt/server/common/object_writer.h"

#include <algorithm>
#include <chrono>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <utility>

// The calls of operators. They take the path of server::MessageCall, as those of applications do,
// but on a worker that may wait.
namespace goakt::admin {

namespace {

constexpr std::int64_t kMaxAskMs = 300'000;
constexpr std::size_t kMaxAsksInFlight = 256;
// A line is sent when this many further ones have been read.
constexpr std::size_t kMaxLinesAhead = 256;

// How long a tell to a durable grain waits for its commit.
Duration commit_timeout(const Request& request, const operations::LocalNode& node) {
  constexpr std::chrono::minutes kLongest{1};
  if (request.header("request-timeout").empty()) return node.ask_timeout();
  return time_for_peer(request, kLongest);
}

// Returns true if the receiver waits until its node can reach the store of names.
bool is_paused(const Ref& to, const operations::LocalNode& node) {
  if (to.handle() == nullptr || to.handle()->is_local()) return node.is_paused();
  const auto address = Address::parse(to.handle()->path());
  return address && node.is_paused(address->host_port());
}

// Sends an operator's message to an actor or grain, and lets the calling thread block until the
// result arrives.
class OperatorCall {
 public:
  // Problems: those of MessageCall::prepare() and Converter::await_parse().
  static OrProblem<OperatorCall> prepare(const Ref& to, const Kind* kind, MessageBody body,
                                         CallKey key, const operations::LocalNode& node) {
    OperatorCall self(to, node);
    self.call_->to = to;
    self.call_->body = std::move(body);
    self.call_->key = std::move(key);
    MessageCall& call = *self.call_;
    auto prepared = call.prepare(kind, node.system());
    const Converter converter(node, call.body.types);
    if (!prepared && converter.may_parse_elsewhere(call.body, prepared.error()))
      prepared = converter.await_parse(call.body, call.kind_name(kind)).and_then([&] {
        return call.prepare(kind, node.system());
      });
    if (!prepared) return problem(std::move(prepared).error());
    self.type_ = self.call_->body.type;
    self.types_ = self.call_->body.types;
    return self;
  }

  const std::string& type() const { return type_; }

  // Must precede the send() of a call whose result is read with await_tell().
  void drop_reply() { call_->wants_reply = false; }

  // Without a timeout, the message is sent as a tell, and the result does not wait for the handler.
  void send(std::optional<Duration> timeout) {
    call_->until = timeout ? MessageCall::Until::handled : MessageCall::Until::accepted;
    timeout_ = timeout.value_or(Duration());
    call_->deadline = time_after(RemoteAccess(node_->system()).clock().now(), timeout_);
    MessageCall::send(std::move(call_), node_->system());
  }

  OrProblem<Message> await_reply() {
    auto reply = await();
    if (!reply && is_paused(to_, *node_))
      return problem(std::move(reply).error().with_hint(
          std::string(to_.grain() != nullptr ? "the grain" : "the actor") +
          " is paused until the actor registry responds to its node"));
    return reply;
  }

  // Returns the members of an ask's response, which has no room for a stream.
  OrProblem<Json> members_of(const Message& reply, bool wants_bytes) const {
    if (server::has_stream(reply)) {
      server::discard_stream(reply, node_->system());
      return problem(ProblemDetails(Problem::actor_error,
                                    "the message was handled, but its reply is a stream, which "
                                    "this request cannot return")
                         .with_hint("ask for it alone, and without --node: goaktctl ask"));
    }
    Json members;
    members.set("type", reply.type_name());
    if (wants_bytes)
      if (const auto bytes = reply.serialize()) return members.set("raw", base64_encode(*bytes));
    return std::move(members.set_raw("message", Converter(*node_, types_).await_print(reply, {})));
  }

  HandlerResult stream_of(const Message& reply, bool wants_bytes, const Request& request,
                          CallerQuota& streams) const {
    using Shape = server::ElementFormat::Shape;
    return server::respond_with_stream(reply, request, streams,
                                       {.shape = wants_bytes ? Shape::raw : Shape::wrapped},
                                       Converter(*node_, types_), node_->system());
  }

  // Drops the reply.
  OrProblem<void> await_tell() {
    auto reply = await();
    if (reply) {
      server::discard_stream(*reply, node_->system());
      return {};
    }
    if (http_status(reply.error().code()) != 504) return problem(std::move(reply).error());
    return problem(std::move(reply).error().with_hint(
        "the message may or may not be committed; only a retry with the same idempotency key is "
        "safe"));
  }

 private:
  using Outcome = Completion<OrProblem<Message>>;

  struct AwaitedCall final : MessageCall {
    void finish(OrProblem<Message> result) override { outcome->finish(std::move(result)); }

    const std::shared_ptr<Outcome> outcome = std::make_shared<Outcome>();
  };

  OperatorCall(Ref to, const operations::LocalNode& node) : node_(&node), to_(std::move(to)) {}

  OrProblem<Message> await() {
    // The timers of a system that stops no longer end the call.
    constexpr std::chrono::seconds kGrace{1};
    if (auto finished = outcome_->wait(timeout_ + kGrace)) {
      OrProblem<Message> result = *std::move(finished);
      if (result || result.error().code() != Problem::ask_timeout) return result;
    }
    return problem(RemoteAccess(node_->system()).report_timeout(to_, type_, timeout_));
  }

  const operations::LocalNode* node_;
  Ref to_;
  std::string type_;
  MessageBody::Types types_;
  Duration timeout_ = {};
  std::unique_ptr<AwaitedCall> call_ = std::make_unique<AwaitedCall>();  // until it is sent
  std::shared_ptr<Outcome> outcome_ = call_->outcome;
};

// The actor may have moved away since the request was routed to this node.
Result<Pid> find_receiver(const Request& request, const operations::LocalNode& node) {
  const std::string_view name = request.param("name");
  auto here = find_here(node, name, NameMatch::whole);
  if (here) return here;
  const Pid moved = LocalActors(node.system()).find_moved(name);
  // A descendant may be about to start, if its tree has just arrived.
  if (!moved && (node.registry() == nullptr || top_level_path(name) == name))
    return find_named_actor(request, node);
  auto found = find_on_any_node(node, name);
  if (!found) return find_named_actor(request, node);
  return moved ? moved : *found;
}

// Each request to another node takes at most `timeout`.
OrProblem<Ref> receiver_of(const Request& request, Duration timeout,
                           const operations::LocalNode& node) {
  if (request.params.contains("kind")) {
    GrainId grain = server::addressed_grain(request);
    if (const Status possible = check_can_activate(grain, node); !possible)
      return problem(problem_of_ask(possible.error()));
    return Ref(std::move(grain));
  }
  if (!request.target_node.empty())
    return remoting_adapter::find_peer_pid(request, node, timeout).map([](const Pid& pid) {
      return Ref(pid);
    });
  const auto pid = find_receiver(request, node);
  if (!pid) return problem(pid.error());
  return Ref(*pid);
}

// A tell to a grain that may be durable succeeds only when its changes are committed.
HandlerResult run_tell(OperatorCall& call, const Ref& to, const Request& request,
                       const operations::LocalNode& node) {
  const GrainId* const grain = to.grain();
  if (grain != nullptr && !GrainAccess(node.system()).is_durable(grain->kind()))
    if (auto active = activate_for_tell(*grain, request, node); !active)
      return problem(std::move(active).error());
  const bool commits = grain != nullptr && may_be_durable(*grain, node);
  call.drop_reply();
  call.send(commits ? std::optional(commit_timeout(request, node)) : std::nullopt);
  if (auto sent = call.await_tell(); !sent) return problem(std::move(sent).error());
  Json json;
  json.set("accepted", 1);
  if (commits) json.set("committed", true);
  return json_response(json, 202);
}

HandlerResult run_ask(OperatorCall& call, Duration timeout, bool wants_bytes,
                      const Request& request, AdminMetrics& admin_metrics) {
  const auto begin = std::chrono::steady_clock::now();
  call.send(timeout);
  auto reply = call.await_reply();
  if (!reply) return problem(std::move(reply).error());
  if (server::has_stream(*reply) && !request.is_forwarded && !request.is_relayed)
    return call.stream_of(*reply, wants_bytes, request, admin_metrics.streams);
  auto members = call.members_of(*reply, wants_bytes);
  if (!members) return problem(std::move(members).error());
  const std::chrono::nanoseconds took = std::chrono::steady_clock::now() - begin;
  return json_response(members->set("nanos", took.count()));
}

Prepared plan_call(bool asks, AdminMetrics& admin_metrics, const Request& request,
                   const operations::LocalNode& node, const schema::CurrentTypes& types) {
  std::optional<Duration> timeout;
  bool wants_bytes = false;
  auto body = MessageBody::of_operator(request.body, types.get(), [&](Fields& fields) {
    if (!asks) return;
    if (const auto given = fields.integer("timeoutMs", 1, kMaxAskMs))
      timeout = std::chrono::milliseconds(*given);
    wants_bytes = fields.word("decode", {"json", "raw"}) == "raw";
  });
  if (!body) return problem(std::move(body).error());
  auto key = CallKey::of(request);
  if (!key) return problem(std::move(key).error());
  if (const auto age = server::max_age_of(request); !age) return problem(age.error());
  constexpr Duration kUsual = remoting_adapter::kCallTimeout;
  const Duration for_peer = time_for_peer(request, std::min(timeout.value_or(kUsual), kUsual));
  const auto to = receiver_of(request, for_peer, node);
  if (!to) return problem(to.error());
  auto prepared = OperatorCall::prepare(*to, await_kind_of(*to, node, for_peer), *std::move(body),
                                        *std::move(key), node);
  if (!prepared) return problem(std::move(prepared).error());

  // The request outlives the change.
  const auto call = std::make_shared<OperatorCall>(*std::move(prepared));
  const std::string noun = to->grain() != nullptr ? "grain" : "actor";
  const std::string name =
      to->grain() != nullptr ? to->grain()->to_string() : std::string(request.param("name"));
  if (!asks)
    return PlannedChange{
        noun + ".send", name, "would send a " + call->type() + " to " + name,
        [call, to = *to, &request, &node] { return run_tell(*call, to, request, node); }};
  return PlannedChange{
      noun + ".ask", name, "would ask " + name + " with a " + call->type(),
      [call, timeout = timeout.value_or(node.ask_timeout()), wants_bytes, &request,
       &admin_metrics] { return run_ask(*call, timeout, wants_bytes, request, admin_metrics); }};
}

struct Receiver {
  Ref to;
  const Kind* kind;
};

// Finds the receivers of the lines of one request. Finding an actor of another node and its kind
// takes round trips, so that is done once for each name, and for many names at the same time.
class Receivers {
 public:
  explicit Receivers(const operations::LocalNode& node) : node_(node) {}

  // Begins to look for a top-level actor of another member, for a later find().
  void expect(const std::string& name) {
    if (node_.registry() == nullptr || name.find_first_of("/@") != std::string::npos ||
        remote_.contains(name) || searches_.contains(name) || !names::check_user_actor(name) ||
        LocalActors(node_.system()).find({}, name))
      return;
    cluster::ActorDirectory& directory = node_.registry()->directory;
    searches_.emplace(
        name,
        Search{Completion<Pid>::of([&](auto done) { directory.resolve(name, std::move(done)); }),
               Completion<Directory::Record>::of(
                   [&](auto done) { directory.read_record(name, std::move(done)); }),
               time_after(SystemClock::instance().now(), node_.ask_timeout())});
  }

  Result<Receiver> find(const std::string& name) {
    if (const auto known = remote_.find(name); known != remote_.end()) return known->second;
    if (const Ref to = Ref::parse(name); to.grain() != nullptr) {
      GOAKT_CHECK(to.grain()->validate());
      return Receiver{to, await_kind_of(to, node_)};
    }
    if (const auto search = searches_.extract(name)) {
      const TimePoint deadline = search.mapped().deadline;
      const auto pid = search.mapped().actor->wait(deadline - SystemClock::instance().now());
      const auto record = search.mapped().record->wait(deadline - SystemClock::instance().now());
      // After a failure, the actor may have been spawned by an earlier line.
      if (pid && record && !pid->is_local())
        return receiver_of_actor(name, *pid, node_.kinds().find(record->kind));
    }
    GOAKT_TRY(const Pid pid, find_on_any_node(node_, name));
    return receiver_of_actor(name, pid, await_kind_of(pid, node_));
  }

 private:
  struct Search {
    std::shared_ptr<Completion<Pid>> actor;
    std::shared_ptr<Completion<Directory::Record>> record;
    TimePoint deadline;
  };

  Receiver receiver_of_actor(const std::string& name, const Pid& pid, const Kind* kind) {
    Receiver receiver{pid, kind};
    // Through the route of the name, the lines keep their order if the actor moves between them.
    if (node_.registry() != nullptr && !names::is_reserved(name)) {
      cluster::ActorDirectory& directory = node_.registry()->directory;
      if (!pid.is_local() || directory.is_routing(name))
        receiver.to = directory.handle_of(name).value_or(pid);
    }
    if (!pid.is_local()) remote_.emplace(name, receiver);
    return receiver;
  }

  const operations::LocalNode& node_;
  std::unordered_map<std::string, Receiver> remote_;
  std::unordered_map<std::string, Search> searches_;
};

// The response line of a message: its number, and the members of its result.
std::string line_of(std::int64_t number, const OrProblem<Json>& result) {
  const std::string members =
      result ? result->dump() : Json().set("problem", result.error().to_json()).dump();
  return "{\"line\":" + std::to_string(number) + "," + members.substr(1) + "\n";
}

// Sends a batch of messages, one per NDJSON line, in the order of the lines. Up to kMaxAsksInFlight
// messages wait for their reply or commit at the same time. The response has a line for each
// message, in the same order.
class Batch {
 public:
  // Unless it `sends`, the response has only the problems.
  Batch(const operations::LocalNode& node, const schema::CurrentTypes& types,
        std::int64_t first_line, CallKey key, Duration commit_timeout, bool sends)
      : node_(node),
        types_(types),
        key_(std::move(key)),
        commit_timeout_(commit_timeout),
        sends_(sends),
        line_(first_line),
        receivers_(node) {}

  // Empty lines have a number, but no response.
  void take(std::string_view text) {
    const std::int64_t number = line_++;
    if (text.empty()) return;
    ahead_.emplace_back(number, parse(text));
    if (const auto& parsed = ahead_.back().second) receivers_.expect(parsed->name);
    if (ahead_.size() > kMaxLinesAhead) send_first();
  }

  std::string finish() {
    while (!ahead_.empty()) send_first();
    while (!pending_.empty()) write_first();
    return std::move(out_);
  }

  std::size_t valid_lines() const { return valid_lines_; }

 private:
  struct ParsedLine {
    std::string name;
    MessageBody body;
    std::optional<Duration> timeout;  // of an ask
  };

  struct Line {
    OperatorCall call;
    bool is_tell;
    std::optional<Duration> timeout = {};  // of the reply or the commit, if the line waits for one
  };

  static bool waits(const OrProblem<Line>& line) { return line && line->timeout; }

  static OrProblem<Json> result_of(Line& line) {
    if (!line.is_tell)
      return line.call.await_reply().and_then(
          [&](const Message& reply) { return line.call.members_of(reply, false); });
    return line.call.await_tell().map([&] {
      return Json{{"status", line.timeout ? "committed" : "accepted"}};
    });
  }

  void write_first() {
    auto& [number, line] = pending_.front();
    if (waits(line)) --asks_in_flight_;
    out_ += line_of(number, line ? result_of(*line) : problem(line.error()));
    pending_.pop_front();
  }

  void send_first() {
    auto& [number, parsed] = ahead_.front();
    OrProblem<Line> line = parsed ? prepare(*std::move(parsed), number) : problem(parsed.error());
    if (line) ++valid_lines_;
    if (line && sends_) line->call.send(line->timeout);
    if (!line || sends_) {
      if (waits(line)) ++asks_in_flight_;
      pending_.emplace_back(number, std::move(line));
    }
    ahead_.pop_front();
    // Lines that wait for nothing are written at once, unless an earlier one still waits.
    while (!pending_.empty() &&
           (!waits(pending_.front().second) || asks_in_flight_ > kMaxAsksInFlight))
      write_first();
  }

  OrProblem<ParsedLine> parse(std::string_view text) const {
    if (!is_plain_text(text))
      return problem(Problem::invalid_argument, "the line is not UTF-8 text");
    std::string name;
    std::optional<Duration> timeout;
    auto body = MessageBody::of_operator(text, types_.get(), [&](Fields& fields) {
      name = fields.required_text("to");
      if (const auto given =
              fields.integer("ask", 1, kMaxAskMs, ": the timeout of the ask in milliseconds"))
        timeout = std::chrono::milliseconds(*given);
    });
    if (!body) return problem(std::move(body).error());
    return ParsedLine{std::move(name), *std::move(body), timeout};
  }

  OrProblem<Line> prepare(ParsedLine&& parsed, std::int64_t number) {
    const std::optional<Duration> timeout = parsed.timeout;
    const auto receiver = receivers_.find(parsed.name);
    if (!receiver) return problem(receiver.error());
    const GrainId* const grain = receiver->to.grain();
    CallKey key = key_of(parsed.body, number);
    if (const Status allowed = check_idempotency_key(key.text); !allowed)
      return problem(allowed.error());
    auto call = OperatorCall::prepare(receiver->to, receiver->kind, std::move(parsed.body),
                                      std::move(key), node_);
    if (!call) return problem(std::move(call).error());
    if (!timeout) call->drop_reply();
    Line line{*std::move(call), !timeout, timeout};
    if (!timeout && grain != nullptr && may_be_durable(*grain, node_))
      line.timeout = commit_timeout_;
    return line;
  }

  // A line has the key of its metadata. Otherwise it has the request's, with its number.
  CallKey key_of(const MessageBody& body, std::int64_t number) const {
    CallKey key = key_;
    if (const std::string* own = body.context ? body.context->find(kIdempotencyKeyHeader) : nullptr)
      key.text = *own;
    else if (!key.text.empty())
      key.text += "/" + std::to_string(number);
    return key;
  }

  const operations::LocalNode& node_;
  const schema::CurrentTypes& types_;
  const CallKey key_;
  const Duration commit_timeout_;
  const bool sends_;
  std::int64_t line_;
  Receivers receivers_;
  // The lines whose receivers are being found, with their numbers.
  std::deque<std::pair<std::int64_t, OrProblem<ParsedLine>>> ahead_;
  std::size_t valid_lines_ = 0;
  std::string out_;
  std::deque<std::pair<std::int64_t, OrProblem<Line>>> pending_;  // with their numbers
  std::size_t asks_in_flight_ = 0;
};

template <class Take>
void for_each_line(std::string_view text, Take take) {
  while (!text.empty()) take(pop_line(text));
}

Prepared send_lines(const Request& request, const operations::LocalNode& node,
                    const schema::CurrentTypes& types) {
  const auto first = query_number(request, "firstLine", 1, 1, INT64_MAX / 2);
  if (!first) return problem(first.error());
  const std::string_view text = request.body;
  if (static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n')) >
      config::kMaxMessageLines) {
    return problem(
        Problem::body_too_large,
        "the limit is " + std::to_string(config::kMaxMessageLines) + " lines per request");
  }
  const auto key = CallKey::of(request);
  if (!key) return problem(key.error());
  const Duration timeout = commit_timeout(request, node);
  PlannedChange change{"messages.send", node.name(), {}, {}};
  if (request.dry_run) {
    Batch batch(node, types, *first, *key, timeout, /*sends=*/false);
    for_each_line(text, [&](std::string_view line) { batch.take(line); });
    Json refused = Json::array();
    for_each_line(batch.finish(), [&](std::string_view line) {
      refused.push_back(Json::parse(line).value_or(line));
    });
    change.summary = "would send " + counted(batch.valid_lines(), "message");
    change.detail.emplace().set("messages", batch.valid_lines()).set("refused", std::move(refused));
    return change;
  }
  // `text` refers to the request, which outlives this function.
  change.run = [&node, &types, text, first = *first, key = *key, timeout]() -> HandlerResult {
    Batch batch(node, types, first, key, timeout, /*sends=*/true);
    for_each_line(text, [&](std::string_view line) { batch.take(line); });
    Response response;
    response.content_type = kLinesType;
    response.body = batch.finish();
    return response;
  };
  return change;
}

}  // namespace

void add_message_routes(Router& router, const operations::LocalNode& node,
                        const schema::CurrentTypes& types, AdminMetrics& admin_metrics) {
  const auto add_call = [&](std::string_view path, auto plan) -> Route& {
    const auto prepare = [plan, &node, &types](const Request& request) {
      return plan(request, node, types);
    };
    return router.change("POST", path, Role::operate, prepare, Router::kMessageBody).as_call();
  };
  for (const bool asks : {false, true}) {
    const std::string verb = asks ? "/ask" : "/messages";
    const auto plan = std::bind_front(plan_call, asks, std::ref(admin_metrics));
    add_call("/v1/actors/{name}" + verb, plan).about(Target::actor("name")).never_forwarded();
    add_call("/v1/grains/{kind}/{name}" + verb, plan);
  }
  add_call("/v1/messages", send_lines);
}

}  // namespace goakt::admin
