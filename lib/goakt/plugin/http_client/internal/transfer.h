#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/net/http/client/curl_request.h"
#include "goakt/plugin/http_client/http_message.h"
#include "goakt/plugin/http_client/transfers.h"

#include <atomic>
#include <cstddef>
#include <curl/curl.h>
#include <memory>
#include <string>
#include <string_view>

namespace goakt::http_client {

// Returns "POST https://pay.example:443". The rest of a URL can contain secrets.
std::string label_of(const HttpRequest& request);

// Returns the error as an accepted_error() if the response, which may be incomplete, shows that the
// server has accepted a request that changes something.
Error mark_if_accepted(Error error, std::string_view method, const HttpResponse& response);

// The HTTP request of an activity, with its limits and errors. Any thread may prepare it;
// afterwards it belongs to that of the TransferLoop, until it is finished.
class Transfer final : public http::CurlRequest {
 public:
  // Error: invalid_argument.
  [[nodiscard]] static Result<std::unique_ptr<Transfer>> prepare(HttpRequest request,
                                                                 const TransferOptions& options,
                                                                 Callback<HttpResponse> done);

  static Transfer& of(CURL* handle);

  // One of these reports the outcome.
  void finish(CURLcode code);
  void fail(Error error);

  // Returns true once it has a complete response. Any thread may then destroy it.
  bool is_finished() const { return is_finished_; }

 private:
  Transfer() = default;

  bool on_body(std::string_view data) override;
  Error error_of(CURLcode code) const;

  std::string method_;
  Callback<HttpResponse> done_;
  std::size_t max_body_ = 0;
  std::atomic<bool> is_finished_{false};
};

}  // namespace goakt::http_client
