#include "goakt/plugin/http_client/internal/transfer.h"

#include "goakt/base/assert.h"
#include "goakt/base/text.h"
#include "goakt/durable/activities/activity_context.h"
#include "goakt/net/endpoint.h"

#include <algorithm>
#include <sys/socket.h>
#include <utility>

namespace goakt::http_client {

namespace {

// Includes interim responses and trailers, of which a server could send any number.
constexpr std::size_t kMaxResponseHeaders = 64 * 1024;
constexpr std::size_t kMaxUrl = 64 * 1024;
// Leaves time for the other addresses of a name, and for another attempt.
constexpr long kConnectSeconds = 10;
// Parsing the authorities takes tens of milliseconds, so not each connection does it.
constexpr long kAuthoritySeconds = 300;

struct Origin {
  std::string scheme;
  std::string host;
  std::string port;

  std::string text() const { return scheme + "://" + host + ":" + port; }
};

bool is_visible_ascii(char c) {
  return c > ' ' && c <= '~';
}

// RFC 9110, section 5.6.2.
bool is_http_token(std::string_view text) {
  constexpr std::string_view kMarks = "!#$%&'*+-.^_`|~";
  return !text.empty() && std::ranges::all_of(text, [&](char c) {
    return is_letter_or_digit(c) || kMarks.find(c) != std::string_view::npos;
  });
}

// It uses the parser of libcurl, so that both see the same host.
Result<Origin> origin_of_url(const std::string& url) {
  const auto invalid = [](const std::string& why) {
    return fail(ErrorCode::invalid_argument, "the URL of the request is not valid: " + why);
  };
  if (url.size() > kMaxUrl) return invalid("it is longer than 64 KiB");
  if (!std::ranges::all_of(url, is_visible_ascii))
    return invalid("spaces and characters outside ASCII must be percent-encoded");
  const std::unique_ptr<CURLU, void (*)(CURLU*)> parsed(curl_url(), &curl_url_cleanup);
  if (const CURLUcode code = curl_url_set(parsed.get(), CURLUPART_URL, url.c_str(), 0))
    return invalid(curl_url_strerror(code));
  const auto part = [&](CURLUPart which) {
    char* text = nullptr;
    curl_url_get(parsed.get(), which, &text, CURLU_DEFAULT_PORT);
    const std::unique_ptr<char, void (*)(void*)> owner(text, &curl_free);
    return lower_case(text != nullptr ? text : "");
  };
  Origin origin{part(CURLUPART_SCHEME), part(CURLUPART_HOST), part(CURLUPART_PORT)};
  if (origin.scheme != "http" && origin.scheme != "https")
    return invalid("it must begin with http:// or https://");
  return origin;
}

Status check_method_and_headers(const HttpRequest& request) {
  const auto invalid = [](std::string why) {
    return fail(ErrorCode::invalid_argument, std::move(why));
  };
  if (!is_http_token(request.method) || request.method == "CONNECT")
    return invalid("the method of the request is not valid");
  for (const auto& [name, value] : request.headers) {
    if (!is_http_token(name)) return invalid("the name of a header is not valid");
    if (!is_header_value(value)) return invalid("the header " + name + " has a control character");
    // They could make the server take a part of the body for another request.
    if (equal_ignoring_case(name, "Content-Length") ||
        equal_ignoring_case(name, "Transfer-Encoding"))
      return invalid("the header " + name + " must be left to the client");
  }
  return {};
}

std::string_view without_blanks(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
  return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

// libcurl would believe the last one. RFC 9112, section 6.3.
bool has_conflicting_lengths(const HttpHeaders& headers) {
  const std::string* length = nullptr;
  for (const auto& [name, value] : headers) {
    if (!equal_ignoring_case(name, "Content-Length")) continue;
    if (length != nullptr && *length != value) return true;
    length = &value;
  }
  return false;
}

curl_socket_t open_private_socket(void*, curlsocktype, curl_sockaddr* address) {
  return ::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol);
}

int refuse_own_lookup(void*, void*, void*) {
  return 1;
}

}  // namespace

bool is_header_value(std::string_view text) {
  return std::ranges::none_of(text,
                              [](unsigned char c) { return (c < ' ' && c != '\t') || c == 0x7f; });
}

std::string label_of(const HttpRequest& request) {
  const auto origin = origin_of_url(request.url);
  if (!origin) return request.method;
  return request.method + " " + origin->text();
}

Error mark_if_accepted(Error error, std::string_view method, const HttpResponse& response) {
  if (method == "GET" || method == "HEAD" || !response.check_status()) return error;
  return accepted_error(std::move(error), response.status, response.body);
}

Result<std::unique_ptr<Transfer>> Transfer::prepare(HttpRequest request,
                                                    const TransferOptions& options,
                                                    Callback<HttpResponse> done) {
  GOAKT_CHECK(check_method_and_headers(request));
  GOAKT_TRY(const Origin origin, origin_of_url(request.url));
  std::unique_ptr<Transfer> transfer(new Transfer);
  transfer->method_ = request.method;
  transfer->server_ = origin.text();
  if (!origin.host.starts_with('[') && !net::Endpoint::parse(origin.host, 0))
    transfer->host_name_ = origin.host;
  transfer->port_ = origin.port;
  transfer->request_body_ = std::move(request.body);
  transfer->done_ = std::move(done);
  transfer->set_policy(options);
  transfer->set_request(request);
  return transfer;
}

Transfer& Transfer::of(CURL* handle) {
  char* owner = nullptr;
  curl_easy_getinfo(handle, CURLINFO_PRIVATE, &owner);
  return *static_cast<Transfer*>(static_cast<void*>(owner));
}

template <class T>
void Transfer::set(CURLoption option, T value) {
  const CURLcode code = curl_easy_setopt(handle(), option, value);
  GOAKT_ASSERT(code == CURLE_OK);
}

void Transfer::append(List& list, const std::string& line) {
  list.reset(curl_slist_append(list.release(), line.c_str()));
  GOAKT_ASSERT(list != nullptr);
}

void Transfer::set_policy(const TransferOptions& options) {
  max_body_ = options.max_body;
  set(CURLOPT_PRIVATE, this);
  set(CURLOPT_ERRORBUFFER, detail_.data());
  set(CURLOPT_PREREQFUNCTION, &before_sending);
  set(CURLOPT_PREREQDATA, this);
  set(CURLOPT_HEADERFUNCTION, &on_header);
  set(CURLOPT_HEADERDATA, this);
  set(CURLOPT_WRITEFUNCTION, &on_body);
  set(CURLOPT_WRITEDATA, this);
  set(CURLOPT_OPENSOCKETFUNCTION, &open_private_socket);
  set(CURLOPT_NOSIGNAL, 1L);
  set(CURLOPT_PROXY, "");  // not that of the environment
  set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  set(CURLOPT_CONNECTTIMEOUT, kConnectSeconds);
  set(CURLOPT_TCP_KEEPALIVE, 1L);
  set(CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2});
  // With a directory of authorities, libcurl would not keep the parsed file.
  set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
  set(CURLOPT_CA_CACHE_TIMEOUT, kAuthoritySeconds);
  if (!options.ca_file.empty()) set(CURLOPT_CAINFO, options.ca_file.c_str());
}

