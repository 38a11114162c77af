#include "goakt/server/common/gateway/converter.h"

#include "goakt/actor/message/exposure.h"
#include "goakt/base/async/completion.h"
#include "goakt/base/host_port.h"
#include "goakt/base/random.h"
#include "goakt/base/text.h"
#include "goakt/node/operations/local_node.h"
#include "goakt/plugin/kinds.h"
#include "goakt/remote/admin_request.h"
#include "goakt/remote/peer_client.h"

#include <algorithm>
#include <charconv>
#include <cstddef>
#include <map>
#include <memory>

namespace goakt::server {

namespace {

using remote::AdminRequest;
using remote::AdminResponse;
using SteadyClock = std::chrono::steady_clock;

// These are no routes, so only members reach them.
constexpr std::string_view kParsePath = "/members/parse";
constexpr std::string_view kPrintPath = "/members/print";

// Returns the remoting addresses of the other members that have the kind or, if there are none,
// of those with a newer version. The newest is first.
std::vector<HostPort> converting_members(const operations::LocalNode& node,
                                         std::string_view kind = {}) {
  if (node.registry() == nullptr) return {};
  const cluster::ClusterView view = node.view();
  std::vector<const cluster::MemberStatus*> able;
  if (!kind.empty())
    for (const cluster::Member& peer : view.peers())
      if (peer.status.has_grain_kind(lower_case(kind))) able.push_back(&peer.status);
  if (const cluster::MemberStatus& own = view.self().status; able.empty())
    for (const cluster::Member& peer : view.peers())
      if (own.is_outdated_by(peer.status)) able.push_back(&peer.status);
  std::ranges::shuffle(able, Rng::local());
  // Versions are only partially ordered, so a sort cannot compare them directly.
  const auto count_newer = [&able](const cluster::MemberStatus* member) {
    return std::ranges::count_if(able, [member](const cluster::MemberStatus* other) {
      return member->is_outdated_by(*other);
    });
  };
  std::multimap<std::ptrdiff_t, const cluster::MemberStatus*> newest_first;
  for (const cluster::MemberStatus* member : able)
    newest_first.emplace(count_newer(member), member);
  std::vector<HostPort> addresses;
  for (const auto& [newer, member] : newest_first)
    if (auto address = parse_host_port(member->remoting.text()))
      addresses.push_back(*std::move(address));
  return addresses;
}

ProblemDetails no_converter(const std::string& reason) {
  return {
      Problem::cluster_unavailable,
      "only a member with a newer version of the application can convert the message: " + reason};
}

// Sends a request to one member after the other, until one has converted or refused its bytes.
struct Conversion {
  remote::Client* client;
  std::vector<HostPort> members;
  AdminRequest request;
  SteadyClock::time_point deadline;
  Converter::Done<AdminResponse> done;
  std::size_t next = 0;

  static void try_next(const std::shared_ptr<Conversion>& self, const std::string& last_failure) {
    const Duration left = self->deadline - SteadyClock::now();
    if (self->next == self->members.size() || left <= Duration::zero())
      return self->done(problem(no_converter(last_failure)));
    const HostPort& member = self->members[self->next++];
    // A member that has failed unnoticed must leave time for the next one.
    const Duration timeout = self->next == self->members.size() ? left : left / 2;
    self->client->call(member, self->request, timeout)
        .then([self, name = join_host_port(member.host, member.port)](Result<AdminResponse> got) {
          if (!got) return try_next(self, name + ": " + got.error().message());
          if (got->status == 0 || got->status == http_status(Problem::rate_limited))
            return try_next(self, name + " is busy, starting or stopping");
          self->done(*std::move(got));
        });
  }
};

void forward_conversion(const operations::LocalNode& node, std::string_view kind,
                        AdminRequest request, Duration timeout,
                        Converter::Done<AdminResponse> done) {
  request.max_response = AdminRequest::kMaxBody;
  Conversion::try_next(std::make_shared<Conversion>(Conversion{
                           node.client(), converting_members(node, kind), std::move(request),
                           SteadyClock::now() + timeout, std::move(done)}),
                       "none has responded in time");
}

// Lets a thread block until another member has converted a message to or from JSON, or until a
// timeout expires.
template <class T>
class AwaitedConversion {
 public:
  Converter::Done<T> done() const { return Outcome::callback_of(outcome_); }

  OrProblem<T> get() {
    if (auto result = outcome_->wait(limit_ - SteadyClock::now())) return *std::move(result);
    return problem(no_converter("none has responded in time"));
  }

 private:
  using Outcome = Completion<OrProblem<T>>;

