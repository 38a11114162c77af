#include "goakt/net/http/client/curl_request.h"

#include "goakt/base/formats/plain_text.h"
#include "goakt/base/text.h"

#include <openssl/ssl.h>

#include <algorithm>
#include <cstdlib>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <utility>

namespace goakt::http {

namespace {

// Includes interim responses and trailers, of which a server could send any number.
constexpr std::size_t kMaxResponseHeaders = 64 * 1024;

bool has_conflicting_lengths(const std::vector<Header>& headers) {
  const std::string* length = nullptr;
  for (const auto& [name, value] : headers) {
    if (!equal_ignoring_case(name, "Content-Length")) continue;
    if (length != nullptr && *length != value) return true;
    length = &value;
  }
  return false;
}

// Within a second layer of compression, a few bytes can keep libcurl busy for minutes without any
// output, which no limit on the body would notice.
bool has_nested_codings(const std::vector<Header>& headers) {
  int codings = 0;
  for (const auto& [name, value] : headers) {
    if (!equal_ignoring_case(name, "Content-Encoding") &&
        !equal_ignoring_case(name, "Transfer-Encoding"))
      continue;
    for (std::string_view rest = value; !rest.empty();) {
      const std::string coding = lower_case(pop_item(rest));
      if (!coding.empty() && coding != "identity" && coding != "chunked") ++codings;
    }
  }
  return codings > 1;
}

bool has_local_port(curl_socket_t socket, int port) {
  sockaddr_in6 address{};  // An IPv4 address has its port in the same place.
  socklen_t size = sizeof address;
  return ::getsockname(socket, reinterpret_cast<sockaddr*>(&address), &size) == 0 &&
         address.sin6_family != AF_UNIX && ntohs(address.sin6_port) == port;
}

// Returns null unless the request is using a connection with TLS.
SSL* tls_connection_of(CURL* request) {
  curl_tlssessioninfo* tls = nullptr;
  curl_easy_getinfo(request, CURLINFO_TLS_SSL_PTR, &tls);
  if (tls == nullptr || tls->backend != CURLSSLBACKEND_OPENSSL) return nullptr;
  return static_cast<SSL*>(tls->internals);
}

void free_socket_note(void*, void* note, CRYPTO_EX_DATA*, int, long, void*) {
  delete static_cast<curl_socket_t*>(note);
}

int refuse_own_lookup(void*, void*, void* lacks_addresses) {
  *static_cast<bool*>(lacks_addresses) = true;
  return 1;
}

}  // namespace

CURLM* make_curl_multi() {
  // It is never undone, because plugins may use libcurl too.
  static const CURLcode initialized = curl_global_init(CURL_GLOBAL_DEFAULT);
  return initialized == CURLE_OK ? curl_multi_init() : nullptr;
}

template <bool (CurlRequest::*kReceive)(std::string_view)>
std::size_t CurlRequest::pass_to(char* data, std::size_t, std::size_t size, void* self) {
  return (static_cast<CurlRequest*>(self)->*kReceive)({data, size}) ? size : CURL_WRITEFUNC_ERROR;
}

CurlRequest::CurlRequest() {
  set(CURLOPT_ERRORBUFFER, detail_.data());
  set(CURLOPT_PREREQFUNCTION, &before_sending);
  set(CURLOPT_PREREQDATA, this);
  set(CURLOPT_HEADERFUNCTION, &pass_to<&CurlRequest::on_header>);
  set(CURLOPT_HEADERDATA, this);
  set(CURLOPT_WRITEFUNCTION, &pass_to<&CurlRequest::on_body>);
  set(CURLOPT_WRITEDATA, this);
  set(CURLOPT_OPENSOCKETFUNCTION, &open_socket);
  set(CURLOPT_OPENSOCKETDATA, this);
  set(CURLOPT_NOSIGNAL, 1L);
  // The proxy and the exceptions of the environment do not apply.
  set(CURLOPT_PROXY, "");
  set(CURLOPT_NOPROXY, "");
  set(CURLOPT_SUPPRESS_CONNECT_HEADERS, 1L);
  set(CURLOPT_HTTP_VERSION, long{CURL_HTTP_VERSION_1_1});
  set(CURLOPT_TCP_KEEPALIVE, 1L);
  set(CURLOPT_SSLVERSION, long{CURL_SSLVERSION_TLSv1_2});
}

void CurlRequest::append(List& list, const std::string& line) {
  list.reset(curl_slist_append(list.release(), line.c_str()));
  GOAKT_ASSERT(list != nullptr);
}

Status CurlRequest::set_request(const std::string& url, Request request, const Proxy& proxy) {
  if (!request.content_type.empty())
    request.headers.push_back({"Content-Type", request.content_type});
  GOAKT_CHECK(check_method_and_headers(request));
  GOAKT_TRY(url_, Url::parse(url));
  server_ = url_.server();
  is_proxied_ = proxy.is_used_for(url_.host, url_.port);
  peer_ = is_proxied_ ? proxy.address : HostPort{url_.host, url_.port};
  if (is_proxied_) {
    set(CURLOPT_PROXY, ("http://" + join_host_port(peer_.host, peer_.port)).c_str());
    if (!proxy.credentials.empty()) set(CURLOPT_PROXYUSERPWD, proxy.credentials.c_str());
  }
  request_body_ = std::move(request.body);

  const std::string& method = request.method;
  set(CURLOPT_URL, url_.text().c_str());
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
    append(headers_, trimmed(value).empty() ? name + ";" : name + ": " + value);
  append(headers_, "Content-Type:");
  append(headers_, "Expect:");
  set(CURLOPT_HTTPHEADER, headers_.get());
  return {};
}

void CurlRequest::set_authorities(const std::string& file) {
  if (!file.empty()) {
    set(CURLOPT_CAINFO, file.c_str());
    set(CURLOPT_CAPATH, static_cast<const char*>(nullptr));
    return;
  }
  // Unlike OpenSSL, libcurl does not read these variables.
  if (const char* bundle = std::getenv("SSL_CERT_FILE")) set(CURLOPT_CAINFO, bundle);
  if (const char* folder = std::getenv("SSL_CERT_DIR")) set(CURLOPT_CAPATH, folder);
}

curl_socket_t CurlRequest::open_socket(void* self, curlsocktype, curl_sockaddr* address) {
  auto& request = *static_cast<CurlRequest*>(self);
  request.detail_.front() = '\0';  // It may describe a discarded connection.
  return request.opened_sockets_.emplace_back(
      ::socket(address->family, address->socktype | SOCK_CLOEXEC, address->protocol));
}

// If a reused connection ends without a response, libcurl would send the request up to five more
// times, although the server may have acted on it.
int CurlRequest::before_sending(void* self, char*, char*, int, int local_port) {
  auto& request = *static_cast<CurlRequest*>(self);
  if (request.was_sent_) return CURL_PREREQFUNC_ABORT;
  request.was_sent_ = !request.discard_closed_connection(local_port);
  return CURL_PREREQFUNC_OK;
}

// libcurl 7.88 takes the alert with which a server ends an idle TLS connection for a sign of life.
// This shuts such a connection down, so that libcurl cannot send on it and opens a new one. libcurl
// does not reveal the socket of a running request, so a connection's first request notes it.
bool CurlRequest::discard_closed_connection(int local_port) {
  SSL* const connection = tls_connection_of(handle());
  if (connection == nullptr) return false;
  static const int kNote = SSL_get_ex_new_index(0, nullptr, nullptr, nullptr, &free_socket_note);
  const auto* const socket = static_cast<curl_socket_t*>(SSL_get_ex_data(connection, kNote));
  if (socket == nullptr) {
    const auto found = std::ranges::find_if(
        opened_sockets_, [&](curl_socket_t one) { return has_local_port(one, local_port); });
    if (found != opened_sockets_.end())
      SSL_set_ex_data(connection, kNote, new curl_socket_t(*found));
    return false;
  }
  pollfd idle{.fd = *socket, .events = POLLIN, .revents = 0};
  if (::poll(&idle, 1, 0) <= 0) return false;
  ::shutdown(*socket, SHUT_RDWR);
  // The other idle connections may be closed too, and libcurl would try only five.
  set(CURLOPT_FRESH_CONNECT, 1L);
  return true;
}

// The resolver of libcurl starts a thread for each request, and an abort waits for that thread.
void CurlRequest::use_addresses(std::span<const net::Endpoint> addresses) {
  if (parse_ip_address(peer_.host)) return;
  std::string list;
  for (const net::Endpoint& address : addresses) {
    if (address.scope() != 0) continue;  // libcurl would refuse the whole list.
    list += list.empty() ? ':' : ',';
    list += address.is_v6() ? "[" + address.ip() + "]" : address.ip();
  }
  // "+" adds an entry to libcurl's cache of names, and "-" removes one.
  append(addresses_, (list.empty() ? "-" : "+") + join_host_port(peer_.host, peer_.port) + list);
  set(CURLOPT_RESOLVE, addresses_.get());
  set(CURLOPT_RESOLVER_START_FUNCTION, &refuse_own_lookup);
  set(CURLOPT_RESOLVER_START_DATA, &lacks_addresses_);
  lacks_addresses_ = false;
}

bool CurlRequest::on_header(std::string_view line) {
  header_bytes_ += line.size();
  if (header_bytes_ > kMaxResponseHeaders)
    return refuse("the headers of the response are longer than 64 KiB");
  long status = 0;
  curl_easy_getinfo(handle(), CURLINFO_RESPONSE_CODE, &status);
  response_.status = static_cast<int>(status);
  std::vector<Header>& headers = response_.headers;
  const std::string_view text = trimmed(line);
  if (text.empty()) {
    if (has_conflicting_lengths(headers)) return refuse("the response has two different lengths");
    if (has_nested_codings(headers)) return refuse("the response is compressed more than once");
  } else if (line.starts_with("HTTP/")) {
    headers.clear();                                             // of an interim response
  } else if (line.starts_with(' ') || line.starts_with('\t')) {  // RFC 9112, section 5.2
    if (!headers.empty()) headers.back().value.append(" ").append(text);
  } else if (const auto colon = line.find(':'); colon != std::string_view::npos) {
    headers.push_back(
        {std::string(line.substr(0, colon)), std::string(trimmed(line.substr(colon + 1)))});
  }
  return true;
}

bool CurlRequest::refuse(std::string why) {
  refusal_ = std::move(why);
  return false;
}

std::string CurlRequest::describe(CURLcode code) const {
  if (is_refused()) return refusal_;
  if (code == CURLE_ABORTED_BY_CALLBACK && was_sent())  // before_sending
    return "the connection has ended without a response";
  long tunnel = 0;
  curl_easy_getinfo(handle(), CURLINFO_HTTP_CONNECTCODE, &tunnel);
  if (tunnel >= 300)
    return "the proxy has refused the connection with status " + std::to_string(tunnel);
  // It can quote a certificate, and errors are stored as UTF-8.
  std::string detail = detail_.front() != '\0' ? detail_.data() : curl_easy_strerror(code);
  std::ranges::replace_if(
      detail, [](char c) { return !is_visible_ascii(c); }, ' ');
  return detail;
}

}  // namespace goakt::http
