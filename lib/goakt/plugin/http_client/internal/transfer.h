#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/plugin/http_client/http_message.h"
#include "goakt/plugin/http_client/transfers.h"

#include <array>
#include <cstddef>
#include <curl/curl.h>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace goakt::http_client {

// Returns false if the text could end its header and begin another.
bool is_header_value(std::string_view text);

// Returns "POST https://pay.example:443". The rest of a URL can contain secrets.
std::string label_of(const HttpRequest& request);

// Returns the error as an accepted_error() if the response, which may be incomplete, shows that the
// server has accepted a request that changes something.
Error mark_if_accepted(Error error, std::string_view method, const HttpResponse& response);

// One request with its handle of libcurl, and what has arrived of its response. Any thread may
// prepare it; afterwards it belongs to that of the TransferLoop.
class Transfer {
 public:
  // Error: invalid_argument.
  [[nodiscard]] static Result<std::unique_ptr<Transfer>> prepare(HttpRequest request,
                                                                 const TransferOptions& options,
                                                                 Callback<HttpResponse> done);

  static Transfer& of(CURL* handle);

  CURL* handle() const { return handle_.get(); }

  // As "https://pay.example:443".
  const std::string& server() const { return server_; }

  // The name that must be resolved, or an empty text if the URL has an address.
  const std::string& host_name() const { return host_name_; }

  // Gives libcurl the addresses of that name, as HostNames lists them.
  void use_addresses(const std::string& addresses);

  // One of these reports the outcome.
  void finish(CURLcode code);
  void fail(Error error);

 private:
  struct Cleanup {
    void operator()(CURL* handle) const { curl_easy_cleanup(handle); }

    void operator()(curl_slist* list) const { curl_slist_free_all(list); }
  };

  using List = std::unique_ptr<curl_slist, Cleanup>;

  Transfer() = default;

  template <class T>
  void set(CURLoption option, T value);
  static void append(List& list, const std::string& line);
  void set_policy(const TransferOptions& options);
  void set_request(const HttpRequest& request);

  static int before_sending(void* self, char*, char*, int, int);
  static std::size_t on_header(char* data, std::size_t, std::size_t size, void* self);
  static std::size_t on_body(char* data, std::size_t, std::size_t size, void* self);
  Error error_of(CURLcode code) const;

  std::string method_;
  std::string server_;
  std::string host_name_;
  std::string port_;
  std::string request_body_;
  Callback<HttpResponse> done_;

  bool was_sent_ = false;
  HttpResponse response_;
  std::size_t max_body_ = 0;
  std::size_t header_bytes_ = 0;
  std::optional<Error> refusal_;  // why a callback has ended the transfer
  std::array<char, CURL_ERROR_SIZE> detail_ = {};

  List headers_;
  List addresses_;
  // The last member, because it refers to the others.
  const std::unique_ptr<CURL, Cleanup> handle_{curl_easy_init()};
};

}  // namespace goakt::http_client
