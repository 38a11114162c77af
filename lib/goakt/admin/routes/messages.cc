#include "goakt/actor/ask_future.h"
#include "goakt/actor/grains/grain_access.h"
#include "goakt/actor/inspection/inspect.h"
#include "goakt/actor/remote/remote.h"
#include "goakt/admin/admin_metrics.h"
#include "goakt/admin/forwarding/remoting_adapter.h"
#include "goakt/admin/resources/commit.h"
#include "goakt/admin/resources/query_values.h"
#include "goakt/admin/resources/tell_and_ask.h"
#include "goakt/admin/rest.h"
#include "goakt/admin/routes/grains.h"
#include "goakt/admin/routes/members.h"
#include "goakt/admin/routes/routes.h"
#include "goakt/base/address.h"
#include "goakt/base/text.h"
#include "goakt/node/node.h"
#include "goakt/rest/gateway/ask_problem.h"
#include "goakt/rest/gateway/message_body.h"
#include "goakt/schema/message_json.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>

namespace goakt::admin {

namespace {

constexpr std::int64_t kMaxAskMs = 300'000;
constexpr std::size_t kMaxLines = 10'000;
constexpr std::size_t kMaxAsksInFlight = 256;

tl::unexpected<ProblemDetails> too_many_asks() {
  return problem(
      ProblemDetails(Problem::rate_limited, "too many requests are waiting for replies of actors")
          .with_hint("POST /v1/messages sends many asks in one request"));
}

void set_reply(Json& document, const Message& reply, bool wants_bytes,
               const schema::MessageTypes& types) {
  if (wants_bytes) {
    if (const auto bytes = reply.serialize()) {
      document.set("raw", base64_encode(*bytes));
      return;
    }
  }
  document.set_raw("message", schema::json_from_message(types, reply));
}

// Returns true if the actor waits until its node can reach the store of names.
bool is_paused(const Pid& pid, const node::Node& node) {
  if (pid.is_local()) return node.is_paused();
  const auto address = Address::parse(pid.path());
  return address && node.is_paused(address->host_port());
}

// Clients retry after 429 and 503, so those must mean that no handler has run.
ProblemDetails problem_of_reply(const Error& error) {
  const int status = http_status(problem_of(error.code()));
  return status == 429 || status == 503 ? problem_of_ask(error) : ProblemDetails::from_error(error);
}

HandlerResult tell_receiver(const Receiver& to, Message message, Duration timeout,
                            AdminMetrics& admin_metrics) {
  const auto end = to.prepare_tell();
  if (!end) return problem(end.error());
  Json json;
  json.set("accepted", 1);
  if (*end == TellEnd::accepted) {
    if (const Status sent = to.tell(std::move(message)); !sent) return problem(sent.error());
    return json_response(json, 202);
  }
  const auto slot = admin_metrics.begin_wait();
  if (!slot) return too_many_asks();
  auto pending = to.ask(std::move(message), timeout);
  if (!pending) return problem(pending.error());
  if (const auto committed = check_commit(pending->get()); !committed)
    return problem(committed.error());
  return json_response(json.set("committed", true), 202);
}

HandlerResult await_reply(const Receiver& to, Message message, std::chrono::nanoseconds timeout,
                          bool wants_bytes, const schema::MessageTypes& types,
                          AdminMetrics& admin_metrics) {
  const auto slot = admin_metrics.begin_wait();
  if (!slot) return too_many_asks();
  const auto begin = std::chrono::steady_clock::now();
  auto pending = to.ask(std::move(message), timeout);
  if (!pending) return problem(pending.error());
  auto reply = pending->get();
  const auto took = std::chrono::steady_clock::now() - begin;
  if (!reply) {
    auto details = problem_of_reply(reply.error());
    if (to.is_paused())
      details = std::move(details).with_hint(
          "the " + to.noun +
          " is paused until the store of the cluster's names responds to its node");
    return problem(std::move(details));
  }
  Json document;
  document.set("type", reply->type_name());
  set_reply(document, *reply, wants_bytes, types);
  document.set("nanos", std::chrono::duration_cast<std::chrono::nanoseconds>(took).count());
  return json_response(document);
}

// The message of a request.
struct RequestedMessage {
  std::shared_ptr<Message> message;
  MessageBody::Types types;
  std::optional<std::int64_t> timeout_ms = {};  // of an ask
  bool wants_bytes = false;                     // as the reply to an ask
};

tl::expected<RequestedMessage, ProblemDetails> read_message(const Request& request,
                                                            const KindOf& kind,
                                                            const node::Node& node, bool asks) {
  const auto body = Json::parse(request.body);
  if (!body) return problem(body.error());
  Fields fields(*body);
  MessageBody parts = MessageBody::read(fields);
  std::optional<std::int64_t> timeout_ms;
  bool wants_bytes = false;
  if (asks) {
    timeout_ms = fields.integer("timeoutMs", 1, kMaxAskMs);
    wants_bytes = fields.word("decode", {"json", "raw"}) == "raw";
  }
  if (auto errors = fields.finish(); !errors.empty())
    return problem(ProblemDetails::invalid(std::move(errors)));
  auto types = parts.types(node);
  if (!types) return problem(types.error());
  auto message = to_message(std::move(parts), kind(), **types);
  if (!message) return problem(message.error());
  // A durable actor then recognizes a repetition that another node has received.
  if (const std::string_view key = request.header("idempotency-key"); !key.empty())
    message = std::move(*message).with_idempotency_key(std::string(key));
  return RequestedMessage{std::make_shared<Message>(*std::move(message)), *std::move(types),
                          timeout_ms, wants_bytes};
}

}  // namespace

Receiver actor_receiver(const Request& request, const Pid& pid, KindOf kind, node::Node& node) {
  return {
      .noun = "actor",
      .name = std::string(request.param("name")),
      .kind = kind,
      .prepare_tell = [] { return TellEnd::accepted; },
      .tell = [pid](Message message) { return tell_in_order(pid, std::move(message)); },
      // Not Pid::ask, which may run the actor on this thread: then the timeout could not end the
      // wait.
      .ask = [pid](Message message,
                   Duration timeout) { return AskFuture::ask(pid, std::move(message), timeout); },
      .is_paused = [pid, &node] { return is_paused(pid, node); }};
}

Prepared plan_tell(const Request& request, const Receiver& to, node::Node& node,
                   AdminMetrics& admin_metrics) {
  const auto sent = read_message(request, to.kind, node, false);
  if (!sent) return problem(sent.error());
  return PlannedChange{
      to.noun + ".send", to.name,
      "would send a " + std::string(sent->message->type_name()) + " to " + to.name,
      [to, message = sent->message, timeout = commit_timeout(request, node), &admin_metrics] {
        return tell_receiver(to, std::move(*message), timeout, admin_metrics);
      }};
}

Prepared plan_ask(const Request& request, const Receiver& to, node::Node& node,
                  AdminMetrics& admin_metrics) {
  const auto sent = read_message(request, to.kind, node, true);
  if (!sent) return problem(sent.error());
  const std::chrono::nanoseconds timeout =
      sent->timeout_ms ? std::chrono::milliseconds(*sent->timeout_ms) : node.ask_timeout();
  return PlannedChange{
      to.noun + ".ask", to.name,
      "would ask " + to.name + " with a " + std::string(sent->message->type_name()),
      [to, sent = *sent, timeout, &admin_metrics] {
        return await_reply(to, std::move(*sent.message), timeout, sent.wants_bytes, *sent.types,
                           admin_metrics);
      }};
}

namespace {

// The actor may have moved away since the request was routed to this node.
Result<Pid> find_receiver(const Request& request, node::Node& node) {
  const std::string_view name = request.param("name");
  auto here = node.find(name);
  if (here) return here;
  const Pid moved = RemoteAccess(node.system()).find_moved(name);
  if (!moved || !node.find_on_any_node(name)) return find_named_actor(request, node);
  return moved;
}

// The maximum duration of each call before an ask: if its own timeout is shorter, that one.
Duration timeout_before_ask(const Request& request) {
  constexpr auto kUsual = remoting_adapter::kCallTimeout;
  const auto body = Json::parse(request.body);
  const std::string text = body ? body->text("timeoutMs") : std::string();
  const double requested = parse_real(text).value_or(0);
  if (!(requested >= 1 && requested < 1e3 * kUsual.count())) return kUsual;
  return std::chrono::milliseconds(static_cast<std::int64_t>(requested));
}

OrProblem<Receiver> named_receiver(const Request& request, node::Node& node) {
  const OrProblem<Pid> pid =
      request.target_node.empty()
          ? find_receiver(request, node).map_error([](const Error& error) {
              return ProblemDetails::from_error(error);
            })
          : remoting_adapter::find_peer_pid(request, node, timeout_before_ask(request));
  if (!pid) return problem(pid.error());
  const auto kind = [pid = *pid, &node] { return kind_of_actor(pid, node); };
  return actor_receiver(request, *pid, kind, node);
}

Prepared tell(const Request& request, node::Node& node, AdminMetrics& admin_metrics) {
  const auto to = named_receiver(request, node);
  if (!to) return problem(to.error());
  return plan_tell(request, *to, node, admin_metrics);
}

Prepared ask(const Request& request, node::Node& node, AdminMetrics& admin_metrics) {
  const auto to = named_receiver(request, node);
  if (!to) return problem(to.error());
  return plan_ask(request, *to, node, admin_metrics);
}

// The end of a response line for a message that has failed.
std::string problem_members(const ProblemDetails& details) {
  return ",\"problem\":" + details.to_json().dump() + "}\n";
}

// The end of a response line for a tell to a durable grain.
std::string commit_members(const Result<Message>& reply) {
  const auto committed = check_commit(reply);
  return committed ? ",\"status\":\"committed\"}\n" : problem_members(committed.error());
}

// The end of a response line: ',"type":T,"message":M}' for a reply, or the problem.
std::string reply_members(Result<Message> reply, const node::Node& node) {
  if (!reply) return problem_members(problem_of_reply(reply.error()));
  Json type;
  type.set("type", reply->type_name());
  std::string members = type.dump();
  members.front() = ',';
  members.pop_back();
  return members + ",\"message\":" + schema::json_from_message(*node.types(), *reply) + "}\n";
}

// Sends a batch of messages, one per NDJSON line, in the order of the lines. Up to kMaxAsksInFlight
// messages wait for their reply or commit at the same time. The response has a line for each
// message, in the same order.
class Batch {
 public:
  Batch(node::Node& node, std::int64_t first_line, Duration commit_timeout)
      : node_(node), commit_timeout_(commit_timeout), line_(first_line) {}

