#include "goakt/plugin/http_client/internal/transfer.h"

#include "goakt/base/text.h"
#include "goakt/durable/activities/activity_context.h"
#include "goakt/net/own_ports.h"
#include "goakt/plugin/http_client/internal/redirect.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace goakt::http_client {

namespace {

// Leaves time for the other addresses of a name, and for another attempt.
constexpr long kConnectSeconds = 10;
// Parsing the authorities takes tens of milliseconds, so not each connection does it.
constexpr long kAuthoritySeconds = 300;

// With either header, the application wants the bytes as the server has them.
bool wants_decompression(const HttpHeaders& headers) {
  return std::ranges::none_of(headers, [](const auto& header) {
    return equal_ignoring_case(header.first, "Accept-Encoding") ||
           equal_ignoring_case(header.first, "Range");
  });
}

}  // namespace

Error mark_if_accepted(Error error, std::string_view method, const HttpResponse& response) {
  if (is_safe_method(method) || response.status / 100 != 2) return error;
  return accepted_error(std::move(error), response.status, response.body);
}

Result<std::unique_ptr<Transfer>> Transfer::prepare(const HttpRequest& request,
                                                    const Sender& sender,
                                                    const TransferOptions& options,
                                                    Callback<HttpResponse> done) {
  http::Request plain;
  plain.method = request.method;
  plain.body = request.body;
  for (const auto& [name, value] : request.headers) plain.headers.push_back({name, value});
  std::unique_ptr<Transfer> transfer(new Transfer);
  GOAKT_CHECK(transfer->set_request(request.url, std::move(plain), options.proxy));
  transfer->method_ = request.method;
  transfer->sender_ = sender;
  transfer->done_ = std::move(done);
  transfer->max_body_ = options.max_body;
  transfer->set(CURLOPT_PRIVATE, transfer.get());
  transfer->set(CURLOPT_CONNECTTIMEOUT, kConnectSeconds);
  if (wants_decompression(request.headers)) transfer->set(CURLOPT_ACCEPT_ENCODING, "");
  // With its default directory of authorities, libcurl would not keep the parsed file.
  transfer->set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  transfer->set(CURLOPT_CA_CACHE_TIMEOUT, kAuthoritySeconds);
  transfer->set_authorities(options.ca_file);
  return transfer;
}

Transfer& Transfer::of(CURL* handle) {
  char* owner = nullptr;
  curl_easy_getinfo(handle, CURLINFO_PRIVATE, &owner);
  return *static_cast<Transfer*>(static_cast<void*>(owner));
}

const internal::Destinations& Transfer::destinations() const {
  return url().host == sender_.first_host ? *sender_.destinations
                                          : sender_.destinations->for_redirects();
}

Result<Addresses> Transfer::allowed_among(const Addresses& addresses) const {
  GOAKT_ASSERT(!addresses.empty());
  Addresses allowed;
  std::optional<Error> refusal;
  for (const net::Endpoint& one : addresses) {
    const bool is_own = net::is_own_port(one.address(), url().port);
    Status status = destinations().check({url().host, one.address(), url().port, is_own});
    if (status) {
      allowed.push_back(one);
      continue;
    }
    refusal = std::move(status).error();
    // The other address of "localhost" would turn a clear error into a failure to connect.
    if (is_own) return unexpected(final_error(*std::move(refusal)));
  }
  if (refusal && (allowed.empty() || is_proxied()))
    return unexpected(final_error(*std::move(refusal)));
  return allowed;
}

// It gets the bytes after their decompression.
bool Transfer::on_body(std::string_view data) {
  const std::size_t room = max_body_ - response_.body.size();
  if (data.size() > room && response_.status / 100 == 2)
    return refuse("the body of the response is longer than " + std::to_string(max_body_) +
                  " bytes; raise http-client.max-body if that is expected");
  // The size of an error page must not hide its status.
  is_cut_off_ = data.size() > room;
  response_.body += data.substr(0, room);
  return !is_cut_off_;
}

Error Transfer::error_of(CURLcode code) const {
  const std::string detail = describe(code);
  if (is_refused()) return {ErrorCode::invalid_response, detail};
  if (lacks_addresses()) return {ErrorCode::unreachable, detail};
  switch (code) {
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
      return {ErrorCode::unreachable,
              "the certificate of the server is not trusted (see http-client.ca): " + detail};
    case CURLE_COULDNT_CONNECT:
    case CURLE_OPERATION_TIMEDOUT:
    case CURLE_SSL_CONNECT_ERROR:
      return {ErrorCode::unreachable, detail};
    case CURLE_UNSUPPORTED_PROTOCOL:
    case CURLE_WEIRD_SERVER_REPLY:
      return {ErrorCode::invalid_response, "the response is not valid HTTP"};
    case CURLE_BAD_CONTENT_ENCODING:
      return {ErrorCode::invalid_response, "the body of the response cannot be decompressed"};
    case CURLE_OUT_OF_MEMORY:  // how libcurl reports a line of more than 100 KiB
      return {ErrorCode::invalid_response, "a header of the response is longer than 64 KiB"};
    default:
      return {was_sent() ? ErrorCode::connection_lost : ErrorCode::unreachable, detail};
  }
}

void Transfer::finish(CURLcode code) {
  HttpResponse response{.status = response_.status, .body = std::move(response_.body)};
  for (auto& [name, value] : response_.headers)
    response.headers.emplace_back(std::move(name), std::move(value));
  if (code != CURLE_OK && !is_cut_off_)
    return fail(mark_if_accepted(error_of(code), method_, response));
  const Callback<HttpResponse> done = std::exchange(done_, nullptr);
  is_finished_ = true;
  done(std::move(response));
}

void Transfer::fail(Error error) {
  done_(unexpected(std::move(error).while_doing(method_ + " " + server() +
                                                (is_proxied() ? " through the proxy" : ""))));
}

}  // namespace goakt::http_client
