#pragma once

#include "goakt/server/admin/client/endpoints.h"
#include "goakt/server/admin/client/http_connection.h"
#include "goakt/server/admin/client/problem.h"

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::admin {

// A successful response.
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

// A request. The target consists of the path and the query, encoded.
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

// The HTTP client of the admin API. It uses the first of several endpoints that responds, and moves
// an endpoint that fails to the end of the list. Only one thread at a time may use it.
//
// It retries in these cases:
// - A request that no server has processed (no connection, status 429 or 503) is sent to the next
//   endpoint. After all endpoints, it pauses, respecting Retry-After, and begins another round.
// - A read is also retried after other connection errors, and after status 502 and 504.
// - A POST with an Idempotency-Key is also retried after a lost connection, but only at the same
//   endpoint, because only that node knows the key. The header Idempotency-Age says when the first
//   attempt was made, so that a node that has restarted since, and has forgotten the key, refuses.
//
// If all endpoints fail, the result is the first response that any node has sent. A write fails
// with kExitNotApplied if no attempt can have been executed, and with kExitOutcomeUnknown if one
// may have been. The header Request-Timeout carries the client's timeout in milliseconds, so that a
// node that forwards the request can report a slow peer in time.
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