  // Checks a line without sending. Returns 1 if it is valid; otherwise the response has its
  // problem.
  std::size_t check(std::string_view text) {
    const std::int64_t line = line_++;
    if (text.find_first_not_of(" \t\r") == std::string_view::npos) return 0;
    const auto outgoing = read(text);
    if (!outgoing)
      put({"{\"line\":" + std::to_string(line) + problem_members(outgoing.error()), std::nullopt});
    return outgoing ? 1 : 0;
  }

  void send_line(std::string_view text) {
    const std::string head = "{\"line\":" + std::to_string(line_++);
    if (text.find_first_not_of(" \t\r") == std::string_view::npos)
      return;  // empty lines have a number, but no response
    auto outcome = send(text);
    if (!outcome) {
      put({head + problem_members(outcome.error()), std::nullopt});
    } else if (*outcome) {
      put({head, *std::move(outcome)});
      if (++asks_in_flight_ > kMaxAsksInFlight) finish_first_ask();
    } else {
      put({head + ",\"status\":\"accepted\"}\n", std::nullopt});
    }
  }

  std::string finish() {
    while (!entries_.empty()) finish_first_ask();
    return std::move(out_);
  }

 private:
  struct Pending {
    AskFuture ask;
    bool is_tell;
  };

  struct Entry {
    std::string text;  // the line, or its beginning until the reply arrives
    std::optional<Pending> reply;
  };

