#pragma once

#include "goakt/server/admin/client/endpoints.h"
#include "goakt/server/admin/client/http_connection.h"
#include "goakt/server/admin/client/problem.h"

#include <chrono>
#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace goakt {
class Json;
}

namespace goakt::admin {

// A successful HTTP response from the admin API.
struct Answer {
  int status = 0;
  std::string body;
  std::string content_type;
  std::vector<http::Header> headers;
};

// The media type of a plan, the response to a call with Options::dry_run.
inline constexpr std::string_view kPlanAnswer = "application/vnd.goakt.plan+json";

// The media type of a stream.
inline constexpr std::string_view kLinesAnswer = "application/x-ndjson";

// A POST without this header gets a new key, unless it sends messages to actors or grains.
inline constexpr std::string_view kKeyHeader = "Idempotency-Key";

using CallResult = tl::expected<Answer, CallFailure>;

// An HTTP request to the admin API. `target` is the percent-encoded path with the query.
struct Call {
  std::string method = "GET";
  std::string target;
  std::string body;
  std::string content_type;
  std::vector<http::Header> headers;
  // For Client::call(): gets the body if the response turns out to be a stream of lines. The call
  // then succeeds without a body, however the stream ends.
  http::Receiver receive_stream = {};
};

// The HTTP client of the admin API. It has a list of endpoints, which are the addresses of nodes,
// and uses the first one that responds. An endpoint that fails is moved to the end of the list.
// Only one thread at a time may use the client.
//
// It retries in these cases:
// - A request that no server has processed (no connection, status 429 or 503) is sent to the next
//   endpoint. When all endpoints have been tried, the client pauses, respecting Retry-After, and
//   begins another round.
// - A read is also retried after other connection errors, and after status 502 and 504.
// - A POST with an Idempotency-Key is also retried after a lost connection. The retry goes to the
//   same endpoint, because only that node knows the key. A node forgets its keys when it restarts.
//   The header Idempotency-Age therefore gives the time since the first attempt, and a node that
//   has restarted within that time refuses the retry.
//
// If all endpoints fail, the client returns the first error response that it has received. If no
// node has responded at all, it returns the first connection error. Each failure includes an exit
// code for command-line tools. For a write, that code is kExitNotApplied if the write has certainly
// not been executed, and otherwise kExitOutcomeUnknown.
//
// The client sends its timeout, in milliseconds, in the header Request-Timeout. A node that
// forwards the request can thus report a slow peer before the client gives up.
class Client {
 public:
  struct Options {
    std::chrono::milliseconds timeout{10'000};
    int retries = 2;
    std::string request_id;  // empty: a new one for each call
    // Requests the plan of a change instead of the change; see kPlanAnswer.
    bool dry_run = false;
    // The datacenter to which the endpoint forwards all calls that name none; empty for its own.
    std::string datacenter;
    std::string token;
    http::Tls tls;
    // Reports requests and responses: 1 calls and failures, 2 also headers, 3 also bodies. The
    // token is masked.
    int trace_level = 0;
    std::function<void(std::string_view)> trace;
  };

  // How long a stream may be silent. Servers send a heartbeat every 15 seconds.
  static constexpr std::chrono::seconds kStreamIdle{40};

  Client(Endpoints endpoints, Options options);

  [[nodiscard]] CallResult call(Call call);
  // Makes changes in order, with one request. Returns the results of the first ones, at least one,
  // as call() would have; the others have not been tried. Their bodies must be JSON or empty, and
  // they must have no headers.
  [[nodiscard]] std::vector<CallResult> call_some(std::span<const Call> calls);
  [[nodiscard]] CallResult get(std::string_view target);
  [[nodiscard]] CallResult post(std::string_view target, std::string body,
                                std::string_view content_type = "application/json");
  // Receives a stream until its end and passes each part to `receive`. It is not repeated after an
  // error, because only the caller knows where to continue. `idle` is the maximum time without
  // data.
  [[nodiscard]] CallResult stream(Call call, const http::Receiver& receive,
                                  std::chrono::milliseconds idle = kStreamIdle);

  // Sets the timeout of the following calls, for requests that take long.
  void set_timeout(std::chrono::milliseconds timeout);

  void set_datacenter(std::string name) { options_.datacenter = std::move(name); }

  // The endpoint in use, or the one that will be tried next.
  const http::Address& endpoint() const { return endpoints_.addresses.front(); }

  // Returns true if a write of call() has succeeded or has an unknown outcome.
  bool may_have_written() const { return may_have_written_; }

 private:
  CallFailure failure_of(const http::Request& request, const Result<http::Response>& response,
                         const std::optional<Error>& lost, std::string_view id) const;
  CallResult result_in_batch(const Call& batched, const Json& result);
  bool is_change(const http::Request& request) const;
  [[nodiscard]] Result<http::Response> try_endpoints(const http::Request& request, bool only_first);
  http::Request prepare(Call call, std::string& id);
  HttpConnection& connection();
  void skip_endpoint();
  void trace(int level, std::string_view line) const;
  void trace_answer(const http::Response& response) const;

  Endpoints endpoints_;
  Options options_;
  std::vector<HttpConnection> connections_;  // at most one, to endpoint()
  bool may_have_written_ = false;
};

}  // namespace goakt::admin