  std::shared_ptr<Outcome> outcome_ = std::make_shared<Outcome>();
  // The timers of a system that stops no longer end the request.
  SteadyClock::time_point limit_ =
      SteadyClock::now() + Converter::kTimeout + std::chrono::seconds(1);
};

// Returns the message of a body as it was sent, and the name of that form.
std::pair<std::string_view, const char*> content_of(const MessageBody& body) {
  if (body.text) return {*body.text, "text"};
  if (body.raw) return {*body.raw, "raw"};
  return {body.content, body.format == MessageBody::Format::protobuf ? "protobuf" : "json"};
}

std::optional<std::size_t> size_in(const StringMap& values, std::string_view name) {
  const std::string_view text = Request::value_of(values, name);
  std::size_t size = 0;
  if (std::from_chars(text.data(), text.data() + text.size(), size).ec != std::errc()) return {};
  return size;
}

// A member refuses a conversion with one of three problems, which differ in their statuses.
Problem refusal_of(const Error& error) {
  if (error.code() == ErrorCode::permission_denied) return Problem::forbidden;
  return error.code() == ErrorCode::unhandled ? Problem::unhandled_message
                                              : Problem::invalid_message;
}

Problem refusal_with_status(int status) {
  for (const Problem refusal : {Problem::forbidden, Problem::unhandled_message})
    if (status == http_status(refusal)) return refusal;
  return Problem::invalid_message;
}

std::string text_in_style(schema::Printed printed, const Message& message, JsonStyle style) {
  if (style.is_lossless && printed.unknown.has_fields) return schema::raw_json(message);
  return std::move(printed.json);
}

}  // namespace

bool has_newer_member(const operations::LocalNode& node) {
  return !converting_members(node).empty();
}

// -- Parsing

bool Converter::can_parse_elsewhere(const MessageBody& body) const {
  return !body.converted &&
         content_of(body).first.size() + body.type.size() + body.descriptors.size() <=
             AdminRequest::kMaxBody &&
         has_newer_member(node_);
}

bool Converter::may_parse_elsewhere(const MessageBody& body, const ProblemDetails& refusal) const {
  return (refusal.code() == Problem::invalid_message ||
          refusal.code() == Problem::unhandled_message) &&
         can_parse_elsewhere(body);
}

void Converter::parse_elsewhere(const MessageBody& body, std::string_view kind, Duration timeout,
                                Done<MessageBody::Converted> done,
                                const std::optional<Applicant>& applicant) const {
  const auto [content, form] = content_of(body);
  AdminRequest request{.method = "POST",
                       .path = std::string(kParsePath),
                       .query = {{"kind", std::string(kind)},
                                 {"type", body.type},
                                 {"form", form},
                                 {"descriptors", body.descriptors}},
                       .body = std::string(content)};
  if (body.max_parsed) request.query["max-parsed"] = std::to_string(*body.max_parsed);
  if (applicant) {
    request.query["caller"] = applicant->caller.encode();
    request.query["receiver"] = applicant->receiver;
  }
  const auto read = [](AdminResponse response) -> OrProblem<MessageBody::Converted> {
    std::string type(Request::value_of(response.headers, "type"));
    if (response.status == 200 && is_protobuf_name(type))
      return MessageBody::Converted{{std::move(type), std::move(response.body)},
                                    size_in(response.headers, "parsed-size").value_or(0)};
    return problem(ProblemDetails(refusal_with_status(response.status), std::move(response.body))
                       .with_hint(std::string(Request::value_of(response.headers, "hint"))));
  };
  forward_conversion(node_, foreign_kind_, std::move(request),
                     std::min<Duration>(timeout, kTimeout),
                     [read, done = std::move(done)](OrProblem<AdminResponse> response) {
                       done(std::move(response).and_then(read));
                     });
}

OrProblem<void> Converter::await_parse(MessageBody& body, std::string_view kind) const {
  AwaitedConversion<MessageBody::Converted> conversion;
  parse_elsewhere(body, kind, kTimeout, conversion.done());
  auto converted = conversion.get();
  if (!converted) return problem(std::move(converted).error());
  body.converted = *std::move(converted);
  return {};
}

// -- Printing

std::optional<std::string> Converter::print_here(const Message& message, JsonStyle style) const {
  schema::Printed printed = schema::print_message(*types_, message);
  if (printed.unknown.any() && !converting_members(node_, foreign_kind_).empty())
    return std::nullopt;
  return text_in_style(std::move(printed), message, style);
}

void Converter::print_elsewhere(const Message& message, JsonStyle style,
                                Done<std::string> done) const {
  auto bytes = message.serialize();
  if (!bytes || bytes->size() > AdminRequest::kMaxBody) return done(schema::raw_json(message));
  AdminRequest request{
      .method = "POST", .path = std::string(kPrintPath), .body = *std::move(bytes)};
  request.query["type"] = message.type_name();
  if (style.is_lossless) request.query["lossless"];
  // Only this node may know the type, from a descriptor set.
  schema::Printed own = schema::print_message(*types_, message);
  std::string if_refused = text_in_style(std::move(own), message, {.is_lossless = true});
  forward_conversion(
      node_, foreign_kind_, std::move(request), kTimeout,
      [if_refused = std::move(if_refused), done = std::move(done)](OrProblem<AdminResponse> got) {
        if (!got) return done(problem(std::move(got).error()));
        // The text becomes part of a line of a stream.
        const bool is_printed = got->status == 200 && !got->body.empty() &&
                                got->body.find_first_of("\r\n") == std::string::npos;
        done(is_printed ? std::move(got->body) : std::string(if_refused));
      });
}

OrProblem<std::vector<std::string>> Converter::await_all(std::span<const Message> messages,
                                                         JsonStyle style) const {
  std::vector<std::string> texts(messages.size());
  std::vector<std::pair<std::size_t, AwaitedConversion<std::string>>> elsewhere;
  for (std::size_t i = 0; i < messages.size(); ++i) {
    if (auto text = print_here(messages[i], style)) {
      texts[i] = *std::move(text);
    } else {
      elsewhere.emplace_back(i, AwaitedConversion<std::string>());
      print_elsewhere(messages[i], style, elsewhere.back().second.done());
    }
  }
  for (auto& [i, conversion] : elsewhere) {
    auto text = conversion.get();
    if (!text) return problem(std::move(text).error());
    texts[i] = *std::move(text);
  }
  return texts;
}

std::string Converter::await_print(const Message& message, JsonStyle style) const {
  auto texts = await_all({&message, 1}, style);
  return texts ? std::move(texts->front()) : schema::raw_json(message);
}

// -- The newer member

bool Converter::is_conversion(const AdminRequest& request) {
  return request.path == kParsePath || request.path == kPrintPath;
}

AdminResponse Converter::serve(const AdminRequest& request) const {
  const auto print = [&]() -> Result<AdminResponse> {
    const std::string_view type = Request::value_of(request.query, "type");
    if (!is_protobuf_name(type) || types_->find(type) == nullptr)
      return fail(ErrorCode::invalid_message);
    const JsonStyle style{.is_lossless = request.query.contains("lossless")};
    const Message message = Message::make<UnknownMessage>(std::string(type), request.body);
    return AdminResponse{
        .status = 200,
        .body = text_in_style(schema::print_message(*types_, message), message, style)};
  };
  Result<AdminResponse> response = request.path == kParsePath ? serve_parse(request) : print();
  if (response && response->body.size() > std::min(request.max_response, AdminRequest::kMaxBody))
    response = fail(ErrorCode::invalid_message, "the message is too large for another member");
  if (response) return *std::move(response);
  const Error& error = response.error();
  return {.status = http_status(refusal_of(error)),
          .body = error.message(),
          .headers = {{"hint", std::string(error.hint())}}};
}

Result<AdminResponse> Converter::serve_parse(const AdminRequest& request) const {
  const auto value = [&](std::string_view name) { return Request::value_of(request.query, name); };
  const Kind* const kind = node_.kinds().find(value("kind"));
  if (request.query.contains("receiver")) {
    GOAKT_TRY(const Caller caller, Caller::decode(value("caller")));
    GOAKT_CHECK(goakt::internal::check_caller(exposure_of(kind), caller, value("receiver")));
    // The receiver checks again, which is all that can be done for a class without a kind.
    if (kind != nullptr) GOAKT_CHECK(goakt::internal::check_exposed(kind->exposure, value("type")));
  }
  MessageBody body;
  body.type = value("type");
  body.types = types_;
  body.max_parsed = size_in(request.query, "max-parsed");
  if (!value("descriptors").empty()) {
    GOAKT_TRY(body.types, schema::MessageTypes::with(types_, value("descriptors")));
  }
  if (value("form") == "text")
    body.text = request.body;
  else if (value("form") == "raw")
    body.raw = request.body;
  else
    body.content = request.body;
  if (value("form") == "protobuf") body.format = MessageBody::Format::protobuf;
  GOAKT_TRY(const Message message, body.parse_for(kind));
  GOAKT_TRY(std::string bytes, message.serialize());
  return AdminResponse{
      .status = 200,
      .body = std::move(bytes),
      .headers = {{"type", body.type}, {"parsed-size", std::to_string(body.parsed_size)}}};
}

}  // namespace goakt::server
