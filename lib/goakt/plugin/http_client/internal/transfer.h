#pragma once

#include "goakt/base/async/executor.h"
#include "goakt/net/http/client/curl_request.h"
#include "goakt/plugin/http_client/http_message.h"
#include "goakt/plugin/http_client/internal/host_names.h"
#include "goakt/plugin/http_client/transfers.h"

#include <atomic>
#include <cstddef>
#include <curl/curl.h>
#include <memory>
#include <string>
#include <string_view>

namespace goakt::http_client {

// Returns the error as an accepted_error() if the response, which may be incomplete, shows that the
// server has accepted a request that changes something.
Error mark_if_accepted(Error error, std::string_view method, const HttpResponse& response);

// One HTTP request of an activity, as libcurl performs it. This class enforces the limits of the
// request and handles its errors. Any thread may create a Transfer with prepare(). From then until
// the request has finished, only the thread that performs all requests (TransferLoop) may use it.
class Transfer final : public http::CurlRequest {
 public:
  // Error: invalid_argument.
  [[nodiscard]] static Result<std::unique_ptr<Transfer>> prepare(const HttpRequest& request,
                                                                 const Sender& sender,
                                                                 const TransferOptions& options,
                                                                 Callback<HttpResponse> done);

  static Transfer& of(CURL* handle);

  const std::string& kind() const { return sender_.kind; }

  const internal::Destinations& destinations() const;

  // Returns those addresses of the server that the kind may call, at least one. Behind a proxy,
  // which chooses among them, that must be all. Error: a final permission_denied.
  [[nodiscard]] Result<Addresses> allowed_among(const Addresses& addresses) const;

  // The status of the response, or 0 if none has arrived.
  int status() const { return response_.status; }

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
  Sender sender_;
  Callback<HttpResponse> done_;
  std::size_t max_body_ = 0;
  bool is_cut_off_ = false;
  std::atomic<bool> is_finished_{false};
};

}  // namespace goakt::http_client
