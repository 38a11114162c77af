#pragma once

#include "goakt/base/assert.h"
#include "goakt/base/result.h"
#include "goakt/net/endpoint.h"
#include "goakt/net/http/client/message.h"
#include "goakt/net/http/client/proxy.h"
#include "goakt/net/http/client/url.h"

#include <array>
#include <cstddef>
#include <curl/curl.h>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace goakt::http {

// Returns a new multi handle, which has its own connections, or null if libcurl cannot start.
CURLM* make_curl_multi();

// The base class of an HTTP request that libcurl performs. It applies the rules for all requests of
// a node: HTTP/1.1, no redirects, no automatic retries, and a limit on the headers of the response.
// A subclass adds further options and receives the body. The owner of the request runs it in a
// multi handle of libcurl. Not thread-safe.
class CurlRequest {
 public:
  CurlRequest(const CurlRequest&) = delete;
  CurlRequest& operator=(const CurlRequest&) = delete;
  virtual ~CurlRequest() = default;

  // Call it once. `url` takes the place of the request's target. Error: invalid_argument.
  [[nodiscard]] Status set_request(const std::string& url, Request request, const Proxy& proxy);

  CURL* handle() const { return handle_.get(); }

  const Url& url() const { return url_; }

  // As "https://pay.example:443".
  const std::string& server() const { return server_; }

  bool is_proxied() const { return is_proxied_; }

  // Where the connection leads: to the proxy, or else to the server.
  const HostPort& peer() const { return peer_; }

  // Gives libcurl the addresses of the peer, if that has a name. Without any, the request can only
  // reuse a connection, and otherwise fails.
  void use_addresses(std::span<const net::Endpoint> addresses);

  // Returns true if it has failed for that reason. The CURLcode depends on libcurl's version.
  bool lacks_addresses() const { return lacks_addresses_; }

  // Returns true if the server may have received the request.
  bool was_sent() const { return was_sent_; }

 protected:
  CurlRequest();

  template <class T>
  void set(CURLoption option, T value) {
    const CURLcode code = curl_easy_setopt(handle(), option, value);
    GOAKT_ASSERT(code == CURLE_OK);
  }

  // Trusts only the authorities in that file, or without a file those of the system.
  void set_authorities(const std::string& file);

  // Gets a part of the body of the response. Returns false to end the request.
  virtual bool on_body(std::string_view data) = 0;

  // Notes why the response is not acceptable, and returns false.
  bool refuse(std::string why);

  bool is_refused() const { return !refusal_.empty(); }

  // Explains why the request has ended with that code.
  std::string describe(CURLcode code) const;

  // The status and the headers, as far as they have arrived.
  Response response_;

 private:
  struct Cleanup {
    void operator()(CURL* handle) const { curl_easy_cleanup(handle); }

    void operator()(curl_slist* list) const { curl_slist_free_all(list); }
  };

  using List = std::unique_ptr<curl_slist, Cleanup>;

  static void append(List& list, const std::string& line);
  static curl_socket_t open_socket(void* self, curlsocktype, curl_sockaddr* address);
  static int before_sending(void* self, char*, char*, int, int local_port);
  bool discard_closed_connection(int local_port);
  template <bool (CurlRequest::*kReceive)(std::string_view)>
  static std::size_t pass_to(char* data, std::size_t, std::size_t size, void* self);
  bool on_header(std::string_view line);

  Url url_;
  std::string server_;
  HostPort peer_;
  bool is_proxied_ = false;
  std::string request_body_;

  std::vector<curl_socket_t> opened_sockets_;  // libcurl has closed all but one
  bool lacks_addresses_ = false;
  bool was_sent_ = false;
  std::size_t header_bytes_ = 0;
  std::string refusal_;
  std::array<char, CURL_ERROR_SIZE> detail_ = {};

  List headers_;
  List addresses_;
  // The last member, because it refers to the others.
  const std::unique_ptr<CURL, Cleanup> handle_{curl_easy_init()};
};

}  // namespace goakt::http
