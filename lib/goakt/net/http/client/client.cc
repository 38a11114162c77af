#include "goakt/net/http/client/client.h"

#include "goakt/base/checked_time.h"
#include "goakt/base/clock.h"
#include "goakt/net/http/client/curl_request.h"
#include "goakt/net/lookups.h"

#include <climits>

#include <algorithm>
#include <atomic>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <utility>

namespace goakt::http {

namespace {

// Limits the delay of cancel() if libcurl had no descriptors left for its wake-ups.
constexpr Duration kMaxPollTime = std::chrono::seconds(1);

int limit_keep_alive_probes(void*, curl_socket_t socket, curlsocktype) {
  const int probes = 3;
  ::setsockopt(socket, IPPROTO_TCP, TCP_KEEPCNT, &probes, sizeof probes);
  return CURL_SOCKOPT_OK;
}

// With TLS 1.3, a server rejects a client's certificate after the handshake, and the next read
// fails with its alert. libcurl reports that only as OpenSSL's text.
bool is_certificate_alert(std::string_view detail) {
  for (const char* alert :
       {"alert certificate", "alert bad certificate", "alert unknown ca", "alert access denied"})
    if (detail.find(alert) != std::string_view::npos) return true;
  return false;
}

}  // namespace

// Holds the state of one HTTP request. It applies the Client's timeouts and TLS settings, and
// converts libcurl's result into a Response or an Error.
class Client::Call final : public CurlRequest {
 public:
  Call(const Client& client, const Receiver& receive) : client_(client), receive_(receive) {
    set(CURLOPT_PATH_AS_IS, 1L);
    set(CURLOPT_CONNECTTIMEOUT_MS, std::clamp<long>(client.timeouts_.connect.count(), 1, INT_MAX));
    if (client.address_.is_unix()) set(CURLOPT_UNIX_SOCKET_PATH, client.address_.unix_path.c_str());
    if (client.address_.tls) set_tls(client.tls_);
    if (const long seconds = client.timeouts_.keep_alive.count(); seconds > 0) {
      set(CURLOPT_TCP_KEEPIDLE, seconds);
      set(CURLOPT_TCP_KEEPINTVL, seconds);
      set(CURLOPT_SOCKOPTFUNCTION, &limit_keep_alive_probes);
    }
  }

  // Returns when the server will have been silent for too long. Call it after each step of libcurl,
  // whose own limit on slow transfers counts only whole seconds.
  TimePoint update_deadline() {
    if (!was_sent()) return TimePoint::max();  // The connect timeout applies.
    curl_off_t sent = 0;
    curl_easy_getinfo(handle(), CURLINFO_SIZE_UPLOAD_T, &sent);
    const curl_off_t progress = sent + std::ssize(response_.headers) + received_;
    if (std::exchange(progress_, progress) != progress)
      last_progress_ = SystemClock::instance().now();
    // A stream may be silent for longer than its beginning may take.
    const Timeouts& timeouts = client_.timeouts_;
    const bool awaits_stream = receive_ && response_.status == 0;
    return time_after(last_progress_, awaits_stream
                                          ? std::min(2 * timeouts.connect, timeouts.request)
                                          : timeouts.request);
  }

  Result<Response> finish(CURLcode code) {
    if (code == CURLE_OK || is_ended_by_receiver_ || (receive_ && response_.status >= 400))
      return std::move(response_);
    return unexpected(error_of(code));
  }

  Error error(ErrorCode code, const std::string& why) const {
    return {code, client_.address_.to_string() + ": " + why};
  }

 private:
  void set_tls(const Tls& tls) {
    set(CURLOPT_SSL_VERIFYPEER, tls.verify ? 1L : 0L);
    set(CURLOPT_SSL_VERIFYHOST, tls.verify ? 2L : 0L);
    // The files may have been replaced since the previous connection.
    set(CURLOPT_CA_CACHE_TIMEOUT, 0L);
    set(CURLOPT_SSL_SESSIONID_CACHE, 0L);
    if (!tls.cert_file.empty()) set(CURLOPT_SSLCERT, tls.cert_file.c_str());
    // OpenSSL would wait for the pass phrase of an encrypted key.
    set(CURLOPT_KEYPASSWD, static_cast<const char*>(""));
    if (!tls.key_file.empty()) set(CURLOPT_SSLKEY, tls.key_file.c_str());
    set_authorities(tls.ca_file);
  }

  bool on_body(std::string_view data) override {
    received_ += std::ssize(data);
    if (!receive_ || response_.status >= 400) {
      response_.body += data;
      return !receive_ || response_.body.size() < kMaxErrorBody;
    }
    is_ended_by_receiver_ = !receive_(data);
    return !is_ended_by_receiver_;
  }

