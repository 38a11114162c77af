#pragma once

#include "goakt/actor/span.h"
#include "goakt/base/clock.h"
#include "goakt/httpd/responder.h"
#include "goakt/rest/problem_details.h"
#include "goakt/rest/request_metrics.h"

#include <atomic>
#include <cstddef>
#include <memory>
#include <string_view>

namespace goakt::api {

// A value, or the problem with which a request is answered.
template <class T>
using OrProblem = tl::expected<T, rest::ProblemDetails>;

// What the API counts. Calls share it, because a reply can arrive after the server has stopped.
struct Counters {
  rest::RequestMetrics requests;
  std::atomic<std::size_t> calls = 0;       // in flight
  std::atomic<std::size_t> call_bytes = 0;  // of their bodies
  std::atomic<std::size_t> followers = 0;   // of the feed
};

// One request, and the duty to answer it once. Move-only, for any thread.
class Exchange {
 public:
  Exchange(httpd::Request received, httpd::Responder responder, std::shared_ptr<Counters> counters);

  void respond(httpd::Response response);
  void fail(const rest::ProblemDetails& problem);
  // Responds with a body that is written later.
  httpd::Stream stream(std::string_view content_type);

  Counters& counters() const { return *counters_; }

  const httpd::Responder& responder() const { return responder_; }

  httpd::Request request;
  Span span;                        // ends with the response
  std::string_view route = "none";  // the label in metrics; must be a literal

 private:
  void count(int status) const;

  httpd::Responder responder_;
  std::shared_ptr<Counters> counters_;
  TimePoint begin_ = SystemClock::instance().now();
};

httpd::Response response_with(std::string_view content_type, std::string body);
// A problem document (RFC 9457), as the admin API sends it.
httpd::Response problem_response(const rest::ProblemDetails& problem,
                                 const httpd::Request& request);

}  // namespace goakt::api