void Transfer::set_request(const HttpRequest& request) {
  const std::string& method = request.method;
  set(CURLOPT_URL, request.url.c_str());
  set(CURLOPT_CUSTOMREQUEST, method.c_str());
  if (method == "HEAD") {
    set(CURLOPT_NOBODY, 1L);
  } else if (!request_body_.empty() || method == "POST" || method == "PUT" || method == "PATCH") {
    set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(request_body_.size()));
    set(CURLOPT_POSTFIELDS, request_body_.data());
  }
  set(CURLOPT_USERAGENT, "goakt-cpp");
  // For libcurl, "Name;" is an empty header, and "Name:" removes one that it would add.
  for (const auto& [name, value] : request.headers)
    append(headers_, without_blanks(value).empty() ? name + ";" : name + ": " + value);
  append(headers_, "Content-Type:");
  append(headers_, "Expect:");
  set(CURLOPT_HTTPHEADER, headers_.get());
}

// The resolver of libcurl starts a thread for each transfer, and an abort waits for that thread.
void Transfer::use_addresses(const std::string& addresses) {
  append(addresses_, "+" + host_name_ + ":" + port_ + ":" + addresses);
  set(CURLOPT_RESOLVE, addresses_.get());
  set(CURLOPT_RESOLVER_START_FUNCTION, &refuse_own_lookup);
}

