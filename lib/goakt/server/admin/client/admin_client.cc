#include "goakt/server/admin/client/admin_client.h"

#include "goakt/base/backoff.h"
#include "goakt/base/checked_time.h"
#include "goakt/base/formats/json.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/safe_text.h"
#include "goakt/base/text.h"
#include "goakt/base/uuid.h"
#include "goakt/config/admin_limits.h"
#include "goakt/net/http/client/failover.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <thread>

namespace goakt::admin {

namespace {

using std::chrono::milliseconds;

bool is_read(const http::Request& request) {
  return request.method == "GET" || request.method == "HEAD";
}

void add_parameter(std::string& target, std::string_view parameter) {
  target.append(target.find('?') == std::string::npos ? "?" : "&").append(parameter);
}

bool names_datacenter(std::string_view target) {
  return target.find("?dc=") != std::string_view::npos ||
         target.find("&dc=") != std::string_view::npos;
}

// A ping is a POST, but changes nothing.
bool is_ping(const http::Request& request) {
  const auto path = std::string_view(request.target).substr(0, request.target.find('?'));
  return path.starts_with("/v1/nodes/") && path.ends_with("/ping");
}

bool has_key(const http::Request& request) {
  return std::ranges::any_of(request.headers,
                             [](const http::Header& header) { return header.name == kKeyHeader; });
}

// Returns true if the request sends messages to actors or grains.
bool is_call(const http::Request& request) {
  const auto path = std::string_view(request.target).substr(0, request.target.find('?'));
  return path == "/v1/messages" ||
         ((path.starts_with("/v1/actors/") || path.starts_with("/v1/grains/")) &&
          (path.ends_with("/ask") || path.ends_with("/messages")));
}

// Returns true if a node or a proxy has lost the connection over which it may have forwarded the
// request. Some proxies report that with 503; a node's own 503 has a problem code.
bool may_have_passed_on(const http::Response& response) {
  if (response.status != 502 && response.status != 503) return false;
  const Json problem = Json::parse(response.body).value_or(Json());
  if (response.status == 503) return problem.find("code") == nullptr;
  return problem.find("executed") == nullptr || problem.is_true("executed");
}

// Returns true if the server did not process the request, so that any other may. A 503 because no
// node is eligible for an actor is a final response, not a state of the server.
bool was_turned_away(const http::Request& request, const http::Response& response) {
  if (response.status == 429) return true;
  return response.status == 503 && response.body.find("no-eligible-node") == std::string::npos &&
         (is_read(request) || !may_have_passed_on(response));
}

bool worth_another_endpoint(const http::Request& request, const http::Response& response) {
  return was_turned_away(request, response) ||
         (is_read(request) && (response.status == 502 || response.status == 504));
}

bool worth_another_round(const http::Request& request, const http::Response& response) {
  return was_turned_away(request, response) || (is_read(request) && response.status == 502);
}

bool refuses_repetition(const http::Response& response) {
  return response.status == 422 && response.body.find("idempotency-mismatch") != std::string::npos;
}

// Returns true if the response to a retry is also the result of an earlier attempt that may have
// arrived. That requires a key, and a node that has looked it up. It does so only after it has
// authorized the request and found the node that executes it.
bool settles_lost_attempt(const http::Request& request, const http::Response& response) {
  constexpr std::array kBeforeLookup = {401, 403, 404, 429, 502, 503};
  return has_key(request) && !refuses_repetition(response) &&
         std::ranges::count(kBeforeLookup, response.status) == 0;
}

// Returns true if the request has reached no server, so that any other may receive it.
bool was_not_sent(const Error& error) {
  return error.is(ErrorCode::unreachable) || error.is(ErrorCode::permission_denied) ||
         error.is(ErrorCode::invalid_argument);
}

// Returns true if the request may be repeated after this error.
bool worth_another_round(const http::Request& request, const Error& error) {
  if (error.is(ErrorCode::unreachable)) return true;
  // Reads, DELETE and PUT are idempotent.
  return error.is(ErrorCode::connection_lost) &&
         (request.method == "POST" ? has_key(request) : request.method != "PATCH");
}

// Returns true if a server may have executed a write although there is no response.
bool may_have_arrived(const http::Request& request, const Error& error) {
  return !is_read(request) && !was_not_sent(error);
}

milliseconds connect_timeout(const Client::Options& options) {
  return std::min<milliseconds>(options.timeout, std::chrono::seconds(5));
}

bool is_unreachable(const Result<http::Response>& response) {
  return !response && response.error().is(ErrorCode::unreachable);
}

// The default TCP address is only a guess at a node that has no socket. Once a node has responded
// on a socket, the address leads to the same node, possibly with TLS, or to an unrelated one. A
// write that was lost there would turn the node's clear refusal into an unknown outcome.
void drop_guessed_address(Endpoints& endpoints) {
  if (!endpoints.configured && endpoints.addresses.front().is_unix())
    std::erase_if(endpoints.addresses, [](const http::Address& one) { return !one.is_unix(); });
}

// Exponential back-off: 100 ms * 2^n with full jitter, at most 2 s.
milliseconds pause(int round) {
  constexpr Backoff kLongest{milliseconds(100), milliseconds(2'000)};
  const Duration limit = kLongest.after(static_cast<unsigned>(round) + 1);
  return std::chrono::duration_cast<milliseconds>(limit * Rng::local().uniform());
}

// The value of Retry-After, at most 5 s.
milliseconds retry_after(const http::Response& response) {
  const std::string_view text = response.header("Retry-After");
  unsigned seconds = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), seconds);
  return error == std::errc() ? std::chrono::seconds(std::min(seconds, 5U)) : milliseconds(0);
}

// A proxy that removes the path of an endpoint may also decode slashes, merge them and resolve
// dots. That would turn the names "x/../a" and "a/" into "a".
std::optional<CallFailure> refuse_ambiguous_path(const Endpoints& endpoints,
                                                 std::string_view target) {
  const auto has_path = [](const http::Address& address) { return address.path.size() > 1; };
  if (std::ranges::none_of(endpoints.addresses, has_path)) return std::nullopt;
  // This slash is no part of the name. It asks for the actor with exactly that path.
  constexpr std::string_view kExactActor = "/v1/actors/%2F";
  if (target.starts_with(kExactActor)) target.remove_prefix(kExactActor.size());
  const std::string path = '/' + std::string(target.substr(0, target.find('?'))) + '/';
  std::string decoded;
  if (!percent_decode(path, decoded)) return std::nullopt;  // The server refuses it.
  constexpr auto kNone = std::string::npos;
  if (decoded.find("/../") == kNone && decoded.find("/./") == kNone && path.find("/%2F") == kNone &&
      path.find("%2F/") == kNone)
    return std::nullopt;
  return CallFailure::from_error(
      Error(ErrorCode::invalid_argument,
            "a proxy could take this name for another one, because of its dots or slashes")
          .with_hint("use an endpoint without a path"),
      {});
}

// Returns the first calls that fit into one batch, as its member "requests".
std::vector<Json> batch_of(std::span<const Call> calls) {
  constexpr std::size_t kMaxBytes = 512 << 10;
  std::vector<Json> requests;
  std::size_t bytes = 0;
  for (const Call& call : calls.first(std::min(calls.size(), config::kMaxBatchRequests))) {
    bytes += call.target.size() + call.body.size();
    if (bytes > kMaxBytes) break;
    Json& request = requests.emplace_back(Json{{"method", call.method}, {"path", call.target}});
    if (!call.body.empty()) request.set_raw("body", call.body);
  }
  return requests;
}

std::string traced(const http::Header& header) {
  const bool is_secret =
      is_credential_name(header.name) && !equal_ignoring_case(header.name, "WWW-Authenticate");
  return header.name + ": " + (is_secret ? std::string(kMasked) : header.value);
}

}  // namespace

Client::Client(Endpoints endpoints, Options options)
    : endpoints_(std::move(endpoints)), options_(std::move(options)) {}

void Client::set_timeout(milliseconds timeout) {
  options_.timeout = timeout;
  connections_.clear();
}

CallResult Client::get(std::string_view target) {
  return call({"GET", std::string(target), {}, {}, {}});
}

CallResult Client::post(std::string_view target, std::string body, std::string_view content_type) {
  return call({"POST", std::string(target), std::move(body), std::string(content_type), {}});
}

void Client::trace(int level, std::string_view line) const {
  if (options_.trace && options_.trace_level >= level) options_.trace(line);
}

void Client::trace_answer(const http::Response& response) const {
  trace(1, "status " + std::to_string(response.status));
  for (const http::Header& header : response.headers) trace(2, "< " + traced(header));
  if (!response.body.empty()) trace(3, "< " + response.body);
}

http::Request Client::prepare(Call call, std::string& id) {
  id = options_.request_id.empty() ? make_ulid() : options_.request_id;
  http::Request request;
  request.method = std::move(call.method);
  request.target = std::move(call.target);
  if (options_.dry_run && !is_read(request)) add_parameter(request.target, "dryRun=true");
  if (!options_.datacenter.empty() && !names_datacenter(request.target))
    add_parameter(request.target, "dc=" + percent_encode(options_.datacenter));
  request.body = std::move(call.body);
  request.content_type = std::move(call.content_type);
  request.headers = std::move(call.headers);
  if (call.receive_stream)
    request.stream = {std::string(kLinesAnswer), std::move(call.receive_stream), kStreamIdle};
  request.headers.push_back({"X-Request-Id", id});
  request.headers.push_back({"Accept", "*/*"});
  request.headers.push_back({"Request-Timeout", std::to_string(options_.timeout.count())});
  // Only the user knows whether the receiver of a call keeps keys.
  if (request.method == "POST" && !is_call(request) && !has_key(request))
    request.headers.push_back({std::string(kKeyHeader), make_ulid()});
  trace(1, request.method + " " + request.target);
  for (const http::Header& header : request.headers) trace(2, "> " + traced(header));
  if (!options_.token.empty()) {
    trace(2, "> Authorization: Bearer <masked>");
    request.headers.push_back({"Authorization", "Bearer " + options_.token});
  }
  if (!request.body.empty()) trace(3, "> " + request.body);
  return request;
}

HttpConnection& Client::connection() {
  if (connections_.empty()) {
    connections_.emplace_back(
        endpoint(), http::Timeouts{connect_timeout(options_), options_.timeout}, options_.tls);
  }
  return connections_.front();
}

void Client::skip_endpoint() {
  connections_.clear();
  auto& list = endpoints_.addresses;
  std::rotate(list.begin(), list.begin() + 1, list.end());
}

Result<http::Response> Client::try_endpoints(const http::Request& request, bool only_first) {
  std::optional<Result<http::Response>> outcome;
  http::Failover failover(only_first ? 1 : endpoints_.addresses.size(), connect_timeout(options_));
  for (bool has_next = true; has_next;) {
    connection().set_connect_timeout(failover.connect_timeout());
    auto response = connection().send(request);
    if (response) drop_guessed_address(endpoints_);
    if (response && (only_first || !worth_another_endpoint(request, *response))) return response;
    trace(1, response ? endpoint().to_string() + ": status " + std::to_string(response->status)
                      : response.error().message());
    // A server that may have received a write is the only one that may receive it again.
    if (!response && (only_first || may_have_arrived(request, response.error()))) {
      connections_.clear();
      return response;
    }
    skip_endpoint();
    has_next =
        failover.next(is_unreachable(response)) && !(response && endpoints_.addresses.size() == 1);
    // The first endpoint is the preferred one. But what a node has responded says more than why
    // another one cannot be reached.
    if (!outcome || (response && !*outcome)) outcome = std::move(response);
  }
  return *std::move(outcome);
}

bool Client::is_change(const http::Request& request) const {
  const bool is_plan = request.target.find("?dryRun=true") != std::string::npos ||
                       request.target.find("&dryRun=true") != std::string::npos;
  return !is_read(request) && !is_plan && !is_ping(request);
}

// `response` is that of the last attempt, and `lost` the error of an attempt that may have arrived.
CallFailure Client::failure_of(const http::Request& request, const Result<http::Response>& response,
                               const std::optional<Error>& lost, std::string_view id) const {
  if (is_change(request) && lost && !(response && settles_lost_attempt(request, *response)))
    return CallFailure::from_error(*lost, id).in_doubt();
  if (!response) {
    CallFailure failure = CallFailure::from_error(response.error(), id);
    if (failure.exit == kExitNotApplied && failure.hint.empty())
      failure.hint = endpoints_.configured
                         ? "is goaktd running there? for other nodes, see: goaktctl context list"
                         : "is goaktd running? start one with: goaktd";
    return failure;
  }
  CallFailure failure = CallFailure::from_answer(response->status, response->body);
  if (is_change(request) && may_have_passed_on(*response)) return std::move(failure).in_doubt();
  return failure;
}

CallResult Client::call(Call call) {
  if (auto refusal = refuse_ambiguous_path(endpoints_, call.target))
    return tl::unexpected<CallFailure>(*std::move(refusal));
  std::string id;
  http::Request request = prepare(std::move(call), id);
  const auto begin = std::chrono::steady_clock::now();
  const auto deadline = time_after(begin, options_.timeout * (options_.retries + 1));
  std::optional<Error> lost;  // Why the response to a write that may have arrived is missing.
  for (int round = 0;; ++round) {
    if (lost) {
      const auto age = std::chrono::ceil<milliseconds>(std::chrono::steady_clock::now() - begin);
      request.headers.back() = {"Idempotency-Age", std::to_string(age.count())};
    }
    auto response = try_endpoints(request, lost.has_value());
    if (!lost && !response && may_have_arrived(request, response.error())) {
      lost = response.error().clone();
      request.headers.emplace_back();  // for the age
    }
    const bool again = response ? worth_another_round(request, *response)
                                : worth_another_round(request, response.error());
    const auto wait = std::max(pause(round), response ? retry_after(*response) : milliseconds(0));
    if (again && round < options_.retries && std::chrono::steady_clock::now() + wait < deadline) {
      trace(1, "pause " + std::to_string(wait.count()) + " ms");
      std::this_thread::sleep_for(wait);
      continue;
    }
    if (response) trace_answer(*response);
    if (!response || response->status >= 400) {
      CallFailure failure = failure_of(request, response, lost, id);
      if (is_change(request) && failure.exit == kExitOutcomeUnknown) may_have_written_ = true;
      return tl::unexpected<CallFailure>(std::move(failure));
    }
    if (is_change(request)) may_have_written_ = true;
    return Answer{response->status, std::move(response->body),
                  std::string(response->header("content-type")), std::move(response->headers)};
  }
}

std::vector<CallResult> Client::call_some(std::span<const Call> calls) {
  std::vector<Json> requests = batch_of(calls);
  const std::size_t size = requests.size();
  if (size < 2) return {call(calls.front())};
  const auto all_fail = [&](CallFailure failure) {
    const CallResult each =
        tl::unexpected<CallFailure>(options_.dry_run ? failure : std::move(failure).in_doubt());
    return std::vector<CallResult>(size, each);
  };
  const auto answer = post("/v1/batch", Json().set("requests", std::move(requests)).dump());
  if (!answer) {
    const CallFailure& failure = answer.error();
    // 409 says that an earlier attempt with the same key is still running.
    if (failure.exit == kExitOutcomeUnknown || failure.status == 409 || failure.status == 500)
      return all_fail(failure);
    if (failure.status == 0 || failure.exit == kExitNotApplied) return {answer};
    // The refusal of a single request names its target, also in the audit log.
    return {call(calls.front())};
  }
  const Json document = Json::parse(answer->body).value_or(Json());
  const auto items = document.items(options_.dry_run ? "detail.items" : "items");
  if (items.empty() || items.size() > size)
    return all_fail(CallFailure::from_answer(502, answer->body));
  std::vector<CallResult> results;
  for (const Json& item : items) results.push_back(result_in_batch(calls[results.size()], item));
  return results;
}

CallResult Client::result_in_batch(const Call& batched, const Json& result) {
  http::Request request;
  request.method = batched.method;
  request.target = batched.target;
  if (options_.dry_run) add_parameter(request.target, "dryRun=true");
  http::Response response;
  response.status = static_cast<int>(result.count("status").value_or(502));
  response.body = result.text("body");
  if (response.status < 400)
    return Answer{response.status, std::move(response.body), result.text("contentType"), {}};
  // The batch has ended with it, so the retries at all endpoints keep the order.
  if (was_turned_away(request, response)) return call(batched);
  return tl::unexpected<CallFailure>(failure_of(request, response, std::nullopt, {}));
}

CallResult Client::stream(Call call, const http::Receiver& receive, milliseconds idle) {
  if (auto refusal = refuse_ambiguous_path(endpoints_, call.target))
    return tl::unexpected<CallFailure>(*std::move(refusal));
  std::string id;
  const http::Request request = prepare(std::move(call), id);
  std::optional<CallFailure> failure;
  http::Failover failover(endpoints_.addresses.size(), connect_timeout(options_));
  for (;;) {
    HttpConnection connection(endpoint(), {connect_timeout(options_), idle}, options_.tls);
    connection.set_connect_timeout(failover.connect_timeout());
    auto response = connection.stream(request, receive);
    if (response) drop_guessed_address(endpoints_);
    if (response && response->status < 400)
      return Answer{response->status,
                    {},
                    std::string(response->header("content-type")),
                    std::move(response->headers)};
    CallFailure now = response ? CallFailure::from_answer(response->status, response->body)
                               : CallFailure::from_error(response.error(), id);
    const bool next =
        response ? was_turned_away(request, *response) : was_not_sent(response.error());
    trace(1, now.detail);
    if (!failure || (response && failure->status == 0)) failure = std::move(now);
    if (!next || (response && endpoints_.addresses.size() == 1)) break;
    skip_endpoint();
    if (!failover.next(is_unreachable(response))) break;
  }
  return tl::unexpected<CallFailure>(std::move(*failure));
}

}  // namespace goakt::admin
