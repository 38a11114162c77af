#include "goakt/plugin/http_client/http_client.h"

#include "goakt/actor/message/trace_parent.h"
#include "goakt/actor/system.h"
#include "goakt/base/text.h"
#include "goakt/durable/activities/activity.h"
#include "goakt/durable/activities/error_marks.h"
#include "goakt/plugin/http_client/internal/transfer.h"
#include "goakt/plugin/http_client/transfers.h"
#include "goakt/plugin/schema/message_json.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <algorithm>
#include <memory>

namespace goakt {

namespace {

// Returns false if the application has set that header itself.
bool add_default_header(HttpHeaders& headers, std::string_view name, std::string_view value) {
  const auto has_name = [&](const auto& header) { return equal_ignoring_case(header.first, name); };
  if (std::ranges::any_of(headers, has_name)) return false;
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

Task<Result<HttpResponse>> exchange_with_server(ActivityContext& ctx, HttpRequest request) {
  const auto transfers = std::dynamic_pointer_cast<http_client::Transfers>(
      ctx.system().extension(http_client::Transfers::kId));
  if (!transfers)
    co_return unexpected(final_error(
        Error(ErrorCode::invalid_argument,
              "only a node sends HTTP requests; in a test, replace the activity with a stub")));
  add_trace_headers(request.headers, ctx.context().get());
  // The end of the attempt ends the wait, and with it the ticket.
  http_client::Transfers::Ticket ticket;
  const auto begin = [&](Callback<HttpResponse> done) {
    ticket = transfers->start(std::move(request), std::move(done));
  };
  Result<HttpResponse> response = co_await ctx.call<HttpResponse>(begin);
  // All kinds share the limits of the client, and must not fail each other through them.
  if (!response && response.error().code() == ErrorCode::overloaded)
    co_return unexpected(internal::postponement(std::move(response).error()));
  co_return response;
}

Status read_json_response(const HttpResponse& response, google::protobuf::Message& reply) {
  GOAKT_CHECK(response.check_status());
  if (reply.GetDescriptor()->field_count() == 0) return {};
  return schema::parse_json_response(response.body, reply);
}

}  // namespace

Task<Result<HttpResponse>> HttpClient::send(internal::Named<HttpRequest> request) const {
  return exchange_with_server(*ctx_, request.copy());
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
  GOAKT_CO_TRY(const HttpResponse response, co_await exchange_with_server(ctx, request));
  Status status = read_json_response(response, reply);
  if (status) co_return status;
  Error error = std::move(status).error().while_doing(http_client::label_of(request));
  co_return unexpected(http_client::mark_if_accepted(std::move(error), request.method, response));
}

}  // namespace goakt
