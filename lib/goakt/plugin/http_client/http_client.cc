#include "goakt/plugin/http_client/http_client.h"

#include "goakt/actor/message/trace_parent.h"
#include "goakt/actor/system.h"
#include "goakt/base/formats/percent_encoding.h"
#include "goakt/base/formats/plain_text.h"
#include "goakt/base/text.h"
#include "goakt/durable/activities/activity.h"
#include "goakt/durable/activities/activity_kind.h"
#include "goakt/durable/activities/error_marks.h"
#include "goakt/durable/activities/open_http_request.h"
#include "goakt/net/http/client/message.h"
#include "goakt/plugin/http_client/internal/details.h"
#include "goakt/plugin/http_client/internal/redirect.h"
#include "goakt/plugin/http_client/internal/transfer.h"
#include "goakt/plugin/http_client/transfers.h"
#include "goakt/plugin/schema/message_json.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <memory>

namespace goakt {

namespace {

constexpr int kMaxRedirects = 10;

bool has_request_header(const HttpHeaders& headers, std::string_view name) {
  const auto has_name = [&](const auto& header) { return equal_ignoring_case(header.first, name); };
  return std::ranges::any_of(headers, has_name);
}

// Returns false if the application has set that header itself.
bool add_default_header(HttpHeaders& headers, std::string_view name, std::string_view value) {
  if (has_request_header(headers, name)) return false;
  headers.emplace_back(name, value);
  return true;
}

void add_trace_headers(HttpHeaders& headers, const MessageContext* context) {
  const auto parent = TraceParent::of(context);
  if (!parent || !add_default_header(headers, TraceParent::kHeader, parent->to_string())) return;
  // The state comes from a caller, whose mistake must not fail the request.
  const std::string* const state = context->find(TraceParent::kStateHeader);
  if (state != nullptr && http::is_header_value(*state))
    add_default_header(headers, TraceParent::kStateHeader, *state);
}

// libcurl or the server would resolve such a segment, which probably comes from a user's text.
Result<http::Url> parse_application_url(const std::string& text) {
  GOAKT_TRY(http::Url url, http::Url::parse(text));
  std::string path;
  if (!percent_decode(url.path, path)) path = url.path;
  if (path.append("/").find("/../") == std::string::npos) return url;
  return fail(ErrorCode::invalid_argument,
              R"(the URL of the request has the segment ".."; build it with goakt::make_url)");
}

Task<Result<HttpResponse>> transfer_once(ActivityContext& ctx, ReceiveContext& handler,
                                         const HttpRequest& request,
                                         const http_client::Sender& sender) {
  const auto transfers = std::dynamic_pointer_cast<http_client::Transfers>(
      ctx.system().extension(http_client::Transfers::kId));
  if (!transfers)
    co_return unexpected(final_error(
        Error(ErrorCode::invalid_argument,
              "only a node sends HTTP requests; in a test, replace the activity with a stub")));
  const auto describe = [&request] { return http_client::details_of(request, {}); };
  const internal::OpenHttpRequest open(handler, describe);
  // The end of the attempt ends the wait, and with it the ticket.
  http_client::Transfers::Ticket ticket;
  const auto begin = [&](Callback<HttpResponse> done) {
    ticket = transfers->start(request, sender, std::move(done));
  };
  Result<HttpResponse> response = co_await ctx.call<HttpResponse>(begin);
  if (!response) {
    Error error = std::move(response).error();
    // All kinds share the limits of the client, and must not fail each other through them.
    if (error.code() == ErrorCode::overloaded) error = internal::postponement(std::move(error));
    co_return unexpected(internal::with_http_details(std::move(error), describe()));
  }
  if (response->status / 100 != 2) {
    internal::HttpDetails details = http_client::details_of(request, *response);
    response->request = std::move(details.request);
    response->excerpt = std::move(details.body);
    response->repeats_key =
        ctx.attempt() > 1 && has_request_header(request.headers, "Idempotency-Key");
  }
  co_return response;
}

// Status 303 says that the request has been carried out, whatever becomes of the one for its
// result.
Result<HttpResponse> after_acceptance(Result<HttpResponse> response) {
  Status status = response ? response->check_status() : unexpected(std::move(response).error());
  if (status) return response;
  return unexpected(accepted_error(std::move(status).error(), 303));
}

Status read_json_response(const HttpResponse& response, google::protobuf::Message& reply) {
  GOAKT_CHECK(response.check_status());
  if (reply.GetDescriptor()->field_count() == 0) return {};
  return schema::parse_json_response(without_byte_order_mark(response.body), reply);
}

}  // namespace

Task<Result<HttpResponse>> HttpClient::send(internal::Named<HttpRequest> request) const {
  return exchange(*ctx_, request.copy());
}

Task<Result<HttpResponse>> HttpClient::exchange(ActivityContext& ctx, HttpRequest request) {
  GOAKT_CO_TRY(const http::Url first, parse_application_url(request.url).map_error(final_error));
  add_trace_headers(request.headers, ctx.context().get());
  http_client::Sender sender;
  sender.kind = ctx.info_.kind->factory()->kind;
  sender.destinations = ctx.info_.kind->destinations();
  sender.first_host = first.host;
  bool is_accepted = false;
  for (int redirects = 0;; ++redirects) {
    Result<HttpResponse> response = co_await transfer_once(ctx, ctx.handler(), request, sender);
    if (response && request.follow_redirects) {
      is_accepted |= response->status == 303 && !http_client::is_safe_method(request.method);
      if (redirects < kMaxRedirects && http_client::follow_redirect(request, *response)) continue;
    }
    if (is_accepted) co_return after_acceptance(std::move(response));
    co_return response;
  }
}

Result<HttpRequest> HttpClient::json_request(const char* method, const std::string& url,
                                             const google::protobuf::Message* body,
                                             const HttpHeaders& headers) {
  HttpRequest request{.method = method, .url = url, .headers = headers};
  add_default_header(request.headers, "Accept", "application/json");
  if (body != nullptr) {
    add_default_header(request.headers, "Content-Type", "application/json");
    GOAKT_TRY(request.body, schema::print_json_request(*body).map_error(final_error));
  }
  return request;
}

Task<Status> HttpClient::exchange_json(ActivityContext& ctx, const HttpRequest& request,
                                       google::protobuf::Message& reply) {
  GOAKT_CO_TRY(const HttpResponse response, co_await exchange(ctx, request));
  Status status = read_json_response(response, reply);
  if (status) co_return status;
  std::string label = http_client::label_of(request);
  if (!response.request.empty() && !response.request.starts_with(label)) label += " (redirected)";
  Error error = std::move(status).error().while_doing(label);
  if (response.status / 100 == 2)
    error =
        internal::with_http_details(std::move(error), http_client::details_of(request, response));
  co_return unexpected(http_client::mark_if_accepted(std::move(error), request.method, response));
}

}  // namespace goakt