  void put(Entry entry) {
    if (entries_.empty() && !entry.reply)
      out_ += entry.text;
    else
      entries_.push_back(std::move(entry));
  }

  // Waits for the reply to the oldest ask, then writes all following lines that are complete.
  void finish_first_ask() {
    Entry& first = entries_.front();
    if (first.reply) {
      Result<Message> reply = first.reply->ask.get();
      out_ += first.text + (first.reply->is_tell ? commit_members(reply)
                                                 : reply_members(std::move(reply), node_));
      --asks_in_flight_;
      entries_.pop_front();
    }
    while (!entries_.empty() && !entries_.front().reply) {
      out_ += entries_.front().text;
      entries_.pop_front();
    }
  }

  struct Outgoing {
    std::optional<GrainId> grain;  // the receiver, unless that is `actor`
    Pid actor;
    Message message;
    bool is_tell;
    std::optional<Duration> timeout = {};  // of the reply or the commit, if the line waits for one
  };

  tl::expected<Outgoing, ProblemDetails> read(std::string_view text) {
    const auto line = Json::parse(text);
    if (!line) return problem(line.error());
    Fields fields(*line);
    const std::string to = fields.required_text("to");
    MessageBody parts = MessageBody::read(fields);
    const auto timeout = fields.integer("ask", 1, kMaxAskMs);
    auto errors = fields.finish();
    for (FieldError& error : errors)
      if (error.pointer == "/ask") error.detail += ": the timeout of the ask in milliseconds";
    if (!errors.empty()) return problem(ProblemDetails::invalid(std::move(errors)));
    const std::optional<GrainId> grain = grain_named(to);
    const auto pid = grain ? grain->validate().map([] { return Pid(); }) : find(to);
    if (!pid) return problem(pid.error());
    const auto types = parts.types(node_);
    if (!types) return problem(types.error());
    const Kind* const kind = grain ? node_.kinds().find(grain->kind()) : kind_of(to, *pid);
    auto message = to_message(std::move(parts), kind, **types);
    if (!message) return problem(message.error());
    Outgoing outgoing{grain, *pid, *std::move(message), !timeout};
    if (timeout)
      outgoing.timeout = std::chrono::milliseconds(*timeout);
    else if (grain && may_be_durable(*grain, node_))
      outgoing.timeout = commit_timeout_;
    return outgoing;
  }

