#pragma once

#include "goakt/actor/detail/await_checks.h"
#include "goakt/actor/task.h"
#include "goakt/base/export.h"
#include "goakt/base/result.h"
#include "goakt/plugin/http_client/http_message.h"
#include "goakt/plugin/http_client/make_url.h"

#include <concepts>
#include <string>
#include <utility>

namespace google::protobuf {
class Message;
}

namespace goakt {

class ActivityContext;

// The HTTP client of an activity whose `run` returns a Task:
//
//   const goakt::HttpHeaders headers{{"Idempotency-Key", ctx.id()}};
//   co_return co_await ctx.http().post<pay::Receipt>(url, request, headers);
//
// A request blocks no thread, propagates the trace, and is aborted when the current attempt of the
// activity times out or is cancelled. The functions copy their arguments before they return. Use
// the client only within `run`; it is not thread-safe.
//
// The client follows up to ten redirects, but never from https to http. It follows the statuses 301
// and 302 only for GET and HEAD. When a redirect leads to a different server, the client removes
// all headers that could contain a credential.
//
// A request can fail with the following errors. If `run` returns one of them, the activity is
// retried, except for the errors that are listed as final:
//
//   unreachable       DNS, the connection or the certificate check has failed
//   connection_lost   the connection has ended before the response was complete
//   invalid_response  the response is malformed or too large
//   overloaded        this node has too many open requests
//   invalid_argument  final: the request is invalid, or was made in a test kit
//   permission_denied final: ActivityOptions::destinations does not allow the server
//
// If such an error occurs after the server has sent a status from 200 to 299, the request has
// already taken effect. The client then marks the error with accepted_error(), so that the activity
// is not retried. Errors of GET and HEAD are not marked, because these methods change nothing. An
// attempt that times out while it reads the body is still retried.
//
// Error messages name the method and the server, but never the path, the headers or a body.
class GOAKT_API HttpClient {
 public:
  // ActivityContext::http() calls this.
  explicit HttpClient(ActivityContext& ctx) : ctx_(&ctx) {}

  // Returns the response, whatever its status. Pass the request as a variable, not as a temporary.
  Task<Result<HttpResponse>> send(internal::Named<HttpRequest> request) const;

  // Reads the JSON response into a protobuf message. Fields that `Reply` lacks are ignored, and
  // a `Reply` without fields accepts any body. "in-transit" matches the enumerator IN_TRANSIT or,
  // in the enum Status, STATUS_IN_TRANSIT. Further errors: those of HttpResponse::check_status();
  // invalid_response if the body is empty, does not fit `Reply`, or has an unknown enumerator.
  template <class Reply>
  Task<Result<Reply>> get(const std::string& url, const HttpHeaders& headers = {}) const {
    return receive<Reply>(*ctx_, json_request("GET", url, nullptr, headers));
  }

  // As get(), but posts `body` in protobuf's JSON mapping.
  template <class Reply>
  Task<Result<Reply>> post(const std::string& url, const google::protobuf::Message& body,
                           const HttpHeaders& headers = {}) const {
    return receive<Reply>(*ctx_, json_request("POST", url, &body, headers));
  }

  // As get() above, for the result of make_url(). Its error becomes that of the request.
  template <class Reply, std::same_as<Result<std::string>> Url>
  Task<Result<Reply>> get(const Url& url, const HttpHeaders& headers = {}) const {
    return url ? get<Reply>(*url, headers) : receive<Reply>(*ctx_, unexpected(url.error().clone()));
  }

  // As post() above, for the result of make_url().
  template <class Reply, std::same_as<Result<std::string>> Url>
  Task<Result<Reply>> post(const Url& url, const google::protobuf::Message& body,
                           const HttpHeaders& headers = {}) const {
    return url ? post<Reply>(*url, body, headers)
               : receive<Reply>(*ctx_, unexpected(url.error().clone()));
  }

 private:
  static Task<Result<HttpResponse>> exchange(ActivityContext& ctx, HttpRequest request);
  static Result<HttpRequest> json_request(const char* method, const std::string& url,
                                          const google::protobuf::Message* body,
                                          const HttpHeaders& headers);
  static Task<Status> exchange_json(ActivityContext& ctx, const HttpRequest& request,
                                    google::protobuf::Message& reply);

  template <class Reply>
  static Task<Result<Reply>> receive(ActivityContext& ctx, Result<HttpRequest> request) {
    if (!request) co_return unexpected(std::move(request).error());
    Reply reply;
    GOAKT_CO_CHECK(co_await exchange_json(ctx, *request, reply));
    co_return reply;
  }

  ActivityContext* ctx_;
};

}  // namespace goakt