  Error tls_error(ErrorCode code, const std::string& why) const {
    return error(code, why).with_hint(
        "check the settings tls.ca, tls.cert and tls.key of this server, and their files");
  }

  Error error_of(CURLcode code) const {
    const std::string detail = describe(code);
    if (is_certificate_alert(detail))
      return tls_error(ErrorCode::permission_denied,
                       "the server has rejected the client certificate");
    // This comes first, because libcurl may have tried to connect again after sending.
    if (was_sent())
      return code == CURLE_OPERATION_TIMEDOUT
                 ? error(ErrorCode::request_timeout, "the request timed out")
                 : error(ErrorCode::connection_lost, "the connection was lost (" + detail + ")");
    switch (code) {
      case CURLE_OPERATION_TIMEDOUT:
        return error(ErrorCode::unreachable, "the connection attempt timed out");
      case CURLE_SSL_CONNECT_ERROR:
        return error(ErrorCode::unreachable, "the TLS handshake failed");
      case CURLE_PEER_FAILED_VERIFICATION:
        return tls_error(ErrorCode::unreachable, "its certificate is not trusted: " + detail);
      case CURLE_SSL_CACERT_BADFILE:
        return tls_error(ErrorCode::invalid_argument, "cannot read the file of CA certificates");
      case CURLE_SSL_CERTPROBLEM:
        return tls_error(ErrorCode::invalid_argument,
                         "the client certificate and key cannot be read or do not match");
      default:
        return error(ErrorCode::unreachable, is_proxied()
                                                 ? "cannot connect through the proxy: " + detail
                                                 : "cannot connect");
    }
  }

  const Client& client_;
  const Receiver& receive_;
  bool is_ended_by_receiver_ = false;
  curl_off_t received_ = 0;
  curl_off_t progress_ = -1;  // changes whenever data moves in either direction
  TimePoint last_progress_;
};

// Runs a Client's requests on a libcurl multi handle, which keeps the connection open between them.
class Client::Multi {
 public:
  ~Multi() { curl_multi_cleanup(handle_); }

  CURLcode run(Call& call) {
    if (curl_multi_add_handle(handle_, call.handle()) != CURLM_OK) return CURLE_FAILED_INIT;
    const CURLcode code = wait_for(call);
    curl_multi_remove_handle(handle_, call.handle());
    return code;
  }

  void cancel() {
    is_cancelled_ = true;
    curl_multi_wakeup(handle_);
  }

  const std::atomic<bool>& is_cancelled() const { return is_cancelled_; }

 private:
  CURLcode wait_for(Call& call) {
    while (!is_cancelled_) {
      // The clock is read first, so that a pause of this process is not blamed on the server.
      const TimePoint now = SystemClock::instance().now();
      int ignored = 0;
      if (curl_multi_perform(handle_, &ignored) != CURLM_OK) break;
      if (const CURLMsg* ended = curl_multi_info_read(handle_, &ignored)) return ended->data.result;
      const TimePoint deadline = call.update_deadline();
      if (deadline <= now) return CURLE_OPERATION_TIMEDOUT;
      const auto wait =
          std::chrono::ceil<std::chrono::milliseconds>(std::min(deadline - now, kMaxPollTime));
      if (curl_multi_poll(handle_, nullptr, 0, static_cast<int>(wait.count()), nullptr) != CURLM_OK)
        break;
    }
    return CURLE_ABORTED_BY_CALLBACK;
  }

  CURLM* const handle_ = make_curl_multi();
  std::atomic<bool> is_cancelled_ = false;
};

Client::Client(Address address, Timeouts timeouts, Tls tls, Proxy proxy)
    : address_(std::move(address)),
      timeouts_(timeouts),
      tls_(std::move(tls)),
      proxy_(std::move(proxy)),
      multi_(std::make_unique<Multi>()) {}

Client::~Client() = default;

Result<Response> Client::stream(const Request& request, const Receiver& receive) {
  Call call(*this, receive);
  const std::string origin = (address_.tls ? "https://" : "http://") + address_.authority();
  GOAKT_CHECK(call.set_request(origin + address_.target(request.target), request, proxy_));
  // The name is resolved only if libcurl needs a new connection, so an outage of the name server
  // does not affect an open one.
  call.use_addresses({});
  const CURLcode code = multi_->run(call);
  if (!call.lacks_addresses() || call.was_sent()) return call.finish(code);
  const auto timeout = std::max(timeouts_.connect, timeouts_.request);
  const auto found =
      net::resolve_server(call.peer().host, call.peer().port, timeout, multi_->is_cancelled());
  if (!found)
    return unexpected(
        call.error(ErrorCode::unreachable, "cannot connect: " + found.error().message()));
  call.use_addresses(*found);
  return call.finish(multi_->run(call));
}

void Client::cancel() {
  multi_->cancel();
}

}  // namespace goakt::http