  static std::optional<GrainId> grain_named(std::string_view to) {
    constexpr std::string_view kPrefix = "grain/";
    if (!to.starts_with(kPrefix) || std::ranges::count(to, '/') < 2) return std::nullopt;
    return GrainId(to.substr(kPrefix.size()));
  }

  // Finding an actor on another node takes a round trip, so it is done once per batch.
  Result<Pid> find(const std::string& name) {
    if (const auto known = remote_.find(name); known != remote_.end()) return known->second;
    GOAKT_TRY(const Pid pid, node_.find_on_any_node(name));
    if (!pid.is_local()) remote_.emplace(name, pid);
    return pid;
  }

  // Like find(), it needs a round trip for an actor on another node.
  const Kind* kind_of(const std::string& name, const Pid& pid) {
    if (pid.is_local()) return kind_of_actor(pid, node_);
    const auto [known, is_new] = remote_kinds_.try_emplace(name);
    if (is_new) known->second = kind_of_actor(pid, node_);
    return known->second;
  }

  // Returns nothing if there is nothing to wait for.
  tl::expected<std::optional<Pending>, ProblemDetails> send(std::string_view text) {
    auto outgoing = read(text);
    if (!outgoing) return problem(std::move(outgoing).error());
    auto& [grain, actor, message, is_tell, timeout] = *outgoing;
    if (!timeout) {
      const Status sent =
          grain ? GrainAccess(node_.system()).tell_in_order(*grain, std::move(message))
                : tell_in_order(actor, std::move(message));
      if (!sent) return problem(sent.error());
      return std::nullopt;
    }
    auto pending = grain ? AskFuture::ask(node_.system(), *grain, std::move(message), *timeout)
                         : AskFuture::ask(actor, std::move(message), *timeout);
    if (!pending) return problem(pending.error());
    return std::optional(Pending{*std::move(pending), is_tell});
  }