// If a reused connection ends without a response, libcurl would send the request up to five more
// times, although the server may have acted on it.
int Transfer::before_sending(void* self, char*, char*, int, int) {
  const bool was_sent = std::exchange(static_cast<Transfer*>(self)->was_sent_, true);
  return was_sent ? CURL_PREREQFUNC_ABORT : CURL_PREREQFUNC_OK;
}

std::size_t Transfer::on_header(char* data, std::size_t, std::size_t size, void* self) {
  Transfer& transfer = *static_cast<Transfer*>(self);
  transfer.header_bytes_ += size;
  if (transfer.header_bytes_ > kMaxResponseHeaders) {
    transfer.refusal_.emplace(ErrorCode::invalid_response,
                              "the headers of the response are longer than 64 KiB");
    return CURL_WRITEFUNC_ERROR;
  }
  HttpHeaders& headers = transfer.response_.headers;
  const std::string_view line(data, size);
  if (line.starts_with("HTTP/"))
    headers.clear();  // of an interim response
  else if (const auto colon = line.find(':'); colon != std::string_view::npos)
    headers.emplace_back(line.substr(0, colon), without_blanks(line.substr(colon + 1)));
  else if (without_blanks(line).empty() && has_conflicting_lengths(headers))
    transfer.refusal_.emplace(ErrorCode::invalid_response,
                              "the response has two different lengths");
  return transfer.refusal_ ? CURL_WRITEFUNC_ERROR : size;
}

std::size_t Transfer::on_body(char* data, std::size_t, std::size_t size, void* self) {
  Transfer& transfer = *static_cast<Transfer*>(self);
  if (transfer.response_.body.size() + size > transfer.max_body_) {
    transfer.refusal_.emplace(ErrorCode::invalid_response,
                              "the body of the response is longer than " +
                                  std::to_string(transfer.max_body_) +
                                  " bytes; raise http-client.max-body if that is expected");
    return CURL_WRITEFUNC_ERROR;
  }
  transfer.response_.body.append(data, size);
  return size;
}

Error Transfer::error_of(CURLcode code) const {
  // It can quote a certificate, and the error is stored as UTF-8.
  std::string detail = detail_.front() != '\0' ? detail_.data() : curl_easy_strerror(code);
  std::ranges::replace_if(
      detail, [](char c) { return !is_visible_ascii(c); }, ' ');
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
    case CURLE_ABORTED_BY_CALLBACK:  // before_sending
      return {ErrorCode::connection_lost, "the connection has ended without a response"};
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
  long status = 0;
  curl_easy_getinfo(handle(), CURLINFO_RESPONSE_CODE, &status);
  response_.status = static_cast<int>(status);
  if (code == CURLE_OK) return done_(std::move(response_));
  fail(mark_if_accepted(refusal_ ? *std::move(refusal_) : error_of(code), method_, response_));
}

void Transfer::fail(Error error) {
  done_(unexpected(std::move(error).while_doing(method_ + " " + server_)));
}

}  // namespace goakt::http_client
