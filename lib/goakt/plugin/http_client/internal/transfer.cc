#include "goakt/plugin/http_client/internal/transfer.h"

#include "goakt/durable/activities/activity_context.h"

#include <utility>

namespace goakt::http_client {

namespace {

// Leaves time for the other addresses of a name, and for another attempt.
constexpr long kConnectSeconds = 10;
// Parsing the authorities takes tens of milliseconds, so not each connection does it.
constexpr long kAuthoritySeconds = 300;

}  // namespace

std::string label_of(const HttpRequest& request) {
  const auto origin = http::server_of(request.url);
  if (!origin) return request.method;
  return request.method + " " + *origin;
}

Error mark_if_accepted(Error error, std::string_view method, const HttpResponse& response) {
  if (method == "GET" || method == "HEAD" || !response.check_status()) return error;
  return accepted_error(std::move(error), response.status, response.body);
}

Result<std::unique_ptr<Transfer>> Transfer::prepare(HttpRequest request,
                                                    const TransferOptions& options,
                                                    Callback<HttpResponse> done) {
  http::Request plain;
  plain.method = request.method;
  plain.body = std::move(request.body);
  for (auto& [name, value] : request.headers)
    plain.headers.push_back({std::move(name), std::move(value)});
  std::unique_ptr<Transfer> transfer(new Transfer);
  GOAKT_CHECK(transfer->set_request(request.url, std::move(plain)));
  transfer->method_ = std::move(request.method);
  transfer->done_ = std::move(done);
  transfer->max_body_ = options.max_body;
  transfer->set(CURLOPT_PRIVATE, transfer.get());
  transfer->set(CURLOPT_CONNECTTIMEOUT, kConnectSeconds);
  // With a directory of authorities, libcurl would not keep the parsed file.
  transfer->set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  transfer->set(CURLOPT_CA_CACHE_TIMEOUT, kAuthoritySeconds);
  if (!options.ca_file.empty()) transfer->set(CURLOPT_CAINFO, options.ca_file.c_str());
  return transfer;
}

Transfer& Transfer::of(CURL* handle) {
  char* owner = nullptr;
  curl_easy_getinfo(handle, CURLINFO_PRIVATE, &owner);
  return *static_cast<Transfer*>(static_cast<void*>(owner));
}

bool Transfer::on_body(std::string_view data) {
  if (response_.body.size() + data.size() > max_body_)
    return refuse("the body of the response is longer than " + std::to_string(max_body_) +
                  " bytes; raise http-client.max-body if that is expected");
  response_.body += data;
  return true;
}

Error Transfer::error_of(CURLcode code) const {
  const std::string detail = describe(code);
  if (is_refused()) return {ErrorCode::invalid_response, detail};
  switch (code) {
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
      return {ErrorCode::unreachable,
              "the certificate of the server is not trusted (see http-client.ca): " + detail};
    case CURLE_COULDNT_RESOLVE_HOST:
    case CURLE_COULDNT_CONNECT:
    case CURLE_OPERATION_TIMEDOUT:
    case CURLE_SSL_CONNECT_ERROR:
      return {ErrorCode::unreachable, detail};
    case CURLE_UNSUPPORTED_PROTOCOL:
    case CURLE_WEIRD_SERVER_REPLY:
      return {ErrorCode::invalid_response, "the response is not valid HTTP"};
    case CURLE_OUT_OF_MEMORY:  // how libcurl reports a line of more than 100 KiB
      return {ErrorCode::invalid_response, "a header of the response is longer than 64 KiB"};
    default:
      return {ErrorCode::connection_lost, detail};
  }
}

void Transfer::finish(CURLcode code) {
  HttpResponse response{.status = response_.status, .body = std::move(response_.body)};
  for (auto& [name, value] : response_.headers)
    response.headers.emplace_back(std::move(name), std::move(value));
  if (code != CURLE_OK) return fail(mark_if_accepted(error_of(code), method_, response));
  const Callback<HttpResponse> done = std::exchange(done_, nullptr);
  is_finished_ = true;
  done(std::move(response));
}

void Transfer::fail(Error error) {
  done_(unexpected(std::move(error).while_doing(method_ + " " + server())));
}

}  // namespace goakt::http_client