  node::Node& node_;
  const Duration commit_timeout_;
  std::int64_t line_;
  std::unordered_map<std::string, Pid> remote_;
  std::unordered_map<std::string, const Kind*> remote_kinds_;
  std::string out_;
  std::deque<Entry> entries_;  // the first one waits for a reply
  std::size_t asks_in_flight_ = 0;
};

template <class Take>
void for_each_line(std::string_view text, Take take) {
  while (!text.empty()) {
    const auto feed = text.find('\n');
    take(text.substr(0, feed));
    text.remove_prefix(feed == std::string_view::npos ? text.size() : feed + 1);
  }
}

Prepared send_lines(const Request& request, node::Node& node, AdminMetrics& admin_metrics) {
  const auto first = query_number(request, "firstLine", 1, 1, INT64_MAX / 2);
  if (!first) return problem(first.error());
  const std::string_view text = request.body;
  if (static_cast<std::size_t>(std::count(text.begin(), text.end(), '\n')) > kMaxLines) {
    return problem(Problem::body_too_large,
                   "the limit is " + std::to_string(kMaxLines) + " lines per request");
  }
  const Duration timeout = commit_timeout(request, node);
  PlannedChange change{"messages.send", node.id(), {}, {}};
  if (request.dry_run) {
    Batch batch(node, *first, timeout);
    std::size_t good = 0;
    for_each_line(text, [&](std::string_view line) { good += batch.check(line); });
    change.summary = "would send " + std::to_string(good) + " messages";
    Json refused = Json::array();
    for_each_line(batch.finish(), [&](std::string_view line) {
      refused.push_back(Json::parse(line).value_or(line));
    });
    change.detail.emplace().set("messages", good).set("refused", std::move(refused));
    return change;
  }
  // `text` refers to the request, which outlives this function.
  change.run = [&node, &admin_metrics, text, first = *first, timeout]() -> HandlerResult {
    const auto slot = admin_metrics.begin_wait();
    if (!slot) return too_many_asks();
    Batch batch(node, first, timeout);
    for_each_line(text, [&](std::string_view line) { batch.send_line(line); });
    Response response;
    response.content_type = kLinesType;
    response.body = batch.finish();
    return response;
  };
  return change;
}

}  // namespace

void add_message_routes(Router& router, node::Node& node, AdminMetrics& admin_metrics) {
  router
      .change(
          "POST", "/v1/actors/{name}/messages", Role::operate,
          [&node, &admin_metrics](const Request& request) {
            return tell(request, node, admin_metrics);
          },
          Router::kMessageBody)
      .about(Target::actor("name"))
      .never_forwarded()
      .is_call = true;
  router
      .change(
          "POST", "/v1/actors/{name}/ask", Role::operate,
          [&node, &admin_metrics](const Request& request) {
            return ask(request, node, admin_metrics);
          },
          Router::kMessageBody)
      .about(Target::actor("name"))
      .never_forwarded()
      .is_call = true;
  router.change(
      "POST", "/v1/messages", Role::operate,
      [&node, &admin_metrics](const Request& request) {
        return send_lines(request, node, admin_metrics);
      },
      Router::kMessageBody);
}

}  // namespace goakt::admin
